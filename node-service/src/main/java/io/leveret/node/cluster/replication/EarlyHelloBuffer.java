package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers session requests (Hellos) from mirrors that apply a new queue's metadata before its leader does. Otherwise
 * the first confirm would be delayed until the mirrors retry. Thread-safe. Holds at most one small Hello per peer for
 * each of the last {@link #MAX_QUEUES} queues.
 */
final class EarlyHelloBuffer {
    /** Largest frame that is buffered. The mirror of a new queue has no state, so its Hello is small. */
    static final int MAX_FRAME_BYTES = 128;

    private static final int MAX_QUEUES = 4096;

    private record BufferedHello(PeerLink link, int node, ReplicaMessage.Hello hello) {}

    private final ReplicaRegistry replicas;
    private final Map<Long, List<BufferedHello>> hellos = new LinkedHashMap<>();

    EarlyHelloBuffer(ReplicaRegistry replicas) {
        this.replicas = replicas;
    }

    /** Buffers a mirror's Hello and returns null. If the target replica is ready by now, returns that instead. */
    synchronized @Nullable LocalReplica bufferUnlessReady(
            long incarnation, PeerLink link, int node, ReplicaMessage.Hello hello) {
        LocalReplica replica = replicas.find(incarnation);
        if (replica != null && replica.hasPlacement()) {
            return replica;
        }
        List<BufferedHello> buffered = hellos.computeIfAbsent(incarnation, key -> new ArrayList<>());
        buffered.removeIf(other -> other.node == node);
        buffered.add(new BufferedHello(link, node, hello));
        if (hellos.size() > MAX_QUEUES) {
            hellos.remove(hellos.keySet().iterator().next());
        }
        return null;
    }

    /** Passes the buffered Hellos to a replica. Called on its executor once it has received its placement. */
    void deliverTo(LocalReplica replica) {
        for (BufferedHello hello : drain(replica.incarnation())) {
            // The link may have closed before the replica existed and could be notified.
            if (hello.link.isOpen()) {
                replica.onReplicaMessage(hello.link, hello.node, hello.hello);
            }
        }
    }

    private synchronized List<BufferedHello> drain(long incarnation) {
        List<BufferedHello> buffered = hellos.remove(incarnation);
        return buffered == null ? List.of() : buffered;
    }
}

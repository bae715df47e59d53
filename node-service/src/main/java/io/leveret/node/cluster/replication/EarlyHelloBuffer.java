package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Hellos of mirrors that learn of a new queue before its leader does. Without them, the first confirm would wait until the mirrors
 * repeat them. Any thread. Bound: one small Hello for each peer and each of the last {@link #MAX_QUEUES} queues.
 */
final class EarlyHelloBuffer {
    /** The mirror of a new queue has nothing to tell. */
    static final int MAX_FRAME_BYTES = 128;

    private static final int MAX_QUEUES = 4096;

    private record BufferedHello(PeerLink link, int node, ReplicaMessage.Hello hello) {}

    private final ReplicaRegistry replicas;
    private final Map<Long, List<BufferedHello>> hellosByIncarnation = new LinkedHashMap<>();

    EarlyHelloBuffer(ReplicaRegistry replicas) {
        this.replicas = replicas;
    }

    /** @return the replica, if it is ready by now and the caller must pass the Hello on */
    synchronized @Nullable LocalReplica bufferUnlessReady(
            long incarnation, PeerLink link, int node, ReplicaMessage.Hello hello) {
        LocalReplica replica = replicas.find(incarnation);
        if (replica != null && replica.hasPlacement()) {
            return replica;
        }
        List<BufferedHello> buffered = hellosByIncarnation.computeIfAbsent(incarnation, key -> new ArrayList<>());
        buffered.removeIf(each -> each.node == node);
        buffered.add(new BufferedHello(link, node, hello));
        if (hellosByIncarnation.size() > MAX_QUEUES) {
            hellosByIncarnation.remove(hellosByIncarnation.keySet().iterator().next());
        }
        return null;
    }

    /** On the executor of the replica, after its first placement. */
    void deliverTo(LocalReplica replica) {
        for (BufferedHello hello : drain(replica.incarnation())) {
            // The replica did not exist yet to hear of a link that has ended.
            if (hello.link.isOpen()) {
                replica.onReplicaMessage(hello.link, hello.node, hello.hello);
            }
        }
    }

    private synchronized List<BufferedHello> drain(long incarnation) {
        List<BufferedHello> buffered = hellosByIncarnation.remove(incarnation);
        return buffered == null ? List.of() : buffered;
    }
}

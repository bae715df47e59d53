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
 * repeat them. Any thread. Bound: one small Hello for each peer and each of the last {@link #QUEUES_MAX} queues.
 */
final class EarlyHelloBuffer {
    /** The mirror of a new queue has nothing to tell. */
    static final int FRAME_BYTES_MAX = 128;

    private static final int QUEUES_MAX = 4096;

    private record BufferedHello(PeerLink link, int node, ReplicaMessage.Hello hello) {}

    private final ReplicaRegistry replicas;
    private final Map<Long, List<BufferedHello>> byIncarnation = new LinkedHashMap<>();

    EarlyHelloBuffer(ReplicaRegistry replicas) {
        this.replicas = replicas;
    }

    /** @return the replica, if it is ready by now and the caller must pass the Hello on */
    synchronized @Nullable LocalReplica keep(long incarnation, PeerLink link, int node, ReplicaMessage.Hello hello) {
        LocalReplica replica = replicas.find(incarnation);
        if (replica != null && replica.isPlaced()) {
            return replica;
        }
        List<BufferedHello> kept = byIncarnation.computeIfAbsent(incarnation, first -> new ArrayList<>());
        kept.removeIf(each -> each.node == node);
        kept.add(new BufferedHello(link, node, hello));
        if (byIncarnation.size() > QUEUES_MAX) {
            byIncarnation.remove(byIncarnation.keySet().iterator().next());
        }
        return null;
    }

    /** On the executor of the replica, after its first placement. */
    void passTo(LocalReplica replica) {
        for (BufferedHello each : take(replica.incarnation())) {
            // The replica did not exist yet to hear of a link that has ended.
            if (each.link.isOpen()) {
                replica.fromReplica(each.link, each.node, each.hello);
            }
        }
    }

    private synchronized List<BufferedHello> take(long incarnation) {
        List<BufferedHello> kept = byIncarnation.remove(incarnation);
        return kept == null ? List.of() : kept;
    }
}

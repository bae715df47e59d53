package io.leveret.node.cluster.replication;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The open replicas of this node. Any thread; only the executor that opens and closes replicas changes it. */
final class ReplicaRegistry {
    private final ConcurrentHashMap<Long, LocalReplica> byIncarnation = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, LocalReplica> byStream = new ConcurrentHashMap<>();

    /** The replica of the queue with this incarnation. */
    @Nullable
    LocalReplica find(long incarnation) {
        return byIncarnation.get(incarnation);
    }

    /** The replica that writes this stream of the journal. */
    @Nullable
    LocalReplica findByStream(long stream) {
        return byStream.get(stream);
    }

    Collection<LocalReplica> all() {
        return byIncarnation.values();
    }

    void add(LocalReplica replica) {
        byStream.put(replica.generation(), replica);
        byIncarnation.put(replica.incarnation(), replica);
    }

    void remove(LocalReplica replica) {
        byIncarnation.remove(replica.incarnation(), replica);
        byStream.remove(replica.generation(), replica);
    }
}

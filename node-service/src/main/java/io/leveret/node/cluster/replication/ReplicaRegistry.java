package io.leveret.node.cluster.replication;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The open replicas of this node. Thread-safe, but only modified by the executor that opens and closes replicas. */
final class ReplicaRegistry {
    private final ConcurrentHashMap<Long, LocalReplica> byIncarnation = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, LocalReplica> byStream = new ConcurrentHashMap<>();

    /** Returns the replica of the queue with this incarnation, or null. */
    @Nullable
    LocalReplica find(long incarnation) {
        return byIncarnation.get(incarnation);
    }

    /** Returns the replica that writes this journal stream, or null. */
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

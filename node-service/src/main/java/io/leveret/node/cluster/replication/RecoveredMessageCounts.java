package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.ReplicaState;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the messages that the journal had at this start, and those of them that leaders have asked for in a merge. Any
 * thread. Bound: the replicas that were read back.
 */
public final class RecoveredMessageCounts {
    private final Map<Long, Long> held = new ConcurrentHashMap<>();
    private final Map<Long, Long> brought = new ConcurrentHashMap<>();
    private final Set<Long> merged = ConcurrentHashMap.newKeySet();

    RecoveredMessageCounts() {}

    void recovered(long generation, ReplicaState state) {
        held.put(generation, state.queue().live().count());
        brought.put(generation, 0L);
    }

    void brought(long generation, int messages) {
        brought.computeIfPresent(generation, (key, before) -> before + messages);
    }

    /** The leader wants nothing more of the replica. */
    void cut(long generation) {
        if (held.containsKey(generation)) {
            merged.add(generation);
        }
    }

    /** The messages of each replica, by its generation. */
    public Map<Long, Long> held() {
        return Map.copyOf(held);
    }

    /** The messages that a replica has given to its leader; empty while the leader may want more. */
    public OptionalLong merged(long generation) {
        return merged.contains(generation) || !held.containsKey(generation)
                ? OptionalLong.of(brought.getOrDefault(generation, 0L))
                : OptionalLong.empty();
    }
}

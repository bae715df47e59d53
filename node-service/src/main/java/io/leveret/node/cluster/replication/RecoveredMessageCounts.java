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
    private final Map<Long, Long> recoveredCounts = new ConcurrentHashMap<>();
    private final Map<Long, Long> mergedCounts = new ConcurrentHashMap<>();
    private final Set<Long> completedMerges = ConcurrentHashMap.newKeySet();

    RecoveredMessageCounts() {}

    void onRecovered(long generation, ReplicaState state) {
        recoveredCounts.put(generation, state.queue().live().count());
        mergedCounts.put(generation, 0L);
    }

    void onSentForMerge(long generation, int messageCount) {
        mergedCounts.computeIfPresent(generation, (key, count) -> count + messageCount);
    }

    /** The leader wants nothing more of the replica. */
    void onMergeComplete(long generation) {
        if (recoveredCounts.containsKey(generation)) {
            completedMerges.add(generation);
        }
    }

    /** The messages of each replica, by its generation. */
    public Map<Long, Long> recoveredCounts() {
        return Map.copyOf(recoveredCounts);
    }

    /** The messages that a replica has given to its leader; empty while the leader may want more. */
    public OptionalLong mergedCount(long generation) {
        return completedMerges.contains(generation) || !recoveredCounts.containsKey(generation)
                ? OptionalLong.of(mergedCounts.getOrDefault(generation, 0L))
                : OptionalLong.empty();
    }
}

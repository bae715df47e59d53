package io.leveret.node.cluster.replication.context;

import io.leveret.node.cluster.replication.core.ReplicaState;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the messages recovered per replica at startup, and those then merged into the queue. Thread-safe. */
public final class RecoveredMessageCounts {
    private final Map<Long, Long> recoveredCounts = new ConcurrentHashMap<>();
    private final Map<Long, Long> mergedCounts = new ConcurrentHashMap<>();
    private final Set<Long> completedMerges = ConcurrentHashMap.newKeySet();

    RecoveredMessageCounts() {}

    public void onRecovered(long generation, ReplicaState state) {
        recoveredCounts.put(generation, state.queue().live().count());
        mergedCounts.put(generation, 0L);
    }

    public void onSentForMerge(long generation, int messageCount) {
        mergedCounts.computeIfPresent(generation, (key, count) -> count + messageCount);
    }

    /** Called when the leader has requested all the messages that it needs from the replica. */
    public void onMergeComplete(long generation) {
        if (recoveredCounts.containsKey(generation)) {
            completedMerges.add(generation);
        }
    }

    /** Returns the number of recovered messages by replica generation. */
    public Map<Long, Long> byGeneration() {
        return Map.copyOf(recoveredCounts);
    }

    /** Returns the number of messages that a replica has sent to its leader, or empty if the merge is unfinished. */
    public OptionalLong mergedCount(long generation) {
        return completedMerges.contains(generation) || !recoveredCounts.containsKey(generation)
                ? OptionalLong.of(mergedCounts.getOrDefault(generation, 0L))
                : OptionalLong.empty();
    }
}

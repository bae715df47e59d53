package io.leveret.node.broker.definitions;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Identifies the history of a replicated vhost: see docs/internals/replication.md, "Marks". A follower records a mark
 * in the active cluster's metadata before it copies from a new leader. If a cluster lacks that mark, its metadata has
 * been rolled back. Deterministic.
 *
 * @param follower the random name under which this cluster records marks; empty before its first mark
 * @param mark this cluster's last mark, or 0 for none. It is retained after a promotion, for the failback.
 * @param checkedIndex the index in the active cluster's metadata up to which all deletions and losses have been
 *     processed
 * @param isPromoted whether this vhost became active through an operator's promotion rather than a switchover
 * @param marks the last mark of each follower of this cluster
 */
public record ReplicationLineage(
        String follower, long mark, long checkedIndex, boolean isPromoted, Map<String, Long> marks) {
    public static final ReplicationLineage NONE = new ReplicationLineage("", 0, 0, false, Map.of());

    private static final int MAX_FOLLOWERS = 16;

    /** Returns the last mark that the given follower has recorded in this cluster, or 0 for none. */
    public long markOf(String followerName) {
        return marks.getOrDefault(followerName, 0L);
    }

    /** Returns whether this history contains everything that the other cluster has copied from it. */
    public boolean includes(ReplicationLineage other) {
        return markOf(other.follower) >= other.mark;
    }

    /** Returns a copy with a follower's new mark. Above the follower limit, the lowest mark is evicted. */
    public ReplicationLineage withFollowerMark(String followerName, long newMark) {
        Map<String, Long> updated = new HashMap<>(marks);
        updated.put(followerName, newMark);
        if (updated.size() > MAX_FOLLOWERS) {
            updated.values().remove(Collections.min(updated.values()));
        }
        return new ReplicationLineage(follower, mark, checkedIndex, isPromoted, Map.copyOf(updated));
    }

    public ReplicationLineage withMark(String followerName, long newMark) {
        return new ReplicationLineage(followerName, newMark, checkedIndex, isPromoted, marks);
    }

    public ReplicationLineage withCheckedIndex(long index) {
        return new ReplicationLineage(follower, mark, index, isPromoted, marks);
    }

    public ReplicationLineage asPromoted() {
        return new ReplicationLineage(follower, mark, checkedIndex, true, marks);
    }

    /**
     * Returns the state for a vhost that starts copying another history. It gets a new follower name, because the
     * previous history holds marks under the old one.
     */
    public ReplicationLineage withoutMark() {
        return new ReplicationLineage("", 0, 0, false, marks);
    }
}

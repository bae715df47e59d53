package io.leveret.node.broker.definitions;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects a rollback of the active cluster: see docs/internals/replication.md, "Marks". Before a passive cluster (a
 * follower) copies from a new queue leader, it stores an increasing number (a mark) in the active cluster's metadata.
 * If that mark is later missing, the metadata has been rolled back. A mark costs a metadata command in each cluster. A
 * random id for each node start would change NodeUp, and protect no link to release 1.0.0. Deterministic.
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

    /** Returns the last rollback-detection mark that the named passive cluster has stored here, or 0 for none. */
    public long markOf(String followerName) {
        return marks.getOrDefault(followerName, 0L);
    }

    /** Returns whether this cluster still has all that the other cluster copied from it; false after a rollback. */
    public boolean includes(ReplicationLineage other) {
        return markOf(other.follower) >= other.mark;
    }

    /** Returns a copy with a passive cluster's new mark. Evicts the lowest mark above {@link #MAX_FOLLOWERS}. */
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
     * Returns the state for a vhost that starts replicating from a different source. Its follower name is cleared as
     * well, because the previous source still holds marks under that name.
     */
    public ReplicationLineage withoutMark() {
        return new ReplicationLineage("", 0, 0, false, marks);
    }
}

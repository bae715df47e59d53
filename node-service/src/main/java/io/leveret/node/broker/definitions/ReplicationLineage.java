package io.leveret.node.broker.definitions;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Identifies the history of a replicated vhost: see docs/internals/replication.md, "Marks". A follower leaves a mark in the
 * metadata of the active cluster before it copies from a new leader. A cluster that lacks the mark has gone back. Pure.
 *
 * @param follower the random name under which this cluster marks; empty before its first mark
 * @param mark its last one; 0 for none. It outlasts a promotion, for the failback
 * @param checkedIndex up to this index of the active cluster's metadata, the copy has dealt with all deletions and losses
 * @param isPromoted an operator has made this vhost active, rather than a switchover
 * @param marks the last mark of each follower of this cluster
 */
public record ReplicationLineage(
        String follower, long mark, long checkedIndex, boolean isPromoted, Map<String, Long> marks) {
    public static final ReplicationLineage NONE = new ReplicationLineage("", 0, 0, false, Map.of());

    private static final int MAX_FOLLOWERS = 16;

    /** The last mark that this cluster has of a follower; 0 for none. */
    public long markOf(String followerName) {
        return marks.getOrDefault(followerName, 0L);
    }

    /** Whether this has all that the other cluster has copied from it. */
    public boolean includes(ReplicationLineage followerLineage) {
        return markOf(followerLineage.follower) >= followerLineage.mark;
    }

    /** Takes the mark of a follower. The one that has been silent longest makes room. */
    public ReplicationLineage withFollowerMark(String followerName, long newMark) {
        Map<String, Long> updatedMarks = new HashMap<>(marks);
        updatedMarks.put(followerName, newMark);
        if (updatedMarks.size() > MAX_FOLLOWERS) {
            updatedMarks.values().remove(Collections.min(updatedMarks.values()));
        }
        return new ReplicationLineage(follower, mark, checkedIndex, isPromoted, Map.copyOf(updatedMarks));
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

    /** For a vhost that begins to copy another history. It takes a new name, because the former history has marks of the old one. */
    public ReplicationLineage withoutMark() {
        return new ReplicationLineage("", 0, 0, false, marks);
    }
}

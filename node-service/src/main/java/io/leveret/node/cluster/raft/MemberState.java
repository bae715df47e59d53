package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a data folder says about its vote, as {@link MemberFiles} has read it. {@link #stage} decides what follows from that:
 * see docs/internals/membership.md. Pure.
 *
 * @param generation of the cluster; a forced start raises it
 * @param hasRetiredLog the node has given up a log, which still describes its journal
 * @param isOutdated the cluster went on without this folder, and has not recorded the node as up since
 * @param forcedBootRemovals the nodes to forget, from the order of a forced start until that is done; otherwise null
 */
public record MemberState(
        boolean isResetting,
        int generation,
        LogState log,
        JoinState joinState,
        boolean hasRetiredLog,
        boolean isOutdated,
        @Nullable List<NodeName> forcedBootRemovals) {

    /** The Raft log in the folder. */
    public enum LogState {
        NONE,
        /** Ratis has created the folder of the group, and nothing in it. */
        UNFORMATTED,
        OWN,
        /** Of the generation before. */
        PREVIOUS,
        /** Of another Raft group. */
        FOREIGN
    }

    /** How the node came into the Raft group. The file has these names, in lower case and with spaces. */
    public enum JoinState {
        NONE,
        WITH_VOTERS,
        JOINING,
        EMPTY,
        JOINED,
        LOST
    }

    /** What the next start does. */
    public enum Stage {
        /** It deletes the rest of journal and metadata. */
        RESETTING,
        /** It completes the preparation of a forced start, and votes alone. */
        FORCING,
        /** It is refused, because the log belongs to a cluster with another secret. */
        FOREIGN,
        /** No log. It begins one with the other founders if none of them has any, and otherwise joins as a learner. */
        NEW,
        /** No log, and its cluster exists. It joins as a learner. */
        JOINING,
        /** As {@link #JOINING}, with messages and the log that it has given up. */
        RETURNING,
        /** As {@link #JOINING}, with messages. Its log was corrupt. */
        LOST,
        /** It has a log, and asks the Raft leader for a vote. */
        LEARNER,
        /** It votes with its log, unless a peer objects: see {@link #needsAdmission}. */
        VOTER
    }

    public Stage stage() {
        if (isResetting) {
            return Stage.RESETTING;
        }
        if (log == LogState.OWN || log == LogState.UNFORMATTED) {
            return joinState == JoinState.EMPTY ? Stage.LEARNER : Stage.VOTER;
        }
        if (log == LogState.PREVIOUS || (forcedBootRemovals != null && hasRetiredLog)) {
            return Stage.FORCING;
        }
        if (log == LogState.FOREIGN) {
            return Stage.FOREIGN;
        }
        if (joinState == JoinState.LOST) {
            return Stage.LOST;
        }
        if (hasRetiredLog) {
            return Stage.RETURNING;
        }
        return joinState == JoinState.JOINING || joinState == JoinState.EMPTY ? Stage.JOINING : Stage.NEW;
    }

    /** Whether the peers must be asked before the log votes. A node that still joins need not be known to anybody. */
    public boolean needsAdmission() {
        return stage() == Stage.VOTER && forcedBootRemovals == null;
    }

    /** Whether the node has begun a Raft log, in any cluster. */
    public boolean hasLog() {
        return !isResetting && log != LogState.NONE && log != LogState.UNFORMATTED;
    }

    /** The generation in the name of the log's folder. */
    int logGeneration() {
        return log == LogState.PREVIOUS ? generation - 1 : generation;
    }

    /** Whether the node has messages, and waits for the metadata that describes them. */
    public boolean awaitsLog() {
        return !isResetting && !hasLog() && (joinState == JoinState.LOST || hasRetiredLog);
    }

    /** Whether the replicas of this node may differ from what the metadata of its cluster says of them. */
    public boolean isReturning() {
        return isOutdated || hasRetiredLog;
    }
}

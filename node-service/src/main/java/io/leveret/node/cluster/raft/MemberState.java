package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A data directory's membership state, as read by {@link MemberFiles}. {@link #stage} derives the next startup action
 * from it. See docs/internals/membership.md. Deterministic.
 *
 * @param generation the cluster generation, which a forced boot raises
 * @param hasRetiredLog whether the node has moved an old Raft log aside, which still describes its journal
 * @param isOutdated whether the cluster moved on without this directory, and has not recorded the node as up since
 * @param forcedBootRemovals the nodes that a pending forced boot removes, or null if none is pending
 */
public record MemberState(
        boolean isResetting,
        int generation,
        LogState log,
        JoinState joinState,
        boolean hasRetiredLog,
        boolean isOutdated,
        @Nullable List<NodeName> forcedBootRemovals) {

    /** The state of the Raft log in the directory. */
    public enum LogState {
        NONE,
        /** Ratis has created the group directory, but it is empty. */
        UNFORMATTED,
        OWN,
        /** The log belongs to the previous cluster generation, because a forced boot is being prepared. */
        PREVIOUS,
        /** The log belongs to another Raft group. */
        FOREIGN
    }

    /** How the node entered the Raft group. The names are persisted, in lower case and with spaces. */
    public enum JoinState {
        NONE,
        WITH_VOTERS,
        JOINING,
        EMPTY,
        JOINED,
        LOST
    }

    /** What the node does at its next startup, given the state of its data directory. */
    public enum Stage {
        /** Finishes deleting the journal and the metadata. */
        RESETTING,
        /** Finishes preparing a forced boot, and becomes the only voter. */
        FORCING,
        /** Refuses to start, because the log belongs to a cluster with a different secret. */
        FOREIGN,
        /** The node has no Raft log. It joins as a learner, or founds a cluster if no peer has a log either. */
        NEW,
        /** The node has no Raft log, but its cluster exists. It joins as a learner. */
        JOINING,
        /** Like {@link #JOINING}, but the node has messages, and an outdated Raft log that was moved aside. */
        RETURNING,
        /** Like {@link #JOINING}, but the node has messages, and its log was corrupt. */
        LOST,
        /** The node has a Raft log, and requests promotion to voter from the Raft leader. */
        LEARNER,
        /** The node votes with its Raft log, unless a peer reports that it is stale. See {@link #needsAdmission}. */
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

    /** Whether the peers must confirm that this node's data is current before it votes. Joining nodes are exempt. */
    public boolean needsAdmission() {
        return stage() == Stage.VOTER && forcedBootRemovals == null;
    }

    /** Whether the node has created a Raft log, in any cluster. */
    public boolean hasLog() {
        return !isResetting && log != LogState.NONE && log != LogState.UNFORMATTED;
    }

    /** Returns the cluster generation of the Raft log on disk, which determines the name of its directory. */
    int logGeneration() {
        return log == LogState.PREVIOUS ? generation - 1 : generation;
    }

    /** Whether the node has messages, and is waiting for the metadata that describes them. */
    public boolean awaitsLog() {
        return !isResetting && !hasLog() && (joinState == JoinState.LOST || hasRetiredLog);
    }

    /** Whether this node's replicas may differ from what the cluster's metadata records. */
    public boolean isReturning() {
        return isOutdated || hasRetiredLog;
    }
}

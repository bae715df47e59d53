package io.leveret.node.cluster.progress;

import org.jspecify.annotations.Nullable;

/**
 * A peer's response to a starting node, which checks whether its data directory is stale. Sent in any state.
 *
 * @param clusterId the responder's cluster id, or null if it has none
 * @param seen the highest {@link ProgressMark} that the responder has seen from the requester
 * @param isMember whether the requester is a member. Like {@code isVoter}, valid only in state {@code SERVING}.
 */
public record PeerStartupReport(
        @Nullable String clusterId, int generation, State state, ProgressMark seen, boolean isMember, boolean isVoter) {

    /** The responder's state, which determines how reliable the report is. */
    public enum State {
        /** The responder has no metadata, and therefore no vote. */
        EMPTY,
        /** The responder has metadata, but its broker is not running. */
        STOPPED,
        /** The responder's broker is running without a majority. */
        WAITING,
        /** The responder has a majority. Unless the request was linearizable, it may have just lost it. */
        SERVING
    }

    /** Returns a placeholder for a peer that runs release 0.3.0, which has no reports. */
    public static PeerStartupReport placeholder(String clusterId) {
        return new PeerStartupReport(clusterId, -1, State.WAITING, ProgressMark.NONE, false, false);
    }
}

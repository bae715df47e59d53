package io.leveret.node.cluster.progress;

import org.jspecify.annotations.Nullable;

/**
 * What a node knows of another one that is about to start. It answers in any state.
 *
 * @param clusterId of the node that answers; null if it has none
 * @param seen the highest mark that it knows of the node that asks
 * @param isMember of the node that asks, as {@code isVoter}. Both count only in the state {@code SERVING}
 */
public record PeerStartupReport(
        @Nullable String clusterId, int generation, State state, ProgressMark seen, boolean isMember, boolean isVoter) {

    /** How much the node that answers can tell. */
    public enum State {
        /** It has no metadata, and so no vote. */
        EMPTY,
        /** It has metadata, and its broker does not run. */
        STOPPED,
        /** Its broker runs without a majority. */
        WAITING,
        /** It has a majority, so its metadata is up to date. */
        SERVING
    }

    /** In place of the answer of a node that cannot give one, such as a node of 0.3.0. */
    public static PeerStartupReport placeholder(String clusterId) {
        return new PeerStartupReport(clusterId, -1, State.WAITING, ProgressMark.NONE, false, false);
    }
}

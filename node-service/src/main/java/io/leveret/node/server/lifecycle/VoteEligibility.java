package io.leveret.node.server.lifecycle;

import io.leveret.model.Majority;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.PeerStartupReport.State;
import io.leveret.node.cluster.progress.ProgressMark;
import java.util.Collection;
import java.util.Comparator;

/** Whether a Raft log may vote, by what the peers know of its node. Of several answers, the first constant counts. Pure. */
enum VoteEligibility {
    /** A peer with a majority does not know the node, which stays stopped. */
    FORGOTTEN,
    /** A peer has seen the node further on. It gives up its log, and returns as a learner. */
    STALE,
    /** A peer with a majority has no objection. */
    ADMITTED,
    /** No objection from a majority, or from a peer whose broker runs. One that is slower to answer may still object. */
    UNOPPOSED,
    /** Too few have answered. */
    UNDECIDED;

    /**
     * @param reports of the peers that have metadata of this cluster
     * @param generation of the data folder, as {@code localProgress}
     * @param voterCount in its log, with this node
     */
    static VoteEligibility of(
            Collection<PeerStartupReport> reports, int generation, ProgressMark localProgress, int voterCount) {
        VoteEligibility combined = reports.stream()
                .map(report -> fromReport(report, generation, localProgress))
                .min(Comparator.naturalOrder())
                .orElse(UNDECIDED);
        return combined == UNDECIDED && reports.size() + 1 >= Majority.of(voterCount) ? UNOPPOSED : combined;
    }

    boolean isObjection() {
        return this == FORGOTTEN || this == STALE;
    }

    /** What follows from one answer alone. */
    static VoteEligibility fromReport(PeerStartupReport peer, int generation, ProgressMark localProgress) {
        boolean isServing = peer.state() == State.SERVING;
        if (isServing && !peer.isMember() && peer.generation() >= generation) {
            return FORGOTTEN;
        }
        // After a forced start ForceBootMonitor decides who returns. A member loses its vote when an empty node takes
        // its
        // place.
        if (peer.generation() == generation
                && (peer.seen().compareTo(localProgress) > 0 || (isServing && !peer.isVoter()))) {
            return STALE;
        }
        return isServing ? ADMITTED : peer.state() == State.WAITING ? UNOPPOSED : UNDECIDED;
    }
}

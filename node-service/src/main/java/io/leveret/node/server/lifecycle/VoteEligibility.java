package io.leveret.node.server.lifecycle;

import io.leveret.model.Majority;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.PeerStartupReport.State;
import io.leveret.node.cluster.progress.ProgressMark;
import java.util.Collection;
import java.util.Comparator;

/**
 * Whether a node's Raft log may vote, based on peer reports. If they differ, the earliest constant wins. Deterministic.
 */
enum VoteEligibility {
    /** A peer with a majority does not list the node as a member. The node stays stopped. */
    FORGOTTEN,
    /** A peer has seen a later state of the node. The node discards its log, and rejoins as a learner. */
    STALE,
    /** A peer with a majority has no objection. */
    ADMITTED,
    /** No objection from a majority, or from a peer with a running broker. A slower peer may still object. */
    UNOPPOSED,
    /** Too few peers have responded. */
    UNDECIDED;

    /**
     * Combines the reports of the peers that have metadata of this cluster into one verdict. The generation and the
     * voter count, which includes this node, come from the local data directory.
     */
    static VoteEligibility of(
            Collection<PeerStartupReport> reports, int generation, ProgressMark progress, int voters) {
        VoteEligibility combined = reports.stream()
                .map(report -> fromReport(report, generation, progress))
                .min(Comparator.naturalOrder())
                .orElse(UNDECIDED);
        return combined == UNDECIDED && reports.size() + 1 >= Majority.of(voters) ? UNOPPOSED : combined;
    }

    boolean isObjection() {
        return this == FORGOTTEN || this == STALE;
    }

    /** Returns the verdict for a single peer's report. */
    static VoteEligibility fromReport(PeerStartupReport peer, int generation, ProgressMark progress) {
        boolean isServing = peer.state() == State.SERVING;
        if (isServing && !peer.isMember() && peer.generation() >= generation) {
            return FORGOTTEN;
        }
        // Across generations, ForceBootMonitor decides who rejoins. A member replaced by an empty node has no vote.
        if (peer.generation() == generation
                && (peer.seen().compareTo(progress) > 0 || (isServing && !peer.isVoter()))) {
            return STALE;
        }
        return isServing ? ADMITTED : peer.state() == State.WAITING ? UNOPPOSED : UNDECIDED;
    }
}

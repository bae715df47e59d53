package io.leveret.node.server.lifecycle;

import io.leveret.model.Majority;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.PeerStartupReport.State;
import io.leveret.node.cluster.progress.ProgressMark;
import java.util.Collection;
import java.util.Comparator;

/** Whether a starting node may vote in Raft. If peers disagree, the constant declared first wins. Deterministic. */
enum VoteEligibility {
    /** A peer with a majority does not list the node as a member. The node stays stopped. */
    FORGOTTEN,
    /** The node's data is older than a peer has seen before. It discards its Raft log, and rejoins as a learner. */
    STALE,
    /** A peer that is part of a running majority accepts the node's data, so the node may vote. */
    ADMITTED,
    /** A majority, or one peer with a started broker, has responded without objection. Others may still object. */
    UNOPPOSED,
    /** Too few peers have responded. */
    UNDECIDED;

    /**
     * Combines the reports of the peers that have metadata of this cluster into one result. {@code generation} (raised
     * by each force_boot) and {@code voters} (including this node) come from the local data directory.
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

    /** Returns the eligibility that follows from a single peer's report. */
    static VoteEligibility fromReport(PeerStartupReport peer, int generation, ProgressMark progress) {
        boolean isServing = peer.state() == State.SERVING;
        if (isServing && !peer.isMember() && peer.generation() >= generation) {
            return FORGOTTEN;
        }
        // ForceBootMonitor handles differing generations. A non-voter here was replaced by an empty node.
        if (peer.generation() == generation
                && (peer.seen().compareTo(progress) > 0 || (isServing && !peer.isVoter()))) {
            return STALE;
        }
        return isServing ? ADMITTED : peer.state() == State.WAITING ? UNOPPOSED : UNDECIDED;
    }
}

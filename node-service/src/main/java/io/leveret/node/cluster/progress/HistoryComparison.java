package io.leveret.node.cluster.progress;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.AppliedEntry;
import java.util.HashSet;
import java.util.Set;

/** Tracks which peers' metadata logs match or contradict this node's log. Deterministic. Not thread-safe. */
final class HistoryComparison {
    private final Set<NodeName> matching = new HashSet<>();
    private final Set<NodeName> contradicting = new HashSet<>();

    /** The result of the comparison for this node. */
    enum Verdict {
        /** Too few peers have responded. */
        OPEN,
        /** A majority of the voters has the same metadata log as this node. */
        CONFIRMED,
        /** Some peers' logs contradict this node's, and neither side has a majority, so neither may serve clients. */
        DISPUTED,
        /** A majority of the voters has a metadata log that contradicts this node's. */
        OUTVOTED
    }

    /** Starts a new round of comparisons. Mismatches are kept, because applied log entries are never undone. */
    void startRound() {
        matching.clear();
    }

    void onResponse(NodeName peer, AppliedEntry.Match match) {
        if (match == AppliedEntry.Match.SAME) {
            matching.add(peer);
        } else if (match == AppliedEntry.Match.CONTRADICTS) {
            contradicting.add(peer);
        }
    }

    /** Called when a peer reconnects. Clears its mismatch, because it may have discarded its metadata meanwhile. */
    void onLinkUp(NodeName peer) {
        contradicting.remove(peer);
    }

    Set<NodeName> contradicting() {
        return Set.copyOf(contradicting);
    }

    Verdict verdict(NodeName self, Set<NodeName> voters) {
        long contradictingCount =
                voters.stream().filter(contradicting::contains).count();
        long matchingCount = voters.stream()
                .filter(node -> node.equals(self) || (matching.contains(node) && !contradicting.contains(node)))
                .count();
        if (contradictingCount >= Majority.of(voters.size())) {
            return Verdict.OUTVOTED;
        }
        if (matchingCount >= Majority.of(voters.size())) {
            return Verdict.CONFIRMED;
        }
        return contradictingCount > 0 ? Verdict.DISPUTED : Verdict.OPEN;
    }
}

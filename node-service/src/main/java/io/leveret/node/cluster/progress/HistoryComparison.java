package io.leveret.node.cluster.progress;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.AppliedEntry;
import java.util.HashSet;
import java.util.Set;

/** Whose metadata has the same history as this node's, and whose contradicts it. Pure. One thread. */
final class HistoryComparison {
    private final Set<NodeName> matching = new HashSet<>();
    private final Set<NodeName> contradicting = new HashSet<>();

    /** What follows for this node. */
    enum Verdict {
        /** Too few have answered. */
        OPEN,
        /** A majority has the same history. */
        CONFIRMED,
        /** Some contradict, and neither side has a majority. Neither may serve. */
        DISPUTED,
        /** A majority has another history. */
        OUTVOTED
    }

    /** Begins a round of questions. A contradiction stands until its node has a new link, because a node does not unlearn. */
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

    /** The peer may have given up its metadata since. */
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

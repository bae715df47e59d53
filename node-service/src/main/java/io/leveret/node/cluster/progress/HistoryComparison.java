package io.leveret.node.cluster.progress;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.AppliedEntry;
import java.util.HashSet;
import java.util.Set;

/** Whose metadata has the same history as this node's, and whose contradicts it. Pure. One thread. */
final class HistoryComparison {
    private final Set<NodeName> same = new HashSet<>();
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
    void newRound() {
        same.clear();
    }

    void answered(NodeName peer, AppliedEntry.Match match) {
        if (match == AppliedEntry.Match.SAME) {
            same.add(peer);
        } else if (match == AppliedEntry.Match.CONTRADICTS) {
            contradicting.add(peer);
        }
    }

    /** The peer may have given up its metadata since. */
    void linked(NodeName peer) {
        contradicting.remove(peer);
    }

    Set<NodeName> contradicting() {
        return Set.copyOf(contradicting);
    }

    Verdict verdict(NodeName self, Set<NodeName> voters) {
        long against = voters.stream().filter(contradicting::contains).count();
        long with = voters.stream()
                .filter(each -> each.equals(self) || (same.contains(each) && !contradicting.contains(each)))
                .count();
        if (against >= Majority.of(voters.size())) {
            return Verdict.OUTVOTED;
        }
        if (with >= Majority.of(voters.size())) {
            return Verdict.CONFIRMED;
        }
        return against > 0 ? Verdict.DISPUTED : Verdict.OPEN;
    }
}

package io.leveret.node.cluster.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.AppliedEntry.Match;
import io.leveret.node.cluster.progress.HistoryComparison.Verdict;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HistoryComparisonTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");

    private final HistoryComparison comparison = new HistoryComparison();

    private Verdict verdict() {
        return comparison.verdict(A, Set.of(A, B, C));
    }

    @Test
    void onlyAMajorityMakesANodeGiveUpItsMetadata() {
        comparison.onResponse(C, Match.UNKNOWN);
        assertThat(verdict()).isEqualTo(Verdict.OPEN);
        comparison.onResponse(B, Match.CONTRADICTS);
        comparison.onResponse(new NodeName("learner"), Match.CONTRADICTS);
        assertThat(verdict()).isEqualTo(Verdict.DISPUTED);
        comparison.onResponse(C, Match.SAME);
        assertThat(verdict()).isEqualTo(Verdict.CONFIRMED);
        comparison.onResponse(C, Match.CONTRADICTS);
        assertThat(verdict()).isEqualTo(Verdict.OUTVOTED);
    }

    @Test
    void aContradictionStandsUntilItsNodeHasANewLink() {
        comparison.onResponse(B, Match.CONTRADICTS);
        comparison.startRound();
        comparison.onResponse(B, Match.SAME);
        assertThat(verdict()).isEqualTo(Verdict.DISPUTED);
        comparison.onLinkUp(B);
        assertThat(verdict()).isEqualTo(Verdict.CONFIRMED);
    }
}

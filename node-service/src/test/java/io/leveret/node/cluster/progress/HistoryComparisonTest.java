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
        comparison.answered(C, Match.UNKNOWN);
        assertThat(verdict()).isEqualTo(Verdict.OPEN);
        comparison.answered(B, Match.CONTRADICTS);
        comparison.answered(new NodeName("learner"), Match.CONTRADICTS);
        assertThat(verdict()).isEqualTo(Verdict.DISPUTED);
        comparison.answered(C, Match.SAME);
        assertThat(verdict()).isEqualTo(Verdict.CONFIRMED);
        comparison.answered(C, Match.CONTRADICTS);
        assertThat(verdict()).isEqualTo(Verdict.OUTVOTED);
    }

    @Test
    void aContradictionStandsUntilItsNodeHasANewLink() {
        comparison.answered(B, Match.CONTRADICTS);
        comparison.newRound();
        comparison.answered(B, Match.SAME);
        assertThat(verdict()).isEqualTo(Verdict.DISPUTED);
        comparison.linked(B);
        assertThat(verdict()).isEqualTo(Verdict.CONFIRMED);
    }
}

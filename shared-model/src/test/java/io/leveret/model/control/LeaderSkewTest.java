package io.leveret.model.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.LeaderSkew.Placement;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderSkewTest {
    private static List<Placement> mirroredToAll(int a, int b, int c) {
        List<String> all = List.of("a", "b", "c");
        return List.of(
                new Placement("a", all, true, a), new Placement("b", all, true, b), new Placement("c", all, true, c));
    }

    @Test
    void reportsOnlyALargeImbalance() {
        assertThat(LeaderSkew.describe(mirroredToAll(19, 10, 1)).orElseThrow()).endsWith("19 on a, 10 on b, 1 on c.");
        assertThat(LeaderSkew.describe(mirroredToAll(4, 0, 0))).isEmpty();
        assertThat(LeaderSkew.describe(mirroredToAll(1_100, 1_000, 900))).isEmpty();
    }

    @Test
    void ignoresLeadersThatCannotMove() {
        assertThat(LeaderSkew.describe(List.of(
                        new Placement("a", List.of("a"), true, 50), new Placement("b", List.of("a", "b"), true, 1))))
                .isEmpty();
        assertThat(LeaderSkew.describe(List.of(
                        new Placement("a", List.of("a"), false, 9), new Placement("a", List.of("a", "b"), true, 4))))
                .isEmpty();
    }
}

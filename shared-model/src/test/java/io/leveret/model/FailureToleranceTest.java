package io.leveret.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureToleranceTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 0", "3, 2", "4, 2", "5, 1", "5, 3"})
    void isNotUsedUpWithoutDeadMembersWithASpareNodeOrWithoutAMajority(int voters, int down) {
        assertThat(new FailureTolerance(voters, voters - down, NAMES.subList(0, down)).isUsedUp())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"3, 1, true", "4, 1, false", "5, 2, false"})
    void asksForANewNodeOnlyIfForgettingIsNotEnough(int voters, int down, boolean needsNewNode) {
        FailureTolerance tolerance = new FailureTolerance(voters, voters - down, NAMES.subList(0, down));

        assertThat(tolerance.isUsedUp()).isTrue();
        assertThat(tolerance.advice().contains("add a node")).isEqualTo(needsNewNode);
        assertThat(tolerance.commands()).hasSize(down).startsWith("leveretctl forget_cluster_node a");
    }
}

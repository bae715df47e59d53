package io.leveret.node.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnresponsiveNodeDetectorTest {
    private static final NodeName A = new NodeName("a");

    private final UnresponsiveNodeDetector watch = new UnresponsiveNodeDetector(Duration.ofSeconds(2));
    private int silent = 1;

    /** One check for each character: a digit counts the reads from a suspect, and a dash is a Raft response. */
    private String due(String checks) {
        StringBuilder due = new StringBuilder();
        checks.chars()
                .forEach(each -> due.append(
                        watch.check(each == '-' ? Map.of() : Map.of(A, (long) each), silent, 3)
                                        .isEmpty()
                                ? '.'
                                : '!'));
        return due.toString();
    }

    @Test
    void aNodeIsDueAfterTheWholeSilence() {
        assertThat(due("1111111111")).isEqualTo("....!....!");
        assertThat(watch.suspicionTimeout().plus(watch.checkInterval().multipliedBy(4)))
                .hasSeconds(2);
    }

    @Test
    void aRaftLeaderThatHearsNoMajoritySuspectsNobody() {
        assertThat(due("1111")).doesNotContain("!");
        silent = 2;
        assertThat(due("1111111111")).doesNotContain("!");
        silent = 1;
        assertThat(due("11111")).isEqualTo("....!");
    }

    @Test
    void anAnswerOnEitherPathStartsOver() {
        assertThat(due("11112222-22222")).isEqualTo(".............!");
    }
}

package io.leveret.node.cluster.raft;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EarlyElectionTimerTest {
    private static final NodeName A = n("a");
    private static final NodeName B = n("b");
    private static final NodeName C = n("c");
    private static final Set<NodeName> VOTERS = Set.of(A, B, C);

    private final EarlyElectionTimer election = new EarlyElectionTimer();

    private boolean isDue(long millis, NodeName self, NodeName leader) {
        return election.checkDue(Duration.ofMillis(millis).toNanos(), self, leader, VOTERS);
    }

    @Test
    void theOtherVotersStandOneAfterAnother() {
        assertThat(isDue(0, B, A)).isFalse();
        election.onProcessExited(A, 0);
        assertThat(isDue(0, B, A)).isTrue();
        assertThat(isDue(0, C, A)).isFalse();
        assertThat(isDue(300, C, A)).isTrue();
    }

    @Test
    void aNodeThatEndedOnceMayLeadAgain() {
        election.onProcessExited(A, 0);
        assertThat(isDue(0, B, C)).isFalse();
        assertThat(isDue(1_000, B, A)).isFalse();
    }
}

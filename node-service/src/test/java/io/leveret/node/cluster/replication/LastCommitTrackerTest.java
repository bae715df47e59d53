package io.leveret.node.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import org.junit.jupiter.api.Test;

class LastCommitTrackerTest {
    @Test
    void onlyTheTimeInWhichEventsWaitWithoutACommitIsAStall() {
        LastCommitTracker watch = new LastCommitTracker(0);
        watch.look(10, new MessageId(1, 1), false);
        watch.look(100, new MessageId(1, 1), false);
        assertThat(watch.sinceCommit(100)).hasNanos(90);
        assertThat(watch.stall(100)).isZero();

        watch.look(110, new MessageId(1, 1), true);
        watch.look(130, new MessageId(1, 1), true);
        assertThat(watch.stall(130)).hasNanos(20);

        watch.look(140, new MessageId(1, 2), true);
        assertThat(watch.stall(140)).isZero();
    }
}

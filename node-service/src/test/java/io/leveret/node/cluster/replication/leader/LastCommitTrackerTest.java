package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import org.junit.jupiter.api.Test;

class LastCommitTrackerTest {
    @Test
    void onlyTheTimeInWhichEventsWaitWithoutACommitIsAStall() {
        LastCommitTracker watch = new LastCommitTracker(0);
        watch.sample(10, new MessageId(1, 1), false);
        watch.sample(100, new MessageId(1, 1), false);
        assertThat(watch.timeSinceCommit(100)).hasNanos(90);
        assertThat(watch.stallTime(100)).isZero();

        watch.sample(110, new MessageId(1, 1), true);
        watch.sample(130, new MessageId(1, 1), true);
        assertThat(watch.stallTime(130)).hasNanos(20);

        watch.sample(140, new MessageId(1, 2), true);
        assertThat(watch.stallTime(140)).isZero();
    }
}

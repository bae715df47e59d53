package io.leveret.node.broker.discard;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.view.DiscardSummary;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.runtime.ManualExecutor;
import org.junit.jupiter.api.Test;

class DeletedQueueLogTest {
    private final ManualExecutor loop = new ManualExecutor();
    private final DeletedQueueLog log = new DeletedQueueLog(loop);

    private void add(String queue, MessageOutcome reason) {
        log.add(QueueName.of("/", queue), new RecentDiscards(reason, 2, 0, 0, 0, null, null));
    }

    @Test
    void temporaryQueuesDoNotEvictAnExpiredOne() {
        add("orders", MessageOutcome.QUEUE_EXPIRED);
        for (int i = 0; i <= DeletedQueueLog.MAX_QUEUES_PER_REASON; i++) {
            add("reply-" + i, MessageOutcome.QUEUE_AUTO_DELETED);
        }

        assertThat(log.recent())
                .map(DiscardSummary::name)
                .hasSize(DeletedQueueLog.MAX_QUEUES_PER_REASON + 1)
                .contains("orders")
                .doesNotContain("reply-0");
    }

    @Test
    void sumsRepeatedDeletionsUntilTheRetentionEnds() {
        add("orders", MessageOutcome.QUEUE_EXPIRED);
        loop.advanceMillis(DiscardMeter.RETENTION_MILLIS);
        add("orders", MessageOutcome.QUEUE_EXPIRED);
        assertThat(log.recent()).map(DiscardSummary::messages).containsExactly(4L);

        loop.advanceMillis(DiscardMeter.RETENTION_MILLIS + 1);
        assertThat(log.recent()).isEmpty();
    }
}

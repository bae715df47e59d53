package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.queue.PublishTargets;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UsedQueuesTest {
    @Test
    void aLongLivedPublisherForgetsDeletedQueuesAlsoIfTheirNameReturns() {
        PublishTargets used = new PublishTargets();
        StoredQueue lasting = new StoredQueue(QueueName.of("/", "lasting"));
        used.add(lasting);
        List<StoredQueue> brief = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            StoredQueue queue = new StoredQueue(QueueName.of("/", "brief"));
            brief.add(queue);
            used.add(queue);
            queue.isDeleted = true;
        }

        used.close(new ConfirmAggregator(
                new ManualExecutor(new ArrayList<>()), new MessagePool(() -> 0), false, null, MessageOutcome.ACKED));

        assertThat(lasting.closedPublishers).isOne();
        assertThat(brief).filteredOn(each -> each.closedPublishers > 0).hasSizeLessThan(20);
    }
}

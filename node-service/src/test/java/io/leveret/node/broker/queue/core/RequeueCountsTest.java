package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RequeueCountsTest {
    @Test
    void rangesAreSplitWhereTheyChange() {
        RequeueCounts counts = new RequeueCounts();
        counts.set(IdRangeSet.range(1, 2, 8), 1);
        counts.set(IdRangeSet.range(1, 4, 5), 2);
        counts.removeAll(IdRangeSet.range(1, 5, 6));

        assertThat(LongStream.rangeClosed(1, 9).map(index -> counts.get(1, index)))
                .containsExactly(0L, 1L, 1L, 2L, 0L, 0L, 1L, 1L, 0L);
        assertThat(counts.get(2, 7)).isZero();
    }

    @Test
    void messagesThatHaveLeftTheQueueTakeNoMemory() {
        LeaderFixture queue = new LeaderFixture();
        queue.configure(Map.of("x-queue-type", "quorum"));
        queue.publish("acked", "purged");
        LeaderFixture.Client client = queue.consume(2);
        queue.inside(() -> client.subscription.settle(1, 2, Settlement.REQUEUE));
        assertThat(queue.state.requeueCounts().rangeCount()).isOne();

        queue.inside(() -> {
            client.subscription.settle(3, 3, Settlement.ACK);
            client.subscription.close();
            queue.leader.purge();
        });

        assertThat(queue.state.requeueCounts().rangeCount()).isZero();
    }
}

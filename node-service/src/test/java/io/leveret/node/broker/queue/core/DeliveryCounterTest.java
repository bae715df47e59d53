package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeliveryCounterTest {
    @Test
    void messagesThatHaveLeftTheQueueTakeNoMemory() {
        LeaderFixture queue = new LeaderFixture();
        queue.publish("stays");
        DeliveryCounter returns = new DeliveryCounter(queue.state.live());
        for (int index = 1; index <= 10_000; index++) {
            returns.increment(2, index);
        }
        assertThat(returns.size()).isLessThan(100);
        assertThat(returns.increment(2, 1)).isEqualTo(2);
    }
}

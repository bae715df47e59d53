package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.QueueDemand;
import org.junit.jupiter.api.Test;

class DemandRuleTest {
    private final DemandRule rule = new DemandRule(10);

    private boolean isTaking(long ready, int consumers, boolean hasRoom) {
        return rule.update(new QueueDemand(ready, consumers, hasRoom));
    }

    @Test
    void messagesAreTakenOnlyForAConsumerThatWaitsAtAnEmptyQueue() {
        assertThat(isTaking(0, 0, false)).isFalse();
        assertThat(isTaking(0, 1, false)).as("the consumer is busy").isFalse();
        assertThat(isTaking(1, 1, true)).as("it gets this message first").isFalse();
        assertThat(isTaking(0, 1, true)).isTrue();
    }

    @Test
    void aTakingBridgeGoesOnUntilEnoughMessagesWaitOrNobodyWantsThem() {
        isTaking(0, 1, true);
        assertThat(isTaking(9, 1, false)).isTrue();
        assertThat(isTaking(10, 1, false)).isFalse();
        assertThat(isTaking(9, 1, false))
                .as("it begins again with an empty queue")
                .isFalse();
        assertThat(isTaking(0, 1, true)).isTrue();
        assertThat(isTaking(0, 0, false)).isFalse();
    }
}

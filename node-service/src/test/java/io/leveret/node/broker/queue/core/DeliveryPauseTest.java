package io.leveret.node.broker.queue.core;

import static io.leveret.node.broker.queue.core.LeaderFixture.passive;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeliveryPauseTest {
    private final LeaderFixture queue = new LeaderFixture(QueueSettings.NONE, Long.MAX_VALUE, 0);

    private void setPaused(boolean isPaused) {
        queue.set(ServingState.Reason.PAUSED, isPaused);
    }

    @Test
    void consumersKeepTheirMessagesAndContinueAfterThePause() {
        queue.publish("a", "b");
        Client client = queue.consume(1);
        setPaused(true);
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        queue.inside(() -> assertThat(queue.leader.demand(null).hasCapacity()).isFalse());
        assertThat(client.got).containsExactly("1:a");
        assertThat(queue.state.live().count()).isOne();

        setPaused(false);
        assertThat(client.got).containsExactly("1:a", "2:b");
    }

    @Test
    void onlyOperatorsGetMessages() {
        queue.publish("a", "b", "c");
        setPaused(true);
        List<Long> results = new ArrayList<>();
        for (SubscriptionOptions options :
                List.of(passive(false), SubscriptionOptions.forInspection(), SubscriptionOptions.forMove())) {
            Client client = queue.client(options, queue.loop);
            queue.inside(() -> queue.leader.get(client.subscription).thenAccept(results::add));
        }

        assertThat(results).containsExactly(-1L, 2L, 1L);
        assertThat(queue.leader.mayTake()).isTrue();
    }

    @Test
    void expiryAndLimitsContinue() {
        queue.configure(Map.of("x-max-length", 1, "x-message-ttl", 100));
        Client client = queue.consume(0);
        setPaused(true);
        queue.publish("a", "b");
        assertThat(queue.state.live().count()).isOne();
        queue.loop.advanceMillis(100);
        assertThat(queue.state.live().count()).isZero();

        queue.publish("c");
        setPaused(false);
        assertThat(client.got).containsExactly("1:c");
    }

    @Test
    void theQueueExpiresOnlyAfterThePause() {
        queue.configure(Map.of("x-expires", 1000));
        queue.inside(queue.leader::start);
        setPaused(true);
        queue.loop.advanceMillis(5500);
        setPaused(false);
        queue.loop.advanceMillis(999);
        assertThat(queue.expired).isZero();
        queue.loop.advanceMillis(1);
        assertThat(queue.expired).isOne();
    }
}

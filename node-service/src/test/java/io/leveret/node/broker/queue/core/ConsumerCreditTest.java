package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A message for which a consumer has credit is not ready, whatever delays its delivery. */
class ConsumerCreditTest {
    private static final int BURST = 20_000;

    private final LeaderFixture queue = new LeaderFixture();

    static List<Map<String, Object>> rules() {
        return List.of(
                Map.of("x-max-length", 0),
                Map.of("x-max-length-bytes", 0),
                Map.of("x-max-length", 0, "x-overflow", "reject-publish"),
                Map.of("x-max-length-bytes", 0, "x-overflow", "reject-publish"),
                Map.of("x-message-ttl", 0));
    }

    private void publish(int count) {
        queue.publish(IntStream.range(0, count).mapToObj(String::valueOf).toArray(String[]::new));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void burstBeyondTurnAndWindowIsDeliveredUpToThePrefetch(Map<String, Object> rule) {
        queue.configure(rule);
        Client client = queue.client(LeaderFixture.options(BURST, false), queue.farLoop);
        publish(BURST + 5_000);
        assertThat(client.got).hasSize(BURST).endsWith(BURST + ":" + (BURST - 1));
        assertThat(queue.state.live().readyCount()).isZero();
    }

    @ParameterizedTest
    @MethodSource("rules")
    void fullSocketAndDiskReadsKeepAsManyAsThePrefetch(Map<String, Object> rule) {
        queue.configure(rule);
        Client client = queue.consume(1_000);
        client.isWritable = false;
        publish(3_000);
        queue.loop.advanceMillis(100);
        assertThat(queue.state.live().count()).isEqualTo(1_000);
        queue.inside(queue::fsync);
        queue.detachAll();
        client.isWritable = true;
        queue.inside(client.subscription::resume);
        queue.loop.advanceMillis(100);
        assertThat(client.got).hasSize(1_000);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void stalledClientWithoutPrefetchDoesNotSuspendTheRule(Map<String, Object> rule) {
        queue.configure(rule);
        queue.consume(0).isWritable = false;
        publish(3_000);
        assertThat(queue.state.live().count()).isZero();
    }

    @Test
    void creditProtectsTheOldestMessages() {
        queue.configure(Map.of("x-max-length", 1));
        Client client = queue.consume(2);
        client.isWritable = false;
        publish(5);
        client.isWritable = true;
        queue.inside(client.subscription::resume);
        assertThat(client.got).containsExactly("1:0", "2:1");
        assertThat(queue.consume(0).got).containsExactly("1:4");
    }

    @Test
    void positiveTtlAppliesDespiteCredit() {
        queue.configure(Map.of("x-message-ttl", 100));
        queue.consume(10).isWritable = false;
        publish(5);
        queue.loop.advanceMillis(1_200);
        assertThat(queue.state.live().count()).isZero();
    }

    @Test
    void sustainedOverloadDoesNotSuspendTheLimit() {
        queue.configure(Map.of("x-max-length", 10));
        queue.consume(0);
        queue.memory.addBacklog(1L << 40);
        queue.publish("x".repeat(2 << 20));
        publish(100);
        assertThat(queue.state.live().count()).isEqualTo(101);
        queue.loop.advanceMillis(61_000);
        publish(1);
        assertThat(queue.state.live().count()).isEqualTo(10);
        assertThat(queue.state.live().readyCount())
                .as("delivered once the large head is gone")
                .isZero();
    }

    @Test
    void expiredMessagesOfTheSameBatchDoNotFillTheQueue() {
        queue.configure(Map.of("x-message-ttl", 0, "x-max-length", 1, "x-overflow", "reject-publish"));
        publish(5);
        assertThat(queue.events).containsExactly("Settled[ids=[2/1..5], reason=EXPIRED]");
    }

    @Test
    void getFindsTheMessageBehindManyExpiredOnes() {
        queue.publish("first");
        queue.configure(Map.of("x-message-ttl", 1));
        publish(BURST);
        queue.configure(Map.of());
        queue.publish("last");
        queue.loop.advanceMillis(10);
        Client client = queue.client(LeaderFixture.passive(true), queue.loop);
        queue.inside(() -> {
            queue.leader.get(client.subscription);
            queue.leader.get(client.subscription);
        });
        assertThat(client.got).containsExactly("1:first", "2:last");
    }
}

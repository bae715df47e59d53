package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Expiry and overflow while the commit point stands still. */
class RemovalWindowTest {
    private static final int BACKLOG = 10_000;
    private static final int WINDOW = BatchLimits.DEFAULT.removalsPerTurn();

    private final LeaderFixture queue = new LeaderFixture();

    private void publishAndHoldCommits(int count) {
        queue.publish(IntStream.range(0, count).mapToObj(String::valueOf).toArray(String[]::new));
        queue.commit(queue.index);
        queue.heldAt = queue.index;
    }

    private void resumeCommits() {
        queue.heldAt = -1;
        queue.commit(queue.index);
    }

    @Test
    void expiryWaitsForTheCommitWithoutDeliveringOrPolling() {
        queue.configure(Map.of("x-message-ttl", 1_000));
        publishAndHoldCommits(BACKLOG);
        queue.loop.advanceMillis(5_000);
        assertThat(queue.state.live().count()).isEqualTo(BACKLOG - WINDOW);
        Client client = queue.consume(1);
        long lastTurn = queue.loop.currentTimeMillis();
        queue.loop.advanceMillis(5_000);
        queue.inside(
                () -> assertThat(queue.leader.statistics().idleSinceMillis()).isEqualTo(lastTurn));

        resumeCommits();
        assertThat(queue.state.live().count()).isZero();
        assertThat(client.got).isEmpty();
    }

    @Test
    void noClientGetsAMessageThatIsDueToBeDropped() {
        publishAndHoldCommits(BACKLOG);
        Client consumer = queue.consume(1);
        Client getter = queue.client(LeaderFixture.passive(false), queue.loop);
        queue.configure(Map.of("x-max-length", 2));
        queue.inside(() -> consumer.subscription.settle(1, 1, Settlement.ACK));
        CompletableFuture<Long> remaining = new CompletableFuture<>();
        queue.inside(() -> queue.leader.get(getter.subscription).thenAccept(remaining::complete));
        assertThat(remaining).isNotDone();

        resumeCommits();
        assertThat(getter.got).containsExactly("1:9998");
        assertThat(consumer.got).containsExactly("1:0", "2:9999");
    }

    @Test
    void slowDropSparesLaterPublishesForWhichAConsumerHasCredit() {
        publishAndHoldCommits(BACKLOG);
        queue.configure(Map.of("x-max-length", 10));
        Client consumer = queue.consume(0);
        IntStream.range(0, 100).forEach(i -> queue.publish("new" + i));
        resumeCommits();
        assertThat(consumer.got).hasSize(110).startsWith("1:9990");
    }

    @Test
    void slowDropSparesLaterPublishesOfAHigherPriority() {
        queue.configure(Map.of("x-max-priority", 5));
        publishAndHoldCommits(BACKLOG);
        queue.configure(Map.of("x-max-priority", 5, "x-max-length", 10));
        Client consumer = queue.consume(0);
        Message urgent = new Message(
                "",
                "q",
                MessageProperties.builder().priority(5).toBytes(),
                "new".getBytes(StandardCharsets.UTF_8),
                true);
        IntStream.range(0, 100).forEach(i -> queue.inside(() -> queue.leader.publish(urgent, null, 0, false)));
        resumeCommits();
        assertThat(consumer.got)
                .hasSize(110)
                .startsWith("1:new")
                .endsWith("110:9999")
                .contains("101:9990");
    }

    @Test
    void commitResumesTheDropAfterTheExecutorsOtherTasks() {
        publishAndHoldCommits(BACKLOG);
        queue.configure(Map.of("x-max-length", 10));
        MessageId end = new MessageId(queue.epoch, queue.index);
        queue.loop.inside(() -> queue.leader.onCommitted(end, end, end));
        assertThat(queue.state.live().count()).isEqualTo(BACKLOG - WINDOW);
        queue.loop.runAll();
        assertThat(queue.state.live().count()).isEqualTo(BACKLOG - 2 * WINDOW);
    }

    @Test
    void dropsKeepUpWithPublishes() {
        queue.configure(Map.of("x-max-length", 10));
        publishAndHoldCommits(10);
        queue.publish(IntStream.range(0, BACKLOG).mapToObj(i -> "new" + i).toArray(String[]::new));
        assertThat(queue.consume(1).got).containsExactly("1:new9990");
    }

    @Test
    void expiredMessagesMakeRoomForAPublishBeyondTheWindow() {
        queue.configure(Map.of("x-message-ttl", 1_000));
        publishAndHoldCommits(BACKLOG);
        queue.loop.advanceMillis(5_000);
        queue.configure(Map.of("x-max-length", 10, "x-overflow", "reject-publish"));
        queue.publish("accepted");
        resumeCommits();
        assertThat(queue.consume(0).got).containsExactly("1:accepted");
    }
}

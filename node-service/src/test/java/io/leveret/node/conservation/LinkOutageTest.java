package io.leveret.node.conservation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A request that an interrupted link keeps from a queue's leader does not count as a success. */
class LinkOutageTest {
    private static final int MESSAGE_COUNT = 100;
    private static final int BEYOND_DEADLINE_MILLIS = 60_000;

    private final Dice dice = new Dice(1);
    private final QueueSpec queue = new QueueSpec(
            0,
            QueueSpec.Kind.MIRRORED,
            Map.of("x-dead-letter-exchange", "missing", "x-dead-letter-strategy", "at-least-once"),
            List.of());
    private Scheduler scheduler;
    private History history;
    private Operator operator;
    private Node leader;
    /** The node of the client, which is neither the leader nor its successor. */
    private Node client;

    private QueueHandle handle;
    private int deliveryCount;

    @BeforeEach
    void start(@TempDir Path directory) {
        Cluster cluster = new Cluster(dice.split(), Limits.DEFAULT, directory);
        scheduler = cluster.scheduler;
        history = new History(List.of(queue), scheduler);
        operator = new Operator(cluster, history, dice);
        cluster.start();
        operator.declareTopology(() -> false);
        scheduler.advance(History.PROPAGATION_MILLIS);
        leader = cluster.leader(queue);
        client = cluster.thirdNode(leader, cluster.successor(queue.qualifiedName()));
        handle = client.vhost.findQueue(queue.name(), Cluster.NO_OWNER);
    }

    @Test
    void aNoAckCancelWaitsForTheDeliveries() {
        assertThat(scheduler.await(cancelDuringOutage(10_000))).isEqualTo(MESSAGE_COUNT);
    }

    @Test
    void aNoAckCancelFailsAtTheDeadline() {
        assertFails(cancelDuringOutage(BEYOND_DEADLINE_MILLIS), "its leader does not respond");
    }

    @Test
    void aNoAckCancelFailsIfTheLeaderIsKilled() {
        CompletionStage<Integer> cancelled = cancelDuringOutage(10_000);
        operator.kill(leader);

        assertFails(cancelled, "the connection to its leader has ended");
    }

    @Test
    void aNoAckCancelFailsIfTheLeaderIsReplaced() {
        CompletionStage<Integer> cancelled = cancelDuringOutage(10_000);
        operator.takeOver(leader);

        assertFails(cancelled, "the connection to its leader has ended");
    }

    /** The cancel of its last consumer deletes an auto-delete queue, which the client's node may learn first. */
    @Test
    void aNoAckCancelSucceedsIfTheQueueIsDeleted() {
        CompletionStage<Integer> cancelled = cancelDuringOutage(BEYOND_DEADLINE_MILLIS);
        scheduler.await(leader.vhost.deleteQueue(queue.name(), false, false, Cluster.NO_OWNER));

        assertThat(scheduler.await(cancelled)).isZero();
    }

    @Test
    void aSilentLeaderStillHasItsDeadLetters() {
        publish(0);
        CompletionStage<Long> remaining = handle.drainDeadLetters();
        scheduler.advance(100);
        operator.interruptLink(leader, client, BEYOND_DEADLINE_MILLIS);

        assertThat(scheduler.await(remaining)).isEqualTo(MESSAGE_COUNT);
    }

    private void assertFails(CompletionStage<?> cancelled, String cause) {
        assertThatThrownBy(() -> scheduler.await(cancelled))
                .cause()
                .isInstanceOf(QueueUnavailableException.class)
                .hasMessageEndingWith("may be lost: " + cause);
    }

    private void publish(int ttlMillis) {
        Publication.Options options = new Publication.Options(true, ttlMillis, 0, Integer.BYTES, null);
        new PublishingClient(history, leader, leader.loops.get(0))
                .publish(queue, Collections.nCopies(MESSAGE_COUNT, options), 0);
        scheduler.advance(1000);
    }

    /** Cancels a consumer whose deliveries are in the link. Completes with the number that it has by then. */
    private CompletionStage<Integer> cancelDuringOutage(int millis) {
        SerialExecutor executor = client.loops.get(0);
        SubscriptionOptions options = new SubscriptionOptions("id", "tag", true, false, 0, false, Map.of());
        Subscription subscription = scheduler.await(handle.subscribe(new CountingSubscriber(executor), options));
        operator.interruptLink(leader, client, millis);
        publish(QueueSpec.UNLIMITED);
        CompletionStage<Integer> cancelled = CompletableFuture.supplyAsync(
                        () -> {
                            subscription.cancel();
                            return subscription.awaitDeliveries();
                        },
                        executor)
                .thenCompose(Function.identity())
                .thenApply(ignored -> deliveryCount);
        scheduler.advance(10);
        return cancelled;
    }

    private final class CountingSubscriber implements Subscriber {
        private final SerialExecutor executor;

        CountingSubscriber(SerialExecutor executor) {
            this.executor = executor;
        }

        @Override
        public SerialExecutor executor() {
            return executor;
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void deliver(long number, Message message, boolean isRedelivered) {
            deliveryCount++;
        }

        @Override
        public void onCancelled(CancelReason reason) {
            throw new AssertionError("cancelled by the queue: " + reason);
        }
    }
}

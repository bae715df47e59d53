package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfirmAggregatorTest extends VhostFixture {
    private final io.leveret.node.runtime.ManualExecutor loop = new io.leveret.node.runtime.ManualExecutor();
    private final MessagePool pool = new MessagePool(() -> 16 << 20);
    private final List<StoredQueue> fanout = IntStream.range(0, 200)
            .mapToObj(i -> new StoredQueue(QueueName.of("/", "q" + i)))
            .toList();

    private ConfirmAggregator publishToFanout(int count, boolean isContinuedByOthers) {
        ConfirmAggregator confirms = new ConfirmAggregator(loop, pool, isContinuedByOthers, null, MessageOutcome.ACKED);
        for (int i = 0; i < count; i++) {
            RoutedMessage routed = new RoutedMessage(message("", "key" + i), List.copyOf(fanout));
            confirms.publish(vhost.publishPath(PublishSource.MOVE), routed, false, refusing -> {});
        }
        return confirms;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFanoutWaitsForMemoryInOrder(boolean isContinuedByOthers) {
        MessagePool.Share overdraft = pool.share(MessagePool.Use.COPIES);
        MessagePool.Share rest = pool.share(MessagePool.Use.COPIES);
        overdraft.forceAcquire(2 << 20);
        rest.forceAcquire(2 << 20);

        publishToFanout(3, isContinuedByOthers).close();
        assertThat(fanout.get(0).messages).isEmpty();

        overdraft.close();
        rest.close();
        loop.runAll();
        assertThat(fanout.get(0).messages)
                .map(each -> each.routingKey())
                .isEqualTo(isContinuedByOthers ? List.of() : List.of("key0", "key1", "key2"));
        assertThat(fanout.get(0).closedPublishers).isEqualTo(isContinuedByOthers ? 0 : 1);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aFanoutToStalledQueuesIsBoundedAndLeavesTheMemoryForCopiesToOthers() {
        fanout.forEach(each -> each.isStalled = true);

        publishToFanout(200, true);

        assertThat(fanout.get(0).messages).hasSizeBetween(1, 30);
        assertThat(pool.bytes(MessagePool.Use.COPIES)).isZero();

        fanout.forEach(StoredQueue::recover);
        loop.runAll();
        assertThat(fanout.get(0).messages).hasSize(200);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aCopyThatFallsOutOfOrderWhileItWaitsForMemoryIsNotSent() {
        MessagePool.Share overdraft = pool.share(MessagePool.Use.COPIES);
        MessagePool.Share rest = pool.share(MessagePool.Use.COPIES);
        overdraft.forceAcquire(2 << 20);
        rest.forceAcquire(2 << 20);
        List<QueueHandle> outOfOrder = new ArrayList<>();
        Map<QueueHandle, PublishOutcome> results = new HashMap<>();
        ConfirmAggregator confirms = new ConfirmAggregator(loop, pool, true, null, MessageOutcome.ACKED);
        confirms.publishInOrder(
                vhost.publishPath(PublishSource.MOVE),
                new RoutedMessage(message("", ""), List.copyOf(fanout)),
                false,
                new ConfirmAggregator.CopyListener() {
                    @Override
                    public boolean isInOrder(QueueHandle queue) {
                        return !outOfOrder.contains(queue);
                    }

                    @Override
                    public void onResult(QueueHandle queue, PublishOutcome outcome) {
                        results.put(queue, outcome);
                    }
                });

        outOfOrder.add(fanout.get(0));
        overdraft.close();
        rest.close();
        loop.runAll();
        confirms.close();

        assertThat(fanout.get(0).messages).isEmpty();
        assertThat(results.remove(fanout.get(0))).isEqualTo(PublishOutcome.OUT_OF_ORDER);
        assertThat(results.values()).hasSize(fanout.size() - 1).containsOnly(PublishOutcome.CONFIRMED);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aFailedMoveToStalledIsRetried() {
        MessagePool.Share others = pool.share(MessagePool.Use.STALLED);
        others.forceAcquire(8 << 20);
        fanout.forEach(each -> each.isStalled = true);
        ConfirmAggregator confirms = publishToFanout(1, true);
        confirms.onQueueStalled();
        assertThat(pool.bytes(MessagePool.Use.COPIES)).isPositive();

        others.close();
        confirms.onQueueStalled();

        assertThat(pool.bytes(MessagePool.Use.COPIES)).isZero();
    }

    @Test
    void aStalledQueueHoldsOnlyItsOwnCopies() {
        fanout.get(0).isStalled = true;

        publishToFanout(1000, true);

        assertThat(fanout.get(1).messages).hasSize(1000);
    }

    @Test
    void aMessageHasOneAnswerThatNamesTheRefusingQueues() {
        StoredQueue taking = new StoredQueue(QueueName.of("/", "taking"));
        StoredQueue full = new StoredQueue(QueueName.of("/", "full"));
        full.isRefusing = true;
        ConfirmAggregator confirms = vhosts.newPublisher(new ManualExecutor(timers), false);
        List<List<ConfirmAggregator.Refusal>> answers = new ArrayList<>();

        for (List<QueueHandle> each : List.<List<QueueHandle>>of(List.of(full, taking), List.of(taking), List.of())) {
            confirms.publish(
                    vhost.publishPath(PublishSource.MOVE),
                    new RoutedMessage(message("", ""), each),
                    false,
                    answers::add);
        }
        confirms.close();

        assertThat(answers)
                .containsExactly(
                        List.of(new ConfirmAggregator.Refusal(full, PublishOutcome.FULL)), List.of(), List.of());
        assertThat(taking.messages).hasSize(2);
        assertThat(List.of(taking.closedPublishers, full.closedPublishers)).containsOnly(1);
    }
}

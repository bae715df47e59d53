package io.leveret.node.cluster.origin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A consumer of one queue that records its deliveries, and can ack them at once. */
final class TestSubscriber implements Subscriber {
    /** One recorded delivery. */
    record Delivery(long number, String body, boolean isRedelivered) {}

    private final QueueHandle queue;
    private final SerialExecutor executor;
    final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    final List<CancelReason> cancels = new CopyOnWriteArrayList<>();
    volatile boolean isAcking;
    volatile Message lastMessage;
    private volatile @Nullable Subscription subscription;

    TestSubscriber(QueueHandle queue, SerialExecutor executor) {
        this.queue = queue;
        this.executor = executor;
    }

    TestSubscriber acking() {
        isAcking = true;
        return this;
    }

    TestSubscriber start(int prefetch) {
        return start(new SubscriptionOptions("id", "tag", false, false, prefetch, false, Map.of()));
    }

    TestSubscriber start(SubscriptionOptions options) {
        CompletableFuture<Subscription> opened = new CompletableFuture<>();
        executor.execute(() -> queue.subscribe(this, options).whenComplete((it, failure) -> {
            if (failure == null) {
                subscription = it;
                acknowledge();
                opened.complete(it);
            } else {
                opened.completeExceptionally(failure);
            }
        }));
        await().until(opened::isDone);
        opened.join();
        return this;
    }

    /** Acks all deliveries so far, including those that came before the subscription was known. */
    private void acknowledge() {
        Subscription open = subscription;
        if (isAcking && open != null) {
            open.settle(1, deliveries.size(), Subscription.Settlement.ACK);
        }
    }

    void settle(long from, long to, Subscription.Settlement settlement) {
        executor.execute(() -> subscription().settle(from, to, settlement));
    }

    void executeAndWait(Runnable task) {
        CompletableFuture.runAsync(task, executor).join();
    }

    /** Whether its node could claim so many deliveries. */
    boolean knowsIds(int count) {
        return CompletableFuture.supplyAsync(
                                () -> subscription().collectMessageIds(1, count, new IdRangeSetBuilder()), executor)
                        .join()
                == count;
    }

    Subscription subscription() {
        Subscription open = subscription;
        if (open == null) {
            throw new IllegalStateException("not open");
        }
        return open;
    }

    void limit(int unsettledMax) {
        CompletableFuture.runAsync(() -> subscription.setMaxUnsettled(unsettledMax), executor)
                .join();
    }

    void close() {
        executor.execute(() -> subscription().close());
    }

    List<String> bodies() {
        return deliveries.stream().map(Delivery::body).toList();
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
        executor.assertInExecutor();
        lastMessage = message;
        deliveries.add(new Delivery(number, new String(message.body(), UTF_8), isRedelivered));
        if (isAcking) {
            executor.atEndOfBatch(this::acknowledge);
        }
    }

    @Override
    public void onCancelled(CancelReason reason) {
        cancels.add(reason);
    }
}

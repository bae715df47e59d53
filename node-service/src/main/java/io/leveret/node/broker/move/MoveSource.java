package io.leveret.node.broker.move;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fetches messages from one leader of a queue, like basic.get. A consumer would not work: an exclusive or single active
 * consumer would lock it out, and cancelling it would delete an auto-delete queue.
 *
 * <p>Owned by its executor. Holds at most one batch of messages, and one id per unacked message.
 */
final class MoveSource implements Subscriber {
    /** Maximum messages per batch. Each batch waits for two commits, so a large batch amortises that cost. */
    private static final int MAX_BATCH_MESSAGES = 1_000;

    /** Pause that lets the event loop serve its sockets while many messages are being returned to the queue. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueHandle queue;
    private final SerialExecutor executor;
    private final MessagePool.Share memory;
    private final BitSet unacked = new BitSet();
    private final List<Delivery> batch = new ArrayList<>();
    private CompletableFuture<Boolean> batchComplete = new CompletableFuture<>();
    private @Nullable Subscription subscription;
    /** Size of the last delivery, used as an estimate because the size of the next one is not known. */
    private int lastMessageBytes = MessagePool.SMALL_BYTES + 1;

    private boolean isLeaderGone;

    /** Each message of a batch is charged to {@code memory}, which the caller releases. */
    MoveSource(QueueHandle queue, SerialExecutor executor, MessagePool.Share memory) {
        this.memory = memory;
        this.queue = queue;
        this.executor = executor;
    }

    record Delivery(int number, Message message, boolean isRedelivered) {}

    CompletionStage<?> open() {
        return queue.subscribe(this, SubscriptionOptions.forMove())
                .thenAcceptAsync(opened -> subscription = opened, executor);
    }

    private Subscription subscription() {
        return Objects.requireNonNull(subscription, "not open");
    }

    /** Whether the queue's leader has changed, in which case all unacked messages have been requeued. */
    boolean isLeaderGone() {
        return isLeaderGone;
    }

    boolean hasCapacity() {
        return memory.fits(lastMessageBytes);
    }

    /** Fetches the next batch of at most {@code limit} messages. The batch is empty if no message is ready. */
    CompletionStage<List<Delivery>> fetchBatch(long limit) {
        batchComplete = new CompletableFuture<>();

        fetchNext(Math.min(limit, MAX_BATCH_MESSAGES));
        return batchComplete.thenApply(ignored -> {
            List<Delivery> fetched = List.copyOf(batch);
            batch.clear();
            return fetched;
        });
    }

    private void fetchNext(long limit) {
        queue.get(subscription())
                .whenCompleteAsync(
                        (remaining, error) -> {
                            if (error != null && !isLeaderGone) {
                                batchComplete.completeExceptionally(error);
                            } else if (isLeaderGone || remaining <= 0 || batch.size() >= limit || !hasCapacity()) {
                                completeBatch();
                            } else if (!batchComplete.isDone()) {
                                fetchNext(limit);
                            }
                        },
                        executor);
    }

    /** Completes the batch with the messages fetched so far, even if the leader does not respond. */
    void completeBatch() {
        batchComplete.complete(true);
    }

    /** Acks the deliveries and returns their message ids, which remain valid under a later leader. */
    IdRangeSet ack(List<Delivery> deliveries) {
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        for (Delivery delivery : deliveries) {
            subscription().collectMessageIds(delivery.number, delivery.number, ids);
            subscription().settle(delivery.number, delivery.number, Subscription.Settlement.ACK);
            unacked.clear(delivery.number);
        }
        return ids.build();
    }

    /**
     * Requeues the unacked messages at their original positions. They are not flagged as redelivered, and do not count
     * towards the delivery limit.
     */
    void close(Runnable onClosed) {
        batch.clear();
        if (subscription == null) {
            onClosed.run();
        } else {
            subscription.cancel();
            returnUnacked(unacked.nextSetBit(0), onClosed);
        }
    }

    private void returnUnacked(int first, Runnable onClosed) {
        if (first < 0) {
            subscription().close();
            subscription = null;
            onClosed.run();
            return;
        }
        int end = first + MAX_BATCH_MESSAGES;
        unacked.get(first, end).stream().forEach(offset -> subscription().returnUndelivered((long) first + offset));
        executor.schedule(() -> returnUnacked(unacked.nextSetBit(end), onClosed), PAUSE_NANOS);
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        Delivery delivery = new Delivery(Math.toIntExact(number), message, isRedelivered);
        unacked.set(delivery.number);
        batch.add(delivery);
        lastMessageBytes = message.memoryBytes();
        memory.forceAcquire(lastMessageBytes);
    }

    @Override
    public void onCancelled(CancelReason reason) {
        isLeaderGone = true;
    }

    @Override
    public boolean needsMessageIds() {
        return true;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }
}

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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes messages from one leader of a queue, as basic.get does. A consumer would not do: an exclusive or single active
 * one keeps it out, and its end would delete an auto-delete queue.
 *
 * <p>Owned by its executor. Bound: one round of messages, and an id for each message that is not acked.
 */
final class MoveSource implements Subscriber {
    /** A round waits for two commits, which so many messages share. */
    private static final int MAX_BATCH_MESSAGES = 1_000;

    /** Lets the loop serve its sockets while many messages are given back. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final SubscriptionOptions OPTIONS =
            new SubscriptionOptions("move", "move", false, false, 0, true, Map.of("x-cancel-on-ha-failover", true));

    private final QueueHandle queue;
    private final SerialExecutor executor;
    private final MessagePool.Share memory;
    private final BitSet unacked = new BitSet();
    private final List<Delivery> batch = new ArrayList<>();
    private CompletableFuture<Boolean> batchComplete = new CompletableFuture<>();
    private @Nullable Subscription subscription;
    /** Stands for the size of the next delivery, which the queue does not tell. */
    private int lastMessageBytes = MessagePool.SMALL_BYTES + 1;

    private boolean isLeaderGone;

    /** @param memory takes each message of a round; its owner releases them */
    MoveSource(QueueHandle queue, SerialExecutor executor, MessagePool.Share memory) {
        this.memory = memory;
        this.queue = queue;
        this.executor = executor;
    }

    record Delivery(int number, Message message, boolean isRedelivered) {}

    CompletionStage<?> open() {
        return queue.subscribe(this, OPTIONS)
                .thenAcceptAsync(newSubscription -> subscription = newSubscription, executor);
    }

    private Subscription subscription() {
        return Objects.requireNonNull(subscription, "not open");
    }

    /** Whether the leader has changed. The next one has made all unacked messages ready again. */
    boolean isLeaderGone() {
        return isLeaderGone;
    }

    boolean hasCapacity() {
        return memory.fits(lastMessageBytes);
    }

    /** The next round, of so many messages at most. It is empty when no message is ready. */
    CompletionStage<List<Delivery>> fetchBatch(long maxMessages) {
        batchComplete = new CompletableFuture<>();

        fetchNext(Math.min(maxMessages, MAX_BATCH_MESSAGES));
        return batchComplete.thenApply(ignored -> {
            List<Delivery> fetched = List.copyOf(batch);
            batch.clear();
            return fetched;
        });
    }

    private void fetchNext(long maxMessages) {
        queue.get(subscription())
                .whenCompleteAsync(
                        (remaining, error) -> {
                            if (error != null && !isLeaderGone) {
                                batchComplete.completeExceptionally(error);
                            } else if (isLeaderGone
                                    || remaining <= 0
                                    || batch.size() >= maxMessages
                                    || !hasCapacity()) {
                                completeBatch();
                            } else if (!batchComplete.isDone()) {
                                fetchNext(maxMessages);
                            }
                        },
                        executor);
    }

    /** Ends the round with the messages that it has, also if the leader does not answer. */
    void completeBatch() {
        batchComplete.complete(true);
    }

    /** Acks deliveries. @return their ids, by which a later leader knows them, too */
    IdRangeSet ack(List<Delivery> deliveries) {
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        for (Delivery delivery : deliveries) {
            subscription().collectMessageIds(delivery.number, delivery.number, ids);
            subscription().settle(delivery.number, delivery.number, Subscription.Settlement.ACK);
            unacked.clear(delivery.number);
        }
        return ids.build();
    }

    /** Returns the unacked messages to their places. They are not marked, and no delivery limit counts the return. */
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

package io.leveret.node.broker.move;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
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
 * <p>A message that is newer than the backlog is returned to the queue. With priorities it may be ahead of the backlog,
 * so it is held until the move pauses, or has fetched as many others. That keeps the cost of fetching it again linear.
 *
 * <p>Owned by its executor. Holds at most one batch of messages, and one id per unacked message.
 */
final class MoveSource implements Subscriber {
    /** Maximum messages per batch. Each batch waits for two commits, so a large batch amortises that cost. */
    private static final int MAX_BATCH_MESSAGES = 1_000;

    /** Pause that lets the event loop serve its sockets while many messages are being returned to the queue. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueHandle queue;
    private final MoveSubject.Backlog backlog;
    private final SerialExecutor executor;
    private final MessagePool.Share memory;
    private final BitSet unacked = new BitSet();
    /** The unacked deliveries that are newer than the backlog. */
    private final BitSet newer = new BitSet();

    private final List<Delivery> batch = new ArrayList<>();
    private CompletableFuture<Boolean> batchComplete = new CompletableFuture<>();
    private @Nullable Subscription subscription;
    /** Size of the last delivery, used as an estimate because the size of the next one is not known. */
    private int lastMessageBytes = MessagePool.SMALL_BYTES + 1;

    private long fetchedSinceReturn;
    private boolean isLeaderGone;

    /** Each message of a batch is charged to {@code memory}, which the caller releases. */
    MoveSource(QueueHandle queue, MoveSubject.Backlog backlog, SerialExecutor executor, MessagePool.Share memory) {
        this.memory = memory;
        this.queue = queue;
        this.backlog = backlog;
        this.executor = executor;
    }

    record Delivery(int number, Message message, boolean isRedelivered) {}

    CompletionStage<?> open(MessageOutcome outcome) {
        return queue.subscribe(this, SubscriptionOptions.forMove(outcome))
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

    /** Fetches the next batch of at most {@code limit} messages. The batch is empty if none of the backlog is ready. */
    CompletionStage<List<Delivery>> fetchBatch(long limit) {
        batchComplete = new CompletableFuture<>();

        fetchNext(Math.min(limit, MAX_BATCH_MESSAGES));
        return batchComplete.thenCompose(ignored -> {
            List<Delivery> fetched = List.copyOf(batch);
            batch.clear();
            fetchedSinceReturn += fetched.size();
            CompletableFuture<List<Delivery>> result = new CompletableFuture<>();
            if (fetchedSinceReturn >= newer.cardinality()) {
                returnNewer(() -> result.complete(fetched));
            } else {
                result.complete(fetched);
            }
            return result;
        });
    }

    private void fetchNext(long limit) {
        queue.get(subscription())
                .whenCompleteAsync(
                        (remaining, error) -> {
                            boolean isPastBacklog = !backlog.hasPriorities() && !newer.isEmpty();
                            boolean isFull = !batch.isEmpty() && (batch.size() >= limit || !hasCapacity());
                            if (error != null && !isLeaderGone) {
                                batchComplete.completeExceptionally(error);
                            } else if (isLeaderGone || remaining <= 0 || isFull || isPastBacklog) {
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
            returnAll(unacked, () -> {
                subscription().close();
                subscription = null;
                onClosed.run();
            });
        }
    }

    /** Makes the messages that are newer than the backlog available to consumers again. */
    void returnNewer(Runnable onReturned) {
        fetchedSinceReturn = 0;
        returnAll(newer, onReturned);
    }

    private void returnAll(BitSet numbers, Runnable onReturned) {
        if (numbers.isEmpty()) {
            onReturned.run();
            return;
        }
        for (int number : numbers.stream().limit(MAX_BATCH_MESSAGES).toArray()) {
            unacked.clear(number);
            newer.clear(number);
            subscription().returnUndelivered(number);
        }
        executor.schedule(() -> returnAll(numbers, onReturned), PAUSE_NANOS);
    }

    private boolean isInBacklog(long number) {
        IdRangeSetBuilder builder = new IdRangeSetBuilder();
        if (subscription == null || subscription.collectMessageIds(number, number, builder) == 0) {
            return false;
        }
        IdRangeSet ids = builder.build();
        return new MessageId(ids.epoch(0), ids.firstIndex(0)).compareTo(backlog.lastId()) <= 0;
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        Delivery delivery = new Delivery(Math.toIntExact(number), message, isRedelivered);
        unacked.set(delivery.number);
        if (!isInBacklog(number)) {
            newer.set(delivery.number);
            return;
        }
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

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
    private static final int ROUND_MESSAGES_MAX = 1_000;

    /** Lets the loop serve its sockets while many messages are given back. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final SubscriptionOptions OPTIONS =
            new SubscriptionOptions("move", "move", false, false, 0, true, Map.of("x-cancel-on-ha-failover", true));

    private final QueueHandle queue;
    private final SerialExecutor executor;
    private final MessagePool.Share memory;
    private final BitSet unacked = new BitSet();
    private final List<Delivery> round = new ArrayList<>();
    private CompletableFuture<Boolean> roundEnd = new CompletableFuture<>();
    private @Nullable Subscription subscription;
    /** Stands for the size of the next delivery, which the queue does not tell. */
    private int lastBytes = MessagePool.SMALL_BYTES + 1;

    private boolean isLeaderGone;

    /** @param memory takes each message of a round; its owner releases them */
    MoveSource(QueueHandle queue, SerialExecutor executor, MessagePool.Share memory) {
        this.memory = memory;
        this.queue = queue;
        this.executor = executor;
    }

    record Delivery(int number, Message message, boolean isRedelivered) {}

    CompletionStage<?> open() {
        return queue.subscribe(this, OPTIONS).thenAcceptAsync(opened -> subscription = opened, executor);
    }

    private Subscription subscription() {
        return Objects.requireNonNull(subscription, "not open");
    }

    /** Whether the leader has changed. The next one has made all unacked messages ready again. */
    boolean isLeaderGone() {
        return isLeaderGone;
    }

    boolean hasRoom() {
        return memory.fits(lastBytes);
    }

    /** The next round, of so many messages at most. It is empty when no message is ready. */
    CompletionStage<List<Delivery>> take(long wanted) {
        roundEnd = new CompletableFuture<>();

        get(Math.min(wanted, ROUND_MESSAGES_MAX));
        return roundEnd.thenApply(ended -> {
            List<Delivery> taken = List.copyOf(round);
            round.clear();
            return taken;
        });
    }

    private void get(long wanted) {
        queue.get(subscription())
                .whenCompleteAsync(
                        (left, fault) -> {
                            if (fault != null && !isLeaderGone) {
                                roundEnd.completeExceptionally(fault);
                            } else if (isLeaderGone || left <= 0 || round.size() >= wanted || !hasRoom()) {
                                endRound();
                            } else if (!roundEnd.isDone()) {
                                get(wanted);
                            }
                        },
                        executor);
    }

    /** Ends the round with the messages that it has, also if the leader does not answer. */
    void endRound() {
        roundEnd.complete(true);
    }

    /** Acks deliveries. @return their ids, by which a later leader knows them, too */
    IdRangeSet ack(List<Delivery> deliveries) {
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        for (Delivery each : deliveries) {
            subscription().identified(each.number, each.number, ids);
            subscription().settle(each.number, each.number, Subscription.Settlement.ACK);
            unacked.clear(each.number);
        }
        return ids.build();
    }

    /** Returns the unacked messages to their places. They are not marked, and no delivery limit counts the return. */
    void close(Runnable closed) {
        round.clear();
        if (subscription == null) {
            closed.run();
        } else {
            subscription.cancel();
            giveBack(unacked.nextSetBit(0), closed);
        }
    }

    private void giveBack(int first, Runnable closed) {
        if (first < 0) {
            subscription().close();
            subscription = null;
            closed.run();
            return;
        }
        int end = first + ROUND_MESSAGES_MAX;
        unacked.get(first, end).stream().forEach(offset -> subscription().giveBack((long) first + offset));
        executor.schedule(() -> giveBack(unacked.nextSetBit(end), closed), PAUSE_NANOS);
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        Delivery delivery = new Delivery(Math.toIntExact(number), message, isRedelivered);
        unacked.set(delivery.number);
        round.add(delivery);
        lastBytes = message.memoryBytes();
        memory.take(lastBytes);
    }

    @Override
    public void cancelled(CancelReason reason) {
        isLeaderGone = true;
    }

    @Override
    public boolean wantsIds() {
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

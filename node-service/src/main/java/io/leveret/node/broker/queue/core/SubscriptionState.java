package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One consumer at the leader: what it may still take, and what it has not settled.
 *
 * <pre>
 * open ── cancel ──► cancelled (settles still count) ── close ──► closed (all requeued)
 *   └──────────────────────────── close ─────────────────────────────┘
 * </pre>
 *
 * Bounds: unsettled ≤ prefetch (if not 0); on the way to another executor ≤ {@link #IN_FLIGHT_MAX} messages and about
 * {@link #IN_FLIGHT_BYTES_MAX} bytes, so that a slow loop or link is not flooded. On the queue's own executor the
 * subscriber's isWritable is the bound. Owned by the queue's executor.
 */
final class SubscriptionState implements LeaderSubscription {
    /**
     * The most messages in flight. It is the number of unanswered publishes that a connection may have (PublishWindow).
     * So many messages may arrive while a report returns through a busy event loop. With a smaller window a fast
     * publisher would starve the consumers.
     */
    static final int IN_FLIGHT_MAX = 8192;
    /** The most bytes in flight: a few socket buffers. */
    static final long IN_FLIGHT_BYTES_MAX = 2 << 20;

    private final Owner owner;
    private final SerialExecutor queueExecutor;
    private final Subscriber subscriber;
    private final SubscriptionOptions options;
    private final boolean isNear;
    private final int priority;
    private final UnsettledDeliveries unsettled = new UnsettledDeliveries();

    /** Set by the scheduler. */
    boolean isInRotation;
    /** Set by the leader. False while another consumer is the single active one. */
    boolean isChosen = true;

    private boolean isOpen = true;
    private boolean isClosed;
    private boolean isPaused;
    private boolean isIdentified;
    private int limit;
    private long lastNumber;
    private int inFlight;
    private long inFlightBytes;
    private @Nullable DeliveryBatch batch;

    /** The queue to which the subscription belongs. All calls run on the queue's executor. */
    interface Owner {
        /** The subscription has started a batch. The queue sends it at the end of its turn. */
        void toSend(SubscriptionState subscription);

        /** The subscriber has received deliveries for which so many bytes were reserved. */
        void onHandedOver(long reservedBytes);

        /** The subscription may be able to take more deliveries. */
        void changed(SubscriptionState subscription);

        /** Settles those of the deliveries from..to that are still unsettled. */
        void settle(SubscriptionState subscription, long from, long to, Settlement settlement);

        /** The delivery never reached the client. Its message becomes ready again, without the redelivered flag. */
        void giveBack(SubscriptionState subscription, long number);

        /** The subscription gets no more deliveries. */
        void cancelled(SubscriptionState subscription);
    }

    SubscriptionState(Owner owner, SerialExecutor queueExecutor, Subscriber subscriber, SubscriptionOptions options) {
        this.owner = owner;
        this.queueExecutor = queueExecutor;
        this.subscriber = subscriber;
        this.options = options;
        isNear = subscriber.executor().loop() == queueExecutor.loop();
        isIdentified = subscriber.wantsIds() && !options.isNoAck();
        Object asked = options.arguments().get("x-priority");
        priority = asked instanceof Number ? ((Number) asked).intValue() : 0;
    }

    Subscriber subscriber() {
        return subscriber;
    }

    SubscriptionOptions options() {
        return options;
    }

    int priority() {
        return priority;
    }

    UnsettledDeliveries deliveries() {
        return unsettled;
    }

    /** Whether neither cancel nor close has been called. */
    boolean isOpen() {
        return isOpen;
    }

    int unsettled() {
        return unsettled.count();
    }

    /** Whether the subscriber can take a delivery now. */
    boolean canTake() {
        return isOpen
                && isChosen
                && !isPaused
                && !options.isPassive()
                && (options.prefetch() == 0 || options.isNoAck() || unsettled.count() < options.prefetch())
                && (limit == 0 || unsettled.count() < limit)
                && inFlight < IN_FLIGHT_MAX
                && inFlightBytes < IN_FLIGHT_BYTES_MAX
                && subscriber.isWritable();
    }

    /** Delivers the message: at once if the subscriber runs on this executor, otherwise with the batch. */
    void deliver(Message message, long epoch, long index, boolean isRedelivered) {
        lastNumber++;
        if (!options.isNoAck()) {
            unsettled.add(lastNumber, epoch, index);
        }
        if (isNear) {
            if (isIdentified) {
                subscriber.identified(lastNumber, epoch, index);
            }
            subscriber.deliver(lastNumber, message, isRedelivered);
            return;
        }
        DeliveryBatch filling = batch;
        if (filling == null) {
            filling = new DeliveryBatch(subscriber, queueExecutor, this::arrived);
            batch = filling;
            owner.toSend(this);
        }
        if (isIdentified) {
            filling.identify(epoch, index);
        }
        filling.add(lastNumber, message, isRedelivered);
        inFlight++;
        inFlightBytes += message.memoryBytes();
    }

    /** Adds the reservation of the last delivery to its batch. Returns false if the subscriber has the message already. */
    boolean addReserved(long bytes) {
        if (batch == null) {
            return false;
        }
        batch.reservedBytes += bytes;
        return true;
    }

    /** Sends the batch on its way. */
    void send() {
        DeliveryBatch full = batch;
        if (full != null) {
            batch = null;
            queueExecutor.handOver(subscriber.executor(), full);
        }
    }

    /** The subscriber has a batch. */
    private void arrived(DeliveryBatch arrived) {
        inFlight -= arrived.count();
        inFlightBytes -= arrived.bytes();
        owner.onHandedOver(arrived.reservedBytes);
        owner.changed(this);
    }

    /** Runs a task on the subscriber's executor, after all deliveries so far. */
    void afterDeliveries(Runnable task) {
        if (isNear) {
            task.run();
        } else {
            send();
            queueExecutor.handOver(subscriber.executor(), task);
        }
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        queueExecutor.assertInside();
        if (!isClosed) {
            owner.settle(this, from, to, settlement);
        }
    }

    @Override
    public void giveBack(long number) {
        queueExecutor.assertInside();
        if (!isClosed) {
            owner.giveBack(this, number);
        }
    }

    @Override
    public CompletionStage<Void> identify() {
        queueExecutor.assertInside();
        if (!isIdentified && !options.isNoAck()) {
            isIdentified = true;
            LongList told = new LongList();
            for (int place = unsettled.placeOf(1); place < unsettled.end(); place++) {
                if (unsettled.isUnsettled(place)) {
                    told.add(unsettled.number(place));
                    told.add(unsettled.epoch(place));
                    told.add(unsettled.index(place));
                }
            }
            afterDeliveries(() -> {
                for (int at = 0; at < told.size(); at += 3) {
                    subscriber.identified(told.get(at), told.get(at + 1), told.get(at + 2));
                }
            });
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public int identified(long from, long to, IdRangeSetBuilder ids) {
        queueExecutor.assertInside();
        return unsettled.ids(from, to, ids);
    }

    @Override
    public void limit(int unsettledMax) {
        queueExecutor.assertInside();
        limit = unsettledMax;
        owner.changed(this);
    }

    @Override
    public void pause() {
        queueExecutor.assertInside();
        isPaused = true;
    }

    @Override
    public void resume() {
        queueExecutor.assertInside();
        isPaused = false;
        owner.changed(this);
    }

    @Override
    public void cancel() {
        queueExecutor.assertInside();
        if (isOpen) {
            isOpen = false;
            owner.cancelled(this);
        }
    }

    @Override
    public void cancel(long seen) {
        cancel();
        for (long number = seen + 1; number <= lastNumber && unsettled.count() > 0; number++) {
            giveBack(number);
        }
    }

    @Override
    public void close() {
        cancel();
        if (!isClosed) {
            owner.settle(this, 1, Long.MAX_VALUE, Settlement.REQUEUE);
            isClosed = true;
        }
    }

    /** The leadership or the queue ends. Nothing is requeued, and the subscriber hears nothing. */
    void end() {
        isOpen = false;
        isClosed = true;
    }
}

package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The leader's state for one consumer: its remaining capacity and its unsettled deliveries.
 *
 * <pre>
 * open ── cancel ──► cancelled (settles still count) ── close ──► closed (all requeued)
 *   └──────────────────────────── close ─────────────────────────────┘
 * </pre>
 *
 * The prefetch, if set, limits the unsettled deliveries. At most {@link #maxInFlight} messages and about
 * {@link #MAX_IN_FLIGHT_BYTES} bytes are in flight to another executor, so that a slow receiver is not flooded. A
 * subscriber on the queue's own executor is limited by its isWritable instead. Owned by the queue's executor.
 */
final class SubscriptionState implements LeaderSubscription {
    /** Maximum bytes in flight, about the size of a few socket buffers. */
    static final long MAX_IN_FLIGHT_BYTES = 2 << 20;

    private final Owner owner;
    private final SerialExecutor queueExecutor;
    private final Subscriber subscriber;
    private final SubscriptionOptions options;
    private final boolean isSameLoop;
    private final boolean sendsInlineIds;
    private final int priority;
    private final int maxInFlight;
    private final UnsettledDeliveries unsettled = new UnsettledDeliveries();
    private final AckHistory acks = new AckHistory();

    /** Whether the consumer is in the delivery scheduler's round-robin rotation. Set by the scheduler. */
    boolean isInRotation;
    /** False while another consumer is the queue's single active consumer, or precedes this one in an MQTT session. */
    private boolean isActive = true;

    private boolean isClaimOffered;
    private boolean isReadyToMove;

    private boolean isOpen = true;
    private boolean isClosed;
    private boolean isThrottled;
    private boolean sendsMessageIds;
    private int maxUnsettled;
    private long lastNumber;
    private int inFlight;
    private long inFlightBytes;
    private @Nullable DeliveryBatch batch;

    /** The queue to which the subscription belongs. All calls run on the queue's executor. */
    interface Owner {
        /** Called when a batch of deliveries is started. The queue must flush it when it stops delivering. */
        void onBatchStarted(SubscriptionState subscription);

        /** Called when the subscriber has received a batch of deliveries, so their memory can be released. */
        void onHandedOver(long reservedBytes);

        /** Called when the subscription may be able to take more deliveries. */
        void onCapacityChanged(SubscriptionState subscription);

        /** Settles the deliveries in from..to that are still unsettled. */
        void settle(SubscriptionState subscription, long from, long to, Settlement settlement);

        /** Requeues a delivery that never reached the client, without the redelivered flag. */
        void returnUndelivered(SubscriptionState subscription, long number);

        /** Whether another consumer shares the queue's messages with this one. */
        boolean hasCompetitor(SubscriptionState subscription);

        void onCancelled(SubscriptionState subscription);

        void requestSettlementReport(SubscriptionState subscription);

        /** Returns the count for {@link Subscriber#onMessageId}. */
        long requeueCount(long epoch, long index);
    }

    SubscriptionState(
            Owner owner,
            SerialExecutor queueExecutor,
            Subscriber subscriber,
            SubscriptionOptions options,
            int maxInFlight) {
        this.owner = owner;
        this.queueExecutor = queueExecutor;
        this.subscriber = subscriber;
        this.options = options;
        this.maxInFlight = maxInFlight;
        isSameLoop = subscriber.executor().loop() == queueExecutor.loop();
        sendsMessageIds = subscriber.needsMessageIds() && !options.isNoAck();
        sendsInlineIds = subscriber.needsInlineIds();
        Object requestedPriority = options.arguments().get("x-priority");
        priority = requestedPriority instanceof Number ? ((Number) requestedPriority).intValue() : 0;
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

    AckHistory acks() {
        return acks;
    }

    /** Whether neither cancel nor close has been called. */
    boolean isOpen() {
        return isOpen;
    }

    int unsettledCount() {
        return unsettled.count();
    }

    boolean isActive() {
        return isActive;
    }

    void setActive(boolean active) {
        boolean hasChanged = active != isActive;
        isActive = active;
        if (hasChanged && isClaimOffered) {
            offerClaims();
        }
    }

    /** Continues the delivery numbers of an earlier session. */
    void continueFrom(long number) {
        lastNumber = number;
    }

    /** Tells the subscriber that it may claim its deliveries from the next leader. */
    void offerClaims() {
        isClaimOffered = true;
        isReadyToMove = false;
        boolean isCurrentlyActive = isActive;
        if (!isClosed) {
            runAfterDeliveries(() -> subscriber.onClaimable(isCurrentlyActive));
        }
    }

    /** Whether the subscriber has received all that preceded the last offer, and knows the message ids. */
    boolean isReadyToMove() {
        return isReadyToMove;
    }

    /** Returns about how many deliveries the subscriber can take now. */
    int capacity() {
        int limit = options.prefetch() == 0 || options.isNoAck() ? maxInFlight : options.prefetch() - unsettled.count();
        return canTake() ? Math.min(limit, maxUnsettled == 0 ? limit : maxUnsettled - unsettled.count()) : 0;
    }

    /**
     * Returns how many more messages the client's prefetch allows, regardless of the broker's windows and buffers. A
     * client without a prefetch has unlimited credit as long as it keeps up with its socket.
     */
    int credit(boolean mayBeUnlimited) {
        // Without a channel prefetch, another node pauses its consumer only for a full socket.
        boolean isWithheld = isThrottled && (maxUnsettled > 0 || !subscriber.isRemote());
        if (!isOpen || !isActive || options.isPassive() || isWithheld) {
            return 0;
        }
        int prefetch = options.prefetch() == 0 || options.isNoAck() ? Integer.MAX_VALUE : options.prefetch();
        int limit = maxUnsettled == 0 ? prefetch : Math.min(prefetch, maxUnsettled);
        return limit == Integer.MAX_VALUE && !(mayBeUnlimited && isClientReading())
                ? 0
                : Math.max(0, limit - unsettled.count());
    }

    boolean isClientReading() {
        return !isThrottled && (subscriber.isRemote() || subscriber.isWritable());
    }

    /** Whether the subscriber can take a delivery now. */
    boolean canTake() {
        return isOpen
                && isActive
                && !isThrottled
                && !options.isPassive()
                && (options.prefetch() == 0 || options.isNoAck() || unsettled.count() < options.prefetch())
                && (maxUnsettled == 0 || unsettled.count() < maxUnsettled)
                && inFlight < maxInFlight
                && inFlightBytes < MAX_IN_FLIGHT_BYTES
                && subscriber.isWritable();
    }

    /** Delivers the message directly if the subscriber is on the same event loop, or else adds it to the batch. */
    void deliver(Message message, long epoch, long index, boolean isRedelivered) {
        lastNumber++;
        if (!options.isNoAck()) {
            unsettled.add(lastNumber, epoch, index);
        }
        MessageId inlineId = sendsInlineIds ? new MessageId(epoch, index) : null;
        if (isSameLoop) {
            if (sendsMessageIds) {
                subscriber.onMessageId(lastNumber, epoch, index, owner.requeueCount(epoch, index));
            }
            subscriber.deliver(lastNumber, inlineId, message, isRedelivered);
            return;
        }
        DeliveryBatch currentBatch = batch;
        if (currentBatch == null) {
            currentBatch = new DeliveryBatch(subscriber, queueExecutor, this::onBatchDelivered);
            batch = currentBatch;
            owner.onBatchStarted(this);
        }
        if (sendsMessageIds) {
            currentBatch.setNextId(epoch, index, owner.requeueCount(epoch, index));
        }
        currentBatch.add(lastNumber, inlineId, message, isRedelivered);
        inFlight++;
        inFlightBytes += message.memoryBytes();
    }

    /** Adds the last delivery's reserved memory to the pending batch. Returns false if there is no such batch. */
    boolean addReserved(long bytes) {
        if (batch == null) {
            return false;
        }
        batch.reservedBytes += bytes;
        return true;
    }

    /** Hands the pending batch, if any, over to the subscriber's executor. */
    void flush() {
        DeliveryBatch pendingBatch = batch;
        if (pendingBatch != null) {
            batch = null;
            queueExecutor.handOver(subscriber.executor(), pendingBatch);
        }
    }

    private void onBatchDelivered(DeliveryBatch deliveredBatch) {
        inFlight -= deliveredBatch.count();
        inFlightBytes -= deliveredBatch.bytes();
        owner.onHandedOver(deliveredBatch.reservedBytes);
        owner.onCapacityChanged(this);
    }

    /** Runs a task on the subscriber's executor, after all deliveries so far. */
    void runAfterDeliveries(Runnable task) {
        if (isSameLoop) {
            task.run();
        } else {
            flush();
            queueExecutor.handOver(subscriber.executor(), task);
        }
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        queueExecutor.assertInExecutor();
        if (!isClosed) {
            owner.settle(this, from, to, settlement);
        }
    }

    @Override
    public void returnUndelivered(long number) {
        queueExecutor.assertInExecutor();
        if (!isClosed) {
            owner.returnUndelivered(this, number);
        }
    }

    @Override
    public CompletionStage<Void> requestMessageIds() {
        queueExecutor.assertInExecutor();
        if (!sendsMessageIds && !options.isNoAck()) {
            sendsMessageIds = true;
            LongList ids = new LongList();
            unsettled.forEach(1, Long.MAX_VALUE, (number, epoch, index) -> {
                ids.add(number);
                ids.add(epoch);
                ids.add(index);
                ids.add(owner.requeueCount(epoch, index));
            });
            runAfterDeliveries(() -> {
                for (int i = 0; i < ids.size(); i += 4) {
                    subscriber.onMessageId(ids.get(i), ids.get(i + 1), ids.get(i + 2), ids.get(i + 3));
                }
            });
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public int collectMessageIds(long from, long to, IdRangeSetBuilder ids) {
        queueExecutor.assertInExecutor();
        return unsettled.collectIds(from, to, ids);
    }

    @Override
    public void setMaxUnsettled(int newLimit) {
        queueExecutor.assertInExecutor();
        maxUnsettled = newLimit;
        owner.onCapacityChanged(this);
    }

    @Override
    public void pause() {
        queueExecutor.assertInExecutor();
        isThrottled = true;
        owner.onCapacityChanged(this);
    }

    @Override
    public void resume() {
        queueExecutor.assertInExecutor();
        isThrottled = false;
        owner.onCapacityChanged(this);
    }

    @Override
    public void cancel() {
        queueExecutor.assertInExecutor();
        if (isOpen) {
            isOpen = false;
            owner.onCancelled(this);
        }
    }

    @Override
    public void cancel(long lastReceived) {
        // Checked first, because the cancellation may activate a consumer that has received nothing yet.
        boolean mayBeOvertaken = lastReceived < lastNumber && owner.hasCompetitor(this);
        cancel();
        if (mayBeOvertaken) {
            settle(lastReceived + 1, lastNumber, Settlement.RELEASE);
            return;
        }
        for (long number = lastReceived + 1; number <= lastNumber && unsettled.count() > 0; number++) {
            returnUndelivered(number);
        }
    }

    @Override
    public CompletionStage<Void> awaitDeliveries() {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        runAfterDeliveries(() -> arrived.complete(null));
        return arrived;
    }

    @Override
    public void close() {
        cancel();
        if (!isClosed) {
            owner.settle(this, 1, Long.MAX_VALUE, Settlement.REQUEUE);
            isClosed = true;
        }
    }

    @Override
    public void onClaimPrepared() {
        queueExecutor.assertInExecutor();
        isReadyToMove = true;
    }

    @Override
    public void requestSettlementReport() {
        queueExecutor.assertInExecutor();
        if (!isClosed) {
            owner.requestSettlementReport(this);
        }
    }

    @Override
    public void abort() {
        isOpen = false;
        isClosed = true;
    }
}

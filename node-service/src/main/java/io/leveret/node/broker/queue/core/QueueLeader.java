package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs a queue while this node leads it: accepts publishes, delivers messages and settles deliveries. It lives as long
 * as the leadership.
 *
 * <pre>
 * publish ──► log (Published) ──► ready ──turn──► out ──ack, reject──► log (Settled, once a batch)
 *                                   ▲              │
 *                                   └── requeue, giveBack, close
 * </pre>
 *
 * <p>The leader handles publishes and settlements as they arrive. It delivers in turns, each at the end of the batch
 * that made deliveries possible. A turn has at most {@link #MAX_DELIVERIES_PER_TURN} deliveries; the next one starts after
 * other work of the executor. Messages are delivered in the order of their ids. A message stops the turn
 * while it waits for {@link ReadAhead}.
 *
 * <p>All methods are called on the queue's executor.
 */
public final class QueueLeader {
    /** The most deliveries of a turn, which then takes about a millisecond. Other queues and sockets follow. */
    static final int MAX_DELIVERIES_PER_TURN = 512;

    private static final String LEADER_CHANGED = "the queue's leader has changed";

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final LiveMessages live;
    private final QueueLog log;
    private final QueueDeletionListener deletionListener;
    private final ReadySet readySet;
    private final ReadAhead readAhead;
    private final SettleBatch settleBatch;
    private final DeadLetterForwarder deadLetterForwarder;
    private final MessageRemover remover;
    private final QueueExpiry expiry;
    private final ConsumerRegistry consumers;
    private final QueueCounters counters = new QueueCounters();
    private final ArrayDeque<PendingGet> pendingGets = new ArrayDeque<>();
    private final List<SubscriptionState> subscriptionsToFlush = new ArrayList<>();
    private final SubscriptionCallbacks subscriptionCallbacks = new SubscriptionCallbacks();
    private final DeliveryCounter deliveryCounter;
    private final Runnable turnTask = this::runTurn;
    private QueueSettings settings;
    private boolean isTurnScheduled;
    private boolean isInTurn;
    private boolean isTurnRequested;
    private boolean isPaused;
    private boolean isClosed;
    private MessageId lastPublished;
    private long lastUsedMillis;
    /** The publish that is refused unless the current turn makes room for it. */
    private @Nullable Message incomingMessage;

    /**
     * What a leader works with.
     *
     * @param executor the queue's owner
     * @param lastInheritedId all ids up to here were in the queue before this leadership
     * @param deliveredIds which of them were delivered, so that the others are not redelivered; null: perhaps all
     * @param deletionListener hears when the queue may be of no more use
     */
    public record Dependencies(
            SerialExecutor executor,
            NodeClock clock,
            QueueState state,
            QueueLog log,
            BodyReader reader,
            DeliveryMemory memory,
            DeadLetterSink deadLetterSink,
            MessageId lastInheritedId,
            @Nullable IdRangeSet deliveredIds,
            QueueDeletionListener deletionListener) {}

    public QueueLeader(Dependencies dependencies, QueueSettings settings) {
        executor = dependencies.executor();
        clock = dependencies.clock();
        live = dependencies.state().live();
        deliveryCounter = new DeliveryCounter(live);
        log = dependencies.log();
        deletionListener = dependencies.deletionListener();
        readySet = new ReadySet(live, dependencies.lastInheritedId(), dependencies.deliveredIds());
        readAhead = new ReadAhead(executor, live, dependencies.reader(), dependencies.memory(), this::scheduleTurn);
        settleBatch = new SettleBatch(log);
        deadLetterForwarder = new DeadLetterForwarder(
                executor,
                live,
                dependencies.reader(),
                dependencies.deadLetterSink(),
                dependencies.memory().pool(),
                settleBatch,
                this::scheduleTurn);
        remover = new MessageRemover(
                executor, clock, readySet, settleBatch, deadLetterForwarder, settings, this::scheduleTurn);
        lastPublished = dependencies.lastInheritedId();
        consumers = new ConsumerRegistry(settings.isSingleActive());
        expiry = new QueueExpiry(executor, clock, () -> consumers.count() == 0, deletionListener::onExpired);
        expiry.configure(settings.expiresMillis());
        this.settings = settings;
        lastUsedMillis = clock.currentTimeMillis();
    }

    /** Begins the leadership. Inherited messages may expire or exceed a limit even if nobody publishes or consumes. */
    public void start() {
        executor.assertInExecutor();
        expiry.start();
        scheduleTurn();
    }

    /** Policy or arguments changed. */
    public void configure(QueueSettings newSettings) {
        executor.assertInExecutor();
        settings = newSettings;
        remover.configure(newSettings);
        expiry.configure(newSettings.expiresMillis());
        consumers.setSingleActive(newSettings.isSingleActive());
        scheduleTurn();
    }

    /**
     * A new publish, after dedupe. Appended to the log before this returns; delivered at the end of the batch.
     *
     * @return its id, or null when the queue is full and refuses it
     */
    public @Nullable MessageId publish(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        executor.assertInExecutor();
        if (!remover.mayDropHead() && !tryMakeRoomFor(message)) {
            if (settings.overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX && settings.hasDeadLetterExchange()) {
                deadLetterForwarder.sendRefusedPublish(message);
            }
            return null;
        }
        return append(message, publishId, floor, isResent, remover.computeDeadline(message));
    }

    /**
     * Returns true if publishes should wait, because the dead letters of refused ones arrive faster than their targets commit them.
     * An unavailable target delays them for a few seconds at most.
     *
     * @param onEnd runs when that wait is over; it replaces the task of an earlier call
     */
    public boolean throttlePublishes(Runnable onEnd) {
        return deadLetterForwarder.throttlePublishes(onEnd);
    }

    /** Appends a message also to a full queue. It is marked as redelivered. */
    public void restore(SavedMessage saved, PublishId publishId) {
        executor.assertInExecutor();
        Long deadline = saved.expiresAtMillis();
        Message message = saved.message().asPersistent().withOrigin(publishId);
        append(
                message,
                publishId,
                publishId.number(),
                true,
                deadline == null ? remover.computeDeadline(message) : deadline);
    }

    private MessageId append(
            Message message, @Nullable PublishId publishId, long floor, boolean isResent, long deadline) {
        lastPublished = log.append(
                new QueueEvent.Published(message, publishId, floor, isResent, remover.priority(message), deadline));
        counters.published++;
        scheduleTurn();
        return lastPublished;
    }

    private boolean tryMakeRoomFor(Message message) {
        if (fits(message)) {
            return true;
        }
        // Deliveries at the end of the batch may make room, so run them now.
        incomingMessage = message;
        runTurn();
        incomingMessage = null;
        return fits(message);
    }

    private boolean fits(Message message) {
        return settings.allows(readySet.count() + 1, readySet.bytes() + message.body().length);
    }

    /** Replication put an older message into the state (merge-back): it is ready. */
    public void onMerged(MessageId id) {
        executor.assertInExecutor();
        readySet.onMerged(id);
        scheduleTurn();
    }

    /** Replication put a message of the active cluster into the state: it is ready. */
    public void onCopied(MessageId id) {
        // Only messages up to this id expire before their delivery.
        lastPublished = id.compareTo(lastPublished) > 0 ? id : lastPublished;
        onMerged(id);
    }

    /** Whether dead letters are on their way that would be dropped if their targets refused them. */
    public boolean hasDeadLettersAtRisk() {
        return !settings.isAtLeastOnce() && deadLetterForwarder.hasInFlight();
    }

    /** Opens a subscription. @throws SubscriptionRefusedException when exclusive use forbids it */
    public LeaderSubscription subscribe(Subscriber subscriber, SubscriptionOptions options) {
        executor.assertInExecutor();
        consumers.checkExclusivity(options);
        SubscriptionState subscription = new SubscriptionState(subscriptionCallbacks, executor, subscriber, options);
        consumers.add(subscription);
        scheduleTurn();
        return subscription;
    }

    /**
     * Takes one message for a passive subscription. The stage completes on its executor, after the delivery.
     *
     * @return messages left ready, or -1 when there was none
     */
    public CompletionStage<Long> get(LeaderSubscription subscription) {
        executor.assertInExecutor();
        CompletableFuture<Long> result = new CompletableFuture<>();
        if (isClosed) {
            result.completeExceptionally(new QueueUnavailableException(LEADER_CHANGED));
            return result;
        }
        expiry.recordUse();
        if (isTurnScheduled) {
            runTurn(); // consumers that wait come first
        }
        pendingGets.add(new PendingGet((SubscriptionState) subscription, result));
        if (!isPaused) {
            serveGets();
        }
        scheduleTurn();
        return result;
    }

    private void serveGets() {
        remover.expire(true);
        for (PendingGet get = nextGet(); get != null; get = nextGet()) {
            if (!get.subscription().isOpen() || !readySet.hasFirst() || remover.isHeadExpired()) {
                pendingGets.remove(get);
                get.complete(-1);
                continue;
            }
            Message message = acquireFirst();
            if (message == null) {
                return;
            }
            pendingGets.remove(get);
            deliverFirst(get.subscription(), message);
            remover.expire(true);
            get.complete(readySet.count());
        }
    }

    /** The oldest get that can be answered. One that would add a message to a full link waits, and the others pass it. */
    private @Nullable PendingGet nextGet() {
        for (PendingGet get : pendingGets) {
            SubscriptionState subscription = get.subscription();
            if (!subscription.isOpen()
                    || readySet.count() == 0
                    || subscription.subscriber().isWritable()) {
                return get;
            }
        }
        return null;
    }

    // Turns: expiry, length limits and deliveries.

    private void scheduleTurn() {
        if (isInTurn) {
            // A subscriber may settle during its delivery. Then another turn is planned, so that this one ends.
            isTurnRequested = true;
        } else if (!isTurnScheduled && !isClosed) {
            isTurnScheduled = true;
            executor.atEndOfBatch(turnTask);
        }
    }

    private void runTurn() {
        isTurnScheduled = false;
        if (isClosed || isInTurn) {
            return;
        }
        isInTurn = true;
        lastUsedMillis = clock.currentTimeMillis();
        isTurnRequested = false;
        if (!isPaused) {
            boolean hasMoreWork = remover.expire(true);
            hasMoreWork |= deliver();
            long readyBeforeExpiry = readySet.count();
            hasMoreWork |= remover.expire(false);
            // Deliveries stop at an expired message, and go on with those behind it.
            hasMoreWork |= readySet.count() < readyBeforeExpiry && readySet.hasFirst();
            hasMoreWork |= remover.dropHead();
            remover.endTurn(lastPublished.epoch(), lastPublished.index());
            // Subscribers may have asked for another turn during this one, so the flag is never cleared here.
            if (hasMoreWork) {
                isTurnRequested = true;
            }
        }
        settleBatch.flush();
        deadLetterForwarder.onLogged(settleBatch.lastEventId());
        for (int i = 0; i < subscriptionsToFlush.size(); i++) {
            subscriptionsToFlush.get(i).flush();
        }
        subscriptionsToFlush.clear();
        readAhead.endTurn(!isTurnRequested);
        isInTurn = false;
        if (isTurnRequested && !isTurnScheduled) {
            isTurnScheduled = true;
            executor.execute(turnTask);
        }
    }

    /** Delivers ready messages to consumers in turns. Returns whether more could be delivered than one turn may. */
    private boolean deliver() {
        if (!pendingGets.isEmpty()) {
            serveGets();
        }
        int deliveryCount = 0;
        while (deliveryCount < MAX_DELIVERIES_PER_TURN && deliverOne()) {
            deliveryCount++;
        }
        if (deliveryCount > 0 && readySet.hasFirst()) {
            readAhead.prefetch(readySet.first());
        }
        return deliveryCount == MAX_DELIVERIES_PER_TURN;
    }

    private boolean deliverOne() {
        DeliveryScheduler scheduler = consumers.scheduler();
        if (isClosed || !readySet.hasFirst() || !scheduler.hasNext()) {
            return false;
        } else if (remover.isHeadExpired() || deadLetterForwarder.shouldPauseDeliveries()) {
            return false;
        }
        Message message = acquireFirst();
        if (message == null) {
            return false;
        }
        SubscriptionState subscription = scheduler.next();
        if (subscription == null) {
            return false;
        }
        deliverFirst(subscription, message);
        scheduler.activate(subscription);
        return true;
    }

    /** The first ready message, or null while it waits for memory or for the disk. */
    private @Nullable Message acquireFirst() {
        Message resident = readySet.message();
        return resident != null && (!ReadAhead.needsReservation(resident) || mustDeliverHeadNow())
                ? resident
                : readAhead.acquire(readySet.first());
    }

    /** Whether waiting for memory would drop the first message, or refuse a publish. */
    private boolean mustDeliverHeadNow() {
        return remover.isHeadAboutToBeRemoved() || (incomingMessage != null && !fits(incomingMessage));
    }

    private void deliverFirst(SubscriptionState subscription, Message message) {
        boolean isRedelivered = readySet.isRedelivered();
        long epoch = readySet.first().epoch;
        long index = readySet.first().index;
        boolean wasReadFromDisk = readySet.takeFirst();
        if (wasReadFromDisk) {
            readAhead.onDelivered();
        }
        counters.recordDelivery(subscription.options(), isRedelivered);
        if (subscription.options().isNoAck()) {
            settleBatch.add(epoch, index, QueueEvent.Reason.ACKED);
        }
        subscription.deliver(deliveryCounter.withDeliveryCount(message, epoch, index), epoch, index, isRedelivered);
        if ((wasReadFromDisk || ReadAhead.needsReservation(message))
                && subscription.addReserved(message.memoryBytes())) {
            readAhead.addInFlight(message.memoryBytes());
        }
    }

    /** Handles the calls of subscriptions. */
    private final class SubscriptionCallbacks implements SubscriptionState.Owner {
        @Override
        public void onBatchStarted(SubscriptionState subscription) {
            subscriptionsToFlush.add(subscription);
        }

        @Override
        public void onHandedOver(long reservedBytes) {
            readAhead.addInFlight(-reservedBytes);
        }

        @Override
        public void onCapacityChanged(SubscriptionState subscription) {
            if (subscription.isOpen() && !isClosed) {
                consumers.scheduler().activate(subscription);
                scheduleTurn();
            }
        }

        @Override
        public void settle(SubscriptionState subscription, long from, long to, Subscription.Settlement settlement) {
            UnsettledDeliveries deliveries = subscription.deliveries();
            for (int slot = deliveries.slotOf(from); slot < deliveries.end() && deliveries.number(slot) <= to; slot++) {
                if (deliveries.isUnsettled(slot)) {
                    settle(deliveries.epoch(slot), deliveries.index(slot), settlement);
                    deliveries.settle(slot);
                }
            }
            deliveries.trim();
            afterSettlement(subscription);
        }

        private void afterSettlement(SubscriptionState subscription) {
            if (!subscription.isOpen() && subscription.unsettledCount() == 0) {
                consumers.remove(subscription);
            }
            onCapacityChanged(subscription);
            scheduleTurn();
        }

        private void settle(long epoch, long index, Subscription.Settlement settlement) {
            if (settlement == Subscription.Settlement.REQUEUE) {
                if (settings.deliveryLimit() == QueueSettings.NOT_COUNTED
                        || deliveryCounter.increment(epoch, index) <= settings.deliveryLimit()) {
                    readySet.requeue(epoch, index, true);
                    return;
                }
                remover.removeOrDeadLetter(epoch, index, QueueEvent.Reason.DELIVERY_LIMIT);
            } else if (settlement == Subscription.Settlement.ACK) {
                counters.acked++;
                settleBatch.add(epoch, index, QueueEvent.Reason.ACKED);
            } else {
                remover.removeOrDeadLetter(epoch, index, QueueEvent.Reason.REJECTED);
            }
        }

        @Override
        public void returnUndelivered(SubscriptionState subscription, long number) {
            UnsettledDeliveries deliveries = subscription.deliveries();
            int slot = deliveries.slotOf(number);
            if (slot < deliveries.end() && deliveries.number(slot) == number && deliveries.isUnsettled(slot)) {
                readySet.requeue(deliveries.epoch(slot), deliveries.index(slot), false);
                deliveries.settle(slot);
                deliveries.trim();
                afterSettlement(subscription);
            }
        }

        @Override
        public void onCancelled(SubscriptionState subscription) {
            boolean wasLast = consumers.cancel(subscription);
            afterSettlement(subscription);
            if (wasLast) {
                expiry.recordUse();
                deletionListener.onLastConsumerLeft();
            }
        }
    }

    // Operations on the whole queue.

    /** Everything up to the point is committed, on disk too if it has to be. @param logEnd the last event there is */
    public void onCommitted(MessageId commitPoint, MessageId logEnd) {
        executor.assertInExecutor();
        deadLetterForwarder.onCommitted(commitPoint, logEnd);
    }

    /**
     * Acks of a transaction, by id, whichever leader delivered the messages. Ids that were settled before are ignored.
     * When this returns, the log also has everything that subscriptions settled before.
     */
    public void settle(IdRangeSet ids) {
        executor.assertInExecutor();
        settleBatch.flush();
        IdRangeSet presentIds = live.filterPresent(ids);
        if (!presentIds.isEmpty()) {
            log.append(new QueueEvent.Settled(presentIds, QueueEvent.Reason.ACKED));
            scheduleTurn();
        }
    }

    /** The ids of all messages that are unacked, were delivered before, or may have been. */
    public IdRangeSet deliveredIds() {
        executor.assertInExecutor();
        settleBatch.flush();
        return readySet.deliveredIds();
    }

    /** Removes all ready messages, and returns their number. */
    public long purge() {
        executor.assertInExecutor();
        long count = readySet.count();
        if (count > 0) {
            log.append(new QueueEvent.Purged(readySet.ids()));
        }
        return count;
    }

    /** Counts for a declaration. Asking for them counts as use of the queue, so that it does not expire. */
    public QueueCounts counts() {
        executor.assertInExecutor();
        expiry.recordUse();
        return flushAndCount();
    }

    /**
     * Checks a reported expiry against uses that this leader has not seen, and postpones it accordingly.
     *
     * @param idleNanos the time since the last use on any node
     * @return whether the queue has expired
     */
    public boolean confirmExpiry(long idleNanos) {
        executor.assertInExecutor();
        return expiry.confirm(idleNanos);
    }

    private QueueCounts flushAndCount() {
        // This removes the no-ack deliveries of the batch from the counts.
        settleBatch.flush();
        return new QueueCounts(readySet.count(), live.count() - readySet.count(), consumers.count());
    }

    /** The number of ready messages. */
    public long readyCount() {
        return readySet.count();
    }

    /** The bytes of the ready bodies. */
    public long readyBytes() {
        return readySet.bytes();
    }

    /** See {@code QueueHandle.demand}. */
    public QueueDemand demand(@Nullable Runnable onConsumersGone) {
        executor.assertInExecutor();
        return consumers.demand(readySet.count(), onConsumersGone);
    }

    public QueueStatistics statistics() {
        executor.assertInExecutor();
        QueueCounts counts = flushAndCount();
        return counters.toStatistics(counts, live, deadLetterForwarder.count(), lastUsedMillis, consumers);
    }

    /** Stops deliveries until {@link #resume}, because another node may have become the leader. */
    public void pause() {
        executor.assertInExecutor();
        isPaused = true;
        expiry.stop();
    }

    public void resume() {
        executor.assertInExecutor();
        isPaused = false;
        expiry.start();
        scheduleTurn();
    }

    /** The leadership ends. All deliveries are void. Origins move the subscribers to the next leader. */
    public void close() {
        executor.assertInExecutor();
        isClosed = true;
        readAhead.close();
        deadLetterForwarder.close();
        remover.cancelTimer();
        expiry.stop();
        consumers.subscriptions().forEach(SubscriptionState::abort);
        pendingGets.forEach(get -> get.fail(LEADER_CHANGED));
        pendingGets.clear();
        live.markAllReady();
    }

    /** Ends the leadership and all subscriptions, and tells the subscribers why. */
    public void cancelAndClose(Subscriber.CancelReason reason) {
        List<SubscriptionState> openSubscriptions = consumers.subscriptions().stream()
                .filter(SubscriptionState::isOpen)
                .toList();
        close();
        for (SubscriptionState subscription : openSubscriptions) {
            subscription.runAfterDeliveries(() -> subscription.subscriber().onCancelled(reason));
        }
    }
}

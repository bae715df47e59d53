package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DuplicateSettings;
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
 * Runs a queue while this node leads it: accepts publishes, delivers messages and settles deliveries. There is one
 * instance per leadership.
 *
 * <pre>
 * publish ──► log (Published) ──► ready ──turn──► out ──ack, reject──► log (Settled, once a batch)
 *                                   ▲              │
 *                                   └── requeue, giveBack, close
 * </pre>
 *
 * <p>The leader handles publishes and settlements as they arrive. It delivers in <em>turns</em>, each run at the end of
 * the event loop batch that made deliveries possible. A turn makes at most {@link #MAX_DELIVERIES_PER_TURN} deliveries;
 * the next turn yields to the executor's other tasks. Messages are delivered in id order, so a turn stops at a message
 * that is waiting for {@link ReadAhead} or the {@link DeliveryGate}.
 *
 * <p>All methods are called on the queue's executor.
 */
public final class QueueLeader {
    /** Maximum deliveries before yielding the event loop to other queues and sockets. About 1 ms of work. */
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
    private final DeadLetterForwarder deadLetters;
    private final MessageRemover remover;
    private final QueueExpiry expiry;
    private final ConsumerRegistry consumers;
    private final QueueCounters counters = new QueueCounters();
    private final ArrayDeque<PendingGet> pendingGets = new ArrayDeque<>();
    private final List<SubscriptionState> subscriptionsToFlush = new ArrayList<>();
    private final SubscriptionCallbacks callbacks = new SubscriptionCallbacks();
    private final DeliveryCounter deliveryCounter;
    private final SettlementHandler settlements;
    private final ClaimHandler claims;
    private final DeliveryGate gate;
    private final KeyDeduplicator keys;
    private final Runnable turnTask = this::runTurn;
    private QueueSettings settings;
    private boolean isTurnScheduled;
    private boolean isInTurn;
    private boolean isTurnRequested;
    private boolean isPaused;
    private boolean isClosed;
    private MessageId lastPublished;
    private long lastUsedMillis;
    /** A message being published to a full queue. It is refused unless immediate deliveries make room for it. */
    private @Nullable Message incoming;

    public QueueLeader(LeaderDependencies deps, QueueSettings settings) {
        executor = deps.executor();
        clock = deps.clock();
        live = deps.state().live();
        deliveryCounter = new DeliveryCounter(deps.state(), deps.log());
        log = deps.log();
        deletionListener = deps.deletionListener();
        readySet = new ReadySet(
                live, deps.inheritance().lastId(), deps.inheritance().deliveredIds());
        readAhead = new ReadAhead(executor, live, deps.reader(), deps.memory(), this::scheduleTurn);
        settleBatch = new SettleBatch(log);
        deadLetters = new DeadLetterForwarder(
                executor,
                live,
                deps.reader(),
                deps.deadLetterSink(),
                deps.memory().pool(),
                settleBatch,
                this::scheduleTurn);
        remover = new MessageRemover(executor, clock, readySet, settleBatch, deadLetters, settings, this::scheduleTurn);
        lastPublished = deps.inheritance().lastId();
        remover.markAttempted(lastPublished.epoch(), lastPublished.index());
        consumers = new ConsumerRegistry(settings.isSingleActive());
        expiry = new QueueExpiry(executor, clock, () -> consumers.count() == 0, deletionListener::onExpired);
        expiry.configure(settings.expiresMillis());
        settlements = new SettlementHandler(readySet, settleBatch, remover, deliveryCounter, counters);
        settlements.configure(settings);
        claims = new ClaimHandler(deps, readySet, consumers, settlements);
        gate = new DeliveryGate(deps, readySet, this::demandCount);
        keys = new KeyDeduplicator(deps, settleBatch);
        this.settings = settings;
        lastUsedMillis = clock.currentTimeMillis();
    }

    /** Starts the leader. Messages already in the queue may need to expire or be dropped, even without clients. */
    public void start() {
        executor.assertInExecutor();
        expiry.start();
        scheduleTurn();
    }

    /** Applies new settings after the queue's policy or arguments have changed. */
    public void configure(QueueSettings newSettings) {
        executor.assertInExecutor();
        settings = newSettings;
        remover.configure(newSettings);
        settlements.configure(newSettings);
        expiry.configure(newSettings.expiresMillis());
        consumers.setSingleActive(newSettings.isSingleActive());
        scheduleTurn();
    }

    /** Applies the settings for claims and deduplication. May append events. Must first be called before a turn. */
    public void configure(DuplicateSettings newSettings) {
        executor.assertInExecutor();
        gate.configure(newSettings);
        keys.configure(newSettings.deduplication());
        claims.configure(newSettings.claims());
        scheduleTurn();
    }

    /** Returns the id of the message that the queue has accepted with the same deduplication key, or null. */
    public @Nullable MessageId findOriginal(Message message) {
        executor.assertInExecutor();
        return keys.findOriginal(message, this::mayHaveLeft);
    }

    /** Whether a consumer may have settled the message, although it is still in the queue. */
    private boolean mayHaveLeft(LiveMessage message) {
        return (claims.isWaiting() && message.isRedelivered())
                || (deadLetters.count() > 0 && !live.isReady(message.id()));
    }

    /**
     * Appends a deduplicated publish to the log; it is delivered at the end of the batch. Returns the message's id, or
     * null if the queue is full and refuses it.
     */
    public @Nullable MessageId publish(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        executor.assertInExecutor();
        if (!remover.mayDropHead() && !tryMakeRoomFor(message)) {
            if (settings.overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX && settings.hasDeadLetterExchange()) {
                deadLetters.sendRefusedPublish(message);
            }
            return null;
        }
        return append(message, publishId, floor, isResent, remover.computeDeadline(message));
    }

    /**
     * Returns true if publishers should wait, because refused publishes are dead-lettered faster than the target queues
     * accept them. The most recently passed {@code onEnd} runs when the wait ends, within a few seconds.
     */
    public boolean throttlePublishes(Runnable onEnd) {
        return deadLetters.throttlePublishes(onEnd);
    }

    /** Appends a message that an operator restores, even if the queue is full, and marks it as redelivered. */
    public void restore(SavedMessage saved, PublishId publishId) {
        executor.assertInExecutor();
        Long deadline = saved.expiresAtMillis();
        Message message = saved.message().asPersistent().withPublishId(publishId);
        append(
                message,
                publishId,
                publishId.number(),
                true,
                deadline == null ? remover.computeDeadline(message) : deadline);
    }

    private MessageId append(
            Message message, @Nullable PublishId publishId, long floor, boolean isResent, long deadline) {
        lastPublished = log.append(new QueueEvent.Published(
                message, publishId, floor, isResent, remover.priority(message), deadline, keys.newKey(message)));
        counters.published++;
        scheduleTurn();
        return lastPublished;
    }

    private boolean tryMakeRoomFor(Message message) {
        if (fits(message)) {
            return true;
        }
        // Pending deliveries may make room, so run them now instead of at the end of the event loop batch.
        incoming = message;
        runTurn();
        incoming = null;
        // Messages do not count if consumers will take them after their commit, or are about to claim them.
        long excess = readySet.count() + 1 - (gate.isBlocking() ? demandCount() : claims.expectedCount());
        return excess <= 0 || settings.allows(excess, readySet.bytes() + message.body().length);
    }

    private int demandCount() {
        return pendingGets.size() + consumers.scheduler().capacity(DeliveryGate.MAX_RESERVED);
    }

    private boolean fits(Message message) {
        return settings.allows(readySet.count() + 1, readySet.bytes() + message.body().length);
    }

    /** Called when an older message was recovered from another replica, to make it available for delivery. */
    public void onMerged(MessageId id) {
        executor.assertInExecutor();
        readySet.onMerged(id);
        keys.addKeyOf(id);
        scheduleTurn();
    }

    /** Called when cross-cluster replication has copied a message from the active cluster into this queue. */
    public void onCopied(MessageId id) {
        // Treat the copy as published, because messages after lastPublished do not expire until a delivery attempt.
        lastPublished = id.compareTo(lastPublished) > 0 ? id : lastPublished;
        onMerged(id);
    }

    /** Whether any at-most-once dead letters are in flight, which are lost if their target queues refuse them. */
    public boolean hasDeadLettersAtRisk() {
        return !settings.isAtLeastOnce() && deadLetters.hasInFlight();
    }

    /** Opens a subscription, or throws {@code SubscriptionRefusedException} if it conflicts with exclusive use. */
    public LeaderSubscription subscribe(Subscriber subscriber, SubscriptionOptions options) {
        return subscribe(subscriber, options, null);
    }

    /** Like {@link #subscribe(Subscriber, SubscriptionOptions)}, for a consumer that may have had another leader. */
    public LeaderSubscription subscribe(Subscriber subscriber, SubscriptionOptions options, @Nullable Claim claim) {
        executor.assertInExecutor();
        consumers.checkExclusivity(options);
        SubscriptionState subscription = new SubscriptionState(callbacks, executor, subscriber, options);
        consumers.add(subscription);
        if (claim != null) {
            claims.apply(subscription, claim);
        }
        claims.onSubscribed(subscription);
        scheduleTurn();
        return subscription;
    }

    /**
     * Fetches one message for basic.get. The stage completes on the subscriber's executor, after the delivery, with the
     * number of ready messages remaining, or -1 if the queue was empty.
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
            runTurn(); // waiting consumers take precedence
        }
        pendingGets.add(new PendingGet((SubscriptionState) subscription, result));
        if (mayDeliver()) {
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

    /** Returns the oldest basic.get that can be served. Skips those whose subscriber is not writable. */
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

    // The delivery loop. Each turn expires messages, delivers, and enforces the length limits.

    private void scheduleTurn() {
        if (isInTurn) {
            // A subscriber can ack from within a delivery. Do not reenter the delivery loop; run it again later.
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
        gate.startTurn();
        if (mayDeliver()) {
            boolean hasMoreWork = remover.expire(true);
            hasMoreWork |= deliver();
            hasMoreWork |= removeUndelivered();
            gate.endTurn();
            // Never reset the flag here: a subscriber may have set it during the deliveries above.
            if (hasMoreWork) {
                isTurnRequested = true;
            }
        }
        deliveryCounter.flush();
        settleBatch.flush();
        deadLetters.onLogged(settleBatch.lastEventId());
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

    private boolean mayDeliver() {
        return !isPaused && !claims.isWaiting();
    }

    /** Expires and drops the messages that no consumer could take. Returns true if another turn is needed. */
    private boolean removeUndelivered() {
        if (gate.isBlocking() && readySet.hasFirst()) {
            // A consumer will take the first message, so its delivery attempt is not over.
            remover.endTurn(readySet.first().epoch, readySet.first().index - 1);
            return false;
        }
        long readyBeforeExpiry = readySet.count();
        boolean hasMoreWork = remover.expire(false);
        // Delivery stops at an expired message, so continue with the messages behind it.
        hasMoreWork |= readySet.count() < readyBeforeExpiry && readySet.hasFirst();
        hasMoreWork |= remover.dropHead();
        remover.endTurn(lastPublished.epoch(), lastPublished.index());
        return hasMoreWork;
    }

    /** Delivers ready messages to the consumers, round-robin. Returns true if it stopped at the delivery limit. */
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
        } else if (remover.isHeadExpired() || deadLetters.shouldPauseDeliveries()) {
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

    /** Returns the first ready message, or null while it is waiting for the gate, memory or a disk read. */
    private @Nullable Message acquireFirst() {
        if (!gate.admitsFirst()) {
            return null;
        }
        Message resident = readySet.message();
        return resident != null && (!ReadAhead.needsReservation(resident) || mustDeliverHeadNow())
                ? resident
                : readAhead.acquire(readySet.first());
    }

    /** Whether the head message cannot wait for memory, because it would be dropped or a publish refused. */
    private boolean mustDeliverHeadNow() {
        return remover.isHeadAboutToBeRemoved() || (incoming != null && !fits(incoming));
    }

    private void deliverFirst(SubscriptionState subscription, Message message) {
        boolean isRedelivered = readySet.isRedelivered();
        long epoch = readySet.first().epoch;
        long index = readySet.first().index;
        boolean wasReadBack = readySet.takeFirst();
        if (wasReadBack) {
            readAhead.onDelivered();
        }
        gate.onDelivered(epoch, index);
        counters.recordDelivery(subscription.options(), isRedelivered);
        if (subscription.options().isNoAck()) {
            settleBatch.add(epoch, index, QueueEvent.Reason.ACKED);
        }
        subscription.deliver(deliveryCounter.withDeliveryCount(message, epoch, index), epoch, index, isRedelivered);
        if ((wasReadBack || ReadAhead.needsReservation(message)) && subscription.addReserved(message.memoryBytes())) {
            readAhead.addInFlight(message.memoryBytes());
        }
    }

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
            settlements.settle(subscription.deliveries(), from, to, settlement);
            afterSettlement(subscription);
        }

        private void afterSettlement(SubscriptionState subscription) {
            if (!subscription.isOpen() && subscription.unsettledCount() == 0) {
                consumers.remove(subscription);
            }
            onCapacityChanged(subscription);
            scheduleTurn();
        }

        @Override
        public void returnUndelivered(SubscriptionState subscription, long number) {
            if (settlements.returnUndelivered(subscription.deliveries(), number)) {
                afterSettlement(subscription);
            }
        }

        @Override
        public void requestSettlementReport(SubscriptionState subscription) {
            settlements.reportWhenDurable(subscription);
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

    /** Called with the last events that all in-sync replicas have received and have on disk. */
    public void onCommitted(MessageId committed, MessageId durable, MessageId logEnd) {
        executor.assertInExecutor();
        deadLetters.onCommitted(durable, logEnd);
        settlements.onCommitted(durable, logEnd);
        if (gate.onCommitted(committed, durable)) {
            scheduleTurn();
        }
    }

    /**
     * Suspends deliveries and expiry until {@link #endClaimWait}, if consumers of the last leader may claim messages.
     * Returns whether it does.
     */
    public boolean beginClaimWait() {
        executor.assertInExecutor();
        return claims.startWaiting();
    }

    public void endClaimWait() {
        executor.assertInExecutor();
        claims.stopWaiting();
        scheduleTurn();
    }

    /** Asks the consumers' nodes to prepare their claims. Call when a planned move has stopped the deliveries. */
    public void prepareMove() {
        executor.assertInExecutor();
        claims.prepareMove();
    }

    /** Whether a move would redeliver nothing, because each unacked message will be claimed. */
    public boolean isReadyToMove() {
        return counts().unacked() == 0 || (deadLetters.count() == 0 && claims.isReadyToMove());
    }

    /**
     * Acks the messages of a transaction by id, regardless of which leader delivered them. Ids that are already settled
     * are ignored. Pending acks and rejections from consumers are logged first.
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

    /** Returns the ids of all messages that are unacked, or that were or may have been delivered before. */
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
            deliveryCounter.flush();
            log.append(new QueueEvent.Purged(readySet.ids()));
        }
        keys.clear();
        return count;
    }

    /** Returns the message and consumer counts for queue.declare. This counts as use, and postpones expiry. */
    public QueueCounts counts() {
        executor.assertInExecutor();
        expiry.recordUse();
        return flushAndCount();
    }

    /** Returns whether the queue is expired, given its idle time across all nodes. If not, postpones expiry. */
    public boolean confirmExpiry(long idleNanos) {
        executor.assertInExecutor();
        return expiry.confirm(idleNanos);
    }

    private QueueCounts flushAndCount() {
        // Log the pending acks first, so that no-ack deliveries are not counted as unacked.
        settleBatch.flush();
        return new QueueCounts(readySet.count(), live.count() - readySet.count(), consumers.count());
    }

    public long readyCount() {
        return readySet.count();
    }

    /** Returns the total body size of the ready messages. */
    public long readyBytes() {
        return readySet.bytes();
    }

    /** Implements {@code QueueHandle.demand}. */
    public QueueDemand demand(@Nullable Runnable onConsumersGone) {
        executor.assertInExecutor();
        return consumers.demand(readySet.count(), onConsumersGone);
    }

    public QueueStatistics statistics() {
        executor.assertInExecutor();
        QueueCounts counts = flushAndCount();
        return counters.toStatistics(counts, live, deadLetters.count(), lastUsedMillis, consumers);
    }

    /** Stops deliveries until {@link #resume}, because another node may have become the leader. */
    public void pause() {
        executor.assertInExecutor();
        isPaused = true;
        gate.setPaused(true);
        expiry.stop();
    }

    public void resume() {
        executor.assertInExecutor();
        isPaused = false;
        gate.setPaused(false);
        expiry.start();
        scheduleTurn();
    }

    /** Stops leading, and invalidates all unacked deliveries. Consumers' nodes resubscribe at the next leader. */
    public void close() {
        executor.assertInExecutor();
        isClosed = true;
        readAhead.close();
        gate.close();
        keys.close();
        deadLetters.close();
        remover.cancelTimer();
        expiry.stop();
        consumers.subscriptions().forEach(SubscriptionState::abort);
        pendingGets.forEach(get -> get.fail(LEADER_CHANGED));
        pendingGets.clear();
        live.markAllReady();
    }

    /** Ends the leadership, and cancels all subscriptions with the given reason. */
    public void cancelAndClose(Subscriber.CancelReason reason) {
        List<SubscriptionState> open = consumers.subscriptions().stream()
                .filter(SubscriptionState::isOpen)
                .toList();
        close();
        for (SubscriptionState subscription : open) {
            subscription.runAfterDeliveries(() -> subscription.subscriber().onCancelled(reason));
        }
    }
}

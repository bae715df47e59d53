package io.leveret.node.broker.queue.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.SubscriptionOptions.Purpose;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a queue's messages in <em>turns</em>. Each turn releases due retries, expires messages, delivers, enforces
 * the length limits, and logs the settlements. It runs at the end of the event loop batch that made it necessary.
 *
 * <p>A turn makes at most {@link BatchLimits#deliveriesPerTurn} deliveries; the next turn yields to the executor's other
 * tasks. Messages are delivered in the order of the {@link MessageChooser}, so a turn stops at a message that is waiting for {@link ReadAhead} or the
 * {@link DeliveryGate}. Owned by the queue's executor.
 */
final class DeliveryLoop {

    private static final String LEADER_CHANGED = "the queue's leader has changed";

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final BatchLimits limits;
    private final ServingState serving;
    private final ReadySet readySet;
    private final MessageChooser chooser;
    private final ReadAhead readAhead;
    private final SettleBatch settleBatch;
    private final PendingDeadLetters deadLetters;
    private final MessageRemover remover;
    private final RemovalWindow removalWindow;
    private final Runnable requestCommit;
    private final RetryScheduler retries;
    private final ConsumerRegistry consumers;
    private final QueueCounters counters;
    private final DeliveryCounter deliveryCounter;
    private final ClaimHandler claims;
    private final DeliveryGate gate;
    private final FlowObserver flow;
    private final DeliveryLag lag = new DeliveryLag();
    private final ArrayDeque<PendingGet> pendingGets = new ArrayDeque<>(1);
    private final List<SubscriptionState> subscriptionsToFlush = new ArrayList<>();
    private final Runnable turnTask = this::runTurn;
    private boolean isTurnScheduled;
    private boolean isInTurn;
    private boolean isTurnRequested;
    private MessageId lastPublished;
    private long lastTurnMillis;

    DeliveryLoop(LeaderDependencies deps, LeaderComponents components) {
        executor = deps.executor();
        clock = deps.clock();
        limits = deps.limits();
        serving = deps.serving();
        readySet = components.readySet;
        chooser = components.chooser;
        readAhead = components.readAhead;
        settleBatch = components.settleBatch;
        deadLetters = components.deadLetters;
        remover = components.remover;
        removalWindow = components.removalWindow;
        requestCommit = deps.requestCommit();
        retries = components.retries;
        consumers = components.consumers;
        counters = components.counters;
        deliveryCounter = components.deliveryCounter;
        claims = components.claims;
        gate = components.gate;
        flow = components.flow;
        lastPublished = deps.inheritance().lastId();
        lastTurnMillis = clock.currentTimeMillis();
        serving.watch(Operation.DELIVER, this::onServingChanged);
        serving.watch(Operation.EXPIRE, this::onServingChanged);
    }

    private void onServingChanged() {
        lag.reset();
        if (serving.allows(Operation.EXPIRE)) {
            scheduleTurn();
        }
    }

    boolean isClosed() {
        return serving.has(Reason.CLOSED);
    }

    long lastTurnMillis() {
        return lastTurnMillis;
    }

    /** Called for a new message, which does not expire until the next turn has tried to deliver it. */
    void onPublished(MessageId id) {
        if (id.compareTo(lastPublished) > 0) {
            lastPublished = id;
        }
        scheduleTurn();
    }

    /** Called when a subscription starts a batch of deliveries, which the turn must flush. */
    void onBatchStarted(SubscriptionState subscription) {
        subscriptionsToFlush.add(subscription);
    }

    /** Returns whether a full queue can accept the message, because others expire or go to consumers. */
    boolean makeRoomFor(Message message) {
        if (requestedCount() > 0 || remover.isTooLong(0)) {
            runTurn();
        }
        long credit = consumerCredit() + claims.expectedCount();
        if (chooser.wouldBeUnblocked(message) && requestedCount() > credit && !remover.isTooLong(credit)) {
            return true;
        }
        boolean mayExpireMore = serving.allows(Operation.EXPIRE) && !isInTurn;
        while (!remover.fits(message, credit)) {
            if (!mayExpireMore) {
                return false;
            }
            long countBefore = readySet.count();
            remover.expireForCapacity(credit == 0 ? 0 : Long.MAX_VALUE);
            mayExpireMore = readySet.count() < countBefore;
            if (mayExpireMore) {
                scheduleTurn();
            }
        }
        return true;
    }

    /** Returns how many of the messages that the clients have asked for they may get. */
    long consumerCredit() {
        return chooser.limitCredit(requestedCount());
    }

    /** Returns how many messages the clients have asked for, but not more than one beyond the ready ones. */
    private long requestedCount() {
        return pendingGets.size()
                + (hasCredit() ? consumers.scheduler().credit(readySet.count() + 1, !lag.isExcessive()) : 0);
    }

    /** Returns about how many messages the consumers and pending gets could take now. */
    int demandCount() {
        return pendingGets.size() + (hasCredit() ? consumers.scheduler().capacity(limits.reservedDeliveries()) : 0);
    }

    private boolean hasCredit() {
        return serving.allows(Operation.CREDIT);
    }

    CompletionStage<Long> get(SubscriptionState subscription) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        if (isClosed()) {
            result.completeExceptionally(new QueueUnavailableException(LEADER_CHANGED));
            return result;
        }
        if (isTurnScheduled) {
            runTurn(); // waiting consumers take precedence
        }
        pendingGets.add(new PendingGet(subscription, result));
        if (serving.allows(Operation.GET) && !remover.isDropping()) {
            serveGets();
        }
        scheduleTurn();
        return result;
    }

    private void serveGets() {
        remover.expire();
        for (PendingGet get = nextGet(); get != null; get = nextGet()) {
            chooser.applyRemovals();
            boolean mayGet = mayGet(get.subscription());
            boolean isMove = get.subscription().options().purpose() == Purpose.MOVE;
            MessageCursor next = isMove ? chooser.findFirst() : chooser.findNext();
            if (!mayGet || (next == null && (readySet.count() == 0 || !chooser.isPreparing()))) {
                pendingGets.remove(get);
                get.complete(-1);
                continue;
            }
            Message message = next == null || remover.isExpired(next) ? null : acquire(next, isMove);
            if (next == null || message == null) {
                return;
            }
            pendingGets.remove(get);
            if (!isMove) {
                chooser.beforeDelivery();
            }
            deliver(get.subscription(), next, message);
            remover.expire();
            get.complete(readySet.count());
        }
    }

    /** Returns the oldest basic.get that can be served. Skips those whose subscriber is not writable. */
    private @Nullable PendingGet nextGet() {
        for (PendingGet get : pendingGets) {
            SubscriptionState subscription = get.subscription();
            if (!mayGet(subscription)
                    || readySet.count() == 0
                    || subscription.subscriber().isWritable()) {
                return get;
            }
        }
        return null;
    }

    private boolean mayGet(SubscriptionState subscription) {
        return subscription.isOpen() && (hasCredit() || subscription.options().purpose() != Purpose.CLIENT);
    }

    void scheduleTurn() {
        if (isInTurn) {
            // A subscriber can ack from within a delivery. Do not reenter the delivery loop; run it again later.
            isTurnRequested = true;
        } else if (!isTurnScheduled && !isClosed()) {
            isTurnScheduled = true;
            executor.atEndOfBatch(turnTask);
        }
    }

    private void runTurn() {
        isTurnScheduled = false;
        if (isClosed() || isInTurn) {
            return;
        }
        isInTurn = true;
        lastTurnMillis = clock.currentTimeMillis();
        isTurnRequested = false;
        gate.startTurn();
        if (serving.allows(Operation.EXPIRE)) {
            boolean hasMoreWork = retries.releaseDue();
            hasMoreWork |= chooser.startTurn(gate.committedUpTo());
            boolean hasMoreToRemove = remover.expire() || remover.resumeDropping();
            if (!remover.isDropping()) {
                // A dropped message keeps its group busy until its removal is logged, and no turn follows that.
                chooser.applyRemovals();
                hasMoreWork |= deliver();
                chooser.applyRemovals();
                // Delivery stops at an expired message, so continue with the messages behind it.
                hasMoreToRemove |= remover.hasExpired();
                hasMoreToRemove |= removeUndelivered(hasMoreWork || hasMoreToRemove);
            }
            if (serving.allows(Operation.DEAD_LETTER)) {
                deadLetters.sendWaiting();
            }
            gate.endTurn();
            // Never reset the flag here: a subscriber may have set it during the deliveries above.
            if (hasMoreWork || (hasMoreToRemove && remover.allowance() > 0)) {
                isTurnRequested = true;
            }
        }
        retries.compact();
        deliveryCounter.flush();
        settleBatch.flush();
        isTurnRequested |= chooser.mayResumeIndexing() && serving.allows(Operation.EXPIRE);
        deadLetters.onLogged(settleBatch.lastEventId());
        if (chooser.endTurn(chooser.isWaitingForCommit() && isDeliveryDelayed()) || removalWindow.hasNewRemovals()) {
            requestCommit.run();
        }
        for (int i = 0; i < subscriptionsToFlush.size(); i++) {
            subscriptionsToFlush.get(i).flush();
        }
        subscriptionsToFlush.clear();
        readAhead.endTurn(!isTurnRequested);
        flow.update();
        isInTurn = false;
        if (isTurnRequested) {
            scheduleLaterTurn();
        }
    }

    /** Schedules a turn that continues the leader's own work, after the executor's other tasks. */
    void scheduleLaterTurn() {
        if (!isTurnScheduled) {
            isTurnScheduled = true;
            executor.execute(turnTask);
        }
    }

    /**
     * Expires and drops the messages for which no consumer has credit. While the broker itself delays deliveries, it is
     * not yet known which those are, unless they wait for their groups. Returns true if another turn is needed.
     */
    private boolean removeUndelivered(boolean isTurnIncomplete) {
        boolean isDelayed = chooser.findFirstUnblocked() != null && isDeliveryDelayed();
        remover.setDeliveryDelayed(isDelayed);
        MessageCursor lagging = isDelayed ? chooser.findFirstFree() : null;
        if (lagging != null) {
            lag.onDelayed(lagging, lastPublished, clock.nanoTime());
        } else {
            lag.reset();
        }
        long credit = readySet.queuedCount() == 0 ? 0 : consumerCredit();
        boolean hasMoreWork = false;
        if (credit > 0 && (isTurnIncomplete || isDelayed) && !lag.isExcessive()) {
            hasMoreWork = chooser.knowsBlockedMessages() && remover.dropHead(credit);
            credit = Long.MAX_VALUE;
        } else {
            long countBefore = readySet.count();
            hasMoreWork = remover.expire(credit) || remover.dropHead(credit);
            hasMoreWork |= isDelayed && readySet.count() < countBefore; // the new head may not have to wait
        }
        chooser.applyRemovals();
        MessageCursor first = chooser.findFirstUnblocked();
        if (credit == 0 || first == null) {
            remover.markAttempted(lastPublished.epoch(), lastPublished.index());
        } else if (first.priority <= 0) {
            remover.markAttempted(first.epoch, first.index - 1);
        }
        remover.scheduleExpiry(credit);
        return hasMoreWork;
    }

    /** Whether a client is ready for a message that waits for a commit, the disk, memory or a window. */
    private boolean isDeliveryDelayed() {
        return nextGet() != null || (hasCredit() && consumers.scheduler().hasReadyClient());
    }

    /** Delivers ready messages to the consumers, round-robin. Returns true if it stopped at the delivery limit. */
    private boolean deliver() {
        if (!pendingGets.isEmpty() && serving.allows(Operation.GET)) {
            serveGets();
        }
        int deliveryCount = 0;
        while (deliveryCount < limits.deliveriesPerTurn() && deliverOne()) {
            deliveryCount++;
        }
        if (deliveryCount > 0 && readySet.hasFirst()) {
            readAhead.prefetch(readySet.first());
        }
        return deliveryCount == limits.deliveriesPerTurn();
    }

    private boolean deliverOne() {
        DeliveryScheduler scheduler = consumers.scheduler();
        MessageCursor next = serving.allows(Operation.DELIVER) ? chooser.findNext() : null;
        if (next == null || !scheduler.hasNext()) {
            return false;
        } else if (remover.isExpired(next) || (consumers.hasServedMqttSession() && !gate.admitsToMqttSession(next))) {
            return false;
        }
        Message message = acquire(next, /* isMove= */ false);
        if (message == null) {
            return false;
        }
        SubscriptionState subscription = scheduler.next();
        if (subscription == null) {
            return false;
        }
        chooser.beforeDelivery();
        deliver(subscription, next, message);
        scheduler.activate(subscription);
        return true;
    }

    /** Returns a ready message, or null while it is waiting for the gate, memory or a disk read. */
    private @Nullable Message acquire(MessageCursor next, boolean isMove) {
        if (!gate.admits(next)) {
            return null;
        }
        Message resident = readySet.message(next);
        return resident != null && !ReadAhead.needsReservation(resident)
                ? resident
                : readAhead.acquire(next, /* isInIdOrder= */ isMove || !chooser.hasGroups());
    }

    private void deliver(SubscriptionState subscription, MessageCursor next, Message message) {
        boolean isRedelivered = readySet.isRedelivered(next);
        long epoch = next.epoch;
        long index = next.index;
        boolean wasReadBack = readySet.markUnacked(next);
        if (wasReadBack) {
            readAhead.onDelivered();
        }
        gate.onDelivered(epoch, index);
        counters.recordDelivery(subscription.options(), isRedelivered);
        flow.beforeDelivery(subscription);
        if (subscription.options().isNoAck()) {
            settleBatch.add(epoch, index, MessageOutcome.AUTO_ACKED);
        }
        subscription.deliver(deliveryCounter.withDeliveryCount(message, epoch, index), epoch, index, isRedelivered);
        if ((wasReadBack || ReadAhead.needsReservation(message)) && subscription.addReserved(message.memoryBytes())) {
            readAhead.addInFlight(message.memoryBytes());
        }
    }

    void failGets() {
        pendingGets.forEach(get -> get.fail(LEADER_CHANGED));
        pendingGets.clear();
    }
}

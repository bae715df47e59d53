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
 * that made deliveries possible. A turn has at most {@link #TURN_DELIVERIES_MAX} deliveries; the next one starts after
 * other work of the executor. Messages are delivered in the order of their ids. A message stops the turn
 * while it waits for {@link ReadAhead}.
 *
 * <p>All methods are called on the queue's executor.
 */
public final class QueueLeader {
    /** The most deliveries of a turn, which then takes about a millisecond. Other queues and sockets follow. */
    static final int TURN_DELIVERIES_MAX = 512;

    private static final String LEADER_CHANGED = "the queue's leader has changed";

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final LiveMessages live;
    private final QueueLog log;
    private final QueueDeletionListener end;
    private final ReadySet ready;
    private final ReadAhead readAhead;
    private final SettleBatch settled;
    private final DeadLetterForwarder deadLetters;
    private final MessageRemover departures;
    private final QueueExpiry expiry;
    private final ConsumerRegistry consumers;
    private final QueueCounters counters = new QueueCounters();
    private final ArrayDeque<PendingGet> gets = new ArrayDeque<>();
    private final List<SubscriptionState> toSend = new ArrayList<>();
    private final SubscriptionCallbacks settlements = new SubscriptionCallbacks();
    private final DeliveryCounter returns;
    private final Runnable turn = this::turn;
    private QueueSettings settings;
    private boolean isTurnPlanned;
    private boolean isInTurn;
    private boolean isTurnWanted;
    private boolean isPaused;
    private boolean isClosed;
    private MessageId lastPublished;
    private long usedAtMillis;
    /** The publish that is refused unless the current turn makes room for it. */
    private @Nullable Message incoming;

    /**
     * What a leader works with.
     *
     * @param executor the queue's owner
     * @param inherited all ids up to here were in the queue before this leadership
     * @param delivered which of them were delivered, so that the others are not redelivered; null: perhaps all
     * @param end hears when the queue may be of no more use
     */
    public record Dependencies(
            SerialExecutor executor,
            NodeClock clock,
            QueueState state,
            QueueLog log,
            BodyReader reader,
            DeliveryMemory memory,
            DeadLetterSink deadLetters,
            MessageId inherited,
            @Nullable IdRangeSet delivered,
            QueueDeletionListener end) {}

    public QueueLeader(Dependencies dependencies, QueueSettings settings) {
        executor = dependencies.executor();
        clock = dependencies.clock();
        live = dependencies.state().live();
        returns = new DeliveryCounter(live);
        log = dependencies.log();
        end = dependencies.end();
        ready = new ReadySet(live, dependencies.inherited(), dependencies.delivered());
        readAhead = new ReadAhead(executor, live, dependencies.reader(), dependencies.memory(), this::planTurn);
        settled = new SettleBatch(log);
        deadLetters = new DeadLetterForwarder(
                executor,
                live,
                dependencies.reader(),
                dependencies.deadLetters(),
                dependencies.memory().pool(),
                settled,
                this::planTurn);
        departures = new MessageRemover(executor, clock, ready, settled, deadLetters, settings, this::planTurn);
        lastPublished = dependencies.inherited();
        consumers = new ConsumerRegistry(settings.isSingleActive());
        expiry = new QueueExpiry(executor, clock, () -> consumers.count() == 0, end::expired);
        expiry.configure(settings.expiresMillis());
        this.settings = settings;
        usedAtMillis = clock.currentTimeMillis();
    }

    /** Begins the leadership. Inherited messages may expire or exceed a limit even if nobody publishes or consumes. */
    public void start() {
        executor.assertInside();
        expiry.start();
        planTurn();
    }

    /** Policy or arguments changed. */
    public void configure(QueueSettings newSettings) {
        executor.assertInside();
        settings = newSettings;
        departures.configure(newSettings);
        expiry.configure(newSettings.expiresMillis());
        consumers.setSingleActive(newSettings.isSingleActive());
        planTurn();
    }

    /**
     * A new publish, after dedupe. Appended to the log before this returns; delivered at the end of the batch.
     *
     * @return its id, or null when the queue is full and refuses it
     */
    public @Nullable MessageId publish(Message message, @Nullable PublishId origin, long floor, boolean isResent) {
        executor.assertInside();
        if (!departures.mayDropHead() && !hasRoomFor(message)) {
            if (settings.overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX && settings.isDeadLettering()) {
                deadLetters.rejected(message);
            }
            return null;
        }
        return append(message, origin, floor, isResent, departures.deadline(message));
    }

    /**
     * Returns true if publishes should wait, because the dead letters of refused ones arrive faster than their targets commit them.
     * An unavailable target delays them for a few seconds at most.
     *
     * @param onEnd runs when that wait is over; it replaces the task of an earlier call
     */
    public boolean throttlePublishes(Runnable onEnd) {
        return deadLetters.throttlePublishes(onEnd);
    }

    /** Appends a message also to a full queue. It is marked as redelivered. */
    public void restore(SavedMessage saved, PublishId origin) {
        executor.assertInside();
        Long deadline = saved.expiresAtMillis();
        Message message = saved.message().persistent().withOrigin(origin);
        append(message, origin, origin.number(), true, deadline == null ? departures.deadline(message) : deadline);
    }

    private MessageId append(Message message, @Nullable PublishId origin, long floor, boolean isResent, long deadline) {
        lastPublished = log.append(
                new QueueEvent.Published(message, origin, floor, isResent, departures.priority(message), deadline));
        counters.published++;
        planTurn();
        return lastPublished;
    }

    private boolean hasRoomFor(Message message) {
        if (fits(message)) {
            return true;
        }
        // Deliveries at the end of the batch may make room, so run them now.
        incoming = message;
        turn();
        incoming = null;
        return fits(message);
    }

    private boolean fits(Message message) {
        return settings.allows(ready.count() + 1, ready.bytes() + message.body().length);
    }

    /** Replication put an older message into the state (merge-back): it is ready. */
    public void merged(MessageId id) {
        executor.assertInside();
        ready.added(id);
        planTurn();
    }

    /** Replication put a message of the active cluster into the state: it is ready. */
    public void copied(MessageId id) {
        // Only messages up to this id expire before their delivery.
        lastPublished = id.compareTo(lastPublished) > 0 ? id : lastPublished;
        merged(id);
    }

    /** Whether dead letters are on their way that would be dropped if their targets refused them. */
    public boolean hasDeadLettersAtRisk() {
        return !settings.isAtLeastOnce() && deadLetters.areInFlight();
    }

    /** Opens a subscription. @throws SubscriptionRefusedException when exclusive use forbids it */
    public LeaderSubscription subscribe(Subscriber subscriber, SubscriptionOptions options) {
        executor.assertInside();
        consumers.admit(options);
        SubscriptionState subscription = new SubscriptionState(settlements, executor, subscriber, options);
        consumers.add(subscription);
        planTurn();
        return subscription;
    }

    /**
     * Takes one message for a passive subscription. The stage completes on its executor, after the delivery.
     *
     * @return messages left ready, or -1 when there was none
     */
    public CompletionStage<Long> get(LeaderSubscription passive) {
        executor.assertInside();
        CompletableFuture<Long> answer = new CompletableFuture<>();
        if (isClosed) {
            answer.completeExceptionally(new QueueUnavailableException(LEADER_CHANGED));
            return answer;
        }
        expiry.used();
        if (isTurnPlanned) {
            turn(); // consumers that wait come first
        }
        gets.add(new PendingGet((SubscriptionState) passive, answer));
        if (!isPaused) {
            serveGets();
        }
        planTurn();
        return answer;
    }

    private void serveGets() {
        departures.expire(true);
        for (PendingGet get = nextGet(); get != null; get = nextGet()) {
            if (!get.subscription().isOpen() || !ready.hasFirst() || departures.isHeadExpired()) {
                gets.remove(get);
                get.answer(-1);
                continue;
            }
            Message message = acquireFirst();
            if (message == null) {
                return;
            }
            gets.remove(get);
            deliverFirst(get.subscription(), message);
            departures.expire(true);
            get.answer(ready.count());
        }
    }

    /** The oldest get that can be answered. One that would add a message to a full link waits, and the others pass it. */
    private @Nullable PendingGet nextGet() {
        for (PendingGet each : gets) {
            SubscriptionState subscription = each.subscription();
            if (!subscription.isOpen()
                    || ready.count() == 0
                    || subscription.subscriber().isWritable()) {
                return each;
            }
        }
        return null;
    }

    // Turns: expiry, length limits and deliveries.

    private void planTurn() {
        if (isInTurn) {
            // A subscriber may settle during its delivery. Then another turn is planned, so that this one ends.
            isTurnWanted = true;
        } else if (!isTurnPlanned && !isClosed) {
            isTurnPlanned = true;
            executor.atEndOfBatch(turn);
        }
    }

    private void turn() {
        isTurnPlanned = false;
        if (isClosed || isInTurn) {
            return;
        }
        isInTurn = true;
        usedAtMillis = clock.currentTimeMillis();
        isTurnWanted = false;
        if (!isPaused) {
            boolean isMoreToDo = departures.expire(true);
            isMoreToDo |= deliver();
            long waiting = ready.count();
            isMoreToDo |= departures.expire(false);
            // Deliveries stop at an expired message, and go on with those behind it.
            isMoreToDo |= ready.count() < waiting && ready.hasFirst();
            isMoreToDo |= departures.dropHead();
            departures.endTurn(lastPublished.epoch(), lastPublished.index());
            // Subscribers may have asked for another turn during this one, so the flag is never cleared here.
            if (isMoreToDo) {
                isTurnWanted = true;
            }
        }
        settled.flush();
        deadLetters.logged(settled.last());
        for (int i = 0; i < toSend.size(); i++) {
            toSend.get(i).send();
        }
        toSend.clear();
        readAhead.endTurn(!isTurnWanted);
        isInTurn = false;
        if (isTurnWanted && !isTurnPlanned) {
            isTurnPlanned = true;
            executor.execute(turn);
        }
    }

    /** Delivers ready messages to consumers in turns. Returns whether more could be delivered than one turn may. */
    private boolean deliver() {
        if (!gets.isEmpty()) {
            serveGets();
        }
        int delivered = 0;
        while (delivered < TURN_DELIVERIES_MAX && deliverOne()) {
            delivered++;
        }
        if (delivered > 0 && ready.hasFirst()) {
            readAhead.advance(ready.first());
        }
        return delivered == TURN_DELIVERIES_MAX;
    }

    private boolean deliverOne() {
        DeliveryScheduler scheduler = consumers.scheduler();
        if (isClosed || !ready.hasFirst() || !scheduler.hasNext()) {
            return false;
        } else if (departures.isHeadExpired() || deadLetters.isOverfull()) {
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
        Message resident = ready.message();
        return resident != null && (!ReadAhead.needsReservation(resident) || isHeadUrgent())
                ? resident
                : readAhead.acquire(ready.first());
    }

    /** Whether waiting for memory would drop the first message, or refuse a publish. */
    private boolean isHeadUrgent() {
        return departures.isHeadLeaving() || (incoming != null && !fits(incoming));
    }

    private void deliverFirst(SubscriptionState subscription, Message message) {
        boolean isRedelivered = ready.isRedelivered();
        long epoch = ready.first().epoch;
        long index = ready.first().index;
        boolean wasRead = ready.takeFirst();
        if (wasRead) {
            readAhead.onDelivered();
        }
        counters.delivered(subscription.options(), isRedelivered);
        if (subscription.options().isNoAck()) {
            settled.add(epoch, index, QueueEvent.Reason.ACKED);
        }
        subscription.deliver(returns.counted(message, epoch, index), epoch, index, isRedelivered);
        if ((wasRead || ReadAhead.needsReservation(message)) && subscription.addReserved(message.memoryBytes())) {
            readAhead.addInFlight(message.memoryBytes());
        }
    }

    /** Handles the calls of subscriptions. */
    private final class SubscriptionCallbacks implements SubscriptionState.Owner {
        @Override
        public void toSend(SubscriptionState subscription) {
            toSend.add(subscription);
        }

        @Override
        public void onHandedOver(long reservedBytes) {
            readAhead.addInFlight(-reservedBytes);
        }

        @Override
        public void changed(SubscriptionState subscription) {
            if (subscription.isOpen() && !isClosed) {
                consumers.scheduler().activate(subscription);
                planTurn();
            }
        }

        @Override
        public void settle(SubscriptionState subscription, long from, long to, Subscription.Settlement settlement) {
            UnsettledDeliveries deliveries = subscription.deliveries();
            for (int place = deliveries.placeOf(from);
                    place < deliveries.end() && deliveries.number(place) <= to;
                    place++) {
                if (deliveries.isUnsettled(place)) {
                    settle(deliveries.epoch(place), deliveries.index(place), settlement);
                    deliveries.settle(place);
                }
            }
            deliveries.tidy();
            afterSettlement(subscription);
        }

        private void afterSettlement(SubscriptionState subscription) {
            if (!subscription.isOpen() && subscription.unsettled() == 0) {
                consumers.remove(subscription);
            }
            changed(subscription);
            planTurn();
        }

        private void settle(long epoch, long index, Subscription.Settlement settlement) {
            if (settlement == Subscription.Settlement.REQUEUE) {
                if (settings.returnsMax() == QueueSettings.NOT_COUNTED
                        || returns.add(epoch, index) <= settings.returnsMax()) {
                    ready.putBack(epoch, index, true);
                    return;
                }
                departures.leave(epoch, index, QueueEvent.Reason.DELIVERY_LIMIT);
            } else if (settlement == Subscription.Settlement.ACK) {
                counters.acked++;
                settled.add(epoch, index, QueueEvent.Reason.ACKED);
            } else {
                departures.leave(epoch, index, QueueEvent.Reason.REJECTED);
            }
        }

        @Override
        public void giveBack(SubscriptionState subscription, long number) {
            UnsettledDeliveries deliveries = subscription.deliveries();
            int place = deliveries.placeOf(number);
            if (place < deliveries.end() && deliveries.number(place) == number && deliveries.isUnsettled(place)) {
                ready.putBack(deliveries.epoch(place), deliveries.index(place), false);
                deliveries.settle(place);
                deliveries.tidy();
                afterSettlement(subscription);
            }
        }

        @Override
        public void cancelled(SubscriptionState subscription) {
            boolean wasLast = consumers.cancel(subscription);
            afterSettlement(subscription);
            if (wasLast) {
                expiry.used();
                end.lastConsumerLeft();
            }
        }
    }

    // Operations on the whole queue.

    /** Everything up to the point is committed, on disk too if it has to be. @param last the last event there is */
    public void committed(MessageId point, MessageId last) {
        executor.assertInside();
        deadLetters.committed(point, last);
    }

    /**
     * Acks of a transaction, by id, whichever leader delivered the messages. Ids that were settled before are ignored.
     * When this returns, the log also has everything that subscriptions settled before.
     */
    public void settle(IdRangeSet ids) {
        executor.assertInside();
        settled.flush();
        IdRangeSet held = live.held(ids);
        if (!held.isEmpty()) {
            log.append(new QueueEvent.Settled(held, QueueEvent.Reason.ACKED));
            planTurn();
        }
    }

    /** The ids of all messages that are unacked, were delivered before, or may have been. */
    public IdRangeSet delivered() {
        executor.assertInside();
        settled.flush();
        return ready.delivered();
    }

    /** Removes all ready messages, and returns their number. */
    public long purge() {
        executor.assertInside();
        long count = ready.count();
        if (count > 0) {
            log.append(new QueueEvent.Purged(ready.runs()));
        }
        return count;
    }

    /** Counts for a declaration. Asking for them counts as use of the queue, so that it does not expire. */
    public QueueCounts counts() {
        executor.assertInside();
        expiry.used();
        return countsNow();
    }

    /**
     * Checks a reported expiry against uses that this leader has not seen, and postpones it accordingly.
     *
     * @param idleNanos the time since the last use on any node
     * @return whether the queue has expired
     */
    public boolean confirmExpiry(long idleNanos) {
        executor.assertInside();
        return expiry.confirm(idleNanos);
    }

    private QueueCounts countsNow() {
        // This removes the no-ack deliveries of the batch from the counts.
        settled.flush();
        return new QueueCounts(ready.count(), live.count() - ready.count(), consumers.count());
    }

    /** The number of ready messages. */
    public long readyCount() {
        return ready.count();
    }

    /** The bytes of the ready bodies. */
    public long readyBytes() {
        return ready.bytes();
    }

    /** See {@code QueueHandle.demand}. */
    public QueueDemand demand(@Nullable Runnable whenConsumersLeave) {
        executor.assertInside();
        return consumers.demand(ready.count(), whenConsumersLeave);
    }

    public QueueStatistics statistics() {
        executor.assertInside();
        QueueCounts counts = countsNow();
        return counters.statistics(counts, live, deadLetters.count(), usedAtMillis, consumers);
    }

    /** Stops deliveries until {@link #resume}, because another node may have become the leader. */
    public void pause() {
        executor.assertInside();
        isPaused = true;
        expiry.stop();
    }

    public void resume() {
        executor.assertInside();
        isPaused = false;
        expiry.start();
        planTurn();
    }

    /** The leadership ends. All deliveries are void. Origins move the subscribers to the next leader. */
    public void close() {
        executor.assertInside();
        isClosed = true;
        readAhead.close();
        deadLetters.close();
        departures.stop();
        expiry.stop();
        consumers.all().forEach(SubscriptionState::end);
        gets.forEach(get -> get.fail(LEADER_CHANGED));
        gets.clear();
        live.putAllBack();
    }

    /** Ends the leadership and all subscriptions, and tells the subscribers why. */
    public void end(Subscriber.CancelReason reason) {
        List<SubscriptionState> open =
                consumers.all().stream().filter(SubscriptionState::isOpen).toList();
        close();
        for (SubscriptionState each : open) {
            each.afterDeliveries(() -> each.subscriber().cancelled(reason));
        }
    }
}

package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.UnsettledDeliveries;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A subscription at the node of its client. It outlives the leaders of its queue and has one {@link LeaderSession} with
 * each of them. Each session numbers its deliveries from 1; the subscriber sees one sequence of numbers over all
 * sessions. Deliveries of an earlier session can no longer be settled.
 *
 * <pre>
 * WAITING ──leader known──► OPENING ──opened──► OPEN
 *    ▲                         │ not leader      │ session lost, leader changed
 *    └─────────────────────────┴─────────────────┤
 *                                                └─ queue deleted, refused, closed, x-cancel-on-ha-failover ──► ENDED
 * </pre>
 *
 * Owned by the subscriber's executor. Bound: a channel has one unanswered get at a time.
 */
final class OriginSubscription implements Subscription, LeaderSessionListener {
    /** Connects subscriptions to leaders. Called on the subscriber's executor. */
    interface Owner {
        /** The session ended, but the metadata still names its leader: connects again after a short pause. */
        void retry(OriginSubscription subscription);

        /** A get waits for a leader: calls {@link #unavailable} when the publish deadline has passed. */
        void awaitLeader(OriginSubscription subscription);

        /** A consumer was cancelled or has ended. Called once, before its session is notified. */
        void onConsumerGone(@Nullable LeaderSession session);

        /** The subscription ended. */
        void forget(OriginSubscription subscription);
    }

    private enum State {
        WAITING,
        OPENING,
        OPEN,
        ENDED
    }

    private record QueuedGet(long request, CompletableFuture<Long> answer) {}

    private final QueueRoute queue;
    private final Owner owner;
    private final Subscriber subscriber;
    private final SubscriptionOptions options;
    private final long serial;
    private final boolean isToldOfNewLeader;
    private final CompletableFuture<Subscription> opened = new CompletableFuture<>();
    private final ArrayDeque<QueuedGet> gets = new ArrayDeque<>();
    private State state = State.WAITING;
    private @Nullable LeaderSession session;
    private long sessionEpoch;
    /** How many deliveries the subscriber has seen of earlier sessions. */
    private long base;

    /** The same of all sessions. */
    private long shown;

    private long requests;
    private int limit;
    private boolean isPaused;
    private boolean isCancelled;
    private volatile boolean isConsumer;
    /** The epoch of the last session that was opened; 0 before the first. */
    private volatile long openedEpoch;

    private boolean isHeldBack;
    /**
     * The message ids of unsettled deliveries, by the numbers that the subscriber sees. Those of earlier sessions are
     * kept.
     */
    private @Nullable UnsettledDeliveries ids;

    private long lastIdentified;
    private CompletableFuture<Void> identifying = CompletableFuture.completedFuture(null);

    /** @param serial counts the subscriptions of this node to the queue, from 1 */
    OriginSubscription(QueueRoute queue, Owner owner, Subscriber subscriber, SubscriptionOptions options, long serial) {
        this.owner = owner;
        this.serial = serial;
        this.queue = queue;
        this.subscriber = subscriber;
        this.options = options;
        this.isConsumer = !options.isPassive();
        Object asked = options.arguments().get("x-cancel-on-ha-failover");
        this.isToldOfNewLeader = Boolean.TRUE.equals(asked);
    }

    long serial() {
        return serial;
    }

    Subscriber subscriber() {
        return subscriber;
    }

    SubscriptionOptions options() {
        return options;
    }

    CompletableFuture<Subscription> opening() {
        return opened;
    }

    boolean isEnded() {
        return state == State.ENDED;
    }

    /** Whether the subscription needs a session with the leader of that epoch. */
    boolean wants(long epoch) {
        return state != State.ENDED && (session == null || sessionEpoch < epoch);
    }

    /** The queue has no leader. */
    void disconnect() {
        sessionLost(true);
    }

    /** Opens a session with a leader. */
    void connect(long epoch, LeaderSession next) {
        sessionLost(true);
        if (state != State.WAITING) {
            next.close();
            return;
        }
        state = State.OPENING;
        session = next;
        sessionEpoch = epoch;
        next.open();
    }

    /** The link of a session ended. */
    void disconnected(LeaderSession dead) {
        if (dead == session) {
            sessionLost(false);
            // The next link may have come up before this one was reported down: then no other event would connect.
            owner.retry(this);
        }
    }

    /** @param isReplaced the old leader may be alive, and must be told that the session ends */
    private void sessionLost(boolean isReplaced) {
        LeaderSession old = session;
        if (old == null) {
            return;
        }
        boolean wasOpen = state == State.OPEN;
        session = null;
        base = shown;
        isHeldBack = false;
        identifying.complete(null); // only the old leader knew the missing ids
        state = State.WAITING;
        if (isReplaced) {
            old.close();
        }
        if (isCancelled) {
            end();
        } else if (wasOpen && isToldOfNewLeader) {
            end();
            subscriber.cancelled(CancelReason.LEADER_CHANGED);
        } else if (!gets.isEmpty()) {
            owner.awaitLeader(this);
        }
    }

    /** The queue has no leader, and will have none in time: fails what waits for one. */
    void unavailable(QueueUnavailableException why) {
        if (state == State.WAITING) {
            for (QueuedGet each = gets.poll(); each != null; each = gets.poll()) {
                each.answer().completeExceptionally(why);
            }
            if (!opened.isDone()) {
                end();
                opened.completeExceptionally(why);
            }
        }
    }

    /** The only node of an unmirrored queue is gone: cancels the consumer, because it would get nothing. */
    void lost() {
        if (state != State.ENDED && opened.isDone()) {
            boolean isTold = !isCancelled && !options.isPassive();
            end();
            if (isTold) {
                subscriber.cancelled(CancelReason.QUEUE_UNAVAILABLE);
            }
        }
    }

    void queueDeleted() {
        if (state == State.ENDED) {
            return;
        }
        boolean isTold = opened.isDone() && !isCancelled && !options.isPassive();
        end();
        QueueUnavailableException gone = queue.gone();
        opened.completeExceptionally(gone);
        if (isTold) {
            subscriber.cancelled(CancelReason.QUEUE_DELETED);
        }
    }

    /** Ends the subscription, and its session at both ends. */
    private void end() {
        stopConsuming();
        LeaderSession last = session;
        state = State.ENDED;
        identifying.complete(null);
        session = null;
        if (last != null) {
            last.close();
        }
        owner.forget(this);
        for (QueuedGet each = gets.poll(); each != null; each = gets.poll()) {
            each.answer().completeExceptionally(queue.unavailable());
        }
    }

    /** Whether this is a consumer that has not been cancelled. Thread-safe. */
    boolean isConsumer() {
        return isConsumer;
    }

    /** Whether this had a session with an earlier leader, and has none with the leader of this epoch yet. Thread-safe. */
    boolean isResubscribing(long epoch) {
        long last = openedEpoch;
        return last != 0 && last != epoch;
    }

    private void stopConsuming() {
        if (isConsumer) {
            isConsumer = false;
            owner.onConsumerGone(session);
        }
    }

    @Override
    public void opened(LeaderSession from) {
        if (from != session) {
            return;
        }
        state = State.OPEN;
        openedEpoch = sessionEpoch;
        if (limit > 0) {
            from.limit(limit);
        }
        if (isPaused) {
            from.pause();
        }
        if (!identifying.isDone()) {
            from.identify();
        }
        gets.forEach(each -> from.get(each.request()));
        opened.complete(this);
    }

    @Override
    public void refused(LeaderSession from, String reason) {
        if (from != session) {
            return;
        }
        boolean wasOpenBefore = opened.isDone();
        end();
        if (wasOpenBefore) {
            subscriber.cancelled(CancelReason.LEADER_CHANGED);
        } else {
            opened.completeExceptionally(new SubscriptionRefusedException(reason));
        }
    }

    @Override
    public void notLeader(LeaderSession from) {
        if (from == session) {
            sessionLost(false);
            owner.retry(this);
        }
    }

    @Override
    public void delivered(LeaderSession from, long number, Message message, boolean isRedelivered) {
        if (from != session) {
            return;
        }
        shown = base + number;
        if (isCancelled && !options.isNoAck()) {
            // The leader has taken it back.
            forget(shown, shown);
            return;
        }
        subscriber.deliver(shown, message, isRedelivered);
        if (from.isRemote() && !isHeldBack && !subscriber.isWritable()) {
            isHeldBack = true;
            from.pause();
        }
    }

    @Override
    public void identified(LeaderSession from, long number, long epoch, long index) {
        if (from != session) {
            return;
        }
        if (number == 0) {
            identifying.complete(null);
        } else if (base + number > lastIdentified) {
            UnsettledDeliveries known = ids;
            if (known == null) {
                known = new UnsettledDeliveries();
                ids = known;
            }
            lastIdentified = base + number;
            known.add(lastIdentified, epoch, index);
        }
    }

    @Override
    public CompletionStage<Void> identify() {
        if (session != null && identifying.isDone()) {
            identifying = new CompletableFuture<>();
            if (state == State.OPEN) {
                session.identify();
            }
        }
        return identifying;
    }

    @Override
    public int identified(long from, long to, IdRangeSetBuilder into) {
        return ids == null ? 0 : ids.ids(from, to, into);
    }

    private void forget(long from, long to) {
        if (ids != null) {
            ids.settle(from, to);
        }
    }

    @Override
    public void cancelled(LeaderSession from, CancelReason reason) {
        if (from == session && reason == CancelReason.QUEUE_DELETED) {
            queueDeleted();
        } else if (from == session && reason == CancelReason.QUEUE_UNAVAILABLE) {
            lost();
        }
    }

    @Override
    public void got(LeaderSession from, long request, long remaining) {
        if (from != session) {
            return;
        }
        QueuedGet asked = gets.peek();
        if (asked != null && asked.request() == request) {
            gets.remove();
            asked.answer().complete(remaining);
        }
    }

    /** @return false when the get waits for a leader */
    boolean get(CompletableFuture<Long> answer) {
        if (state == State.ENDED) {
            answer.completeExceptionally(queue.unavailable());
            return true;
        }
        QueuedGet asked = new QueuedGet(++requests, answer);
        gets.add(asked);
        if (state == State.OPEN && session != null) {
            session.get(asked.request());
            return true;
        }
        return false;
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        subscriber.executor().assertInside();
        forget(from, to);
        long first = Math.max(from, base + 1);
        if (session != null && first <= to) {
            session.settle(first - base, to - base, settlement);
        }
    }

    @Override
    public void giveBack(long number) {
        forget(number, number);
        if (session != null && number > base) {
            session.giveBack(number - base);
        }
    }

    @Override
    public void limit(int unsettledMax) {
        limit = unsettledMax;
        if (session != null) {
            session.limit(unsettledMax);
        }
    }

    @Override
    public void pause() {
        isPaused = true;
        if (session != null) {
            session.pause();
        }
    }

    @Override
    public void resume() {
        isPaused = false;
        isHeldBack = false;
        if (session != null) {
            session.resume();
        }
    }

    @Override
    public void cancel() {
        stopConsuming();
        isCancelled = true;
        if (session != null) {
            session.cancel(shown - base);
        } else {
            end();
        }
    }

    @Override
    public void close() {
        if (state != State.ENDED) {
            isCancelled = true;
            end();
        }
    }
}

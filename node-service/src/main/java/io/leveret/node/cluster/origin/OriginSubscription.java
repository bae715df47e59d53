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
 * A subscription on its client's node. It survives leader changes, and has one {@link LeaderSession} per leader. Each
 * session numbers its deliveries from 1, while the subscriber sees a single sequence across all sessions. Deliveries
 * from an earlier session can no longer be settled. The single sequence identifies such stale acks without an epoch.
 *
 * <pre>
 * WAITING ──leader known──► OPENING ──opened──► OPEN
 *    ▲                         │ not leader      │ session lost, leader changed
 *    └─────────────────────────┴─────────────────┤
 *                                                └─ queue deleted, refused, closed, x-cancel-on-ha-failover ──► ENDED
 * </pre>
 *
 * Owned by the subscriber's executor. At most one get is pending per channel.
 */
final class OriginSubscription implements Subscription, LeaderSessionListener {
    /** Connects subscriptions to leaders. Called on the subscriber's executor. */
    interface Owner {
        /** Reconnects after a short delay. Used when a session ends but the metadata shows the same leader. */
        void retry(OriginSubscription subscription);

        /** Schedules {@link #failPending} for the publish deadline. Used when a get has to wait for a leader. */
        void awaitLeader(OriginSubscription subscription);

        /** Called once when a consumer is cancelled or closed, before its session is notified. */
        void onConsumerGone(@Nullable LeaderSession session);

        /** Deregisters a subscription that has ended. */
        void remove(OriginSubscription subscription);
    }

    private enum State {
        WAITING,
        OPENING,
        OPEN,
        ENDED
    }

    private record QueuedGet(long requestId, CompletableFuture<Long> result) {}

    private final QueueRoute route;
    private final Owner owner;
    private final Subscriber subscriber;
    private final SubscriptionOptions options;
    private final long sequence;
    private final boolean cancelOnFailover;
    private final CompletableFuture<Subscription> openFuture = new CompletableFuture<>();
    private final ArrayDeque<QueuedGet> pendingGets = new ArrayDeque<>();
    private State state = State.WAITING;
    private @Nullable LeaderSession session;
    private long sessionEpoch;
    /** Number of deliveries that the subscriber received in earlier sessions. */
    private long deliveryOffset;

    /** Number of deliveries received across all sessions. */
    private long lastDeliveryNumber;

    private long lastRequestId;
    private int maxUnsettled;
    private boolean isPaused;
    private boolean isCancelled;
    private volatile boolean isConsumer;
    /** Epoch of the most recently opened session, or 0 if none has been opened. */
    private volatile long openedEpoch;

    private boolean isBackpressured;
    /** Message ids of unsettled deliveries, keyed by the subscriber's delivery number. Includes earlier sessions. */
    private @Nullable UnsettledDeliveries messageIds;

    private long lastNumberWithId;
    private CompletableFuture<Void> idRequest = CompletableFuture.completedFuture(null);

    /** @param sequence creation order among this node's subscriptions to the queue, starting at 1 */
    OriginSubscription(
            QueueRoute route, Owner owner, Subscriber subscriber, SubscriptionOptions options, long sequence) {
        this.owner = owner;
        this.sequence = sequence;
        this.route = route;
        this.subscriber = subscriber;
        this.options = options;
        this.isConsumer = !options.isPassive();
        Object argument = options.arguments().get("x-cancel-on-ha-failover");
        this.cancelOnFailover = Boolean.TRUE.equals(argument);
    }

    long sequence() {
        return sequence;
    }

    Subscriber subscriber() {
        return subscriber;
    }

    SubscriptionOptions options() {
        return options;
    }

    CompletableFuture<Subscription> openFuture() {
        return openFuture;
    }

    boolean isEnded() {
        return state == State.ENDED;
    }

    /** Whether the subscription needs a new session with the leader of the given epoch. */
    boolean needsSession(long epoch) {
        return state != State.ENDED && (session == null || sessionEpoch < epoch);
    }

    /** Closes the current session, for example because the queue has no leader. */
    void disconnect() {
        dropSession(true);
    }

    /** Opens a session with a leader. */
    void connect(long epoch, LeaderSession newSession) {
        dropSession(true);
        if (state != State.WAITING) {
            newSession.close();
            return;
        }
        state = State.OPENING;
        session = newSession;
        sessionEpoch = epoch;
        newSession.open();
    }

    /** Called when a session's link closes. */
    void onDisconnected(LeaderSession closedSession) {
        if (closedSession == session) {
            dropSession(false);
            // A new link may already be up, in which case no later event would trigger the reconnect.
            owner.retry(this);
        }
    }

    /** @param isReplaced whether the old leader may still be alive, so that the session must be closed explicitly */
    private void dropSession(boolean isReplaced) {
        LeaderSession oldSession = session;
        if (oldSession == null) {
            return;
        }
        boolean wasOpen = state == State.OPEN;
        session = null;
        deliveryOffset = lastDeliveryNumber;
        isBackpressured = false;
        idRequest.complete(null); // only the old leader could have supplied the missing ids
        state = State.WAITING;
        if (isReplaced) {
            oldSession.close();
        }
        if (isCancelled) {
            end();
        } else if (wasOpen && cancelOnFailover) {
            end();
            subscriber.onCancelled(CancelReason.LEADER_CHANGED);
        } else if (!pendingGets.isEmpty()) {
            owner.awaitLeader(this);
        }
    }

    /** Fails the requests that are waiting for a leader, because none will be available in time. */
    void failPending(QueueUnavailableException error) {
        if (state == State.WAITING) {
            for (QueuedGet get = pendingGets.poll(); get != null; get = pendingGets.poll()) {
                get.result().completeExceptionally(error);
            }
            if (!openFuture.isDone()) {
                end();
                openFuture.completeExceptionally(error);
            }
        }
    }

    /** Cancels the consumer because the node that hosts its unmirrored queue is down. */
    void onQueueLost() {
        if (state != State.ENDED && openFuture.isDone()) {
            boolean shouldNotify = !isCancelled && !options.isPassive();
            end();
            if (shouldNotify) {
                subscriber.onCancelled(CancelReason.QUEUE_UNAVAILABLE);
            }
        }
    }

    void onQueueDeleted() {
        if (state == State.ENDED) {
            return;
        }
        boolean shouldNotify = openFuture.isDone() && !isCancelled && !options.isPassive();
        end();
        QueueUnavailableException error = route.deletedError();
        openFuture.completeExceptionally(error);
        if (shouldNotify) {
            subscriber.onCancelled(CancelReason.QUEUE_DELETED);
        }
    }

    /** Ends the subscription, and closes its session on both sides. */
    private void end() {
        stopConsuming();
        LeaderSession lastSession = session;
        state = State.ENDED;
        idRequest.complete(null);
        session = null;
        if (lastSession != null) {
            lastSession.close();
        }
        owner.remove(this);
        for (QueuedGet get = pendingGets.poll(); get != null; get = pendingGets.poll()) {
            get.result().completeExceptionally(route.unavailableError());
        }
    }

    /** Whether this is a consumer that has not been cancelled. May be called from any thread. */
    boolean isConsumer() {
        return isConsumer;
    }

    /** Whether the subscription had a session with an earlier leader, but none yet in this epoch. Thread-safe. */
    boolean isResubscribing(long epoch) {
        long lastEpoch = openedEpoch;
        return lastEpoch != 0 && lastEpoch != epoch;
    }

    private void stopConsuming() {
        if (isConsumer) {
            isConsumer = false;
            owner.onConsumerGone(session);
        }
    }

    @Override
    public void onOpened(LeaderSession source) {
        if (source != session) {
            return;
        }
        state = State.OPEN;
        openedEpoch = sessionEpoch;
        if (maxUnsettled > 0) {
            source.setMaxUnsettled(maxUnsettled);
        }
        if (isPaused) {
            source.pause();
        }
        if (!idRequest.isDone()) {
            source.requestMessageIds();
        }
        pendingGets.forEach(get -> source.get(get.requestId()));
        openFuture.complete(this);
    }

    @Override
    public void onRefused(LeaderSession source, String reason) {
        if (source != session) {
            return;
        }
        boolean wasOpenBefore = openFuture.isDone();
        end();
        if (wasOpenBefore) {
            subscriber.onCancelled(CancelReason.LEADER_CHANGED);
        } else {
            openFuture.completeExceptionally(new SubscriptionRefusedException(reason));
        }
    }

    @Override
    public void onNotLeader(LeaderSession source) {
        if (source == session) {
            dropSession(false);
            owner.retry(this);
        }
    }

    @Override
    public void onDelivery(LeaderSession source, long number, Message message, boolean isRedelivered) {
        if (source != session) {
            return;
        }
        lastDeliveryNumber = deliveryOffset + number;
        if (isCancelled && !options.isNoAck()) {
            // The leader has already requeued this delivery.
            removeMessageIds(lastDeliveryNumber, lastDeliveryNumber);
            return;
        }
        subscriber.deliver(lastDeliveryNumber, message, isRedelivered);
        if (source.isRemote() && !isBackpressured && !subscriber.isWritable()) {
            isBackpressured = true;
            source.pause();
        }
    }

    @Override
    public void onMessageId(LeaderSession source, long number, long epoch, long index) {
        if (source != session) {
            return;
        }
        if (number == 0) {
            idRequest.complete(null);
        } else if (deliveryOffset + number > lastNumberWithId) {
            UnsettledDeliveries currentIds = messageIds;
            if (currentIds == null) {
                currentIds = new UnsettledDeliveries();
                messageIds = currentIds;
            }
            lastNumberWithId = deliveryOffset + number;
            currentIds.add(lastNumberWithId, epoch, index);
        }
    }

    @Override
    public CompletionStage<Void> requestMessageIds() {
        if (session != null && idRequest.isDone()) {
            idRequest = new CompletableFuture<>();
            if (state == State.OPEN) {
                session.requestMessageIds();
            }
        }
        return idRequest;
    }

    @Override
    public int collectMessageIds(long from, long to, IdRangeSetBuilder builder) {
        return messageIds == null ? 0 : messageIds.collectIds(from, to, builder);
    }

    private void removeMessageIds(long from, long to) {
        if (messageIds != null) {
            messageIds.settle(from, to);
        }
    }

    @Override
    public void onCancelled(LeaderSession source, CancelReason reason) {
        if (source == session && reason == CancelReason.QUEUE_DELETED) {
            onQueueDeleted();
        } else if (source == session && reason == CancelReason.QUEUE_UNAVAILABLE) {
            onQueueLost();
        }
    }

    @Override
    public void onGetCompleted(LeaderSession source, long requestId, long remaining) {
        if (source != session) {
            return;
        }
        QueuedGet pendingGet = pendingGets.peek();
        if (pendingGet != null && pendingGet.requestId() == requestId) {
            pendingGets.remove();
            pendingGet.result().complete(remaining);
        }
    }

    /** Requests one message. Returns false if the request has to wait for a leader. */
    boolean get(CompletableFuture<Long> result) {
        if (state == State.ENDED) {
            result.completeExceptionally(route.unavailableError());
            return true;
        }
        QueuedGet pendingGet = new QueuedGet(++lastRequestId, result);
        pendingGets.add(pendingGet);
        if (state == State.OPEN && session != null) {
            session.get(pendingGet.requestId());
            return true;
        }
        return false;
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        subscriber.executor().assertInExecutor();
        removeMessageIds(from, to);
        long first = Math.max(from, deliveryOffset + 1);
        if (session != null && first <= to) {
            session.settle(first - deliveryOffset, to - deliveryOffset, settlement);
        }
    }

    @Override
    public void returnUndelivered(long number) {
        removeMessageIds(number, number);
        if (session != null && number > deliveryOffset) {
            session.returnUndelivered(number - deliveryOffset);
        }
    }

    @Override
    public void setMaxUnsettled(int newLimit) {
        maxUnsettled = newLimit;
        if (session != null) {
            session.setMaxUnsettled(newLimit);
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
        isBackpressured = false;
        if (session != null) {
            session.resume();
        }
    }

    @Override
    public void cancel() {
        stopConsuming();
        isCancelled = true;
        if (session != null) {
            session.cancel(lastDeliveryNumber - deliveryOffset);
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

package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.runtime.Cancellable;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A subscription on its client's node. It survives leader changes, and has one {@link LeaderSession} per leader. The
 * subscriber sees a single sequence of delivery numbers across all sessions. Deliveries from an earlier session can be
 * settled only if the new leader has accepted a {@link Claim} to them. A session without a claim numbers its deliveries
 * from 1.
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
        /** Whether the session's leader understands {@link LeaderSession#abort}. */
        boolean supportsAbort(LeaderSession session);

        /** Reconnects after a short delay. Used when a session ends but the metadata shows the same leader. */
        void retry(OriginSubscription subscription);

        /** Schedules {@link #failPending} for the publish deadline. Used when a get has to wait for a leader. */
        void awaitLeader(OriginSubscription subscription);

        /** Returns how long a client may wait for a leader. */
        long deadlineNanos();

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
    private final ArrayDeque<QueuedGet> pendingGets = new ArrayDeque<>(1);
    private State state = State.WAITING;
    private @Nullable LeaderSession session;
    private long sessionEpoch;
    /** What is added to the session's delivery numbers to get the subscriber's. */
    private long deliveryOffset;

    /** Number of deliveries received across all sessions. */
    private long lastDeliveryNumber;

    private long lastRequestId;
    /** Whether the subscriber has the message of the oldest pending get, whose completion follows separately. */
    private boolean isGetDelivered;

    private int maxUnsettled;
    private boolean isPaused;
    private boolean isCancelled;
    private volatile boolean isConsumer;
    /** Epoch of the most recently opened session, or 0 if none has been opened. */
    private volatile long openedEpoch;

    private boolean isBackpressured;
    /** Null until message ids are needed. Uses the subscriber's delivery numbers, and includes earlier sessions. */
    private @Nullable DeliveryTracker tracker;

    /** Whether the leader has offered claims, and waits to hear that the message ids have arrived. */
    private boolean isPreparingClaim;

    /** Whether the subscriber has closed the subscription, which ends once its acks are replicated. */
    private boolean isClosing;

    private CompletableFuture<Void> idRequest = CompletableFuture.completedFuture(null);

    /** The result of {@link #awaitDeliveries}, or null if it has not been called. */
    private @Nullable CompletableFuture<Void> barrier;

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

    /** Returns the options for a new session. A cancelled consumer must get no further deliveries. */
    SubscriptionOptions options() {
        return isCancelled
                ? new SubscriptionOptions(
                        options.consumerId(),
                        options.consumerTag(),
                        options.isNoAck(),
                        false,
                        0,
                        true,
                        Map.of(),
                        options.purpose(),
                        options.clientName())
                : options;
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
        Claim claim = tracker == null ? null : tracker.claim(lastDeliveryNumber);
        deliveryOffset = claim == null ? lastDeliveryNumber : 0;
        newSession.open(claim);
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
        failBarrier("the connection to its leader has ended");
        boolean wasOpen = state == State.OPEN;
        session = null;
        isBackpressured = false;
        isPreparingClaim = false;
        if (tracker != null) {
            tracker.onSessionEnded(lastDeliveryNumber);
        }
        idRequest.complete(null); // only the old leader could have supplied the missing ids
        state = State.WAITING;
        if (isReplaced && tracker != null && tracker.isClaimable()) {
            oldSession.abort();
        } else if (isReplaced) {
            oldSession.close();
        }
        if (isGetDelivered) {
            // Repeating the get would replace a message that the subscriber already holds.
            completeGet(0);
        }
        if (state == State.ENDED) {
            return;
        } else if (isCancelled && !hasClaimedMessages()) {
            end();
        } else if (wasOpen && cancelOnFailover) {
            end();
            subscriber.onCancelled(CancelReason.LEADER_CHANGED);
        } else if (!pendingGets.isEmpty()) {
            owner.awaitLeader(this);
        }
    }

    private boolean hasClaimedMessages() {
        return tracker != null && tracker.hasClaimedMessages();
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
        passBarrier(); // what is still in flight would have been deleted with the queue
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
        failBarrier("it has become unavailable");
        LeaderSession lastSession = session;
        state = State.ENDED;
        idRequest.complete(null);
        session = null;
        if (lastSession != null && route.isDeleted() && owner.supportsAbort(lastSession)) {
            // The leader may not know of the deletion yet, and would redeliver or dead-letter requeued messages.
            lastSession.abort();
        } else if (lastSession != null) {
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
        requestReportIfDue();
    }

    @Override
    public void onRefused(LeaderSession source, String reason) {
        if (source != session) {
            return;
        }
        passBarrier();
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
            passBarrier(); // this session has delivered nothing
            dropSession(false);
            owner.retry(this);
        }
    }

    @Override
    public void onDelivery(
            LeaderSession source, long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        if (source != session) {
            return;
        }
        lastDeliveryNumber = deliveryOffset + number;
        if (isCancelled && !options.isNoAck()) {
            // The leader has already requeued this delivery.
            track(lastDeliveryNumber, lastDeliveryNumber, null);
            return;
        }
        isGetDelivered = !pendingGets.isEmpty();
        subscriber.deliver(lastDeliveryNumber, id, message, isRedelivered);
        if (source.isRemote() && !isBackpressured && !subscriber.isWritable()) {
            isBackpressured = true;
            source.pause();
        }
    }

    @Override
    public void onMessageId(LeaderSession source, long number, long epoch, long index, long requeueCount) {
        if (source != session) {
            return;
        }
        if (number != 0) {
            tracker().onMessageId(deliveryOffset + number, epoch, index, requeueCount);
            return;
        }
        tracker().onIdsReceived();
        if (isPreparingClaim) {
            isPreparingClaim = false;
            source.onClaimPrepared();
        }
        idRequest.complete(null);
    }

    private DeliveryTracker tracker() {
        if (tracker == null) {
            tracker = new DeliveryTracker();
        }
        return tracker;
    }

    @Override
    public void onClaimable(LeaderSession source, boolean isActive) {
        if (source == session && !cancelOnFailover) {
            tracker().onClaimable(isActive);
            isPreparingClaim = true;
            requestMessageIds();
        }
    }

    @Override
    public void onSettlementsDurable(LeaderSession source) {
        if (source == session) {
            tracker().onSettlementsDurable();
            if (isClosing && !tracker().hasRetained()) {
                end();
            } else {
                requestReportIfDue();
            }
        }
    }

    private void requestReportIfDue() {
        if (tracker != null && session != null && state == State.OPEN && tracker.tryStartReport(isClosing)) {
            session.requestSettlementReport();
        }
    }

    @Override
    public CompletionStage<Void> requestMessageIds() {
        if (session != null && idRequest.isDone()) {
            idRequest = new CompletableFuture<>();
            tracker().onIdsRequested();
            if (state == State.OPEN) {
                session.requestMessageIds();
            }
        }
        return idRequest;
    }

    @Override
    public int collectMessageIds(long from, long to, IdRangeSetBuilder builder) {
        return tracker == null ? 0 : tracker.collectIds(from, to, builder);
    }

    private void track(long from, long to, @Nullable Settlement settlement) {
        if (tracker != null) {
            tracker.settle(from, to, settlement);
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
            completeGet(remaining);
        }
    }

    private void completeGet(long remaining) {
        isGetDelivered = false;
        QueuedGet completed = pendingGets.poll();
        if (completed != null) {
            completed.result().complete(remaining);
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
        track(from, to, settlement);
        long first = Math.max(from, deliveryOffset + 1);
        if (session != null && first <= to) {
            session.settle(first - deliveryOffset, to - deliveryOffset, settlement);
        }
        requestReportIfDue();
    }

    @Override
    public void returnUndelivered(long number) {
        track(number, number, null);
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
        } else if (!hasClaimedMessages()) {
            end();
        }
    }

    /**
     * The response to a request for message ids follows the earlier deliveries of the same session. A query to the
     * queue would prove nothing, because another leader or link could serve it.
     */
    @Override
    public CompletionStage<Void> awaitDeliveries() {
        if (session == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        barrier = result;
        Cancellable deadline =
                subscriber.executor().schedule(() -> failBarrier("its leader does not respond"), owner.deadlineNanos());
        // A request that is already in flight precedes the cancellation.
        idRequest.thenRun(() -> {
            if (!result.isDone()) {
                requestMessageIds().thenRun(this::passBarrier);
            }
        });
        // Asynchronous, so that the subscriber does not call back in the middle of a state change.
        return result.whenCompleteAsync((ignored, failure) -> deadline.cancel(), subscriber.executor());
    }

    private void passBarrier() {
        if (barrier != null) {
            barrier.complete(null);
        }
    }

    private void failBarrier(String cause) {
        if (barrier != null) {
            barrier.completeExceptionally(new QueueUnavailableException(
                    "the last deliveries from queue " + route.name() + " may be lost: " + cause));
        }
    }

    @Override
    public void close() {
        if (state == State.ENDED || isClosing) {
            return;
        }
        if (tracker == null || !tracker.hasRetained()) {
            isCancelled = true;
            end();
        } else {
            // The leader may be lost before it has replicated the last acks, which the next one then needs.
            isClosing = true;
            cancel();
            settle(1, lastDeliveryNumber, Settlement.REQUEUE);
        }
    }
}

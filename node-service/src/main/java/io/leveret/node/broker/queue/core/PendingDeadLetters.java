package io.leveret.node.broker.queue.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.DeadLetterBlockage;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueState.Death;
import io.leveret.node.broker.queue.core.QueueEvent.Reason;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a queue that wait for their dead-letter targets. They count as unacked, so deliveries, expiry and the
 * length limits ignore them. The state is part of the replicated {@link RequeueState}, from which each leader resumes.
 *
 * <pre>
 * unacked ─► pending ─on disk─► forwarded ─targets confirm─► Settled(dead-lettered) ─on disk─► targets drop the id
 * </pre>
 *
 * Owned by the queue's executor. Has no object per message.
 */
final class PendingDeadLetters implements DeadLetterStore {
    private final LeaderDependencies deps;
    private final QueueState state;
    private final LiveMessages live;
    private final ReadySet readySet;
    private final SettleBatch settleBatch;
    private final MessageLedger ledger;
    private final DeliveryCounter deliveryCounter;
    private final Runnable scheduleTurn;
    private final IdRangeSetBuilder settlingIds = new IdRangeSetBuilder();
    private final ArrayDeque<UncommittedSettle> uncommittedSettles = new ArrayDeque<>(0);

    /** The messages that this leader has accepted as possible repeats. Those before the oldest message are trimmed. */
    private final IdRangeSet resentIds = new IdRangeSet();

    /** The epoch of this leader's publishes, once it has accepted one. */
    private long ownEpoch = -1;

    private QueueSettings settings;
    private @Nullable DeadLetterForwarder forwarder;
    private @Nullable DeadLetterGate gate;

    /** Whether the forwarder lacks restored ids. A passive queue never sends, so they would pile up there. */
    private boolean hasUnlisted;

    /** All messages before this id have left the queue, and their removal is committed. */
    private MessageId floor = MessageId.ZERO;

    /** The next value of {@link #floor}, which takes effect once {@link #nextFloorEvent} is committed. */
    private @Nullable MessageId nextFloor;

    private MessageId nextFloorEvent = MessageId.ZERO;

    /** Whether an abandoned replica may bring back old messages, which targets may already have as dead letters. */
    private boolean isMergePossible;

    /** Dead letters whose removal from this queue becomes final when the given log event is committed. */
    private record UncommittedSettle(MessageId event, IdRangeSet deadLetters) {}

    PendingDeadLetters(
            LeaderDependencies deps,
            ReadySet readySet,
            SettleBatch settleBatch,
            MessageLedger ledger,
            DeliveryCounter deliveryCounter,
            QueueSettings settings,
            Runnable scheduleTurn) {
        this.deps = deps;
        this.state = deps.state();
        this.live = state.live();
        this.readySet = readySet;
        this.settleBatch = settleBatch;
        this.ledger = ledger;
        this.deliveryCounter = deliveryCounter;
        this.settings = settings;
        this.scheduleTurn = scheduleTurn;
    }

    void configure(QueueSettings newSettings) {
        settings = newSettings;
    }

    void setMergePossible(boolean isPossible) {
        isMergePossible = isPossible;
    }

    void onPublished(MessageId id, boolean isResent) {
        ownEpoch = id.epoch();
        if (isResent) {
            LiveMessage oldest = live.first();
            if (oldest != null) {
                resentIds.removeRange(
                        MessageId.ZERO,
                        new MessageId(oldest.id().epoch(), oldest.id().index() - 1));
            }
            resentIds.add(id);
        }
    }

    /** Turns an unacked message into a dead letter, or drops it if the queue does not dead-letter for this reason. */
    void add(long epoch, long index, Reason reason) {
        if (!reason.isAmong(settings.deadLetterReasons())) {
            settleBatch.add(epoch, index, toDiscardReason(reason));
            deps.deadLetterSink().onDropped(reason);
            return;
        }
        // A delayed message needs no state, because the next leader finds it by its due time.
        if (!settings.isDelayQueue()) {
            long count = state.requeueCounts().get(epoch, index).count();
            deliveryCounter.set(epoch, index, new RequeueState(count, toDeath(reason)));
        }
        deps.deadLetterSink().onDeadLettered(reason);
        enqueue(epoch, index);
    }

    private Death toDeath(Reason reason) {
        return switch (reason) {
            case EXPIRED -> Death.EXPIRED;
            case OVERFLOW -> Death.OVERFLOW;
            case REJECTED -> Death.REJECTED;
            // Older releases know only EXHAUSTED.
            default -> deliveryCounter.isAlwaysReplicated() ? Death.DELIVERY_LIMIT : Death.EXHAUSTED;
        };
    }

    private static MessageOutcome toDiscardReason(Reason reason) {
        return switch (reason) {
            case EXPIRED -> MessageOutcome.EXPIRED;
            case OVERFLOW -> MessageOutcome.MAXLEN;
            case REJECTED -> MessageOutcome.REJECTED;
            case DELIVERY_LIMIT -> MessageOutcome.DELIVERY_LIMIT;
            default -> throw new IllegalArgumentException("not a reason for dead-lettering: " + reason);
        };
    }

    private void enqueue(long epoch, long index) {
        if (live.setDeadLetter(epoch, index, true)) {
            gate().add(new MessageId(epoch, index));
        }
    }

    private DeadLetterGate gate() {
        if (gate == null) {
            gate = new DeadLetterGate();
        }
        return gate;
    }

    private DeadLetterForwarder forwarder() {
        if (forwarder == null) {
            forwarder = deps.deadLetterSink().open(this);
        }
        return forwarder;
    }

    /** Takes over the dead letters of earlier leaders. */
    void resumeAll() {
        state.requeueCounts().forEach(this::resume);
    }

    /** Takes a ready or retrying message out of the delivery order if its stored state is that of a dead letter. */
    void resume(MessageId id) {
        resume(id.epoch(), id.index(), state.requeues(id));
    }

    private void resume(long epoch, long index, RequeueState stored) {
        if (isPending(stored) && readySet.take(epoch, index)) {
            enqueue(epoch, index);
        }
    }

    /** An exhausted message may instead be one that the queue discards, which {@link RetryScheduler} then does. */
    private boolean isPending(RequeueState stored) {
        return stored.isDeadLetter()
                && (stored.death() != Death.EXHAUSTED
                        || settings.deadLetterReasons().deliveryLimit());
    }

    /** Applies the state from a backup or the active cluster. Returns false if the message does not become pending. */
    boolean restore(MessageId id, RequeueState stored) {
        if (!isPending(stored) || !settings.hasDeadLetterExchange()) {
            return false;
        }
        if (readySet.take(id.epoch(), id.index())) {
            deliveryCounter.set(id.epoch(), id.index(), stored);
            if (!deps.serving().has(ServingState.Reason.PASSIVE)) {
                enqueue(id.epoch(), id.index());
            } else {
                hasUnlisted |= live.setDeadLetter(id.epoch(), id.index(), true);
            }
        }
        return true;
    }

    /** Turns a dead letter into an unacked message, for a move. Returns false if it is absent or in flight. */
    boolean take(MessageId id) {
        return (forwarder == null || !forwarder.inFlight().contains(id))
                && live.setDeadLetter(id.epoch(), id.index(), false);
    }

    /** Returns why dead letters are waiting, or null if nothing blocks them. */
    @Nullable
    DeadLetterBlockage blockage() {
        return forwarder == null || count() == 0 ? null : forwarder.blockage();
    }

    boolean isBlocked(MessageId id) {
        return forwarder != null && forwarder.isBlocked(id);
    }

    /** Returns the number of dead letters that have had no attempt. */
    long newCount() {
        return uncommittedCount() + (forwarder == null ? 0 : forwarder.newCount());
    }

    long uncommittedCount() {
        return gate == null ? 0 : gate.size();
    }

    boolean hasInFlight() {
        return forwarder != null && !forwarder.inFlight().isEmpty();
    }

    void sendWaiting() {
        if (hasUnlisted) {
            hasUnlisted = false;
            state.requeueCounts().forEach((epoch, index, stored) -> {
                MessageId id = new MessageId(epoch, index);
                if (live.isDeadLetter(id)) {
                    gate().add(id);
                }
            });
        }
        if (forwarder != null) {
            forwarder.sendWaiting();
        }
    }

    @Override
    public @Nullable LiveMessage find(MessageId id) {
        return live.isDeadLetter(id) ? live.get(id) : null;
    }

    @Override
    public long count() {
        return live.deadLetterCount();
    }

    @Override
    public Reason reason(MessageId id) {
        return switch (Objects.requireNonNullElse(state.requeues(id).death(), Death.EXPIRED)) {
            case EXPIRED -> Reason.EXPIRED;
            case OVERFLOW -> Reason.OVERFLOW;
            case REJECTED -> Reason.REJECTED;
            case EXHAUSTED, DELIVERY_LIMIT -> Reason.DELIVERY_LIMIT;
        };
    }

    /** The redelivered flag also results from a requeue, so it counts only where nothing more precise is known. */
    @Override
    public boolean mayBeRepeat(MessageId id) {
        if (id.epoch() == ownEpoch) {
            return resentIds.contains(id);
        }
        LiveMessage message = live.get(id);
        return message != null && message.isRedelivered();
    }

    /** Each delivery ended in a requeue, except one that ended in a rejection. */
    @Override
    public long attempts(MessageId id) {
        return settings.retry() == null ? 0 : state.requeues(id).count() + (reason(id) == Reason.REJECTED ? 1 : 0);
    }

    @Override
    public void complete(MessageId id, MessageOutcome outcome, @Nullable String target) {
        if (outcome == MessageOutcome.DEAD_LETTERED) {
            ledger.onDeadLettered(toDiscardReason(reason(id)));
            deps.deadLetterSink().onConfirmed();
        }
        live.setDeadLetter(id.epoch(), id.index(), false);
        settleBatch.add(id.epoch(), id.index(), outcome, target);
        settlingIds.add(id.epoch(), id.index());
        wakeUp();
    }

    @Override
    public void read(List<Request> requests, BodyCallback callback) {
        deps.reader().read(requests, callback);
    }

    @Override
    public void wakeUp() {
        scheduleTurn.run();
    }

    @Override
    public MessagePool pool() {
        return deps.memory().pool();
    }

    @Override
    public BatchLimits limits() {
        return deps.limits();
    }

    /** Called when all deaths are in the log, and the removals of all forwarded dead letters, up to the given event. */
    void onLogged(MessageId event) {
        if (gate != null && gate.onLogged()) {
            deps.requestCommit().run();
        }
        if (!settlingIds.isEmpty()) {
            uncommittedSettles.add(new UncommittedSettle(event, settlingIds.build()));
        }
    }

    /**
     * Called when the log is on disk on all in-sync replicas up to {@code durable}. Returns whether that has released
     * dead letters, which the next turn sends.
     */
    boolean onDurable(MessageId durable, MessageId logEnd) {
        reportSettled(durable, logEnd);
        return gate != null && gate.onDurable(durable, logEnd, forwarder()::add);
    }

    /** Tells the targets which dead letters have permanently left, so that they can discard their deduplication ids. */
    private void reportSettled(MessageId commitPoint, MessageId logEnd) {
        UncommittedSettle first = uncommittedSettles.peek();
        if (first == null || first.event().compareTo(commitPoint) > 0) {
            return;
        }
        advanceFloor(commitPoint, logEnd);
        IdRangeSetBuilder committedIds = new IdRangeSetBuilder();
        while (first != null && first.event().compareTo(commitPoint) <= 0) {
            IdRangeSet deadLetters = uncommittedSettles.remove().deadLetters();
            for (int range = 0; range < deadLetters.rangeCount(); range++) {
                committedIds.add(deadLetters.epoch(range), deadLetters.firstIndex(range), deadLetters.lastIndex(range));
            }
            first = uncommittedSettles.peek();
        }
        forwarder().onSettled(committedIds.build(), floor);
    }

    /**
     * Advances {@link #floor} towards the oldest message in the queue. A new value takes effect only when the current
     * end of the log is committed, because until then a removal may be undone. A merge adds messages before the
     * oldest one, so the floor waits for it.
     */
    private void advanceFloor(MessageId commitPoint, MessageId logEnd) {
        MessageId next = nextFloor;
        if (next != null && nextFloorEvent.compareTo(commitPoint) <= 0) {
            floor = next;
            next = null;
        }
        if (next == null && !isMergePossible) {
            LiveMessage oldest = live.first();
            nextFloor = oldest == null ? new MessageId(logEnd.epoch(), logEnd.index() + 1) : oldest.id();
            nextFloorEvent = logEnd;
        }
    }

    void close() {
        if (forwarder != null) {
            forwarder.close();
        }
    }
}

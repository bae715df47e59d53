package io.leveret.node.cluster.replication.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLog;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The leader's log for one epoch. Assigns ids to events, applies them, sends them to the journal and the mirrors, and
 * tracks the commit point. The events are stored in {@link ReplicaState}. Owned by the queue's executor.
 */
public final class LeaderLog implements QueueLog {
    private final long epoch;
    private final ReplicaState state;
    private final InSyncSet inSync;
    private final LeaderOutput output;
    private final IdRangeSet corruptIds = new IdRangeSet();
    private Consumer<TailEvent> eventListener = event -> {};
    private BooleanSupplier isReplicated = () -> false;
    private long lastIndex;
    private MessageId committed = MessageId.ZERO;
    private MessageId durable = MessageId.ZERO;

    /** @param state the local replica's state, which must have no events of this epoch yet */
    LeaderLog(ReplicaState state, InSyncSet inSync, LeaderOutput output, ProtocolRules rules) {
        this.epoch = inSync.placement().epoch();
        this.state = state;
        this.inSync = inSync;
        this.output = output;
        if (!rules.isEnabled(ProtocolRule.STALE_ACKS_ARE_IGNORED)) {
            committed = state.end();
            durable = state.end();
        }
    }

    public long epoch() {
        return epoch;
    }

    public ReplicaState state() {
        return state;
    }

    /** Returns the commit point: the last event that all in-sync and joining replicas have received. */
    public MessageId committed() {
        return committed;
    }

    /** Returns the last event that all in-sync and joining replicas have on disk. */
    public MessageId durable() {
        return durable;
    }

    @Override
    public MessageId append(QueueEvent event) {
        MessageId id = nextId();
        if (event instanceof QueueEvent.Purged purged) {
            IdRangeSet excludedIds = new IdRangeSet();
            IdRangeSet.range(MessageId.ZERO, id)
                    .minus(purged.ids())
                    .forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> excludedIds.addAll(
                            state.liveIds(new MessageId(fromEpoch, fromIndex), new MessageId(toEpoch, toIndex))));
            if (isReplicated.getAsBoolean()) {
                // Do not purge messages that this replica never had: another cluster may hold their only copies.
                excludedIds.addAll(IdRangeSet.range(MessageId.ZERO, new MessageId(epoch, 0))
                        .minus(state.knownIds()));
            }
            appendEvent(new ReplicaRecord.Purged(id, purged, excludedIds));
        } else {
            appendEvent(new ReplicaRecord.Queued(id, event));
        }
        return id;
    }

    /** Allocates the next event id. Each id must be passed to {@link #appendEvent} before the next one is allocated. */
    public MessageId nextId() {
        return new MessageId(epoch, ++lastIndex);
    }

    /** Appends an event whose id came from {@link #nextId}. */
    public void appendEvent(Event event) {
        MessageId previousEnd = state.end();
        state.apply(event);
        state.writeToJournal(event, previousEnd, output);
        List<MirrorSession> sessions = inSync.streamingSessions();
        if (!sessions.isEmpty()) {
            output.sendEvent(event, sessions);
        }
        eventListener.accept(state.tail().getLast());
    }

    void setReplicatedCheck(BooleanSupplier condition) {
        isReplicated = condition;
    }

    /** Settles a message that no replica can read. */
    void dropCorrupt(MessageId id) {
        corruptIds.add(id);
        remove(IdRangeSet.of(id), QueueEvent.Reason.SETTLED_ELSEWHERE, MessageOutcome.CORRUPT);
    }

    /** Returns the ids of the messages that this leader has dropped as corrupt. */
    public IdRangeSet corruptIds() {
        return corruptIds;
    }

    /** Sets a listener that is called after each event is applied. */
    public void setEventListener(Consumer<TailEvent> listener) {
        eventListener = listener;
    }

    public ReplicaSet placement() {
        return inSync.placement();
    }

    /**
     * Returns the replicas left behind by an unclean promotion whose messages have not been merged back yet. The
     * abandoned flag alone is not enough, since it stays set until the replica is synchronised, possibly manually.
     * Omits redundant replicas whose nodes are down.
     */
    public List<ReplicaSet.Replica> unmergedReplicas() {
        return placement().replicas().stream()
                .filter(replica -> replica.isAbandoned() && (replica.isLive() || !replica.isRedundant()))
                .filter(replica ->
                        inSync.streamingSessions().stream().noneMatch(session -> session.node() == replica.node()))
                .toList();
    }

    /** Settles messages that were already settled on another replica. */
    void applyRemoteSettlements(IdRangeSet ids) {
        remove(ids, QueueEvent.Reason.SETTLED_ELSEWHERE, MessageOutcome.RECONCILED);
    }

    /** Settles duplicate message ids, whose publishes this replica already has under other ids. */
    void settleDuplicates(IdRangeSet ids) {
        remove(ids, QueueEvent.Reason.DUPLICATE, MessageOutcome.RECONCILED);
    }

    private void remove(IdRangeSet ids, QueueEvent.Reason reason, MessageOutcome outcome) {
        long countBefore = state.queue().live().count();
        append(new QueueEvent.Settled(ids, reason));
        output.onRemoved(outcome, countBefore - state.queue().live().count());
    }

    /**
     * Advances the commit point and the durable point based on the mirrors' acks, calling {@code onCommitted} for each
     * newly committed event. Returns whether the commit point advanced.
     */
    boolean advance(Consumer<Event> onCommitted) {
        MessageId received = inSync.minReceived(state.end());
        boolean hasAdvanced = received.compareTo(committed) > 0;
        if (hasAdvanced) {
            committed = received;
            state.commit(committed, output::onReleased, onCommitted);
        }
        MessageId minDurable = inSync.minDurable(state.durableEnd());
        if (minDurable.compareTo(durable) > 0) {
            durable = minDurable;
        }
        return hasAdvanced;
    }
}

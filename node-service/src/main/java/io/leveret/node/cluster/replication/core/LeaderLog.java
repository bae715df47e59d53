package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLog;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The log of one leadership. It numbers the events of the epoch, applies them to the leader's replica, and sends them
 * to the journal and to every mirror with a session. It also knows how far the events are committed.
 *
 * <p>Owned by the queue's executor. Bound: as {@link ReplicaState}, which holds the events.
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

    /** @param state this node's replica, which has no event of the epoch */
    LeaderLog(ReplicaState state, InSyncSet inSync, LeaderOutput output, ProtocolRules rules) {
        this.epoch = inSync.placement().epoch();
        this.state = state;
        this.inSync = inSync;
        this.output = output;
        if (!rules.isEnabled(ProtocolRule.OLD_ANSWERS_ARE_VOID)) {
            committed = state.end();
            durable = state.end();
        }
    }

    public long epoch() {
        return epoch;
    }

    /** The leader's replica. */
    public ReplicaState state() {
        return state;
    }

    /** The last event that every needed replica has received. */
    public MessageId committed() {
        return committed;
    }

    /** The last event that every needed replica has on disk. */
    public MessageId durable() {
        return durable;
    }

    @Override
    public MessageId append(QueueEvent event) {
        MessageId id = nextId();
        if (event instanceof QueueEvent.Purged purged) {
            IdRangeSet excludedIds = state.liveIds(MessageId.ZERO, id).minus(purged.ids());
            if (isReplicated.getAsBoolean()) {
                // Another cluster may have the only copies of these.
                excludedIds.addAll(IdRangeSet.range(MessageId.ZERO, new MessageId(epoch, 0))
                        .minus(state.knownIds()));
            }
            appendEvent(new ReplicaRecord.Purged(id, purged, excludedIds));
        } else {
            appendEvent(new ReplicaRecord.Queued(id, event));
        }
        return id;
    }

    /** The id of the next event. Each id must be {@link #appendEvent} before the next one is taken. */
    public MessageId nextId() {
        return new MessageId(epoch, ++lastIndex);
    }

    /** Adds an event with the id that {@link #nextId} gave. */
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
        applyRemoteSettlements(IdRangeSet.of(id));
    }

    /** The messages that this leader has lost so. */
    public IdRangeSet corruptIds() {
        return corruptIds;
    }

    /** Shows each further event, once it is applied. */
    public void setEventListener(Consumer<TailEvent> listener) {
        eventListener = listener;
    }

    /** The metadata of the queue. */
    public ReplicaSet placement() {
        return inSync.placement();
    }

    /**
     * The abandoned replicas that have yet to bring their messages. A replica stays abandoned after that until it is
     * synchronised, which may wait for an operator.
     */
    public List<ReplicaSet.Replica> unmergedReplicas() {
        return placement().replicas().stream()
                .filter(ReplicaSet.Replica::isAbandoned)
                .filter(replica ->
                        inSync.streamingSessions().stream().noneMatch(session -> session.node() == replica.node()))
                .toList();
    }

    /** Settles messages that another replica knows to be settled. */
    void applyRemoteSettlements(IdRangeSet ids) {
        append(new QueueEvent.Settled(ids, QueueEvent.Reason.SETTLED_ELSEWHERE));
    }

    /** Settles ids whose publishes are here under other ids. */
    void settleDuplicates(IdRangeSet ids) {
        append(new QueueEvent.Settled(ids, QueueEvent.Reason.DUPLICATE));
    }

    /**
     * Looks how far the needed replicas are.
     *
     * @param onCommitted gets each event that became committed
     * @return whether any did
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

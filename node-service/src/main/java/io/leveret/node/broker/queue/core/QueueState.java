package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.RequeueState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated content of a queue. Its messages are equal on all replicas that applied the same events.
 * Deterministic. Owned by the queue's executor.
 */
public final class QueueState {
    private final LiveMessages live = new LiveMessages();
    private AuxiliaryState auxiliary = new AuxiliaryState();

    public LiveMessages live() {
        return live;
    }

    public AuxiliaryState auxiliary() {
        return auxiliary;
    }

    /** Takes ownership of the state from a checkpoint or a leader. */
    public void setAuxiliary(AuxiliaryState newAuxiliary) {
        auxiliary = newAuxiliary;
    }

    public KeyWindow keys() {
        return auxiliary.keys;
    }

    RequeueCounts requeueCounts() {
        return auxiliary.requeueCounts;
    }

    public RequeueState requeues(MessageId id) {
        return auxiliary.requeueCounts.get(id.epoch(), id.index());
    }

    /** Returns the ids that have a {@link RequeueState}. Their messages may just have left. */
    public IdRangeSet requeuedIds() {
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        auxiliary.requeueCounts.forEach((epoch, index, requeues) -> ids.add(epoch, index));
        return ids.build();
    }

    /** Returns the events that give these messages their current {@link RequeueState}. */
    public List<QueueEvent.Requeued> toRequeuedEvents(IdRangeSet ids) {
        return auxiliary.requeueCounts.toEvents(ids);
    }

    /** Returns about when the queue accepted the message, or null if that is unknown. */
    public @Nullable Long acceptedAtMillis(MessageId id) {
        return auxiliary.acceptTimes.get(id);
    }

    public @Nullable Reservation reservation() {
        return auxiliary.reservation;
    }

    /** Applies an event, and passes each removed message to the callback in id order. Absent ids are ignored. */
    public void apply(QueueEvent event, MessageId id, Consumer<LiveMessage> onRemoved) {
        if (event instanceof QueueEvent.Published published) {
            add(published, id);
        } else if (event instanceof QueueEvent.Settled settled) {
            live.removeAll(settled.ids(), onRemoved);
        } else if (event instanceof QueueEvent.Purged purged) {
            live.removeAll(purged.ids(), onRemoved);
            auxiliary.keys.trim(0);
        } else if (event instanceof QueueEvent.Requeued requeued) {
            auxiliary.requeueCounts.set(requeued.ids(), requeued.state());
            auxiliary.hasUnreservedCounts = auxiliary.reservation == null;
        } else if (event instanceof QueueEvent.Reserved reserved) {
            long sinceEpoch = Math.min(reserved.sinceEpoch(), id.epoch() + 1);
            auxiliary.reservation = new Reservation(id.epoch(), reserved.upTo(), sinceEpoch);
        } else if (event instanceof QueueEvent.Unreserved) {
            auxiliary.reservation = null;
            auxiliary.hasUnreservedCounts = false;
        } else if (event instanceof QueueEvent.KeyAdded added) {
            auxiliary.keys.add(added.key(), added.messageId());
        } else if (event instanceof QueueEvent.KeysTrimmed trimmed) {
            auxiliary.keys.trim(trimmed.windowSize());
        }
    }

    /** Applies a publish. */
    public void add(QueueEvent.Published published, MessageId id) {
        live.add(LiveMessage.of(id, published));
        if (published.key() != null) {
            auxiliary.keys.add(published.key(), id);
        }
        if (published.acceptTime() != null) {
            auxiliary.acceptTimes.add(id, published.acceptTime());
        }
    }

    /** Called for a message that is merged from another replica. Its accept time may be among the lost events. */
    public void onMerged(MessageId id) {
        auxiliary.acceptTimes.invalidate(id);
    }

    /** Called for the messages whose publishes the leader that supplied the auxiliary state never saw. */
    public void invalidateAcceptTimes(IdRangeSet ids) {
        for (int range = 0; range < ids.rangeCount(); range++) {
            for (long index = ids.firstIndex(range); index <= ids.lastIndex(range); index++) {
                auxiliary.acceptTimes.invalidate(new MessageId(ids.epoch(range), index));
            }
        }
    }

    /** Called when an event can no longer be undone. Until then, the messages that it removed keep their counts. */
    public void onCommitted(QueueEvent event) {
        if (auxiliary.requeueCounts.isEmpty()) {
            return;
        }
        if (event instanceof QueueEvent.Settled settled) {
            removeCounts(settled.ids());
        } else if (event instanceof QueueEvent.Purged purged) {
            removeCounts(purged.ids());
        }
    }

    private void removeCounts(IdRangeSet ids) {
        ids.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> auxiliary.requeueCounts.removeAbsent(
                new MessageId(fromEpoch, fromIndex), new MessageId(toEpoch, toIndex), live));
    }

    /** Called after a restart, to remove the counts of the transient messages, which are lost. */
    public void onRecovered() {
        auxiliary.requeueCounts.removeAbsent(MessageId.ZERO, MessageId.LAST, live);
    }

    /** Returns the auxiliary state for a mirror that starts to synchronise, and never receives the earlier events. */
    public AuxiliaryState auxiliaryForCut() {
        AuxiliaryState copy = auxiliary.copy();
        copy.requeueCounts.removeAbsent(MessageId.ZERO, MessageId.LAST, live);
        return copy;
    }
}

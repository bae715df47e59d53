package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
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

    public @Nullable Reservation reservation() {
        return auxiliary.reservation;
    }

    /** Applies an event, and passes each removed message to the callback in id order. Absent ids are ignored. */
    public void apply(QueueEvent event, MessageId id, Consumer<LiveMessage> onRemoved) {
        if (event instanceof QueueEvent.Published published) {
            add(published, id);
        } else if (event instanceof QueueEvent.Settled settled) {
            remove(settled.ids(), onRemoved);
        } else if (event instanceof QueueEvent.Purged purged) {
            remove(purged.ids(), onRemoved);
            auxiliary.keys.trim(0);
        } else if (event instanceof QueueEvent.Requeued requeued) {
            auxiliary.requeueCounts.set(requeued.ids(), requeued.count());
        } else if (event instanceof QueueEvent.Reserved reserved) {
            long sinceEpoch = Math.min(reserved.sinceEpoch(), id.epoch() + 1);
            auxiliary.reservation = new Reservation(id.epoch(), reserved.upTo(), sinceEpoch);
        } else if (event instanceof QueueEvent.Unreserved) {
            auxiliary.reservation = null;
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
    }

    private void remove(IdRangeSet ids, Consumer<LiveMessage> onRemoved) {
        live.removeAll(ids, onRemoved);
        auxiliary.requeueCounts.removeAll(ids);
    }
}

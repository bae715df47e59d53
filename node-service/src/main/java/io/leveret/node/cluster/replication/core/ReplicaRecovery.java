package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.function.Consumer;

/**
 * Rebuilds a replica's state from its journal after a restart. Start with an empty state or a
 * {@link ReplicaCheckpoint}, apply each later record in append order, then call {@link #finish}.
 *
 * <p>A {@link ReplicaRecord.Truncated} undoes events that were uncommitted when it was written. Each event is therefore
 * kept in memory, without its message, until a {@link ReplicaRecord.Committed} covers it. That affects the events that
 * were uncommitted before the restart, plus about {@link ReplicaState#COMMIT_RECORD_INTERVAL} more. A fixed undo depth
 * would leave rolled-back messages in the queue.
 */
public final class ReplicaRecovery {
    private static final Consumer<LiveMessage> NO_OP = entry -> {};

    /** Maximum number of uncommitted events to keep for undo when recovering records from journal format 1. */
    private static final int MAX_V1_TAIL_EVENTS = 1 << 17;

    private ReplicaRecovery() {}

    /** Applies the record at a journal position. Throws {@link CodecException} if it contradicts the earlier ones. */
    public static void apply(ReplicaState state, ReplicaRecord record, long position) {
        if (record instanceof Event event) {
            apply(state, event, position);
        } else if (record instanceof ReplicaRecord.Committed committed) {
            state.commit(committed.lastEvent(), NO_OP, event -> {});
        } else if (record instanceof ReplicaRecord.SettledTransients settled) {
            settled.publishes()
                    .forEach(publish -> state.dedupe()
                            .addRecovered(publish.publishId(), publish.id(), publish.isResent(), state.knownIds()));
        } else if (record instanceof ReplicaRecord.Truncated truncated) {
            state.truncate(truncated.lastEvent(), NO_OP);
        } else if (record instanceof ReplicaRecord.CutBegun cut) {
            state.startCut(cut, NO_OP);
        } else if (record instanceof ReplicaRecord.Cut cut) {
            state.applyCut(cut, NO_OP);
        } else if (record instanceof ReplicaRecord.Backfilled backfilled) {
            backfill(state, backfilled.copy(), position);
        }
    }

    private static void apply(ReplicaState state, Event event, long position) {
        if (event.id().compareTo(state.end()) <= 0) {
            throw new CodecException("event " + event.id() + " after " + state.end());
        }
        state.apply(event);
        MessageId messageId =
                event instanceof ReplicaRecord.Merged merged ? merged.copy().id() : event.id();
        LiveMessages live = state.queue().live();
        live.setPosition(messageId, position);
        live.detach(messageId);
        state.tail().getLast().stripMessage();
    }

    /** Commits the oldest event if too many are uncommitted. Needed for journal format 1, which did not log commits. */
    public static void commitOldest(ReplicaState state) {
        if (state.tailSize() > MAX_V1_TAIL_EVENTS) {
            state.commit(state.tail().getFirst().event.id(), NO_OP, event -> {});
        }
    }

    private static void backfill(ReplicaState state, MessageCopy copy, long position) {
        state.backfill(copy);
        LiveMessages live = state.queue().live();
        if (live.setPosition(copy.id(), position)) {
            live.detach(copy.id());
            return;
        }
        TailEvent settle = TailEvent.updateBackfilledPosition(state.tail(), copy.id(), position);
        if (settle != null) {
            settle.removed().detach(copy.id());
        }
    }

    /** Salvages the message, if new, from a record that cannot be applied because earlier records are lost. */
    public static void salvage(ReplicaState state, ReplicaRecord record, long position) {
        MessageCopy copy = ReplicaRecordCodec.copyOf(record);
        if (copy != null) {
            backfill(state, copy, position);
        }
    }

    /**
     * Salvages a message that is newer than the last readable checkpoint, and may have been settled since. Returns
     * whether the state now refers to this record.
     */
    public static boolean salvage(ReplicaState state, LiveMessage entry, long position) {
        if (state.knownIds().contains(entry.id())) {
            return state.queue().live().setPosition(entry.id(), position);
        }
        state.knownIds().add(entry.id());
        return state.queue().live().add(entry.asRedelivered().withPosition(position));
    }

    /**
     * Completes the recovery and commits all events: a restarted replica is out of sync, so no leader will undo them.
     * Removes the unreadable messages, so that another replica can resend them, and returns their ids.
     */
    public static IdRangeSet finish(ReplicaState state) {
        state.commit(state.end(), NO_OP, event -> {});
        LiveMessages live = state.queue().live();
        IdRangeSet unreadableIds = new IdRangeSet();
        MessageId[] lastId = {MessageId.ZERO};
        live.forEach(entry -> {
            lastId[0] = entry.id();
            if (entry.position() == LiveMessage.NO_POSITION) {
                unreadableIds.add(entry.id());
            }
        });
        if (lastId[0].compareTo(state.end()) > 0) {
            // A checkpoint was lost. Advance the log end past the salvaged messages, or resynchronisation skips them.
            state.advanceEnd(lastId[0]);
        }
        live.removeAll(unreadableIds, NO_OP);
        state.knownIds().removeAll(unreadableIds);
        state.queue().onRecovered();
        return unreadableIds;
    }
}

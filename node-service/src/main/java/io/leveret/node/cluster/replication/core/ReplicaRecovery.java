package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.function.Consumer;

/**
 * Rebuilds the state of a replica from its journal after a restart. Begin with an empty state, or with the one of a
 * {@link ReplicaCheckpoint}; apply each later record in the order of appends; then finish.
 *
 * <p>A {@link ReplicaRecord.Truncated} undoes events that were not committed when it was written. So an event stays in
 * the tail, with what undoes it, until a {@link ReplicaRecord.Committed} says that it is committed. The tail holds no
 * headers and bodies of messages. Bound: the tail that the replica had before the restart, and some {@link
 * ReplicaState#COMMIT_RECORD_INTERVAL} events more.
 */
public final class ReplicaRecovery {
    private static final Consumer<LiveMessage> NO_OP = entry -> {};

    /** The longest tail that a recovery of format 1 could undo. */
    private static final int MAX_V1_TAIL_EVENTS = 1 << 17;

    private ReplicaRecovery() {}

    /**
     * Applies the next record.
     *
     * @param position where the journal holds it
     * @throws CodecException when the record cannot follow those before it
     */
    public static void apply(ReplicaState state, ReplicaRecord record, long position) {
        if (record instanceof Event event) {
            apply(state, event, position);
        } else if (record instanceof ReplicaRecord.Committed committed) {
            state.commit(committed.lastEvent(), NO_OP, event -> {});
        } else if (record instanceof ReplicaRecord.SettledTransients settled) {
            settled.publishes()
                    .forEach(publish -> state.dedupeTables()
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

    /** Bounds the tail after a record of format 1, which had no {@link ReplicaRecord.Committed}. */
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
        } else {
            TailEvent.updateBackfilledPosition(state.tail(), copy.toEntry(false).detachedAt(position));
        }
    }

    /**
     * A record that cannot follow those before it, because some of them are lost. Takes over its message, if it has one
     * that the state does not know.
     */
    public static void salvage(ReplicaState state, ReplicaRecord record, long position) {
        MessageCopy copy = ReplicaRecordCodec.copyOf(record);
        if (copy != null) {
            backfill(state, copy, position);
        }
    }

    /**
     * Takes over a message that is newer than the last readable checkpoint. Nothing tells whether it was settled since.
     *
     * @return whether the state did not know the message
     */
    public static boolean salvage(ReplicaState state, LiveMessage entry, long position) {
        if (state.knownIds().contains(entry.id())) {
            return state.queue().live().setPosition(entry.id(), position);
        }
        state.knownIds().add(entry.id());
        return state.queue().live().add(entry.asRedelivered().withPosition(position));
    }

    /**
     * All records were read. A restarted replica is not a member, so no leader will truncate what it has.
     *
     * @return messages of the checkpoint whose records are unreadable; the replica does not know them any more, so
     *     another one can send them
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
            // The events behind the lost checkpoint are gone, and mirrors are compared up to the end.
            state.advanceEnd(lastId[0]);
        }
        live.removeAll(unreadableIds, NO_OP);
        state.knownIds().removeAll(unreadableIds);
        return unreadableIds;
    }
}

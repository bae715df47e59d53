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
 * ReplicaState#COMMITS_PER_RECORD} events more.
 */
public final class ReplicaRecovery {
    private static final Consumer<LiveMessage> NOBODY = entry -> {};

    /** The longest tail that a recovery of format 1 could undo. */
    private static final int FORMAT_ONE_TAIL_MAX = 1 << 17;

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
            state.commit(committed.point(), NOBODY, event -> {});
        } else if (record instanceof ReplicaRecord.SettledTransients settled) {
            settled.publishes()
                    .forEach(each -> state.dedupe().remember(each.origin(), each.id(), each.isResent(), state.known()));
        } else if (record instanceof ReplicaRecord.Truncated truncated) {
            state.truncate(truncated.point(), NOBODY);
        } else if (record instanceof ReplicaRecord.CutBegun cut) {
            state.beginCut(cut, NOBODY);
        } else if (record instanceof ReplicaRecord.Cut cut) {
            state.cut(cut, NOBODY);
        } else if (record instanceof ReplicaRecord.Backfilled backfilled) {
            backfill(state, backfilled.copy(), position);
        }
    }

    private static void apply(ReplicaState state, Event event, long position) {
        if (event.id().compareTo(state.end()) <= 0) {
            throw new CodecException("event " + event.id() + " after " + state.end());
        }
        state.apply(event);
        MessageId message =
                event instanceof ReplicaRecord.Merged merged ? merged.copy().id() : event.id();
        LiveMessages live = state.queue().live();
        live.setPosition(message, position);
        live.detach(message);
        state.tail().getLast().forgetMessage();
    }

    /** Bounds the tail after a record of format 1, which had no {@link ReplicaRecord.Committed}. */
    public static void commitOldest(ReplicaState state) {
        if (state.tailEvents() > FORMAT_ONE_TAIL_MAX) {
            state.commit(state.tail().getFirst().event.id(), NOBODY, event -> {});
        }
    }

    private static void backfill(ReplicaState state, MessageCopy copy, long position) {
        state.backfill(copy);
        LiveMessages live = state.queue().live();
        if (live.setPosition(copy.id(), position)) {
            live.detach(copy.id());
        } else {
            TailEvent.placeKept(state.tail(), copy.entry(false).detachedAt(position));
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
        if (state.known().contains(entry.id())) {
            return state.queue().live().setPosition(entry.id(), position);
        }
        state.known().add(entry.id());
        return state.queue().live().add(entry.redelivered().at(position));
    }

    /**
     * All records were read. A restarted replica is not a member, so no leader will truncate what it has.
     *
     * @return messages of the checkpoint whose records are unreadable; the replica does not know them any more, so
     *     another one can send them
     */
    public static IdRangeSet finish(ReplicaState state) {
        state.commit(state.end(), NOBODY, event -> {});
        LiveMessages live = state.queue().live();
        IdRangeSet lost = new IdRangeSet();
        MessageId[] last = {MessageId.ZERO};
        live.forEach(entry -> {
            last[0] = entry.id();
            if (entry.position() == LiveMessage.NO_POSITION) {
                lost.add(entry.id());
            }
        });
        if (last[0].compareTo(state.end()) > 0) {
            // The events behind the lost checkpoint are gone, and mirrors are compared up to the end.
            state.raiseEnd(last[0]);
        }
        live.removeAll(lost, NOBODY);
        state.known().removeAll(lost);
        return lost;
    }
}

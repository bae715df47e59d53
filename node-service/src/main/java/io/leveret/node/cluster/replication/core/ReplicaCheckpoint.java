package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.LiveSnapshot;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica at one moment, for the journal. A restart reads it in place of all records before it. The
 * bodies of messages stay in their records. A checkpoint also stores the uncommitted events and how to undo them,
 * because a Truncated record may follow it. Transient messages are left out: after a restart those that were live are
 * unknown, and those that were settled are known, as if the records had been read.
 *
 * <pre>
 * checkpoint = version(1) end baseEnd ends known dedupe live tail
 * live       = count entry…
 * tail       = count event…
 * event      = length record flags(1) highestBefore [resentBefore] [learned] [epoch resent copies] removed
 *              the record is without the header and body of its message
 * removed    = count entry…
 * </pre>
 */
public final class ReplicaCheckpoint {
    private static final int VERSION = 1;
    private static final int HAS_RESENT = 1;
    private static final int HAS_RESENT_BEFORE = 2;
    private static final int IS_MERGED_IN = 4;
    private static final int IS_ORIGIN_ADDED = 8;
    private static final int HAS_LEARNED = 16;
    private static final int HAS_FROZEN = 32;

    private static final int PIECE_BYTES = 64 << 10;

    private final List<byte[]> ends;
    private final IdRangeSet known;
    private final List<byte[]> dedupe;
    private final long persistentCount;
    private final boolean hasTransients;
    private final LiveSnapshot live;
    private final List<byte[]> tail;

    private ReplicaCheckpoint(ReplicaState state) {
        ends = pieces(out -> {
            out.putByte(VERSION);
            out.putId(state.end());
            out.putId(state.baseEnd());
            state.ends().write(out);
        });
        known = state.known().copy();
        known.removeAll(state.transientDuplicates());
        dedupe = pieces(state.dedupe()::write);
        LiveMessages messages = state.queue().live();
        persistentCount = messages.persistentCount();
        hasTransients = persistentCount < messages.count();
        live = messages.snapshot();
        tail = pieces(out -> {
            out.putVar(state.tailEvents());
            state.tail().forEach(each -> writeEvent(out, each));
        });
    }

    /** What is written now, in arrays of a bounded size. */
    private static List<byte[]> pieces(Consumer<RecordWriter> content) {
        List<byte[]> pieces = new ArrayList<>(1);
        RecordWriter out = new RecordWriter(PIECE_BYTES, piece -> {
            byte[] bytes = new byte[piece.remaining()];
            piece.get(bytes);
            pieces.add(bytes);
        });
        content.accept(out);
        out.flush();
        return pieces;
    }

    /**
     * The checkpoint of a state as it is now. This takes little time also for a long queue, because the messages are
     * written later.
     */
    public static ReplicaCheckpoint of(ReplicaState state) {
        return new ReplicaCheckpoint(state);
    }

    /** The positions from..until (exclusive) of the messages that were live. Any thread. */
    public long[] positionsIn(long from, long until) {
        return live.positionsIn(from, until);
    }

    /**
     * Writes the checkpoint. Any thread, also while the state changes, and any number of times with the same result.
     *
     * @param sink gets one piece after the other, because the whole may be larger than memory; each is valid during the
     *     call only
     */
    public void write(Consumer<ByteBuffer> sink) {
        RecordWriter out = new RecordWriter(PIECE_BYTES, sink);
        ends.forEach(each -> out.putRaw(each, 0, each.length));
        out.putRuns(lasting());
        dedupe.forEach(each -> out.putRaw(each, 0, each.length));
        out.putVar(persistentCount);
        live.forEach(entry -> {
            if (entry.isPersistent()) {
                ReplicaRecordCodec.writeEntry(out, entry);
            }
        });
        tail.forEach(each -> out.putRaw(each, 0, each.length));
        out.flush();
    }

    /** The known ids without those of transient messages. */
    private IdRangeSet lasting() {
        if (!hasTransients) {
            return known;
        }
        IdRangeSetBuilder forgotten = new IdRangeSetBuilder();
        live.forEach(entry -> {
            if (!entry.isPersistent()) {
                forgotten.add(entry.id().epoch(), entry.id().index());
            }
        });
        return known.minus(forgotten.build());
    }

    private static void writeEntries(RecordWriter out, List<LiveMessage> entries) {
        out.putVar(entries.size());
        entries.forEach(each -> ReplicaRecordCodec.writeEntry(out, each));
    }

    private static void writeEvent(RecordWriter out, TailEvent each) {
        RecordWriter record = new RecordWriter(128);
        ReplicaRecordCodec.write(record, each.bodiless());
        out.putVar(record.length());
        out.putBuffer(record.view());
        IdRangeSet learned = each.learned == null ? new IdRangeSet() : each.learned.copy();
        List<LiveMessage> removed = new ArrayList<>();
        for (LiveMessage entry : each.removed) {
            if (entry.isPersistent()) {
                removed.add(entry);
            } else {
                learned.add(entry.id());
            }
        }
        out.putByte((each.hasResent ? HAS_RESENT : 0)
                | (each.resentBefore != null ? HAS_RESENT_BEFORE : 0)
                | (each.isMergedIn ? IS_MERGED_IN : 0)
                | (each.isOriginAdded ? IS_ORIGIN_ADDED : 0)
                | (learned.isEmpty() ? 0 : HAS_LEARNED)
                | (each.frozen == null ? 0 : HAS_FROZEN));
        // -1 says that the channel was new.
        out.putVar(each.highestBefore + 1);
        if (each.resentBefore != null) {
            out.putId(each.resentBefore);
        }
        if (!learned.isEmpty()) {
            out.putRuns(learned);
        }
        if (each.frozen != null) {
            out.putVar(each.frozen.epoch());
            DedupeTables.writeResent(out, each.frozen.resent());
            out.putRuns(each.frozen.copies());
        }
        writeEntries(out, removed);
    }

    /**
     * A state that is being read back. Call {@link #stored} for each older record with a message: the message gets its
     * position. Then the later records can be applied.
     */
    public static final class Restored {
        private final ReplicaState state;
        private final Map<MessageId, TailEvent> removed = new HashMap<>();

        /**
         * @param in what {@link ReplicaCheckpoint#write} gave, and nothing after it
         * @throws CodecException when it is no checkpoint
         */
        public Restored(RecordReader in) {
            int version = in.getByte();
            if (version != VERSION) {
                throw CodecException.unknown("checkpoint of version", version);
            }
            MessageId end = in.getId();
            MessageId baseEnd = in.getId();
            state = new ReplicaState(
                    true,
                    ProtocolRules.ALL,
                    end,
                    baseEnd,
                    EpochEndIndexes.read(in),
                    in.getRuns(),
                    DedupeTables.read(in));
            // One by one, as they were written. There may be more than an int can count.
            for (long left = in.getVar(); left > 0; left--) {
                state.queue().live().add(ReplicaRecordCodec.readEntry(in));
            }
            int count = in.getCount();
            for (int i = 0; i < count; i++) {
                TailEvent event = readEvent(in);
                state.tail().add(event);
                event.removed.forEach(each -> removed.put(each.id(), event));
            }
            in.expectEnd();
        }

        public ReplicaState state() {
            return state;
        }

        /** The journal holds the message at this position. @return whether the state needs it */
        public boolean stored(MessageId id, long position) {
            if (state.queue().live().setPosition(id, position)) {
                return true;
            }
            TailEvent event = removed.get(id);
            if (event == null) {
                return false;
            }
            event.removed.replaceAll(each -> each.id().equals(id) ? each.at(position) : each);
            return true;
        }
    }

    private static List<LiveMessage> readEntries(RecordReader in) {
        int count = in.getCount();
        List<LiveMessage> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(ReplicaRecordCodec.readEntry(in));
        }
        return entries;
    }

    private static TailEvent readEvent(RecordReader in) {
        if (!(ReplicaRecordCodec.decode(in.part(in.getInt())) instanceof Event event)) {
            throw new CodecException("not an event");
        }
        TailEvent each = new TailEvent(event);
        int flags = in.getByte();
        each.hasResent = (flags & HAS_RESENT) != 0;
        each.isMergedIn = (flags & IS_MERGED_IN) != 0;
        each.isOriginAdded = (flags & IS_ORIGIN_ADDED) != 0;
        each.highestBefore = in.getVar() - 1;
        @Nullable MessageId resentBefore = (flags & HAS_RESENT_BEFORE) != 0 ? in.getId() : null;
        each.resentBefore = resentBefore;
        each.learned = (flags & HAS_LEARNED) != 0 ? in.getRuns() : null;
        each.frozen = (flags & HAS_FROZEN) != 0
                ? new DedupeTables.FreezeState(in.getVar(), DedupeTables.readResent(in), in.getRuns())
                : null;
        each.removed = readEntries(in);
        return each;
    }
}

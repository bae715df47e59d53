package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.LiveSnapshot;
import io.leveret.node.broker.queue.core.RemovedMessages;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a replica's state for the journal. Recovery reads it instead of all earlier records. Message bodies
 * stay in their own records. A checkpoint includes the uncommitted events and their undo information, because a
 * Truncated record may follow it. Transient messages are omitted: after a restart, only the ids of the settled ones
 * remain, just as if the records had been replayed.
 *
 * <pre>
 * checkpoint = version(1) end baseEnd ends known dedupe live tail [auxiliary]       version 2 has an {@link AuxiliaryState}
 * live       = count entry…
 * tail       = count event…
 * event      = length record flags(1) highestBefore [resentBefore] [learned] [epoch resent copies] removed
 *              the record excludes the header and body of its message
 * removed    = count entry…
 * </pre>
 */
public final class ReplicaCheckpoint {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_AUXILIARY = 2;
    private static final int HAS_RESENT = 1;
    private static final int HAS_PREVIOUS_RESENT_ID = 2;
    private static final int IS_MESSAGE_ADDED = 4;
    private static final int IS_PUBLISH_ID_ADDED = 8;
    private static final int HAS_NEWLY_KNOWN_IDS = 16;
    private static final int HAS_FREEZE_STATE = 32;

    private static final int CHUNK_BYTES = 64 << 10;

    private final List<byte[]> headerChunks;
    private final IdRangeSet knownIds;
    private final List<byte[]> dedupeChunks;
    private final boolean hasTransients;
    private final Entries live;
    private final List<EventSnapshot> tail = new ArrayList<>();
    private final AuxiliaryState auxiliary;

    /** Messages that are serialized later, unless they are transient. */
    private record Entries(long persistentCount, LiveSnapshot messages) {
        void write(RecordWriter out) {
            out.putVarint(persistentCount);
            messages.forEach(entry -> {
                if (entry.isPersistent()) {
                    ReplicaRecordCodec.writeEntry(out, entry);
                }
            });
        }
    }

    /** An uncommitted event, serialized up to the messages that it removed, if there are any. */
    private record EventSnapshot(byte[] head, @Nullable Entries removed) {}

    private ReplicaCheckpoint(ReplicaState state) {
        // A copy, because the encoded states of scattered dead letters are many times as large.
        auxiliary = state.queue().auxiliary().copy();
        headerChunks = toChunks(out -> {
            out.putByte(auxiliary.isEmpty() ? VERSION : VERSION_WITH_AUXILIARY);
            out.putId(state.end());
            out.putId(state.baseEnd());
            state.epochEnds().write(out);
        });
        knownIds = state.knownIds().copy();
        knownIds.removeAll(state.transientDuplicates());
        dedupeChunks = toChunks(state.dedupe()::write);
        LiveMessages messages = state.queue().live();
        hasTransients = messages.persistentCount() < messages.count();
        live = new Entries(messages.persistentCount(), messages.snapshot());
        state.tail().forEach(event -> tail.add(snapshot(event)));
    }

    /** Serializes the content immediately, into arrays of bounded size. */
    private static List<byte[]> toChunks(Consumer<RecordWriter> serializer) {
        List<byte[]> chunks = new ArrayList<>(1);
        RecordWriter out = new RecordWriter(CHUNK_BYTES, chunk -> {
            byte[] bytes = new byte[chunk.remaining()];
            chunk.get(bytes);
            chunks.add(bytes);
        });
        serializer.accept(out);
        out.flush();
        return chunks;
    }

    /** Captures the current state. This is fast even for a long queue, because the messages are serialized later. */
    public static ReplicaCheckpoint of(ReplicaState state) {
        return new ReplicaCheckpoint(state);
    }

    /**
     * Returns the journal positions in [from, until) of the queued messages, and of those that an undo would restore.
     * May be called from any thread.
     */
    public long[] positionsIn(long from, long until) {
        Stream<Entries> removed = tail.stream().flatMap(event -> Stream.ofNullable(event.removed));
        return LiveSnapshot.positionsIn(
                Stream.concat(Stream.of(live), removed).map(Entries::messages).toList(), from, until);
    }

    /**
     * Writes the checkpoint in chunks, because it may not fit into memory. Each chunk is only valid during the call to
     * the sink. May be called repeatedly and from any thread, even while the state changes.
     */
    public void write(Consumer<ByteBuffer> sink) {
        RecordWriter out = new RecordWriter(CHUNK_BYTES, sink);
        headerChunks.forEach(chunk -> out.putRaw(chunk, 0, chunk.length));
        out.putRanges(durableKnownIds());
        dedupeChunks.forEach(chunk -> out.putRaw(chunk, 0, chunk.length));
        live.write(out);
        out.putVarint(tail.size());
        for (EventSnapshot event : tail) {
            out.putRaw(event.head, 0, event.head.length);
            if (event.removed == null) {
                out.putVarint(0);
            } else {
                event.removed.write(out);
            }
        }
        if (!auxiliary.isEmpty()) {
            auxiliary.write(out);
        }
        out.flush();
    }

    /** Returns the ids of all queued or settled messages, except queued transient ones, which a restart loses. */
    private IdRangeSet durableKnownIds() {
        if (!hasTransients) {
            return knownIds;
        }
        IdRangeSetBuilder transientIds = new IdRangeSetBuilder();
        live.messages.forEach(entry -> {
            if (!entry.isPersistent()) {
                transientIds.add(entry.id().epoch(), entry.id().index());
            }
        });
        return knownIds.minus(transientIds.build());
    }

    private static EventSnapshot snapshot(TailEvent tailEvent) {
        IdRangeSet newlyKnownIds = tailEvent.newlyKnownIds == null ? new IdRangeSet() : tailEvent.newlyKnownIds.copy();
        long[] persistentCount = {0};
        RemovedMessages removed = tailEvent.removed();
        removed.forEach(entry -> {
            if (entry.isPersistent()) {
                persistentCount[0]++;
            } else {
                newlyKnownIds.add(entry.id());
            }
        });
        RecordWriter out = new RecordWriter(128);
        writeEvent(out, tailEvent, newlyKnownIds);
        return new EventSnapshot(
                out.toByteArray(), removed.isEmpty() ? null : new Entries(persistentCount[0], removed.snapshot()));
    }

    private static void writeEvent(RecordWriter out, TailEvent tailEvent, IdRangeSet newlyKnownIds) {
        RecordWriter record = new RecordWriter(128);
        ReplicaRecordCodec.write(record, tailEvent.withoutBody());
        out.putVarint(record.length());
        out.putBuffer(record.view());
        out.putByte((tailEvent.hasResent ? HAS_RESENT : 0)
                | (tailEvent.previousResentId != null ? HAS_PREVIOUS_RESENT_ID : 0)
                | (tailEvent.isMessageAdded ? IS_MESSAGE_ADDED : 0)
                | (tailEvent.isPublishIdAdded ? IS_PUBLISH_ID_ADDED : 0)
                | (newlyKnownIds.isEmpty() ? 0 : HAS_NEWLY_KNOWN_IDS)
                | (tailEvent.freezeState == null ? 0 : HAS_FREEZE_STATE));
        // Add one, because the value is -1 for a channel's first publish, and varints are unsigned.
        out.putVarint(tailEvent.previousHighest + 1);
        if (tailEvent.previousResentId != null) {
            out.putId(tailEvent.previousResentId);
        }
        if (!newlyKnownIds.isEmpty()) {
            out.putRanges(newlyKnownIds);
        }
        if (tailEvent.freezeState != null) {
            out.putVarint(tailEvent.freezeState.epoch());
            DedupeTables.writeResent(out, tailEvent.freezeState.resent());
            out.putRanges(tailEvent.freezeState.duplicateIds());
        }
    }

    /** Restores a checkpoint. Call {@link #supplyPosition} for each older message record, then apply newer records. */
    public static final class Restored {
        private static final int BLOCK_IDS = 256;

        private final ReplicaState state;
        /** The removed messages of the events that have any in a block of ids, by the block's first id. */
        private final Map<MessageId, Set<RemovedMessages>> removedByBlock = new HashMap<>();

        /** Reads the output of {@link ReplicaCheckpoint#write}. Throws {@link CodecException} if it is invalid. */
        public Restored(RecordReader in) {
            int version = in.getByte();
            if (version != VERSION && version != VERSION_WITH_AUXILIARY) {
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
                    in.getRanges(),
                    DedupeTables.read(in));
            // Read the entries one at a time, since their number may overflow an int.
            for (long remaining = in.getVarint(); remaining > 0; remaining--) {
                state.queue().live().add(ReplicaRecordCodec.readEntry(in));
            }
            int count = in.getCount();
            for (int i = 0; i < count; i++) {
                TailEvent event = readEvent(in);
                state.tail().add(event);
                event.removed()
                        .forEach(entry -> removedByBlock
                                .computeIfAbsent(blockId(entry.id()), block -> new LinkedHashSet<>(2))
                                .add(event.removed()));
            }
            if (version == VERSION_WITH_AUXILIARY) {
                state.queue().setAuxiliary(AuxiliaryState.read(in));
            }
            in.expectEnd();
        }

        public ReplicaState state() {
            return state;
        }

        /** Supplies the journal position of a message. Returns whether the state needs the message. */
        public boolean supplyPosition(MessageId id, long position) {
            if (state.queue().live().setPosition(id, position)) {
                return true;
            }
            boolean isNeeded = false;
            for (RemovedMessages removed : removedByBlock.getOrDefault(blockId(id), Set.of())) {
                isNeeded |= removed.setPosition(id, position);
            }
            return isNeeded;
        }

        private static MessageId blockId(MessageId id) {
            return new MessageId(id.epoch(), id.index() - id.index() % BLOCK_IDS);
        }
    }

    private static TailEvent readEvent(RecordReader in) {
        if (!(ReplicaRecordCodec.decode(in.slice(in.getInt())) instanceof Event event)) {
            throw new CodecException("not an event");
        }
        TailEvent tailEvent = new TailEvent(event);
        int flags = in.getByte();
        tailEvent.hasResent = (flags & HAS_RESENT) != 0;
        tailEvent.isMessageAdded = (flags & IS_MESSAGE_ADDED) != 0;
        tailEvent.isPublishIdAdded = (flags & IS_PUBLISH_ID_ADDED) != 0;
        tailEvent.previousHighest = in.getVarint() - 1;
        @Nullable MessageId previousResentId = (flags & HAS_PREVIOUS_RESENT_ID) != 0 ? in.getId() : null;
        tailEvent.previousResentId = previousResentId;
        tailEvent.newlyKnownIds = (flags & HAS_NEWLY_KNOWN_IDS) != 0 ? in.getRanges() : null;
        tailEvent.freezeState = (flags & HAS_FREEZE_STATE) != 0
                ? new DedupeTables.FreezeState(in.getVarint(), DedupeTables.readResent(in), in.getRanges())
                : null;
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            tailEvent.addRemoved(ReplicaRecordCodec.readEntry(in));
        }
        return tailEvent;
    }
}

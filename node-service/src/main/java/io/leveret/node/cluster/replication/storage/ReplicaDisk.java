package io.leveret.node.cluster.replication.storage;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.MirrorCore;
import io.leveret.node.cluster.replication.core.ReplicaCheckpoint;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.TailEvent;
import io.leveret.node.journal.Journal;
import io.leveret.node.journal.ReadCallback;
import io.leveret.node.journal.ReclaimRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal stream of one replica. Appends records, tracks how many of them are on disk, reads messages back, and
 * handles the journal's reclaim requests. The stream id is the replica's generation, so a removed replica and its
 * replacement never share a stream. Owned by the queue's executor.
 */
public final class ReplicaDisk implements BodyReader {
    /** Record type that starts a stream and holds the queue's incarnation. Not part of {@link ReplicaRecordCodec}. */
    static final int BEGIN = 100;
    /** Record type for a paged-out transient message, encoded as a {@code Backfilled} record. Ignored by recovery. */
    static final int PAGED = 101;

    /** Record type for a record converted from journal format 1, which did not log commits. */
    static final int CONVERTED = 102;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDisk.class);
    private static final byte[] EMPTY_BYTES = new byte[0];
    private static final int INITIAL_CAPACITY = 4;
    private static final long SMALL_BACKLOG_BYTES = 2 << 20;

    private final Journal journal;
    private final ReplicaLoop loop;
    private final ReplicaLoop.Listener listener;
    private final ReplicaState state;
    private final long stream;
    private final long incarnation;
    private final boolean isDurable;
    private final Consumer<Request> onCorruptMessage;
    /** The corrupt messages that were logged last, kept so that repeated reads do not log them again. */
    private Set<Request> loggedCorruptReads = Set.of();
    /** Ring buffer with the positions of the records that are not on disk yet. */
    private long[] pending = new long[INITIAL_CAPACITY];

    private long appendedCount;
    private long durableCount;
    private boolean isAwaitingFsync;
    private boolean isClosed;
    private final RecordWriter writer = new RecordWriter(0);
    /** The record that is currently encoded in the writer. */
    private @Nullable ReplicaRecord encodedRecord;

    /** @param onCorruptMessage called on the queue's executor for each message that can no longer be read */
    public ReplicaDisk(
            Journal journal,
            ReplicaLoop loop,
            ReplicaLoop.Listener listener,
            ReplicaState state,
            long stream,
            long incarnation,
            Consumer<Request> onCorruptMessage) {
        this.onCorruptMessage = onCorruptMessage;
        this.journal = journal;
        this.loop = loop;
        this.listener = listener;
        this.state = state;
        this.stream = stream;
        this.incarnation = incarnation;
        this.isDurable = state.isDurable();
    }

    /** Writes the first record of a new replica's stream. */
    public void startStream() {
        if (isDurable) {
            journal.append(
                    stream,
                    BEGIN,
                    0,
                    ByteBuffer.allocate(8).putLong(incarnation).flip());
            loop.scheduleDelayedCommit();
        }
    }

    /**
     * Returns the encoded record without its message's header and body. Reuses the encoding of the last appended
     * record. The buffer is only valid until the next record is encoded.
     */
    public ByteBuffer encodedHead(ReplicaRecord record) {
        if (encodedRecord != record) {
            encode(record);
        }
        return writer.view();
    }

    /** Drops the cached record, so that an idle queue does not retain the body of its last message. */
    public void endOfBatch() {
        encodedRecord = null;
    }

    private int encode(ReplicaRecord record) {
        writer.reset();
        encodedRecord = record;
        return ReplicaRecordCodec.writeHead(writer, record);
    }

    /**
     * Stops all writes before a failed replica is recovered from the journal. Otherwise a late timer of the old leader
     * could interleave its records with those written after the recovery.
     */
    public void close() {
        isClosed = true;
    }

    public ReplicaLoop loop() {
        return loop;
    }

    public void append(ReplicaRecord record) {
        append(record, true);
    }

    /** @param isUrgent whether a client may be waiting for the fsync */
    public void append(ReplicaRecord record, boolean isUrgent) {
        if (isClosed) {
            return;
        }
        Message message = ReplicaRecordCodec.messageOf(record);
        int metadataBytes = encode(record);
        long position = append(ReplicaRecordCodec.type(record), metadataBytes, message);
        MessageId id = messageId(record);
        if (id != null
                && !state.queue().live().setPosition(id, position)
                && record instanceof ReplicaRecord.Backfilled) {
            TailEvent.updateBackfilledPosition(state.tail(), id, position);
        }
        if (appendedCount - durableCount == pending.length) {
            grow();
        }
        pending[(int) (appendedCount++ & (pending.length - 1))] = position;
        if (isUrgent) {
            loop.scheduleCommit();
        } else {
            loop.scheduleDelayedCommit();
        }
        if (!isAwaitingFsync) {
            isAwaitingFsync = true;
            loop.addWaiter(listener);
        }
    }

    private long append(int type, int metadataBytes, @Nullable Message message) {
        return message == null
                ? journal.append(stream, type, metadataBytes, writer.view(), EMPTY_BYTES, EMPTY_BYTES)
                : journal.append(stream, type, metadataBytes, writer.view(), message.header(), message.body());
    }

    /** Returns the id of the message in the record, or null if it has none. */
    private static @Nullable MessageId messageId(ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Queued queued) {
            return ReplicaRecordCodec.messageOf(record) == null ? null : queued.id();
        } else if (record instanceof ReplicaRecord.Merged merged) {
            return merged.copy().id();
        }
        return record instanceof ReplicaRecord.Backfilled backfilled
                ? backfilled.copy().id()
                : null;
    }

    private void grow() {
        long[] larger = new long[2 * pending.length];
        for (long i = durableCount; i < appendedCount; i++) {
            larger[(int) (i & (larger.length - 1))] = pending[(int) (i & (pending.length - 1))];
        }
        pending = larger;
    }

    /** Called when the journal is on disk up to the position. Returns whether records still await an fsync. */
    public boolean onDurable(long position) {
        long previousCount = durableCount;
        while (durableCount < appendedCount && pending[(int) (durableCount & (pending.length - 1))] < position) {
            durableCount++;
        }
        if (durableCount > previousCount) {
            state.markDurable(durableCount);
        }
        isAwaitingFsync = durableCount < appendedCount;
        return isAwaitingFsync;
    }

    /** Returns whether records are waiting for an fsync, and the journal has little to write ahead of them. */
    public boolean isFsyncImminent() {
        return isAwaitingFsync
                && pending[(int) ((appendedCount - 1) & (pending.length - 1))] - journal.durablePosition()
                        < SMALL_BACKLOG_BYTES;
    }

    public long durableRecordCount() {
        return durableCount;
    }

    public boolean isOnDisk(long position) {
        return Journal.isInSegment(position) || position < journal.durablePosition();
    }

    /** Returns whether the disk is failing to keep up with the journal's writes. */
    public boolean isCongested() {
        return journal.isCongested();
    }

    public void onReleased(LiveMessage entry) {
        if (!isClosed && entry.position() != LiveMessage.NO_POSITION && Journal.isInSegment(entry.position())) {
            journal.discard(stream, entry.position());
        }
    }

    /** Writes a transient message to the journal so that its body can be evicted. Returns its position. */
    public long pageOut(LiveMessage entry, Message message) {
        int metadataBytes = encode(new ReplicaRecord.Backfilled(MirrorCore.copyOf(entry, message)));
        encodedRecord = null;
        long position = append(PAGED, metadataBytes, message);
        state.queue().live().setPosition(entry.id(), position);
        loop.scheduleCommit();
        return position;
    }

    // ---- reading back

    @Override
    public void read(List<Request> requests, BodyCallback callback) {
        long[] positions = new long[requests.size()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = requests.get(i).position();
        }
        @Nullable Message[] results = new Message[positions.length];
        Map<Request, String> corruptReads = new LinkedHashMap<>();
        journal.read(stream, positions, new ReadCallback() {
            @Override
            public void onRecord(int index, int type, ByteBuffer payload) {
                ReplicaRecord record = ReplicaRecordCodec.decode(payload);
                // The position may have been reused for another message.
                if (requests.get(index).id().equals(messageId(record))) {
                    results[index] = ReplicaRecordCodec.messageOf(record);
                }
            }

            @Override
            public void onCorrupt(int index, String reason) {
                corruptReads.put(requests.get(index), reason);
            }

            @Override
            public void onFinished() {
                loop.executor().execute(() -> {
                    logCorruptReads(corruptReads);
                    corruptReads.keySet().forEach(onCorruptMessage);
                    callback.onRead(Arrays.asList(results));
                });
            }
        });
    }

    /**
     * Reads messages for another replica, from memory or from the journal. Unreadable messages are omitted from the
     * result. The callback is always invoked asynchronously.
     */
    public void readCopies(List<LiveMessage> entries, Consumer<List<MessageCopy>> callback) {
        List<MessageCopy> copies = new ArrayList<>();
        List<LiveMessage> onDisk = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        for (LiveMessage message : entries) {
            LiveMessage current = state.queue().live().get(message.id());
            LiveMessage entry = current == null ? message : current;
            if (entry.message() != null) {
                copies.add(MirrorCore.copyOf(entry, entry.message()));
            } else if (entry.position() != LiveMessage.NO_POSITION) {
                onDisk.add(entry);
                requests.add(new Request(entry.id(), entry.position()));
            }
        }
        if (requests.isEmpty()) {
            loop.executor().execute(() -> callback.accept(copies));
            return;
        }
        read(requests, messages -> {
            for (int i = 0; i < onDisk.size(); i++) {
                Message message = messages.get(i);
                if (message != null) {
                    copies.add(MirrorCore.copyOf(onDisk.get(i), message));
                }
            }
            copies.sort((a, b) -> a.id().compareTo(b.id()));
            callback.accept(copies);
        });
    }

    /** Logs each corrupt message only once, although it is read repeatedly while a consumer waits for it. */
    private void logCorruptReads(Map<Request, String> corruptReads) {
        corruptReads.forEach((request, reason) -> {
            if (!loggedCorruptReads.contains(request)) {
                LOG.error("cannot read message {} of journal stream {}: {}", request.id(), stream, reason);
            }
        });
        if (!corruptReads.isEmpty()) {
            loggedCorruptReads = corruptReads.keySet();
        }
    }

    // ---- reclaiming storage

    /** Reports which records the journal must keep when it reclaims space. Most work runs on the journal's thread. */
    public void reclaim(ReclaimRequest request) {
        ReplicaCheckpoint checkpoint = ReplicaCheckpoint.of(state);
        request.respond(() -> checkpoint.positionsIn(request.from(), request.until()), sink -> {
            // A non-durable stream needs no checkpoint: it has only paged messages, which recovery ignores.
            if (isDurable) {
                sink.accept(ByteBuffer.allocate(Long.BYTES).putLong(0, incarnation));
                checkpoint.write(sink);
            }
        });
    }

    public void onRecordsMoved(long[] oldPositions, long[] newPositions, Runnable onDone) {
        Set<Long> unused = new HashSet<>();
        state.queue().live().relocate(oldPositions, newPositions, unused::add);
        for (TailEvent event : state.tail()) {
            event.removed().forEach(entry -> {
                int index = Arrays.binarySearch(oldPositions, entry.position());
                if (index >= 0) {
                    event.removed().setPosition(entry.id(), newPositions[index]);
                    unused.remove(newPositions[index]);
                }
            });
        }
        unused.forEach(position -> journal.discard(stream, position));
        // The journal completes pending reads of the old positions before it reuses them.
        onDone.run();
    }

    /** Deletes the stream when the replica is permanently closed. */
    public void drop() {
        if (isDurable) {
            journal.drop(stream);
            loop.scheduleCommit();
        }
    }
}

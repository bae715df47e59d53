package io.leveret.node.cluster.replication;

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
 * The journal stream of one replica. It appends records, counts how many of them are on disk, reads messages back, and
 * answers when the journal wants to release storage. The number of the stream is the generation of the replica. So a
 * replica that is removed and one that is added for the same queue never write to one stream. Owned by the queue's
 * executor.
 */
final class ReplicaDisk implements BodyReader {
    /** A record type beside those of {@link ReplicaRecordCodec}: the queue whose replica begins, by its incarnation. */
    static final int BEGIN = 100;
    /** A transient message whose body had to leave memory, written like a backfilled one. A restart ignores it. */
    static final int PAGED = 101;

    /** A record of {@link ReplicaRecordCodec} from a journal of format 1, which did not record what was committed. */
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
    /** The damaged messages of the last read that found any. */
    private Set<Request> loggedCorruptReads = Set.of();
    /** The positions of the records that are not on disk, as a ring. */
    private long[] pendingPositions = new long[INITIAL_CAPACITY];

    private long appendedCount;
    private long durableCount;
    private boolean isAwaitingFsync;
    private boolean isClosed;
    private final RecordWriter writer = new RecordWriter(0);
    /** The record whose encoding is in the writer. */
    private @Nullable ReplicaRecord encodedRecord;

    /**
     * @param stream the generation of the replica
     * @param incarnation the queue whose replica it is
     * @param onCorruptMessage called on the queue's executor for each message that cannot be read any more
     */
    ReplicaDisk(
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

    /** Begins the stream of a new replica. */
    void startStream() {
        if (isDurable) {
            journal.append(
                    stream,
                    BEGIN,
                    0,
                    ByteBuffer.allocate(8).putLong(incarnation).flip());
            loop.scheduleDelayedCommit();
        }
    }

    /** The encoded record without the header and body of its message. Not encoded again if it was appended last. Valid until the next record. */
    ByteBuffer encodedHead(ReplicaRecord record) {
        if (encodedRecord != record) {
            encode(record);
        }
        return writer.view();
    }

    /** Otherwise each idle queue would keep the body of its last message in memory. */
    void endOfBatch() {
        encodedRecord = null;
    }

    private int encode(ReplicaRecord record) {
        writer.reset();
        encodedRecord = record;
        return ReplicaRecordCodec.writeHead(writer, record);
    }

    /**
     * The state has failed and is read back from the journal. A timer of the former leadership may still run, and must
     * not write between the records of the next one.
     */
    void close() {
        isClosed = true;
    }

    ReplicaLoop loop() {
        return loop;
    }

    void append(ReplicaRecord record) {
        append(record, true);
    }

    /** @param isUrgent whether a client may wait for the fsync */
    void append(ReplicaRecord record, boolean isUrgent) {
        if (isClosed) {
            return;
        }
        Message message = ReplicaRecordCodec.messageOf(record);
        int metadataBytes = encode(record);
        long position = append(ReplicaRecordCodec.type(record), metadataBytes, message);
        MessageId id = messageId(record);
        if (id != null
                && !state.queue().live().setPosition(id, position)
                && record instanceof ReplicaRecord.Backfilled backfilled) {
            TailEvent.updateBackfilledPosition(
                    state.tail(), backfilled.copy().toEntry(false).withPosition(position));
        }
        if (appendedCount - durableCount == pendingPositions.length) {
            grow();
        }
        pendingPositions[(int) (appendedCount++ & (pendingPositions.length - 1))] = position;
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

    /** The id of the message that the record contains, or null. */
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
        long[] larger = new long[2 * pendingPositions.length];
        for (long i = durableCount; i < appendedCount; i++) {
            larger[(int) (i & (larger.length - 1))] = pendingPositions[(int) (i & (pendingPositions.length - 1))];
        }
        pendingPositions = larger;
    }

    /**
     * Everything below the position is on disk.
     *
     * @return whether records still wait
     */
    boolean onDurable(long position) {
        long previousCount = durableCount;
        while (durableCount < appendedCount
                && pendingPositions[(int) (durableCount & (pendingPositions.length - 1))] < position) {
            durableCount++;
        }
        if (durableCount > previousCount) {
            state.markDurable(durableCount);
        }
        isAwaitingFsync = durableCount < appendedCount;
        return isAwaitingFsync;
    }

    /** Whether records wait for an fsync, and the journal has little else to write before them. */
    boolean isFsyncImminent() {
        return isAwaitingFsync
                && pendingPositions[(int) ((appendedCount - 1) & (pendingPositions.length - 1))]
                                - journal.durablePosition()
                        < SMALL_BACKLOG_BYTES;
    }

    long durableRecordCount() {
        return durableCount;
    }

    boolean isOnDisk(long position) {
        return Journal.isInSegment(position) || position < journal.durablePosition();
    }

    /** Whether the journal has more to write than the disk keeps up with. */
    boolean isCongested() {
        return journal.isCongested();
    }

    void onReleased(LiveMessage entry) {
        if (!isClosed && entry.position() != LiveMessage.NO_POSITION && Journal.isInSegment(entry.position())) {
            journal.discard(stream, entry.position());
        }
    }

    /** Writes a transient message to the journal, so that its body can leave memory. @return its position */
    long pageOut(LiveMessage entry, Message message) {
        int metadataBytes = encode(new ReplicaRecord.Backfilled(MirrorCore.copyOf(entry, message)));
        encodedRecord = null;
        long position = append(PAGED, metadataBytes, message);
        state.queue().live().setPosition(entry.id(), position);
        loop.scheduleCommit();
        return position;
    }

    // ---- reading back

    @Override
    public void read(List<Request> requests, BodyCallback bodyCallback) {
        long[] readPositions = new long[requests.size()];
        for (int i = 0; i < readPositions.length; i++) {
            readPositions[i] = requests.get(i).position();
        }
        @Nullable Message[] results = new Message[readPositions.length];
        Map<Request, String> corruptReads = new LinkedHashMap<>();
        journal.read(stream, readPositions, new ReadCallback() {
            @Override
            public void onRecord(int index, int type, ByteBuffer payload) {
                ReplicaRecord record = ReplicaRecordCodec.decode(payload);
                // The position may belong to another message by now.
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
                    bodyCallback.onRead(Arrays.asList(results));
                });
            }
        });
    }

    /**
     * Reads messages for another replica, from memory or from the journal. The answer lacks the messages
     * that could not be read. It never comes within the call.
     */
    void readCopies(List<LiveMessage> entries, Consumer<List<MessageCopy>> callback) {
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

    /** Logs each damaged message once, although it is read again and again while somebody waits for it. */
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

    // ---- release of storage

    /** Answers at once, also for a long queue: the journal finds and writes the rest on a thread of its own. */
    void reclaim(ReclaimRequest reclaimRequest) {
        // Uncommitted events may be undone, so the messages that they removed must stay readable.
        long[] removedPositions = state.tail().stream()
                .flatMap(event -> event.removed.stream())
                .mapToLong(LiveMessage::position)
                .filter(reclaimRequest::covers)
                .toArray();
        ReplicaCheckpoint checkpoint = ReplicaCheckpoint.of(state);
        reclaimRequest.respond(
                () -> {
                    long[] livePositions = checkpoint.positionsIn(reclaimRequest.from(), reclaimRequest.until());
                    long[] retainedPositions =
                            Arrays.copyOf(livePositions, livePositions.length + removedPositions.length);
                    System.arraycopy(
                            removedPositions, 0, retainedPositions, livePositions.length, removedPositions.length);
                    return retainedPositions;
                },
                sink -> {
                    // Without a checkpoint, the stream has only paged messages. After a restart there is no replica in
                    // it.
                    if (isDurable) {
                        sink.accept(ByteBuffer.allocate(Long.BYTES).putLong(0, incarnation));
                        checkpoint.write(sink);
                    }
                });
    }

    void onRecordsMoved(long[] oldPositions, long[] newPositions, Runnable onDone) {
        Set<Long> unusedPositions = new HashSet<>();
        state.queue().live().relocate(oldPositions, newPositions, unusedPositions::add);
        for (TailEvent event : state.tail()) {
            for (int i = 0; i < event.removed.size(); i++) {
                int index =
                        Arrays.binarySearch(oldPositions, event.removed.get(i).position());
                if (index >= 0) {
                    event.removed.set(i, event.removed.get(i).withPosition(newPositions[index]));
                    unusedPositions.remove(newPositions[index]);
                }
            }
        }
        unusedPositions.forEach(position -> journal.discard(stream, position));
        // The journal answers reads of the old positions before it reuses them.
        onDone.run();
    }

    /** The replica is closed for good. */
    void drop() {
        if (isDurable) {
            journal.drop(stream);
            loop.scheduleCommit();
        }
    }
}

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
    private static final byte[] NONE = new byte[0];
    private static final int START = 4;
    private static final long SOON_BYTES = 2 << 20;

    private final Journal journal;
    private final ReplicaLoop loop;
    private final ReplicaLoop.Listener listener;
    private final ReplicaState state;
    private final long stream;
    private final long incarnation;
    private final boolean isDurable;
    private final Consumer<Request> whenDamaged;
    /** The damaged messages of the last read that found any. */
    private Set<Request> reported = Set.of();
    /** The positions of the records that are not on disk, as a ring. */
    private long[] positions = new long[START];

    private long appended;
    private long durable;
    private boolean isWaiting;
    private boolean isEnded;
    private final RecordWriter writer = new RecordWriter(0);
    /** The record whose encoding is in the writer. */
    private @Nullable ReplicaRecord written;

    /**
     * @param stream the generation of the replica
     * @param incarnation the queue whose replica it is
     * @param whenDamaged called on the queue's executor for each message that cannot be read any more
     */
    ReplicaDisk(
            Journal journal,
            ReplicaLoop loop,
            ReplicaLoop.Listener listener,
            ReplicaState state,
            long stream,
            long incarnation,
            Consumer<Request> whenDamaged) {
        this.whenDamaged = whenDamaged;
        this.journal = journal;
        this.loop = loop;
        this.listener = listener;
        this.state = state;
        this.stream = stream;
        this.incarnation = incarnation;
        this.isDurable = state.isDurable();
    }

    /** Begins the stream of a new replica. */
    void begin() {
        if (isDurable) {
            journal.append(
                    stream,
                    BEGIN,
                    0,
                    ByteBuffer.allocate(8).putLong(incarnation).flip());
            loop.appendedWithoutHurry();
        }
    }

    /** The encoded record without the header and body of its message. Not encoded again if it was appended last. Valid until the next record. */
    ByteBuffer head(ReplicaRecord record) {
        if (written != record) {
            write(record);
        }
        return writer.view();
    }

    /** Otherwise each idle queue would keep the body of its last message in memory. */
    void endOfBatch() {
        written = null;
    }

    private int write(ReplicaRecord record) {
        writer.reset();
        written = record;
        return ReplicaRecordCodec.writeHead(writer, record);
    }

    /**
     * The state has failed and is read back from the journal. A timer of the former leadership may still run, and must
     * not write between the records of the next one.
     */
    void end() {
        isEnded = true;
    }

    ReplicaLoop loop() {
        return loop;
    }

    void append(ReplicaRecord record) {
        append(record, true);
    }

    /** @param isUrgent whether a client may wait for the fsync */
    void append(ReplicaRecord record, boolean isUrgent) {
        if (isEnded) {
            return;
        }
        Message message = ReplicaRecordCodec.tail(record);
        int described = write(record);
        long position = append(ReplicaRecordCodec.type(record), described, message);
        MessageId id = messageId(record);
        if (id != null
                && !state.queue().live().setPosition(id, position)
                && record instanceof ReplicaRecord.Backfilled backfilled) {
            TailEvent.placeKept(state.tail(), backfilled.copy().entry(false).at(position));
        }
        if (appended - durable == positions.length) {
            grow();
        }
        positions[(int) (appended++ & (positions.length - 1))] = position;
        if (isUrgent) {
            loop.appended();
        } else {
            loop.appendedWithoutHurry();
        }
        if (!isWaiting) {
            isWaiting = true;
            loop.await(listener);
        }
    }

    private long append(int type, int described, @Nullable Message message) {
        return message == null
                ? journal.append(stream, type, described, writer.view(), NONE, NONE)
                : journal.append(stream, type, described, writer.view(), message.header(), message.body());
    }

    /** The id of the message that the record contains, or null. */
    private static @Nullable MessageId messageId(ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Queued queued) {
            return ReplicaRecordCodec.tail(record) == null ? null : queued.id();
        } else if (record instanceof ReplicaRecord.Merged merged) {
            return merged.copy().id();
        }
        return record instanceof ReplicaRecord.Backfilled backfilled
                ? backfilled.copy().id()
                : null;
    }

    private void grow() {
        long[] more = new long[2 * positions.length];
        for (long at = durable; at < appended; at++) {
            more[(int) (at & (more.length - 1))] = positions[(int) (at & (positions.length - 1))];
        }
        positions = more;
    }

    /**
     * Everything below the position is on disk.
     *
     * @return whether records still wait
     */
    boolean durable(long position) {
        long before = durable;
        while (durable < appended && positions[(int) (durable & (positions.length - 1))] < position) {
            durable++;
        }
        if (durable > before) {
            state.durable(durable);
        }
        isWaiting = durable < appended;
        return isWaiting;
    }

    /** Whether records wait for an fsync, and the journal has little else to write before them. */
    boolean isSoonDurable() {
        return isWaiting
                && positions[(int) ((appended - 1) & (positions.length - 1))] - journal.durablePosition() < SOON_BYTES;
    }

    long durableRecords() {
        return durable;
    }

    boolean isOnDisk(long position) {
        return Journal.isInSegment(position) || position < journal.durablePosition();
    }

    /** Whether the journal has more to write than the disk keeps up with. */
    boolean isCongested() {
        return journal.isCongested();
    }

    void released(LiveMessage entry) {
        if (!isEnded && entry.position() != LiveMessage.NO_POSITION && Journal.isInSegment(entry.position())) {
            journal.discard(stream, entry.position());
        }
    }

    /** Writes a transient message to the journal, so that its body can leave memory. @return its position */
    long page(LiveMessage entry, Message message) {
        int described = write(new ReplicaRecord.Backfilled(MirrorCore.copy(entry, message)));
        written = null;
        long position = append(PAGED, described, message);
        state.queue().live().setPosition(entry.id(), position);
        loop.appended();
        return position;
    }

    // ---- reading back

    @Override
    public void read(List<Request> requests, BodyCallback completion) {
        long[] wanted = new long[requests.size()];
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = requests.get(i).position();
        }
        @Nullable Message[] found = new Message[wanted.length];
        Map<Request, String> damaged = new LinkedHashMap<>();
        journal.read(stream, wanted, new ReadCallback() {
            @Override
            public void record(int index, int type, ByteBuffer payload) {
                ReplicaRecord record = ReplicaRecordCodec.decode(payload);
                // The position may belong to another message by now.
                if (requests.get(index).id().equals(messageId(record))) {
                    found[index] = ReplicaRecordCodec.tail(record);
                }
            }

            @Override
            public void damaged(int index, String why) {
                damaged.put(requests.get(index), why);
            }

            @Override
            public void finished() {
                loop.executor().execute(() -> {
                    report(damaged);
                    damaged.keySet().forEach(whenDamaged);
                    completion.completed(Arrays.asList(found));
                });
            }
        });
    }

    /**
     * Reads messages for another replica, from memory or from the journal. The answer lacks the messages
     * that could not be read. It never comes within the call.
     */
    void readCopies(List<LiveMessage> wanted, Consumer<List<MessageCopy>> then) {
        List<MessageCopy> copies = new ArrayList<>();
        List<LiveMessage> onDisk = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        for (LiveMessage each : wanted) {
            LiveMessage now = state.queue().live().get(each.id());
            LiveMessage entry = now == null ? each : now;
            if (entry.message() != null) {
                copies.add(MirrorCore.copy(entry, entry.message()));
            } else if (entry.position() != LiveMessage.NO_POSITION) {
                onDisk.add(entry);
                requests.add(new Request(entry.id(), entry.position()));
            }
        }
        if (requests.isEmpty()) {
            loop.executor().execute(() -> then.accept(copies));
            return;
        }
        read(requests, messages -> {
            for (int i = 0; i < onDisk.size(); i++) {
                Message message = messages.get(i);
                if (message != null) {
                    copies.add(MirrorCore.copy(onDisk.get(i), message));
                }
            }
            copies.sort((a, b) -> a.id().compareTo(b.id()));
            then.accept(copies);
        });
    }

    /** Logs each damaged message once, although it is read again and again while somebody waits for it. */
    private void report(Map<Request, String> damaged) {
        damaged.forEach((request, why) -> {
            if (!reported.contains(request)) {
                LOG.error("cannot read message {} of journal stream {}: {}", request.id(), stream, why);
            }
        });
        if (!damaged.isEmpty()) {
            reported = damaged.keySet();
        }
    }

    // ---- release of storage

    /** Answers at once, also for a long queue: the journal finds and writes the rest on a thread of its own. */
    void release(ReclaimRequest release) {
        // Uncommitted events may be undone, so the messages that they removed must stay readable.
        long[] removed = state.tail().stream()
                .flatMap(each -> each.removed.stream())
                .mapToLong(LiveMessage::position)
                .filter(release::covers)
                .toArray();
        ReplicaCheckpoint taken = ReplicaCheckpoint.of(state);
        release.answer(
                () -> {
                    long[] live = taken.positionsIn(release.from(), release.until());
                    long[] kept = Arrays.copyOf(live, live.length + removed.length);
                    System.arraycopy(removed, 0, kept, live.length, removed.length);
                    return kept;
                },
                sink -> {
                    // Without a checkpoint, the stream has only paged messages. After a restart there is no replica in
                    // it.
                    if (isDurable) {
                        sink.accept(ByteBuffer.allocate(Long.BYTES).putLong(0, incarnation));
                        taken.write(sink);
                    }
                });
    }

    void moved(long[] from, long[] to, Runnable done) {
        Set<Long> unused = new HashSet<>();
        state.queue().live().relocate(from, to, unused::add);
        for (TailEvent each : state.tail()) {
            for (int i = 0; i < each.removed.size(); i++) {
                int at = Arrays.binarySearch(from, each.removed.get(i).position());
                if (at >= 0) {
                    each.removed.set(i, each.removed.get(i).at(to[at]));
                    unused.remove(to[at]);
                }
            }
        }
        unused.forEach(position -> journal.discard(stream, position));
        // The journal answers reads of the old positions before it reuses them.
        done.run();
    }

    /** The replica is closed for good. */
    void drop() {
        if (isDurable) {
            journal.drop(stream);
            loop.appended();
        }
    }
}

package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueEventCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a replica's records, for the journal, the stream to mirrors, backfill and recovery. A record does not
 * contain its own length. All numbers are varints unless said otherwise; an id is epoch, index.
 *
 * <pre>
 * record = type(1) …                                  type is the journal's record type, too
 *  1 published            entry event                 entry.id is the event's id
 *  2 queued               id event                    settled
 *  3 purged               id runs event
 *  4 merged               entry id event              entry.id is the message's, id the event's
 *  5 settled elsewhere    id runs
 *  6 freeze               id lossyEpoch
 *  7 thaw                 id
 *  8 resent               id origin id
 *  9 closed               id node boot channel lost(1)
 * 10 transient duplicates id runs
 * 11 dead letters settled id source floor runs        floor is an id
 * 12 move announced       id begun(1) since syncWanted(1) runs
 * 13 copied               entry id event              as merged, from the active cluster
 * 16 truncated            id
 * 17 cut begun            id ends dedupe
 * 18 cut                  id id runs runs
 * 19 backfilled           entry event
 * 20 settled transients   count (origin id resent(1))…
 * 21 committed            id
 * entry  = flags(1) id bodyBytes [priority(1)] [expiresAtMillis] [headerBytes]
 * event  = as {@link QueueEventCodec} writes it; ends with the message's header and body
 * runs   = count, then per run: epoch and index of its first id, epoch and index of its last, each as a difference
 * </pre>
 */
public final class ReplicaRecordCodec {
    static final int PUBLISHED = 1;
    static final int QUEUED = 2;
    static final int PURGED = 3;
    static final int MERGED = 4;
    static final int SETTLED_ELSEWHERE = 5;
    static final int FREEZE = 6;
    static final int THAW = 7;
    static final int RESENT = 8;
    static final int CLOSED = 9;
    static final int TRANSIENT_DUPLICATES = 10;
    static final int DEAD_LETTERS_SETTLED = 11;
    static final int MOVE_ANNOUNCED = 12;
    static final int COPIED = 13;
    static final int TRUNCATED = 16;
    static final int CUT_BEGUN = 17;
    static final int CUT = 18;
    static final int BACKFILLED = 19;
    static final int SETTLED_TRANSIENTS = 20;
    static final int COMMITTED = 21;

    private static final int HAS_PRIORITY = 1 << 3;
    private static final int HAS_DEADLINE = 1 << 4;
    private static final int HAS_LONG_HEADER = 1 << 5;
    private static final int FLAGS_KNOWN = 63;

    private ReplicaRecordCodec() {}

    /** The record's type: the first byte of its encoding. */
    public static int type(ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Queued queued) {
            return queued.event() instanceof QueueEvent.Published ? PUBLISHED : QUEUED;
        } else if (record instanceof ReplicaRecord.Purged) {
            return PURGED;
        } else if (record instanceof ReplicaRecord.Merged merged) {
            return merged.isFromActive() ? COPIED : MERGED;
        } else if (record instanceof ReplicaRecord.SettledElsewhere) {
            return SETTLED_ELSEWHERE;
        } else if (record instanceof ReplicaRecord.Freeze) {
            return FREEZE;
        } else if (record instanceof ReplicaRecord.Thaw) {
            return THAW;
        } else if (record instanceof ReplicaRecord.Resent) {
            return RESENT;
        } else if (record instanceof ReplicaRecord.ChannelClosed) {
            return CLOSED;
        } else if (record instanceof ReplicaRecord.Truncated) {
            return TRUNCATED;
        } else if (record instanceof ReplicaRecord.CutBegun) {
            return CUT_BEGUN;
        } else if (record instanceof ReplicaRecord.Cut) {
            return CUT;
        } else if (record instanceof ReplicaRecord.SettledTransients) {
            return SETTLED_TRANSIENTS;
        } else if (record instanceof ReplicaRecord.Committed) {
            return COMMITTED;
        } else if (record instanceof ReplicaRecord.TransientDuplicates) {
            return TRANSIENT_DUPLICATES;
        } else if (record instanceof ReplicaRecord.DeadLettersSettled) {
            return DEAD_LETTERS_SETTLED;
        } else if (record instanceof ReplicaRecord.MoveAnnounced) {
            return MOVE_ANNOUNCED;
        }
        return BACKFILLED;
    }

    /** The message whose header and body, in this order, end the record; null if there is none. */
    public static @Nullable Message tail(ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published published) {
            return published.message();
        } else if (record instanceof ReplicaRecord.Merged merged) {
            return merged.copy().message();
        } else if (record instanceof ReplicaRecord.Backfilled backfilled) {
            return backfilled.copy().message();
        }
        return null;
    }

    /**
     * Writes the record without the header and body of its message.
     *
     * @return how many of the written bytes {@link #entry} needs to describe the message, from the first one; 0 if
     *     there is no message
     */
    public static int writeHead(RecordWriter out, ReplicaRecord record) {
        int start = out.length();
        out.putByte(type(record));
        if (record instanceof ReplicaRecord.Queued queued) {
            if (queued.event() instanceof QueueEvent.Published published) {
                writeEntry(out, LiveMessage.of(queued.id(), published));
                int described = out.length() - start;
                QueueEventCodec.writeHead(out, published);
                return described;
            }
            out.putId(queued.id());
            QueueEventCodec.writeHead(out, queued.event());
        } else if (record instanceof ReplicaRecord.Merged merged) {
            writeEntry(out, merged.copy().entry(true));
            int described = out.length() - start;
            out.putId(merged.id());
            QueueEventCodec.writeHead(out, event(merged.copy()));
            return described;
        } else if (record instanceof ReplicaRecord.Backfilled backfilled) {
            writeEntry(out, backfilled.copy().entry(false));
            int described = out.length() - start;
            QueueEventCodec.writeHead(out, event(backfilled.copy()));
            return described;
        } else {
            writeRest(out, record);
        }
        return 0;
    }

    private static void writeRest(RecordWriter out, ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Purged purged) {
            out.putId(purged.id());
            out.putRuns(purged.kept());
            QueueEventCodec.writeHead(out, purged.event());
        } else if (record instanceof ReplicaRecord.SettledElsewhere settled) {
            out.putId(settled.id());
            out.putRuns(settled.ids());
        } else if (record instanceof ReplicaRecord.Freeze freeze) {
            out.putId(freeze.id());
            out.putVar(freeze.lossyEpoch());
        } else if (record instanceof ReplicaRecord.Thaw thaw) {
            out.putId(thaw.id());
        } else if (record instanceof ReplicaRecord.Resent resent) {
            out.putId(resent.id());
            DedupeTables.writeOrigin(out, resent.origin());
            out.putId(resent.held());
        } else if (record instanceof ReplicaRecord.ChannelClosed closed) {
            out.putId(closed.id());
            out.putVar(closed.channel().node());
            out.putVar(closed.channel().boot());
            out.putVar(closed.channel().channel());
            out.putByte(closed.isLost() ? 1 : 0);
        } else if (record instanceof ReplicaRecord.Truncated truncated) {
            out.putId(truncated.point());
        } else if (record instanceof ReplicaRecord.Committed committed) {
            out.putId(committed.point());
        } else if (record instanceof ReplicaRecord.CutBegun cut) {
            out.putId(cut.end());
            cut.ends().write(out);
            cut.dedupe().write(out);
        } else if (record instanceof ReplicaRecord.Cut cut) {
            out.putId(cut.from());
            out.putId(cut.to());
            out.putRuns(cut.drop());
            out.putRuns(cut.known());
        } else if (record instanceof ReplicaRecord.SettledTransients settled) {
            out.putVar(settled.publishes().size());
            for (ReplicaRecord.SettledTransients.Publish each : settled.publishes()) {
                DedupeTables.writeOrigin(out, each.origin());
                out.putId(each.id());
                out.putByte(each.isResent() ? 1 : 0);
            }
        } else if (record instanceof ReplicaRecord.TransientDuplicates duplicates) {
            out.putId(duplicates.id());
            out.putRuns(duplicates.ids());
        } else if (record instanceof ReplicaRecord.DeadLettersSettled settled) {
            out.putId(settled.id());
            out.putVar(settled.source());
            out.putId(settled.floor());
            out.putRuns(settled.deadLetters());
        } else if (record instanceof ReplicaRecord.MoveAnnounced move) {
            out.putId(move.id());
            out.putByte(move.isBegun() ? 1 : 0);
            out.putVar(move.since());
            out.putByte(move.isSyncWanted() ? 1 : 0);
            out.putRuns(move.delivered());
        }
    }

    /** Writes the whole record. */
    static void write(RecordWriter out, ReplicaRecord record) {
        writeHead(out, record);
        Message message = tail(record);
        if (message != null) {
            out.putRaw(message.header(), 0, message.header().length);
            out.putRaw(message.body(), 0, message.body().length);
        }
    }

    /** The whole record. */
    public static byte[] encode(ReplicaRecord record) {
        RecordWriter out = new RecordWriter(128);
        write(out, record);
        return out.toByteArray();
    }

    /** Reads one record. @throws CodecException when the bytes are not one */
    public static ReplicaRecord decode(ByteBuffer source) {
        if (source.hasArray()) {
            // A large record. One more copy may be too much for a heap that was lowered since it was written.
            RecordReader in =
                    new RecordReader(source.array(), source.arrayOffset() + source.position(), source.remaining());
            source.position(source.limit());
            return decode(in);
        }
        byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        return decode(new RecordReader(bytes));
    }

    /** Reads one record that takes all bytes of the reader. */
    static ReplicaRecord decode(RecordReader in) {
        int type = in.getByte();
        ReplicaRecord record;
        switch (type) {
            case PUBLISHED -> {
                LiveMessage entry = readEntry(in);
                record = new ReplicaRecord.Queued(entry.id(), published(in));
            }
            case MERGED, COPIED -> {
                LiveMessage entry = readEntry(in);
                MessageId id = in.getId();
                record = new ReplicaRecord.Merged(id, copy(entry, published(in)), type == COPIED);
            }
            case BACKFILLED -> {
                LiveMessage entry = readEntry(in);
                record = new ReplicaRecord.Backfilled(copy(entry, published(in)));
            }
            case QUEUED -> {
                MessageId id = in.getId();
                if (!(QueueEventCodec.decode(in) instanceof QueueEvent.Settled settled)) {
                    throw new CodecException("not a settle");
                }
                record = new ReplicaRecord.Queued(id, settled);
            }
            case PURGED -> {
                MessageId id = in.getId();
                IdRangeSet kept = in.getRuns();
                if (!(QueueEventCodec.decode(in) instanceof QueueEvent.Purged purged)) {
                    throw new CodecException("not a purge");
                }
                record = new ReplicaRecord.Purged(id, purged, kept);
            }
            default -> record = decodeRest(type, in);
        }
        in.expectEnd();
        return record;
    }

    private static ReplicaRecord decodeRest(int type, RecordReader in) {
        return switch (type) {
            case SETTLED_ELSEWHERE -> new ReplicaRecord.SettledElsewhere(in.getId(), in.getRuns());
            case FREEZE -> new ReplicaRecord.Freeze(in.getId(), in.getVar());
            case THAW -> new ReplicaRecord.Thaw(in.getId());
            case RESENT -> new ReplicaRecord.Resent(in.getId(), DedupeTables.readOrigin(in), in.getId());
            case CLOSED ->
                new ReplicaRecord.ChannelClosed(
                        in.getId(), new ChannelKey(in.getInt(), in.getVar(), in.getVar()), in.getFlag());
            case TRUNCATED -> new ReplicaRecord.Truncated(in.getId());
            case CUT_BEGUN -> new ReplicaRecord.CutBegun(in.getId(), EpochEndIndexes.read(in), DedupeTables.read(in));
            case CUT -> new ReplicaRecord.Cut(in.getId(), in.getId(), in.getRuns(), in.getRuns());
            case SETTLED_TRANSIENTS -> readSettledTransients(in);
            case COMMITTED -> new ReplicaRecord.Committed(in.getId());
            case TRANSIENT_DUPLICATES -> new ReplicaRecord.TransientDuplicates(in.getId(), in.getRuns());
            case DEAD_LETTERS_SETTLED ->
                new ReplicaRecord.DeadLettersSettled(in.getId(), in.getVar(), in.getId(), in.getRuns());
            case MOVE_ANNOUNCED ->
                new ReplicaRecord.MoveAnnounced(in.getId(), in.getFlag(), in.getVar(), in.getFlag(), in.getRuns());
            default -> throw CodecException.unknown("record of type", type);
        };
    }

    private static ReplicaRecord.SettledTransients readSettledTransients(RecordReader in) {
        int count = in.getCount();
        List<ReplicaRecord.SettledTransients.Publish> publishes = new ArrayList<>(count);
        for (int at = 0; at < count; at++) {
            publishes.add(
                    new ReplicaRecord.SettledTransients.Publish(DedupeTables.readOrigin(in), in.getId(), in.getFlag()));
        }
        return new ReplicaRecord.SettledTransients(publishes);
    }

    private static QueueEvent.Published published(RecordReader in) {
        if (QueueEventCodec.decode(in) instanceof QueueEvent.Published published) {
            return published;
        }
        throw new CodecException("not a publish");
    }

    private static QueueEvent.Published event(MessageCopy copy) {
        return new QueueEvent.Published(
                copy.message(), copy.origin(), 0, copy.isRedelivered(), copy.priority(), copy.expiresAtMillis());
    }

    private static MessageCopy copy(LiveMessage entry, QueueEvent.Published event) {
        PublishId origin = event.origin();
        return new MessageCopy(
                entry.id(),
                event.message().withOrigin(origin),
                origin,
                event.isResent(),
                event.priority(),
                event.expiresAtMillis());
    }

    /** The message that the record brings, for another replica; null if it brings none. */
    public static @Nullable MessageCopy copyOf(ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published event) {
            return new MessageCopy(
                    queued.id(),
                    event.message(),
                    event.origin(),
                    event.isResent(),
                    event.priority(),
                    event.expiresAtMillis());
        } else if (record instanceof ReplicaRecord.Merged merged) {
            return merged.copy();
        } else if (record instanceof ReplicaRecord.Backfilled backfilled) {
            return backfilled.copy();
        }
        return null;
    }

    public static void writeCopy(RecordWriter out, MessageCopy copy) {
        RecordWriter part = new RecordWriter(64 + copy.message().memoryBytes());
        write(part, new ReplicaRecord.Backfilled(copy));
        out.putVar(part.length());
        out.putBuffer(part.view());
    }

    public static MessageCopy readCopy(RecordReader in) {
        if (decode(in.part(in.getInt())) instanceof ReplicaRecord.Backfilled backfilled) {
            return backfilled.copy();
        }
        throw new CodecException("not a copy of a message");
    }

    static void writeEntry(RecordWriter out, LiveMessage entry) {
        boolean hasDeadline = entry.expiresAtMillis() != LiveMessage.NEVER;
        out.putByte((entry.isPersistent() ? LiveMessage.PERSISTENT : 0)
                | (entry.isRedelivered() ? LiveMessage.REDELIVERED : 0)
                | (entry.hasOrigin() ? LiveMessage.HAS_ORIGIN : 0)
                | (entry.priority() != 0 ? HAS_PRIORITY : 0)
                | (hasDeadline ? HAS_DEADLINE : 0)
                | (entry.headerBytes() != 0 ? HAS_LONG_HEADER : 0));
        out.putId(entry.id());
        out.putVar(entry.bodyBytes());
        if (entry.priority() != 0) {
            out.putByte(entry.priority());
        }
        if (hasDeadline) {
            out.putVar(entry.expiresAtMillis());
        }
        if (entry.headerBytes() != 0) {
            out.putVar(entry.headerBytes());
        }
    }

    static LiveMessage readEntry(RecordReader in) {
        int flags = in.getByte();
        if ((flags & ~FLAGS_KNOWN) != 0) {
            throw CodecException.unknown("unknown flags", flags);
        }
        MessageId id = in.getId();
        int bodyBytes = in.getInt();
        int priority = (flags & HAS_PRIORITY) != 0 ? in.getByte() : 0;
        long deadline = (flags & HAS_DEADLINE) != 0 ? in.getVar() : LiveMessage.NEVER;
        int headerBytes = (flags & HAS_LONG_HEADER) != 0 ? in.getInt() : 0;
        int kept = flags & ~(HAS_PRIORITY | HAS_DEADLINE | HAS_LONG_HEADER);
        return new LiveMessage(id, LiveMessage.NO_POSITION, bodyBytes, headerBytes, kept, priority, deadline, null);
    }

    /**
     * Reads the bytes that {@link #writeHead} counted: type and entry. The header and body of the message stay in the
     * journal.
     */
    public static LiveMessage entry(ByteBuffer described) {
        byte[] bytes = new byte[described.remaining()];
        described.get(bytes);
        RecordReader in = new RecordReader(bytes);
        int type = in.getByte();
        if (type != PUBLISHED && type != MERGED && type != COPIED && type != BACKFILLED) {
            throw new CodecException("no message in a record of type " + type);
        }
        LiveMessage entry = readEntry(in);
        in.expectEnd();
        return entry;
    }
}

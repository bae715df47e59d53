package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueEventCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a replica's records for the journal, the stream to the mirrors, backfill and recovery. A record does not
 * contain its own length. All numbers are varints unless noted otherwise, and an id is an epoch followed by an index.
 *
 * <pre>
 * record = type(1) …                                  type is the journal's record type, too
 *  1 published            entry event                 entry.id is the event's id
 *  2 queued               id event                    any but published and purged
 *  3 purged               id runs event
 *  4 merged               entry id event              entry.id is the message's, id the event's
 *  5 settled elsewhere    id runs
 *  6 freeze               id lossyEpoch
 *  7 thaw                 id
 *  8 resent               id origin id
 *  9 closed               id node boot channel lost(1)
 * 10 transient duplicates id runs
 * 11 dead letters settled id source floor runs        floor is an id
 * 12 move announced       id isStart(1) plannedSinceEpoch isSyncRequested(1) runs
 * 13 copied               entry id event              as merged, from the active cluster
 * 16 truncated            id
 * 17 cut begun            id ends dedupe
 * 18 cut                  id id runs runs
 * 19 backfilled           entry event
 * 20 settled transients   count (origin id resent(1))…
 * 21 committed            id
 * 22 cut begun            id ends dedupe auxiliary    as 17, if there is an {@link AuxiliaryState}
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
    static final int CUT_BEGUN_V2 = 22;

    private static final int HAS_PRIORITY = 1 << 3;
    private static final int HAS_DEADLINE = 1 << 4;
    private static final int HAS_LONG_HEADER = 1 << 5;
    private static final int VALID_FLAGS_MASK = 63;

    private ReplicaRecordCodec() {}

    /** Returns the record's type, which is the first byte of its encoding. */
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
        } else if (record instanceof ReplicaRecord.CutBegun cut) {
            return cut.auxiliary().isEmpty() ? CUT_BEGUN : CUT_BEGUN_V2;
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

    /** Returns the message whose header and body form the end of the encoded record, or null if there is none. */
    public static @Nullable Message messageOf(ReplicaRecord record) {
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
     * Writes the record without the header and body of its message. Returns the length of the prefix that
     * {@link #decodeEntry} needs, or 0 if there is no message.
     */
    public static int writeHead(RecordWriter out, ReplicaRecord record) {
        int start = out.length();
        out.putByte(type(record));
        if (record instanceof ReplicaRecord.Queued queued) {
            if (queued.event() instanceof QueueEvent.Published published) {
                writeEntry(out, LiveMessage.of(queued.id(), published));
                int metadataBytes = out.length() - start;
                QueueEventCodec.writePrefix(out, published);
                return metadataBytes;
            }
            out.putId(queued.id());
            QueueEventCodec.writePrefix(out, queued.event());
        } else if (record instanceof ReplicaRecord.Merged merged) {
            writeEntry(out, merged.copy().toEntry(true));
            int metadataBytes = out.length() - start;
            out.putId(merged.id());
            QueueEventCodec.writePrefix(out, toPublished(merged.copy()));
            return metadataBytes;
        } else if (record instanceof ReplicaRecord.Backfilled backfilled) {
            writeEntry(out, backfilled.copy().toEntry(false));
            int metadataBytes = out.length() - start;
            QueueEventCodec.writePrefix(out, toPublished(backfilled.copy()));
            return metadataBytes;
        } else {
            writeOtherRecord(out, record);
        }
        return 0;
    }

    private static void writeOtherRecord(RecordWriter out, ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Purged purged) {
            out.putId(purged.id());
            out.putRanges(purged.excludedIds());
            QueueEventCodec.writePrefix(out, purged.event());
        } else if (record instanceof ReplicaRecord.SettledElsewhere settled) {
            out.putId(settled.id());
            out.putRanges(settled.ids());
        } else if (record instanceof ReplicaRecord.Freeze freeze) {
            out.putId(freeze.id());
            out.putVarint(freeze.lossyEpoch());
        } else if (record instanceof ReplicaRecord.Thaw thaw) {
            out.putId(thaw.id());
        } else if (record instanceof ReplicaRecord.Resent resent) {
            out.putId(resent.id());
            DedupeTables.writePublishId(out, resent.publishId());
            out.putId(resent.acceptedId());
        } else if (record instanceof ReplicaRecord.ChannelClosed closed) {
            out.putId(closed.id());
            out.putVarint(closed.channel().node());
            out.putVarint(closed.channel().boot());
            out.putVarint(closed.channel().channel());
            out.putByte(closed.isLost() ? 1 : 0);
        } else if (record instanceof ReplicaRecord.Truncated truncated) {
            out.putId(truncated.lastEvent());
        } else if (record instanceof ReplicaRecord.Committed committed) {
            out.putId(committed.lastEvent());
        } else if (record instanceof ReplicaRecord.CutBegun cut) {
            writeCutBegun(out, cut);
        } else if (record instanceof ReplicaRecord.Cut cut) {
            out.putId(cut.from());
            out.putId(cut.to());
            out.putRanges(cut.idsToDrop());
            out.putRanges(cut.known());
        } else if (record instanceof ReplicaRecord.SettledTransients settled) {
            out.putVarint(settled.publishes().size());
            for (ReplicaRecord.SettledTransients.Publish publish : settled.publishes()) {
                DedupeTables.writePublishId(out, publish.publishId());
                out.putId(publish.id());
                out.putByte(publish.isResent() ? 1 : 0);
            }
        } else if (record instanceof ReplicaRecord.TransientDuplicates duplicates) {
            out.putId(duplicates.id());
            out.putRanges(duplicates.ids());
        } else if (record instanceof ReplicaRecord.DeadLettersSettled settled) {
            out.putId(settled.id());
            out.putVarint(settled.source());
            out.putId(settled.floor());
            out.putRanges(settled.deadLetters());
        } else if (record instanceof ReplicaRecord.MoveAnnounced move) {
            out.putId(move.id());
            out.putByte(move.isStart() ? 1 : 0);
            out.putVarint(move.plannedSinceEpoch());
            out.putByte(move.isSyncRequested() ? 1 : 0);
            out.putRanges(move.delivered());
        }
    }

    private static void writeCutBegun(RecordWriter out, ReplicaRecord.CutBegun cut) {
        out.putId(cut.end());
        cut.epochEnds().write(out);
        cut.dedupeTables().write(out);
        if (!cut.auxiliary().isEmpty()) {
            cut.auxiliary().write(out);
        }
    }

    /** Writes the complete record, including its message. */
    static void write(RecordWriter out, ReplicaRecord record) {
        writeHead(out, record);
        Message message = messageOf(record);
        if (message != null) {
            out.putRaw(message.header(), 0, message.header().length);
            out.putRaw(message.body(), 0, message.body().length);
        }
    }

    public static byte[] encode(ReplicaRecord record) {
        RecordWriter out = new RecordWriter(128);
        write(out, record);
        return out.toByteArray();
    }

    /** Decodes one record. Throws {@link CodecException} if the bytes are invalid. */
    public static ReplicaRecord decode(ByteBuffer buffer) {
        if (buffer.hasArray()) {
            // Decode in place, since copying a large record could cause an OutOfMemoryError if -Xmx was lowered.
            RecordReader in = RecordReader.of(buffer);
            buffer.position(buffer.limit());
            return decode(in);
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return decode(new RecordReader(bytes));
    }

    /** Decodes one record, which must consume all of the reader's bytes. */
    static ReplicaRecord decode(RecordReader in) {
        int type = in.getByte();
        ReplicaRecord record;
        switch (type) {
            case PUBLISHED -> {
                LiveMessage entry = readEntry(in);
                record = new ReplicaRecord.Queued(entry.id(), readPublished(in));
            }
            case MERGED, COPIED -> {
                LiveMessage entry = readEntry(in);
                MessageId id = in.getId();
                record = new ReplicaRecord.Merged(id, toMessageCopy(entry, readPublished(in)), type == COPIED);
            }
            case BACKFILLED -> {
                LiveMessage entry = readEntry(in);
                record = new ReplicaRecord.Backfilled(toMessageCopy(entry, readPublished(in)));
            }
            case QUEUED -> {
                MessageId id = in.getId();
                QueueEvent event = QueueEventCodec.decode(in);
                if (event instanceof QueueEvent.Published || event instanceof QueueEvent.Purged) {
                    throw new CodecException("a publish or purge in a record of type " + type);
                }
                record = new ReplicaRecord.Queued(id, event);
            }
            case PURGED -> {
                MessageId id = in.getId();
                IdRangeSet excludedIds = in.getRanges();
                if (!(QueueEventCodec.decode(in) instanceof QueueEvent.Purged purged)) {
                    throw new CodecException("not a purge");
                }
                record = new ReplicaRecord.Purged(id, purged, excludedIds);
            }
            default -> record = decodeOtherRecord(type, in);
        }
        in.expectEnd();
        return record;
    }

    private static ReplicaRecord decodeOtherRecord(int type, RecordReader in) {
        return switch (type) {
            case SETTLED_ELSEWHERE -> new ReplicaRecord.SettledElsewhere(in.getId(), in.getRanges());
            case FREEZE -> new ReplicaRecord.Freeze(in.getId(), in.getVarint());
            case THAW -> new ReplicaRecord.Thaw(in.getId());
            case RESENT -> new ReplicaRecord.Resent(in.getId(), DedupeTables.readPublishId(in), in.getId());
            case CLOSED ->
                new ReplicaRecord.ChannelClosed(
                        in.getId(), new ChannelKey(in.getInt(), in.getVarint(), in.getVarint()), in.getFlag());
            case TRUNCATED -> new ReplicaRecord.Truncated(in.getId());
            case CUT_BEGUN, CUT_BEGUN_V2 ->
                new ReplicaRecord.CutBegun(
                        in.getId(),
                        EpochEndIndexes.read(in),
                        DedupeTables.read(in),
                        type == CUT_BEGUN ? new AuxiliaryState() : AuxiliaryState.read(in));
            case CUT -> new ReplicaRecord.Cut(in.getId(), in.getId(), in.getRanges(), in.getRanges());
            case SETTLED_TRANSIENTS -> readSettledTransients(in);
            case COMMITTED -> new ReplicaRecord.Committed(in.getId());
            case TRANSIENT_DUPLICATES -> new ReplicaRecord.TransientDuplicates(in.getId(), in.getRanges());
            case DEAD_LETTERS_SETTLED ->
                new ReplicaRecord.DeadLettersSettled(in.getId(), in.getVarint(), in.getId(), in.getRanges());
            case MOVE_ANNOUNCED ->
                new ReplicaRecord.MoveAnnounced(in.getId(), in.getFlag(), in.getVarint(), in.getFlag(), in.getRanges());
            default -> throw CodecException.unknown("record of type", type);
        };
    }

    private static ReplicaRecord.SettledTransients readSettledTransients(RecordReader in) {
        int count = in.getCount();
        List<ReplicaRecord.SettledTransients.Publish> publishes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            publishes.add(new ReplicaRecord.SettledTransients.Publish(
                    DedupeTables.readPublishId(in), in.getId(), in.getFlag()));
        }
        return new ReplicaRecord.SettledTransients(publishes);
    }

    private static QueueEvent.Published readPublished(RecordReader in) {
        if (QueueEventCodec.decode(in) instanceof QueueEvent.Published published) {
            return published;
        }
        throw new CodecException("not a publish");
    }

    private static QueueEvent.Published toPublished(MessageCopy copy) {
        return new QueueEvent.Published(
                copy.message(), copy.publishId(), 0, copy.isRedelivered(), copy.priority(), copy.expiresAtMillis());
    }

    private static MessageCopy toMessageCopy(LiveMessage entry, QueueEvent.Published event) {
        PublishId publishId = event.origin();
        return new MessageCopy(
                entry.id(),
                event.message().withPublishId(publishId),
                publishId,
                event.isResent(),
                event.priority(),
                event.expiresAtMillis());
    }

    /** Returns the record's message in a form that can be sent to another replica, or null if it has none. */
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
        RecordWriter recordWriter = new RecordWriter(64 + copy.message().memoryBytes());
        write(recordWriter, new ReplicaRecord.Backfilled(copy));
        out.putVarint(recordWriter.length());
        out.putBuffer(recordWriter.view());
    }

    public static MessageCopy readCopy(RecordReader in) {
        if (decode(in.slice(in.getInt())) instanceof ReplicaRecord.Backfilled backfilled) {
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
        out.putVarint(entry.bodyBytes());
        if (entry.priority() != 0) {
            out.putByte(entry.priority());
        }
        if (hasDeadline) {
            out.putVarint(entry.expiresAtMillis());
        }
        if (entry.headerBytes() != 0) {
            out.putVarint(entry.headerBytes());
        }
    }

    static LiveMessage readEntry(RecordReader in) {
        int flags = in.getByte();
        if ((flags & ~VALID_FLAGS_MASK) != 0) {
            throw CodecException.unknown("unknown flags", flags);
        }
        MessageId id = in.getId();
        int bodyBytes = in.getInt();
        int priority = (flags & HAS_PRIORITY) != 0 ? in.getByte() : 0;
        long deadline = (flags & HAS_DEADLINE) != 0 ? in.getVarint() : LiveMessage.NEVER;
        int headerBytes = (flags & HAS_LONG_HEADER) != 0 ? in.getInt() : 0;
        int liveFlags = flags & ~(HAS_PRIORITY | HAS_DEADLINE | HAS_LONG_HEADER);
        return new LiveMessage(
                id, LiveMessage.NO_POSITION, bodyBytes, headerBytes, liveFlags, priority, deadline, null);
    }

    /** Decodes a message's index entry from the start of its record. {@link #writeHead} returns that part's length. */
    public static LiveMessage decodeEntry(ByteBuffer metadata) {
        byte[] bytes = new byte[metadata.remaining()];
        metadata.get(bytes);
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

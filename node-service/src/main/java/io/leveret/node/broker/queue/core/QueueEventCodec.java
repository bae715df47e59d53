package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueStateCodec;
import io.leveret.node.broker.queue.core.QueueEvent.Published;
import io.leveret.node.broker.queue.core.QueueEvent.Purged;
import io.leveret.node.broker.queue.core.QueueEvent.Reason;
import io.leveret.node.broker.queue.core.QueueEvent.Settled;

/**
 * Encodes the events of a queue, for the journal and for replication. Each event starts with a small prefix. In a
 * Published event, the message's header and body follow it, so that those arrays can be written without copying. The
 * length of an event is stored separately.
 *
 * <pre>
 * event     = version and type (1 byte: the version, now 1, in the upper half), then by type:
 * type 1    = Published: flags(1) [priority(1)] [expiresAtMillis(8)] [origin] [key] [time] exchange routingKey
 *             headerLength(varint) bodyLength(varint) header body
 * flags     = 1 persistent, 2 resent, 4 has an origin, 8 has a priority, 16 has a deadline, 32 has a key,
 *             64 has an accept time
 * origin    = node boot channel number floor (varints)
 * key       = digest(16) expiresAtMillis windowSize (varints)
 * time      = millis oldestEpoch oldestIndex (varints)
 * exchange, routingKey = length(1) bytes
 * type 2    = Settled: reason(1) runs
 * type 3    = Purged: runs
 * type 4    = Requeued: runs count(varint)
 * type 5    = Reserved: epoch index sinceEpoch (varints)
 * type 6    = Unreserved
 * type 7    = KeyAdded: epoch index (varints) key
 * type 8    = KeysTrimmed: windowSize(varint)
 * type 9    = Requeued with a due time: runs count dueAtMillis (varints)
 * runs      = count(varint), then for each run of consecutive ids: epoch (zigzag varint, difference to the last run)
 *             first index (varint) length − 1 (varint)
 * </pre>
 */
public final class QueueEventCodec {
    private static final int VERSION = 1;
    private static final int PUBLISHED = 1;
    private static final int SETTLED = 2;
    private static final int PURGED = 3;
    private static final int REQUEUED = 4;
    private static final int RESERVED = 5;
    private static final int UNRESERVED = 6;
    private static final int KEY_ADDED = 7;
    private static final int KEYS_TRIMMED = 8;
    private static final int REQUEUED_UNTIL = 9;

    private static final int PERSISTENT = 1;
    private static final int RESENT = 2;
    private static final int HAS_ORIGIN = 4;
    private static final int HAS_PRIORITY = 8;
    private static final int HAS_DEADLINE = 16;
    private static final int HAS_KEY = 32;
    private static final int HAS_ACCEPT_TIME = 64;
    private static final int KNOWN_FLAGS = 127;

    private static final Reason[] REASONS = Reason.values();

    private QueueEventCodec() {}

    /** Writes the prefix of an event, which is everything except its message's header and body. */
    public static void writePrefix(RecordWriter out, QueueEvent event) {
        if (event instanceof Published published) {
            putPublished(out, published);
        } else if (event instanceof Settled settled) {
            out.putByte(VERSION << 4 | SETTLED);
            out.putByte(settled.reason().ordinal());
            putRanges(out, settled.ids());
        } else if (event instanceof Purged purged) {
            out.putByte(VERSION << 4 | PURGED);
            putRanges(out, purged.ids());
        } else if (event instanceof QueueEvent.Requeued requeued) {
            putRequeued(out, requeued.ids(), requeued.state());
        } else if (event instanceof QueueEvent.Reserved reserved) {
            out.putByte(VERSION << 4 | RESERVED);
            out.putId(reserved.upTo());
            out.putVarint(reserved.sinceEpoch());
        } else if (event instanceof QueueEvent.Unreserved) {
            out.putByte(VERSION << 4 | UNRESERVED);
        } else if (event instanceof QueueEvent.KeyAdded added) {
            out.putByte(VERSION << 4 | KEY_ADDED);
            out.putId(added.messageId());
            added.key().write(out);
        } else if (event instanceof QueueEvent.KeysTrimmed trimmed) {
            out.putByte(VERSION << 4 | KEYS_TRIMMED);
            out.putVarint(trimmed.windowSize());
        }
    }

    private static void putRequeued(RecordWriter out, IdRangeSet ids, RequeueState state) {
        long time = RequeueStateCodec.encodeTime(state);
        boolean hasDueTime = time != RequeueState.NOT_DELAYED;
        out.putByte(VERSION << 4 | (hasDueTime ? REQUEUED_UNTIL : REQUEUED));
        putRanges(out, ids);
        out.putVarint(state.count());
        if (hasDueTime) {
            out.putVarint(time);
        }
    }

    private static void putPublished(RecordWriter out, Published event) {
        Message message = event.message();
        PublishId publishId = event.origin();
        int flags = (message.isPersistent() ? PERSISTENT : 0)
                | (event.isResent() ? RESENT : 0)
                | (publishId != null ? HAS_ORIGIN : 0)
                | (event.priority() != 0 ? HAS_PRIORITY : 0)
                | (event.expiresAtMillis() != LiveMessage.NEVER ? HAS_DEADLINE : 0)
                | (event.key() != null ? HAS_KEY : 0)
                | (event.acceptTime() != null ? HAS_ACCEPT_TIME : 0);
        out.putByte(VERSION << 4 | PUBLISHED);
        out.putByte(flags);
        if (event.priority() != 0) {
            out.putByte(event.priority());
        }
        if (event.expiresAtMillis() != LiveMessage.NEVER) {
            out.putFixedLong(event.expiresAtMillis());
        }
        if (publishId != null) {
            out.putVarint(publishId.node());
            out.putVarint(publishId.boot());
            out.putVarint(publishId.channel());
            out.putVarint(publishId.number());
            out.putVarint(event.floor());
        }
        if (event.key() != null) {
            event.key().write(out);
        }
        if (event.acceptTime() != null) {
            out.putVarint(event.acceptTime().millis());
            out.putId(event.acceptTime().oldestId());
        }
        out.putShortText(message.exchange());
        out.putShortText(message.routingKey());
        out.putVarint(message.header().length);
        out.putVarint(message.body().length);
    }

    /**
     * Decodes the rest of the reader as one event, or throws {@link CodecException}. The message of a Published event
     * carries the event's publish id.
     */
    public static QueueEvent decode(RecordReader in) {
        int versionAndType = in.getByte();
        if (versionAndType >>> 4 != VERSION) {
            throw CodecException.unknown("event of version", versionAndType >>> 4);
        }
        QueueEvent event = switch (versionAndType & 15) {
            case PUBLISHED -> getPublished(in);
            case SETTLED -> getSettled(in);
            case PURGED -> new Purged(getRanges(in));
            case REQUEUED ->
                new QueueEvent.Requeued(getRanges(in), new RequeueState(in.getVarint(), RequeueState.NOT_DELAYED));
            case REQUEUED_UNTIL ->
                new QueueEvent.Requeued(getRanges(in), RequeueStateCodec.decode(in.getVarint(), in.getVarint()));
            case RESERVED -> new QueueEvent.Reserved(in.getId(), in.getVarint());
            case UNRESERVED -> new QueueEvent.Unreserved();
            case KEY_ADDED -> new QueueEvent.KeyAdded(in.getId(), MessageKey.read(in));
            case KEYS_TRIMMED -> new QueueEvent.KeysTrimmed(in.getInt());
            default -> throw CodecException.unknown("event of type", versionAndType & 15);
        };
        in.expectEnd();
        return event;
    }

    private static Settled getSettled(RecordReader in) {
        int reason = in.getByte();
        if (reason >= REASONS.length) {
            throw CodecException.unknown("unknown reason", reason);
        }
        return new Settled(getRanges(in), REASONS[reason]);
    }

    private static Published getPublished(RecordReader in) {
        int flags = in.getByte();
        if ((flags & ~KNOWN_FLAGS) != 0) {
            throw CodecException.unknown("unknown flags", flags);
        }
        int priority = (flags & HAS_PRIORITY) != 0 ? in.getByte() : 0;
        long deadline = LiveMessage.NEVER;
        if ((flags & HAS_DEADLINE) != 0) {

            deadline = in.getFixedLong();
        }
        PublishId publishId = null;
        long floor = 0;
        if ((flags & HAS_ORIGIN) != 0) {
            publishId = new PublishId(in.getInt(), in.getVarint(), in.getVarint(), in.getVarint());
            floor = in.getVarint();
        }
        MessageKey key = (flags & HAS_KEY) != 0 ? MessageKey.read(in) : null;
        AcceptTime time = (flags & HAS_ACCEPT_TIME) != 0 ? new AcceptTime(in.getVarint(), in.getId()) : null;
        String exchange = in.getShortText();
        String routingKey = in.getShortText();
        int headerLength = in.getInt();
        int bodyLength = in.getInt();
        byte[] header = in.getRaw(headerLength);
        byte[] body = in.getRaw(bodyLength);
        Message message = new Message(exchange, routingKey, header, body, (flags & PERSISTENT) != 0);
        return new Published(
                message.withPublishId(publishId),
                publishId,
                floor,
                (flags & RESENT) != 0,
                priority,
                deadline,
                key,
                time);
    }

    private static void putRanges(RecordWriter out, IdRangeSet ids) {
        out.putVarint(ids.rangeCount());
        long epoch = 0;
        for (int range = 0; range < ids.rangeCount(); range++) {
            long epochDelta = ids.epoch(range) - epoch;
            out.putVarint(epochDelta << 1 ^ epochDelta >> 63);
            out.putVarint(ids.firstIndex(range));
            out.putVarint(ids.lastIndex(range) - ids.firstIndex(range));
            epoch = ids.epoch(range);
        }
    }

    private static IdRangeSet getRanges(RecordReader in) {
        int count = in.getCount();
        IdRangeSetBuilder builder = new IdRangeSetBuilder();
        long epoch = 0;
        for (int range = 0; range < count; range++) {
            long zigzag = in.getVarint();
            epoch += zigzag >>> 1 ^ -(zigzag & 1);
            long first = in.getVarint();
            long extraIds = in.getVarint();
            if (first < 0 || extraIds < 0 || first + extraIds < first) {
                throw new CodecException("a run that ends before it starts");
            }
            builder.add(epoch, first, first + extraIds);
        }
        return builder.build();
    }
}

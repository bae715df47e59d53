package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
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
 * type 1    = Published: flags(1) [priority(1)] [expiresAtMillis(8)] [origin] exchange routingKey
 *             headerLength(varint) bodyLength(varint) header body
 * flags     = 1 persistent, 2 resent, 4 has an origin, 8 has a priority, 16 has a deadline
 * origin    = node boot channel number floor (varints)
 * exchange, routingKey = length(1) UTF-8
 * type 2    = Settled: reason(1) runs
 * type 3    = Purged: runs
 * runs      = count(varint), then for each run of consecutive ids: epoch (zigzag varint, difference to the last run)
 *             first index (varint) length − 1 (varint)
 * </pre>
 */
public final class QueueEventCodec {
    private static final int VERSION = 1;
    private static final int PUBLISHED = 1;
    private static final int SETTLED = 2;
    private static final int PURGED = 3;

    private static final int PERSISTENT = 1;
    private static final int RESENT = 2;
    private static final int HAS_ORIGIN = 4;
    private static final int HAS_PRIORITY = 8;
    private static final int HAS_DEADLINE = 16;
    private static final int KNOWN_FLAGS = 31;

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
        } else {
            out.putByte(VERSION << 4 | PURGED);
            putRanges(out, ((Purged) event).ids());
        }
    }

    private static void putPublished(RecordWriter out, Published event) {
        Message message = event.message();
        PublishId publishId = event.origin();
        int flags = (message.isPersistent() ? PERSISTENT : 0)
                | (event.isResent() ? RESENT : 0)
                | (publishId != null ? HAS_ORIGIN : 0)
                | (event.priority() != 0 ? HAS_PRIORITY : 0)
                | (event.expiresAtMillis() != LiveMessage.NEVER ? HAS_DEADLINE : 0);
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
        QueueEvent event;
        switch (versionAndType & 15) {
            case PUBLISHED:
                event = getPublished(in);
                break;
            case SETTLED:
                int reason = in.getByte();
                if (reason >= REASONS.length) {
                    throw CodecException.unknown("unknown reason", reason);
                }
                event = new Settled(getRanges(in), REASONS[reason]);
                break;
            case PURGED:
                event = new Purged(getRanges(in));
                break;
            default:
                throw CodecException.unknown("event of type", versionAndType & 15);
        }
        in.expectEnd();
        return event;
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
        String exchange = in.getShortText();
        String routingKey = in.getShortText();
        int headerLength = in.getInt();
        int bodyLength = in.getInt();
        byte[] header = in.getRaw(headerLength);
        byte[] body = in.getRaw(bodyLength);
        Message message = new Message(exchange, routingKey, header, body, (flags & PERSISTENT) != 0);
        return new Published(
                message.withPublishId(publishId), publishId, floor, (flags & RESENT) != 0, priority, deadline);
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

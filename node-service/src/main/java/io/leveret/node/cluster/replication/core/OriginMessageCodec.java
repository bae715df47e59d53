package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.PublishOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes {@link OriginMessage}s inside a peer frame. All numbers are varints.
 *
 * <pre>
 * message   = type(1) node boot channel …
 * 1 open    = epoch session source sourceEpoch
 * 2 publish = epoch session number floor firstEpoch flags(1: 2 persistent, 4 has id, 8 may linger, 16 possible retry)
 *             [publishId] exchange routingKey (each: length bytes) headerLength bodyLength header body
 * 3 close   = epoch session number
 * 4 result  = from to outcome(1: index in OUTCOMES)
 * 5 refused = epoch session
 * 6 settle  = epoch session number runs
 * 7 settled = epoch session source floor dead letters
 * </pre>
 */
public final class OriginMessageCodec {
    private static final int OPEN = 1;
    private static final int PUBLISH = 2;
    private static final int CLOSE = 3;
    private static final int PUBLISH_RESULT = 4;
    private static final int NOT_LEADER = 5;
    private static final int SETTLE = 6;
    private static final int DEAD_LETTERS_SETTLED = 7;

    private static final int IS_PERSISTENT = 2;
    private static final int HAS_PUBLISH_ID = 4;
    private static final int MAY_LINGER = 8;
    private static final int IS_POSSIBLE_RETRY = 16;

    /** The outcomes by their codes. Nodes before 1.4.0 know only the first two. */
    private static final List<PublishOutcome> OUTCOMES = List.of(
            PublishOutcome.UNKNOWN,
            PublishOutcome.CONFIRMED,
            PublishOutcome.FULL,
            PublishOutcome.TOO_FEW_REPLICAS,
            PublishOutcome.OVERLOADED,
            PublishOutcome.UNAVAILABLE,
            PublishOutcome.OUT_OF_ORDER);

    private OriginMessageCodec() {}

    /** Encodes the message, except for the header and body of a publish, which must follow in that order. */
    public static ByteBuffer encodeHead(OriginMessage message) {
        RecordWriter out = new RecordWriter(128);
        writeHead(out, message);
        return out.view();
    }

    private static void writeHead(RecordWriter out, OriginMessage message) {
        if (message instanceof OriginMessage.Open open) {
            writePrefix(out, OPEN, open.channel());
            out.putVarint(open.epoch());
            out.putVarint(open.session());
            out.putVarint(open.source());
            out.putVarint(open.sourceEpoch());
        } else if (message instanceof OriginMessage.Publish publish) {
            writePublish(out, publish);
        } else if (message instanceof OriginMessage.Settle settle) {
            writePrefix(out, SETTLE, settle.channel());
            out.putVarint(settle.epoch());
            out.putVarint(settle.session());
            out.putVarint(settle.number());
            out.putRanges(settle.ids());
        } else if (message instanceof OriginMessage.Close close) {
            writePrefix(out, CLOSE, close.channel());
            out.putVarint(close.epoch());
            out.putVarint(close.session());
            out.putVarint(close.number());
        } else if (message instanceof OriginMessage.PublishResult result) {
            writePrefix(out, PUBLISH_RESULT, result.channel());
            out.putVarint(result.from());
            out.putVarint(result.to());
            out.putByte(Math.max(0, OUTCOMES.indexOf(result.outcome())));
        } else if (message instanceof OriginMessage.NotLeader notLeader) {
            writePrefix(out, NOT_LEADER, notLeader.channel());
            out.putVarint(notLeader.epoch());
            out.putVarint(notLeader.session());
        } else if (message instanceof OriginMessage.DeadLettersSettled settled) {
            writePrefix(out, DEAD_LETTERS_SETTLED, settled.channel());
            out.putVarint(settled.epoch());
            out.putVarint(settled.session());
            out.putVarint(settled.source());
            out.putId(settled.floor());
            out.putRanges(settled.deadLetters());
        }
    }

    private static void writePublish(RecordWriter out, OriginMessage.Publish publish) {
        writePrefix(out, PUBLISH, publish.channel());
        out.putVarint(publish.epoch());
        out.putVarint(publish.session());
        out.putVarint(publish.number());
        out.putVarint(publish.floor());
        Message message = publish.message();
        PublishId publishId = message.publishId();
        out.putVarint(publish.firstEpoch());
        out.putByte((message.isPersistent() ? IS_PERSISTENT : 0)
                | (publishId != null ? HAS_PUBLISH_ID : 0)
                | (publish.mayLinger() ? MAY_LINGER : 0)
                | (message.isPossibleRetry() ? IS_POSSIBLE_RETRY : 0));
        if (publishId != null) {
            DedupeTables.writePublishId(out, publishId);
        }
        out.putText(message.exchange());
        out.putText(message.routingKey());
        out.putVarint(message.header().length);
        out.putVarint(message.body().length);
    }

    private static void writePrefix(RecordWriter out, int type, ChannelKey channel) {
        out.putByte(type);
        out.putVarint(channel.node());
        out.putVarint(channel.boot());
        out.putVarint(channel.channel());
    }

    /** Decodes a message that fills the rest of a heap buffer. Throws {@link CodecException} if it is invalid. */
    public static OriginMessage decode(ByteBuffer buffer) {
        return decode(buffer, null);
    }

    /** @param sharedBody the body of a publish, if the link transferred it separately from the frame */
    public static OriginMessage decode(ByteBuffer buffer, byte @Nullable [] sharedBody) {
        RecordReader in = RecordReader.of(buffer).withTrailer(sharedBody);
        int type = in.getByte();
        ChannelKey channel = new ChannelKey(in.getInt(), in.getVarint(), in.getVarint());
        OriginMessage message = switch (type) {
            case OPEN ->
                new OriginMessage.Open(channel, in.getVarint(), in.getVarint(), in.getVarint(), in.getVarint());
            case PUBLISH -> readPublish(channel, in, sharedBody != null);
            case SETTLE ->
                new OriginMessage.Settle(channel, in.getVarint(), in.getVarint(), in.getVarint(), readIds(in));
            case CLOSE -> new OriginMessage.Close(channel, in.getVarint(), in.getVarint(), in.getVarint());
            case PUBLISH_RESULT ->
                new OriginMessage.PublishResult(channel, in.getVarint(), in.getVarint(), readOutcome(in));
            case NOT_LEADER -> new OriginMessage.NotLeader(channel, in.getVarint(), in.getVarint());
            case DEAD_LETTERS_SETTLED ->
                new OriginMessage.DeadLettersSettled(
                        channel, in.getVarint(), in.getVarint(), in.getVarint(), in.getId(), in.getRanges());
            default -> throw new CodecException("an origin message of type " + type);
        };
        in.expectEnd();
        return message;
    }

    /** A later release may add reasons for a refusal without a feature flag. */
    private static PublishOutcome readOutcome(RecordReader in) {
        int code = in.getByte() & 0xFF;
        return code < OUTCOMES.size() ? OUTCOMES.get(code) : PublishOutcome.UNKNOWN;
    }

    private static IdRangeSet readIds(RecordReader in) {
        IdRangeSet ids = in.getRanges();
        if (ids.size() == Long.MAX_VALUE) {
            throw new CodecException("settled ids in a run that crosses epochs");
        }
        return ids;
    }

    private static OriginMessage.Publish readPublish(ChannelKey channel, RecordReader in, boolean isShared) {
        long epoch = in.getVarint();
        long session = in.getVarint();
        long number = in.getVarint();
        long floor = in.getVarint();
        long firstEpoch = in.getVarint();
        int flags = in.getByte();
        if ((flags & ~(IS_PERSISTENT | HAS_PUBLISH_ID | MAY_LINGER | IS_POSSIBLE_RETRY)) != 0) {
            throw new CodecException("unknown flags " + flags);
        }
        PublishId publishId = (flags & HAS_PUBLISH_ID) != 0 ? DedupeTables.readPublishId(in) : null;
        String exchange = in.getText();
        String routingKey = in.getText();
        int headerLength = in.getInt();
        int bodyLength = in.getInt();
        Message message = new Message(
                exchange, routingKey, in.getRaw(headerLength), in.getRaw(bodyLength), (flags & IS_PERSISTENT) != 0);
        if ((flags & IS_POSSIBLE_RETRY) != 0) {
            message = message.withPossibleRetry(true);
        }
        Message withId = publishId == null ? message : message.withPublishId(publishId);
        return new OriginMessage.Publish(
                channel,
                epoch,
                session,
                number,
                floor,
                firstEpoch,
                isShared ? withId.asShared() : withId,
                (flags & MAY_LINGER) != 0);
    }
}

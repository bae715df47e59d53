package io.leveret.node.cluster.origin;

import io.leveret.model.LosslessUtf8;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionOptions.Purpose;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.broker.vhost.ReplyAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the frames between a client's node and a remote queue leader as {@code type u8, session i64, rest}. For
 * consumers, the session field is the id that the subscriber's node assigned to the {@link LeaderSession}. For
 * publishes and their responses, it is the queue's incarnation.
 */
final class RemoteFrame {
    static final byte SUBSCRIBE = 1;
    static final byte SETTLE = 2;
    static final byte RETURN_UNDELIVERED = 3;
    static final byte PAUSE = 4;
    static final byte RESUME = 5;
    static final byte GET = 6;
    static final byte CANCEL = 7;
    static final byte CLOSE = 8;
    /** Carries an {@link io.leveret.node.cluster.replication.core.OriginMessage} to a leader. */
    static final byte TO_LEADER = 9;

    static final byte REQUEST_MESSAGE_IDS = 10;

    static final byte LIMIT = 11;
    /** See {@link LeaderSession#reportInterruption}. */
    static final byte INTERRUPT = 12;

    static final byte CLAIM_PREPARED = 13;
    static final byte REQUEST_SETTLEMENT_REPORT = 14;
    static final byte ABORT = 15;
    /** Like {@link #SUBSCRIBE}, for deliveries as {@link #DELIVER_WITH_ID}. Needs the flag {@code mqtt_sessions}. */
    static final byte SUBSCRIBE_WITH_IDS = 16;

    static final byte SUBSCRIBED = 33;
    static final byte REFUSED = 34;
    static final byte NOT_LEADER = 35;
    static final byte DELIVER = 36;
    static final byte CANCELLED = 37;
    static final byte GET_RESULT = 38;
    /** Carries an {@link io.leveret.node.cluster.replication.core.OriginMessage} to a publisher's node. */
    static final byte TO_ORIGIN = 39;
    /** Carries a delivery's message id. Delivery number 0 marks the end of the ids of earlier deliveries. */
    static final byte MESSAGE_ID = 40;
    /** Carries 1 for an active consumer, and otherwise 0. See {@link LeaderSessionListener#onClaimable}. */
    static final byte CLAIMABLE = 41;

    static final byte SETTLEMENTS_DURABLE = 42;
    static final byte DELIVER_WITH_ID = 43;

    static final int HEAD_BYTES = 9;
    private static final int NEEDS_MESSAGE_IDS = 8;
    private static final int HAS_CLAIM = 16;

    /** The position of the two bits for a subscription's purpose, which older releases ignore. */
    private static final int PURPOSE_SHIFT = 5;

    /** Older releases ignore the flag and the name, and are never sent a claim, which follows it. */
    private static final int HAS_CLIENT_NAME = 128;

    private static final int IS_PERSISTENT = 1;
    private static final int IS_FLAGGED = 2;
    private static final Settlement[] SETTLEMENTS = {Settlement.ACK, Settlement.REQUEUE, Settlement.REJECT};
    private static final List<Settlement> REQUEUE_VARIANTS =
            List.of(Settlement.REQUEUE, Settlement.RETURN, Settlement.RELEASE);
    private static final Purpose[] PURPOSES = Purpose.values();
    private static final CancelReason[] REASONS = CancelReason.values();

    private RemoteFrame() {}

    static ByteBuffer withoutPayload(byte type, long sessionId) {
        return allocate(type, sessionId, 0).flip();
    }

    static ByteBuffer withNumber(byte type, long sessionId, long number) {
        return allocate(type, sessionId, 8).putLong(number).flip();
    }

    /** Encodes a return or a release as a requeue with a further byte, which older releases ignore. */
    static ByteBuffer settle(long sessionId, long from, long to, Settlement settlement) {
        ByteBuffer out = allocate(SETTLE, sessionId, 18).putLong(from).putLong(to);
        int variant = REQUEUE_VARIANTS.indexOf(settlement);
        return variant > 0
                ? out.put((byte) Settlement.REQUEUE.ordinal())
                        .put((byte) variant)
                        .flip()
                : out.put((byte) settlement.ordinal()).flip();
    }

    static Settlement readSettlement(ByteBuffer in) {
        Settlement settlement = byOrdinal(SETTLEMENTS, in.get());
        int variant = settlement == Settlement.REQUEUE && in.hasRemaining() ? in.get() : 0;
        return variant > 0 && variant < REQUEUE_VARIANTS.size() ? REQUEUE_VARIANTS.get(variant) : settlement;
    }

    static ByteBuffer cancelled(long sessionId, CancelReason reason) {
        return allocate(CANCELLED, sessionId, 1).put((byte) reason.ordinal()).flip();
    }

    static CancelReason readCancelReason(ByteBuffer in) {
        return byOrdinal(REASONS, in.get());
    }

    private static <T> T byOrdinal(T[] values, int ordinal) {
        if (ordinal < 0 || ordinal >= values.length) {
            throw new IllegalArgumentException("no value has the number " + ordinal);
        }
        return values[ordinal];
    }

    static ByteBuffer refused(long sessionId, String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        return writeString(allocate(REFUSED, sessionId, 4 + text.length), text).flip();
    }

    static ByteBuffer getResult(long sessionId, long requestId, long remaining) {
        return allocate(GET_RESULT, sessionId, 16)
                .putLong(requestId)
                .putLong(remaining)
                .flip();
    }

    /** Encodes a subscribe request. Only the x-priority argument is sent, as the consumer's node handles failover. */
    static ByteBuffer subscribe(long sessionId, long incarnation, long epoch, SubscribeRequest request) {
        SubscriptionOptions options = request.options();
        RecordWriter claim = new RecordWriter(0);
        if (request.claim() != null) {
            request.claim().write(claim);
        }
        byte[] id = options.consumerId().getBytes(StandardCharsets.UTF_8);
        byte[] tag = options.consumerTag().getBytes(StandardCharsets.UTF_8);
        byte[] name = Objects.requireNonNullElse(options.clientName(), "").getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = allocate(
                SUBSCRIBE, sessionId, 16 + 1 + 4 + 4 + 6 + id.length + tag.length + name.length + claim.length());
        out.putLong(incarnation).putLong(epoch);
        out.put((byte) ((options.isNoAck() ? 1 : 0)
                | (options.isExclusive() ? 2 : 0)
                | (options.isPassive() ? 4 : 0)
                | (request.needsMessageIds() ? NEEDS_MESSAGE_IDS : 0)
                | (request.claim() != null ? HAS_CLAIM : 0)
                | (name.length > 0 ? HAS_CLIENT_NAME : 0)
                | options.purpose().ordinal() << PURPOSE_SHIFT));
        out.putInt(options.prefetch()).putInt(priority(options.arguments()));
        writeString(writeString(out, id), tag);
        return (name.length > 0 ? writeString(out, name) : out)
                .put(claim.view())
                .flip();
    }

    private static int priority(Map<String, Object> arguments) {
        Object priority = arguments.get("x-priority");
        return priority instanceof Number number ? number.intValue() : 0;
    }

    /** Turns a subscribe request into one for {@link #DELIVER_WITH_ID}. */
    static ByteBuffer withInlineIds(ByteBuffer subscribe) {
        return subscribe.put(0, SUBSCRIBE_WITH_IDS);
    }

    record SubscribeRequest(
            SubscriptionOptions options,
            boolean needsMessageIds,
            @Nullable Claim claim) {}

    static SubscribeRequest readSubscribeRequest(ByteBuffer in) {
        int flags = in.get();
        int prefetch = in.getInt();
        int priority = in.getInt();
        String id = readString(in);
        String tag = readString(in);
        String name = (flags & HAS_CLIENT_NAME) != 0 ? readString(in) : null;
        Map<String, Object> arguments = priority == 0 ? Map.of() : Map.of("x-priority", priority);
        Purpose purpose = byOrdinal(PURPOSES, flags >> PURPOSE_SHIFT & 3);
        SubscriptionOptions options = new SubscriptionOptions(
                id, tag, (flags & 1) != 0, (flags & 2) != 0, prefetch, (flags & 4) != 0, arguments, purpose, name);
        Claim claim = (flags & HAS_CLAIM) != 0 ? Claim.read(new RecordReader(readBytes(in, in.remaining()))) : null;
        return new SubscribeRequest(options, (flags & NEEDS_MESSAGE_IDS) != 0, claim);
    }

    static ByteBuffer messageId(long sessionId, long number, long epoch, long index, long requeueCount) {
        ByteBuffer out = allocate(MESSAGE_ID, sessionId, 32)
                .putLong(number)
                .putLong(epoch)
                .putLong(index);
        return (requeueCount == QueueSettings.NOT_COUNTED ? out : out.putLong(requeueCount)).flip();
    }

    /** Encodes the head of a delivery frame. The message's properties and body follow in two separate buffers. */
    static ByteBuffer deliverHead(
            long sessionId, long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        int bytes = (id == null ? 8 : 24) + maxMessageHeadBytes(message);
        ByteBuffer out = allocate(id == null ? DELIVER : DELIVER_WITH_ID, sessionId, bytes);
        out.putLong(number);
        if (id != null) {
            out.putLong(id.epoch()).putLong(id.index());
        }
        return putMessageHead(out, message, isRedelivered).flip();
    }

    /** Encodes {@code number i64, key: text} and the message head. Properties and body follow separately. */
    static ByteBuffer replyHead(ReplyAddress to, Message message) {
        byte[] key = to.key().getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(8 + 2 + key.length + maxMessageHeadBytes(message));
        return putMessageHead(writeString(out.putLong(to.number()), key), message, false)
                .flip();
    }

    /** Encodes a query for whether a channel is still open for replies: {@code number i64, key: text}. */
    static ByteBuffer replyChannelQuery(ReplyAddress to) {
        byte[] key = to.key().getBytes(StandardCharsets.UTF_8);
        return writeString(ByteBuffer.allocate(8 + 2 + key.length).putLong(to.number()), key)
                .flip();
    }

    /** Reads the address at the start of a reply or a reply channel query. */
    static ReplyAddress readReplyAddress(int node, ByteBuffer in) {
        long number = in.getLong();
        return new ReplyAddress(node, number, readString(in));
    }

    private static int maxMessageHeadBytes(Message message) {
        return 1 + 8 + 3 * (message.exchange().length() + message.routingKey().length());
    }

    private static ByteBuffer putMessageHead(ByteBuffer out, Message message, boolean isFlagged) {
        out.put((byte) ((message.isPersistent() ? IS_PERSISTENT : 0) | (isFlagged ? IS_FLAGGED : 0)));
        writeString(out, message.exchange().getBytes(StandardCharsets.UTF_8));
        writeString(out, LosslessUtf8.encode(message.routingKey()));
        return out.putInt(message.header().length);
    }

    /** A decoded message. {@code isFlagged} is set if the message is redelivered or resent. */
    record DecodedMessage(Message message, boolean isFlagged) {}

    /** Reads the message that makes up the rest of a frame. */
    static DecodedMessage readMessage(ByteBuffer in) {
        int flags = in.get();
        String exchange = readString(in);
        String routingKey = readString(in);
        byte[] header = readBytes(in, in.getInt());
        byte[] body = readBytes(in, in.remaining());
        Message message = new Message(exchange, routingKey, header, body, (flags & IS_PERSISTENT) != 0);
        return new DecodedMessage(message, (flags & IS_FLAGGED) != 0);
    }

    static ByteBuffer allocate(byte type, long sessionId, int payloadBytes) {
        return ByteBuffer.allocate(HEAD_BYTES + payloadBytes).put(type).putLong(sessionId);
    }

    static ByteBuffer writeString(ByteBuffer out, byte[] text) {
        return out.putShort((short) text.length).put(text);
    }

    static String readString(ByteBuffer in) {
        return LosslessUtf8.decode(readBytes(in, in.getShort() & 0xffff));
    }

    private static byte[] readBytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}

package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.PropertyIndex;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.clients.channel.ChannelPublisher.IncomingPublish;
import io.leveret.node.clients.channel.DirectReplies;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the publishes of one channel from their frames: the method, the content header, then the body frames.
 *
 * <p>Bound: one message of the configured size. The memory grows with the frames that arrive, not with the size that
 * the header announces, unless {@link IncomingBodies} has granted the whole body.
 */
final class ContentAssembler implements IncomingBodies.BodyListener {

    private static final byte[] EMPTY = new byte[0];

    private final int bodyBytesMax;
    private final IncomingBodies bodies;
    private final Consumer<AmqpException> refusal;
    private final Predicate<Message> isDestinationStalled;
    private final PropertyIndex index = new PropertyIndex();

    private BasicMethod.@Nullable Publish method;
    private boolean hasHeader;
    private byte[] header = EMPTY;
    private boolean isPersistent;
    private boolean isPlain;
    private byte[] body = EMPTY;
    private IncomingBodies.Reservation reservation = IncomingBodies.Reservation.NONE;
    private int announced;
    private int received;

    /** @param refusal receives the error when there is no memory for a body, or the body times out */
    ContentAssembler(
            int bodyBytesMax,
            IncomingBodies bodies,
            Consumer<AmqpException> refusal,
            Predicate<Message> isDestinationStalled) {
        this.isDestinationStalled = isDestinationStalled;
        this.bodyBytesMax = bodyBytesMax;
        this.bodies = bodies;
        this.refusal = refusal;
    }

    /** Whether the frames of a publish are incomplete. */
    boolean isOpen() {
        return method != null;
    }

    void start(BasicMethod.Publish publish) {
        method = publish;
        hasHeader = false;
    }

    /** @throws AmqpException when the client sends another method before the content of a publish is complete */
    void checkMethodAllowed() {
        if (method != null) {
            throw hasHeader ? bodyExpected() : headerExpected("non content header frame");
        }
    }

    /** @return the complete publish when the message has no body, otherwise null */
    @Nullable
    IncomingPublish header(int classId, long bodySize, byte[] properties) {
        if (method == null) {
            throw methodExpected();
        } else if (hasHeader) {
            throw bodyExpected();
        } else if (classId != BasicMethod.CLASS_ID) {
            throw headerExpected("one for class " + classId);
        }
        String tooLarge = PublishPath.sizeFault("message size", bodySize, bodyBytesMax);
        if (tooLarge != null) {
            method = null;
            throw AmqpException.channel(ReplyCode.PRECONDITION_FAILED, tooLarge).at(BasicMethod.CLASS_ID, 40);
        }
        readProperties(properties);
        hasHeader = true;
        announced = (int) bodySize;
        received = 0;
        body = EMPTY;
        if (announced == 0) {
            return finish(method);
        }
        reservation = bodies.reserve(announced, this);
        return null;
    }

    /** @return the complete publish when this was its last body frame, otherwise null */
    @Nullable
    IncomingPublish body(ByteBuf in, int start, int length) {
        if (method == null) {
            throw methodExpected();
        } else if (!hasHeader) {
            throw headerExpected("non content header frame");
        }
        if (length > announced - received) {
            throw bodyExpected();
        }
        if (length > body.length - received) {
            body = Arrays.copyOf(body, Math.min(announced, Math.max(body.length * 2, received + length)));
        }
        in.getBytes(start, body, received, length);
        received += length;
        reservation.onReceived(length);
        return received == announced ? finish(method) : null;
    }

    @Override
    public boolean isDestinationStalled() {
        BasicMethod.Publish publish = Objects.requireNonNull(method, "a reservation without a publish");
        return isDestinationStalled.test(
                new Message(publish.exchange(), publish.routingKey(), header, EMPTY, isPersistent));
    }

    @Override
    public void onBodyTimedOut(String reason) {
        refusal.accept(
                AmqpException.channel(ReplyCode.PRECONDITION_FAILED, reason).at(BasicMethod.CLASS_ID, 40));
    }

    @Override
    public void bodyGranted() {
        if (method != null && hasHeader && body.length < announced) {
            body = received == 0 ? new byte[announced] : Arrays.copyOf(body, announced);
        }
    }

    @Override
    public void bodyRefused() {
        refusal.accept(AmqpException.channel(
                        ReplyCode.CONTENT_TOO_LARGE,
                        "not enough memory for a message body of " + announced + " bytes at present, try again later")
                .at(BasicMethod.CLASS_ID, 40));
    }

    private void releaseReservation() {
        IncomingBodies.Reservation was = reservation;
        reservation = IncomingBodies.Reservation.NONE;
        was.release();
    }

    /** Discards an incomplete message. */
    void reset() {
        method = null;
        body = EMPTY;
        releaseReservation();
    }

    private IncomingPublish finish(BasicMethod.Publish publish) {
        method = null;
        Message message = new Message(publish.exchange(), publish.routingKey(), header, body, isPersistent);
        body = EMPTY;
        releaseReservation();
        return new IncomingPublish(message, publish.isMandatory(), isPlain);
    }

    /** Keeps the properties of the last message when these are the same, as with most publishers. */
    private void readProperties(byte[] bytes) {
        if (Arrays.equals(header, bytes)) {
            return;
        }
        header = EMPTY;
        try {
            index.index(bytes);
            // A fault must be found here: a queue that dead-letters the message later has no client to report it to.
            index.checkHeaders();
        } catch (FieldTableException e) {
            throw AmqpException.connection(ReplyCode.SYNTAX_ERROR, String.valueOf(e.getMessage()))
                    .at(BasicMethod.CLASS_ID, 40);
        }
        isPersistent = index.octet(Property.DELIVERY_MODE) == 2;
        isPlain = !index.has(Property.EXPIRATION)
                && !index.has(Property.USER_ID)
                && !index.has(Property.HEADERS)
                && !DirectReplies.isAskedFor(index);
        header = bytes;
    }

    private static AmqpException methodExpected() {
        return AmqpException.connection(
                ReplyCode.UNEXPECTED_FRAME, "expected method frame, got non method frame instead");
    }

    private static AmqpException bodyExpected() {
        return AmqpException.connection(
                        ReplyCode.UNEXPECTED_FRAME, "expected content body, got non content body frame instead")
                .at(BasicMethod.CLASS_ID, 40);
    }

    private static AmqpException headerExpected(String got) {
        return AmqpException.connection(
                        ReplyCode.UNEXPECTED_FRAME, "expected content header for class 60, got " + got + " instead")
                .at(BasicMethod.CLASS_ID, 40);
    }
}

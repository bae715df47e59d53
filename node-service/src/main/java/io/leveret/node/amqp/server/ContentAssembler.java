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
 * <p>Holds at most one message, up to the maximum message size. The buffer grows as frames arrive, and is allocated at
 * the size announced in the header only once {@link IncomingBodies} has reserved memory for the whole body.
 */
final class ContentAssembler implements IncomingBodies.BodyListener {

    private static final byte[] EMPTY = new byte[0];

    private final int maxBodyBytes;
    private final IncomingBodies bodies;
    private final Consumer<AmqpException> onError;
    private final Predicate<Message> stallCheck;
    private final PropertyIndex index = new PropertyIndex();

    private BasicMethod.@Nullable Publish method;
    private boolean hasHeader;
    private byte[] header = EMPTY;
    private boolean isPersistent;
    private boolean isPlain;
    private byte[] body = EMPTY;
    private IncomingBodies.Reservation reservation = IncomingBodies.Reservation.NONE;
    private int expectedBytes;
    private int receivedBytes;

    /** @param onError receives the error when there is no memory for a body, or the body times out */
    ContentAssembler(
            int maxBodyBytes, IncomingBodies bodies, Consumer<AmqpException> onError, Predicate<Message> stallCheck) {
        this.stallCheck = stallCheck;
        this.maxBodyBytes = maxBodyBytes;
        this.bodies = bodies;
        this.onError = onError;
    }

    void start(BasicMethod.Publish publish) {
        method = publish;
        hasHeader = false;
    }

    /** Throws an {@link AmqpException} if a method frame arrives before the content of a publish is complete. */
    void checkMethodAllowed() {
        if (method != null) {
            throw hasHeader ? bodyExpectedError() : headerExpectedError("non content header frame");
        }
    }

    /** Handles a content header. Returns the complete publish if the message has no body, otherwise null. */
    @Nullable
    IncomingPublish onHeader(int classId, long bodySize, byte[] properties) {
        if (method == null) {
            throw methodExpectedError();
        } else if (hasHeader) {
            throw bodyExpectedError();
        } else if (classId != BasicMethod.CLASS_ID) {
            throw headerExpectedError("one for class " + classId);
        }
        String sizeError = PublishPath.validateSize("message size", bodySize, maxBodyBytes);
        if (sizeError != null) {
            method = null;
            throw AmqpException.channel(ReplyCode.PRECONDITION_FAILED, sizeError)
                    .withMethod(BasicMethod.CLASS_ID, 40);
        }
        readProperties(properties);
        hasHeader = true;
        expectedBytes = (int) bodySize;
        receivedBytes = 0;
        body = EMPTY;
        if (expectedBytes == 0) {
            return finish(method);
        }
        reservation = bodies.reserve(expectedBytes, this);
        return null;
    }

    /** Handles a body frame. Returns the complete publish if this was the last frame, otherwise null. */
    @Nullable
    IncomingPublish onBody(ByteBuf in, int start, int length) {
        if (method == null) {
            throw methodExpectedError();
        } else if (!hasHeader) {
            throw headerExpectedError("non content header frame");
        }
        if (length > expectedBytes - receivedBytes) {
            throw bodyExpectedError();
        }
        if (length > body.length - receivedBytes) {
            body = Arrays.copyOf(body, Math.min(expectedBytes, Math.max(body.length * 2, receivedBytes + length)));
        }
        in.getBytes(start, body, receivedBytes, length);
        receivedBytes += length;
        reservation.onReceived(length);
        return receivedBytes == expectedBytes ? finish(method) : null;
    }

    @Override
    public boolean isDestinationStalled() {
        BasicMethod.Publish publish = Objects.requireNonNull(method, "no publish is being assembled");
        return stallCheck.test(new Message(publish.exchange(), publish.routingKey(), header, EMPTY, isPersistent));
    }

    @Override
    public void onBodyTimedOut(String reason) {
        onError.accept(
                AmqpException.channel(ReplyCode.PRECONDITION_FAILED, reason).withMethod(BasicMethod.CLASS_ID, 40));
    }

    @Override
    public void onBodyGranted() {
        if (method != null && hasHeader && body.length < expectedBytes) {
            body = receivedBytes == 0 ? new byte[expectedBytes] : Arrays.copyOf(body, expectedBytes);
        }
    }

    @Override
    public void onBodyRefused() {
        onError.accept(AmqpException.channel(
                        ReplyCode.CONTENT_TOO_LARGE,
                        "not enough memory for a message body of " + expectedBytes
                                + " bytes at present, try again later")
                .withMethod(BasicMethod.CLASS_ID, 40));
    }

    private void releaseReservation() {
        IncomingBodies.Reservation previous = reservation;
        reservation = IncomingBodies.Reservation.NONE;
        previous.release();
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

    /** Parses the message properties, unless they are identical to the previous message's, which is common. */
    private void readProperties(byte[] bytes) {
        if (Arrays.equals(header, bytes)) {
            return;
        }
        header = EMPTY;
        try {
            index.index(bytes);
            // Validate now, because a queue that dead-letters the message later has no client to report an error to.
            index.checkHeaders();
        } catch (FieldTableException e) {
            throw AmqpException.connection(ReplyCode.SYNTAX_ERROR, String.valueOf(e.getMessage()))
                    .withMethod(BasicMethod.CLASS_ID, 40);
        }
        isPersistent = index.octet(Property.DELIVERY_MODE) == 2;
        isPlain = !index.has(Property.EXPIRATION)
                && !index.has(Property.USER_ID)
                && !index.has(Property.HEADERS)
                && !DirectReplies.usesDirectReplyTo(index);
        header = bytes;
    }

    private static AmqpException methodExpectedError() {
        return AmqpException.connection(
                ReplyCode.UNEXPECTED_FRAME, "expected method frame, got non method frame instead");
    }

    private static AmqpException bodyExpectedError() {
        return AmqpException.connection(
                        ReplyCode.UNEXPECTED_FRAME, "expected content body, got non content body frame instead")
                .withMethod(BasicMethod.CLASS_ID, 40);
    }

    private static AmqpException headerExpectedError(String actual) {
        return AmqpException.connection(
                        ReplyCode.UNEXPECTED_FRAME, "expected content header for class 60, got " + actual + " instead")
                .withMethod(BasicMethod.CLASS_ID, 40);
    }
}

package io.leveret.node.stomp;

import io.leveret.node.broker.vhost.QueueDeclaration;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Derives a queue declaration from a frame's headers, using RabbitMQ's defaults and queue names. Deterministic. */
final class QueueHeaders {

    static final String NAME_PREFIX = "stomp-subscription";

    private static final List<String> NUMERIC_ARGUMENTS =
            List.of("x-expires", "x-max-length", "x-max-length-bytes", "x-max-priority", "x-message-ttl");
    private static final List<String> STRING_ARGUMENTS =
            List.of("x-dead-letter-exchange", "x-dead-letter-routing-key", "x-queue-type");

    /** The version byte and the header of a 2-tuple, in Erlang's external term format. */
    private static final byte[] TUPLE_PREFIX = {(byte) 0x83, 0x68, 2};

    private static final int EMPTY_STRING_TAG = 0x6a;
    private static final int STRING_TAG = 0x6b;

    private QueueHeaders() {}

    static QueueDeclaration declaration(String name, Destination.Kind kind, Frame frame) {
        boolean isShared = kind == Destination.Kind.QUEUE;
        boolean isDurable = frame.booleanHeader(
                "durable", isShared ? !requestsTransientQueue(frame) : frame.booleanHeader("persistent", false));
        boolean isExclusive = isShared ? !isDurable : kind == Destination.Kind.EXCHANGE;
        Map<String, Object> arguments = new HashMap<>();
        for (String argument : NUMERIC_ARGUMENTS) {
            Long number = frame.longHeader(argument, Long.MIN_VALUE, Long.MAX_VALUE);
            if (number != null) {
                arguments.put(argument, number);
            }
        }
        for (String argument : STRING_ARGUMENTS) {
            String text = frame.header(argument);
            if (text != null) {
                arguments.put(argument, text);
            }
        }
        return new QueueDeclaration(
                name,
                false,
                isDurable,
                frame.booleanHeader("exclusive", isExclusive),
                frame.booleanHeader("auto-delete", !isShared || !isDurable),
                arguments);
    }

    /**
     * Whether {@code persistent} makes a shared queue transient and exclusive, as in RabbitMQ. Only its two spellings
     * count: a client that sends {@code persistent:0} means the message, and would lose the queue on disconnecting.
     */
    private static boolean requestsTransientQueue(Frame frame) {
        String text = frame.header("persistent");
        return "false".equals(text) || "False".equals(text);
    }

    /** Whether a SUBSCRIBE or UNSUBSCRIBE refers to a durable subscription. */
    static boolean isDurable(Frame frame) {
        return frame.booleanHeader("durable", false) || frame.booleanHeader("persistent", false);
    }

    /** The name of a subscription's dedicated queue, or null if a name should be generated. */
    static @Nullable String fixedName(Destination destination, Frame frame) {
        String explicitName = frame.header("x-queue-name");
        if (explicitName != null) {
            if (explicitName.isEmpty() || explicitName.indexOf('\n') >= 0 || explicitName.indexOf('\r') >= 0) {
                throw StompException.nonFatal("Invalid header", "'x-queue-name' is empty, or has line breaks.");
            }
            return Frame.requireShortString("'x-queue-name'", explicitName);
        }
        String id = frame.header("id");
        return id != null && isDurable(frame) ? durableName(destination.key(), id) : null;
    }

    /**
     * Derives a durable subscription's queue name as RabbitMQ does (MD5 of the Erlang term {@code {Key, Id}}), so that
     * migrated subscribers keep their backlog.
     */
    static String durableName(String key, String id) {
        ByteArrayOutputStream term = new ByteArrayOutputStream();
        term.writeBytes(TUPLE_PREFIX);
        for (String text : List.of(key, id)) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            if (bytes.length == 0) {
                term.write(EMPTY_STRING_TAG);
            } else {
                term.write(STRING_TAG);
                term.write(bytes.length >> Byte.SIZE);
                term.write(bytes.length);
                term.writeBytes(bytes);
            }
        }
        try {
            byte[] hash = MessageDigest.getInstance("MD5").digest(term.toByteArray());
            return NAME_PREFIX + "-" + Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5 is not available", e);
        }
    }
}

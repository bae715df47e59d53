package io.leveret.node.amqp.server;

import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.message.FieldTableException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The user name and password of a PLAIN or AMQPLAIN login. The password is never printed. */
record Credentials(String user, byte[] password) {
    /** Parses a SASL response. Returns null if the mechanism is unknown or the response is malformed. */
    static @Nullable Credentials read(String mechanism, byte[] response) {
        return switch (mechanism) {
            case "PLAIN" -> readPlain(response);
            case "AMQPLAIN" -> readAmqPlain(response);
            default -> null;
        };
    }

    /** Parses a PLAIN response, which has the format {@code NUL user NUL password}. */
    private static @Nullable Credentials readPlain(byte[] response) {
        if (response.length == 0 || response[0] != 0) {
            return null;
        }
        int separator = 1;
        while (separator < response.length && response[separator] != 0) {
            separator++;
        }
        if (separator == response.length) {
            return null;
        }
        String user = new String(response, 1, separator - 1, StandardCharsets.UTF_8);
        return new Credentials(user, Arrays.copyOfRange(response, separator + 1, response.length));
    }

    /** Parses an AMQPLAIN response, which is a field table with LOGIN and PASSWORD but no length prefix. */
    private static @Nullable Credentials readAmqPlain(byte[] response) {
        Map<String, @Nullable Object> table;
        try {
            table = FieldTableCodec.decode(response);
        } catch (FieldTableException e) {
            return null;
        }
        Object user = table.get("LOGIN");
        Object password = table.get("PASSWORD");
        if (user instanceof String name && password instanceof String text) {
            return new Credentials(name, text.getBytes(StandardCharsets.UTF_8));
        }
        return user instanceof String name && password instanceof byte[] bytes ? new Credentials(name, bytes) : null;
    }

    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}

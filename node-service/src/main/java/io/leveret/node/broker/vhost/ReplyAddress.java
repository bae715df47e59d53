package io.leveret.node.broker.vhost;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The address of a channel that uses direct reply-to: its node's number, the consumer's number on that node, and a
 * random key of 22 characters that makes it unguessable. Its {@link #name} is the reply_to of the client's requests;
 * responders publish to it through the default exchange.
 */
public record ReplyAddress(int node, long number, String key) {
    /** The pseudo-queue name that a client consumes from, and sends as reply_to, to use direct reply-to. */
    public static final String PSEUDO_QUEUE = "amq.rabbitmq.reply-to";

    static final int KEY_BYTES = 16;
    private static final String PREFIX = PSEUDO_QUEUE + ".";
    private static final int LOCATION_BYTES = Integer.BYTES + Long.BYTES;
    private static final int LOCATION_CHARS = 16;
    private static final int KEY_CHARS = 22;
    private static final int NAME_CHARS = PREFIX.length() + LOCATION_CHARS + 1 + KEY_CHARS;

    /** Encodes random bytes as the key of an address. */
    static String key(byte[] random) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** The routing key for replies to this address. */
    public String name() {
        byte[] location =
                ByteBuffer.allocate(LOCATION_BYTES).putInt(node).putLong(number).array();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(location) + "." + key;
    }

    /** Whether the name is reserved for direct reply-to, so that no queue can have it. */
    public static boolean isReserved(String name) {
        return name.startsWith(PSEUDO_QUEUE);
    }

    /** Parses an address, or returns null if the name is not a valid one. */
    public static @Nullable ReplyAddress parse(String name) {
        if (name.length() != NAME_CHARS || !name.startsWith(PREFIX)) {
            return null;
        }
        int dot = PREFIX.length() + LOCATION_CHARS;
        if (name.charAt(dot) != '.') {
            return null;
        }
        try {
            ByteBuffer location = ByteBuffer.wrap(Base64.getUrlDecoder().decode(name.substring(PREFIX.length(), dot)));
            // Base64 padding characters would make the decoded location too short.
            return location.remaining() == LOCATION_BYTES
                    ? new ReplyAddress(location.getInt(), location.getLong(), name.substring(dot + 1))
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Compares the key in constant time, to prevent timing attacks. */
    boolean hasKey(String other) {
        return MessageDigest.isEqual(
                key.getBytes(StandardCharsets.ISO_8859_1), other.getBytes(StandardCharsets.ISO_8859_1));
    }
}

package io.leveret.node.amqp.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches a connection's recent exchange names and routing keys by their bytes, so that a publish allocates no strings
 * and equal names are the same object. A hash collision replaces the older entry.
 */
final class ShortStringCache {
    private static final int SLOTS = 256;

    private final @Nullable Entry[] entries = new Entry[SLOTS];

    /** Decodes ASCII bytes, and returns the cached string if there is one. */
    String decodeAscii(byte[] source, int length, int hash) {
        int slot = (hash ^ (hash >>> 8) ^ (hash >>> 16)) & (SLOTS - 1);
        Entry cached = entries[slot];
        if (cached != null && Arrays.equals(cached.bytes, 0, cached.bytes.length, source, 0, length)) {
            return cached.text;
        }
        String text = new String(source, 0, length, StandardCharsets.ISO_8859_1);
        entries[slot] = new Entry(Arrays.copyOf(source, length), text);
        return text;
    }

    private record Entry(byte[] bytes, String text) {}
}

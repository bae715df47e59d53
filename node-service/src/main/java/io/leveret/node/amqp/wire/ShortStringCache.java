package io.leveret.node.amqp.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the exchange names and routing keys that one connection has used lately, found by their bytes. So a
 * publish creates no strings for them, and equal names are the same object. Each slot has one name; a newer name with
 * the same hash replaces it.
 */
final class ShortStringCache {
    private static final int SLOTS = 256;

    private final @Nullable Entry[] entries = new Entry[SLOTS];

    /** The text of these ASCII bytes. */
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

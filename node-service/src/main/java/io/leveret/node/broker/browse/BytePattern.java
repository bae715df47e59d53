package io.leveret.node.broker.browse;

import java.nio.charset.StandardCharsets;

/** Finds a UTF-8 string in bytes with the Knuth-Morris-Pratt algorithm, in linear time and without a copy. Immutable. */
final class BytePattern {
    private final byte[] pattern;

    /** For each prefix of the pattern, the length of its longest proper suffix that is also a prefix. */
    private final int[] fallback;

    /** @param text must not be empty */
    BytePattern(String text) {
        pattern = text.getBytes(StandardCharsets.UTF_8);
        fallback = new int[pattern.length];
        for (int i = 1; i < pattern.length; i++) {
            fallback[i] = advance(fallback[i - 1], pattern[i]);
        }
    }

    boolean occursIn(byte[] bytes) {
        int matched = 0;
        for (int i = indexOfFirstByte(bytes, 0); i < bytes.length; ) {
            matched = advance(matched, bytes[i]);
            if (matched == pattern.length) {
                return true;
            }
            i = matched == 0 ? indexOfFirstByte(bytes, i + 1) : i + 1;
        }
        return false;
    }

    /** Skips to where a match can start, or to the end. This loop is much faster than {@link #advance}. */
    private int indexOfFirstByte(byte[] bytes, int from) {
        byte first = pattern[0];
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] == first) {
                return i;
            }
        }
        return bytes.length;
    }

    private int advance(int matched, byte next) {
        int length = matched;
        while (length > 0 && pattern[length] != next) {
            length = fallback[length - 1];
        }
        return pattern[length] == next ? length + 1 : 0;
    }
}

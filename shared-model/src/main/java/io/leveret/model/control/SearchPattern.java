package io.leveret.model.control;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a term as people type or paste it. It ignores letter case, whitespace around the term, and whitespace after a
 * colon or comma, and also matches text that has JSON escapes. Nodes select messages with it, and the UI highlights them.
 *
 * <p>Uses the Knuth-Morris-Pratt algorithm, in linear time and without copying a body. Immutable and deterministic.
 */
public final class SearchPattern {
    private static final Pattern OUTER_SPACE = Pattern.compile("^[\\h\\v]++|[\\h\\v]++\\z");

    /** A match, from {@code start} inclusive to {@code end} exclusive. */
    public record Match(int start, int end) {}

    private final int[] term;

    /** For each prefix of the term, the length of its longest proper suffix that is also a prefix. */
    private final int[] fallback;

    /** @param text must not be empty. If it is all whitespace, that is searched for. */
    public SearchPattern(String text) {
        String stripped = OUTER_SPACE.matcher(text).replaceAll("");
        Decoder decoder = new Decoder((stripped.isEmpty() ? text : stripped).getBytes(StandardCharsets.UTF_8), false);
        int[] codePoints = new int[text.length()];
        int length = 0;
        while (decoder.hasNext()) {
            codePoints[length++] = decoder.next();
        }
        term = Arrays.copyOf(codePoints, length);
        fallback = new int[length];
        for (int i = 1; i < length; i++) {
            fallback[i] = advance(fallback[i - 1], term[i]);
        }
    }

    /** Returns whether the term occurs in the bytes, which need not be valid UTF-8. */
    public boolean occursIn(byte[] bytes) {
        Decoder literal = new Decoder(bytes, false);
        return find(literal, null) >= 0 || (literal.hasSeenBackslash && find(new Decoder(bytes, true), null) >= 0);
    }

    /** Returns the first matches, as char indexes. They are in order and do not overlap. */
    public List<Match> findAll(String text, int limit) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        List<Match> matches = findAll(new Decoder(bytes, true), limit);
        return matches.isEmpty() ? findAll(new Decoder(bytes, false), limit) : matches;
    }

    private List<Match> findAll(Decoder decoder, int limit) {
        List<Match> matches = new ArrayList<>();
        int[] starts = new int[term.length];
        int charEnd = 0;
        while (matches.size() < limit) {
            int from = decoder.position;
            int start = find(decoder, starts);
            if (start < 0) {
                break;
            }
            int charStart = charEnd + decoder.countChars(from, start);
            charEnd = charStart + decoder.countChars(start, decoder.position);
            matches.add(new Match(charStart, charEnd));
        }
        return matches;
    }

    /**
     * Reads to the end of the next match.
     *
     * @param starts a ring buffer for the offsets of the last code points, if the match's offset is needed
     * @return -1 if there is no match; otherwise its byte offset, or 0 without {@code starts}
     */
    private int find(Decoder decoder, int @Nullable [] starts) {
        int matched = 0;
        int count = 0;
        while (decoder.hasNext()) {
            if (starts != null) {
                starts[count++ % starts.length] = decoder.position;
            }
            matched = advance(matched, decoder.next());
            if (matched == term.length) {
                return starts == null ? 0 : starts[count % starts.length];
            } else if (matched == 0) {
                decoder.skipAsciiOtherThan(term[0]);
            }
        }
        return -1;
    }

    private int advance(int matched, int next) {
        int length = matched;
        while (length > 0 && term[length] != next) {
            length = fallback[length - 1];
        }
        return term[length] == next ? length + 1 : 0;
    }

    /** Reads UTF-8 as case-folded code points. */
    private static final class Decoder {
        private static final int INVALID = -1;
        private static final int UNICODE_ESCAPE_BYTES = 6;
        private static final int ASCII_CASE_BIT = 0x20;

        private final byte[] bytes;
        private final boolean unescapes;
        private int position;
        private boolean isAfterSeparator;
        private boolean hasSeenBackslash;

        Decoder(byte[] bytes, boolean unescapes) {
            this.bytes = bytes;
            this.unescapes = unescapes;
        }

        /** Skips ignored whitespace, and returns whether anything follows. */
        boolean hasNext() {
            while (isAfterSeparator && position < bytes.length && " \t\r\n".indexOf(bytes[position]) >= 0) {
                position++;
            }
            return position < bytes.length;
        }

        int next() {
            int first = bytes[position++];
            hasSeenBackslash |= first == '\\';
            int codePoint = first < 0 ? readMultibyte(first) : first == '\\' && unescapes ? readEscape() : first;
            isAfterSeparator = codePoint == ':' || codePoint == ',';
            return codePoint == INVALID ? INVALID : Character.toLowerCase(Character.toUpperCase(codePoint));
        }

        /** Skips to where a match can start. This loop is much faster than {@link #next}. */
        void skipAsciiOtherThan(int codePoint) {
            int wanted = codePoint | ASCII_CASE_BIT;
            int i = position;
            while (i < bytes.length && bytes[i] >= 0 && bytes[i] != '\\' && (bytes[i] | ASCII_CASE_BIT) != wanted) {
                i++;
            }
            position = i;
            isAfterSeparator = false;
        }

        int countChars(int from, int to) {
            return new String(bytes, from, to - from, StandardCharsets.UTF_8).length();
        }

        private int readMultibyte(int first) {
            int length = Integer.numberOfLeadingZeros(~first << 24);
            if (length < 2 || length > 4) {
                return INVALID;
            }
            int codePoint = first & (0x7f >> length);
            for (int i = 1; i < length; i++) {
                if (position == bytes.length || (bytes[position] & 0xc0) != 0x80) {
                    return INVALID;
                }
                codePoint = (codePoint << 6) | (bytes[position++] & 0x3f);
            }
            int min = length == 2 ? 0x80 : length == 3 ? 0x800 : 0x10000;
            return codePoint >= min && Character.isValidCodePoint(codePoint) ? codePoint : INVALID;
        }

        /** Reads what follows a backslash. If that is not an escape, the backslash stands for itself. */
        private int readEscape() {
            int simple = position < bytes.length ? "\"\\/bfnrt".indexOf(bytes[position]) : -1;
            if (simple >= 0) {
                position++;
                return "\"\\/\b\f\n\r\t".charAt(simple);
            }
            int high = unicodeEscapeAt(position - 1);
            if (high == INVALID) {
                return '\\';
            }
            position += UNICODE_ESCAPE_BYTES - 1;
            int low = unicodeEscapeAt(position);
            if (low == INVALID || !Character.isSurrogatePair((char) high, (char) low)) {
                return high;
            }
            position += UNICODE_ESCAPE_BYTES;
            return Character.toCodePoint((char) high, (char) low);
        }

        private int unicodeEscapeAt(int start) {
            if (bytes.length - start < UNICODE_ESCAPE_BYTES || bytes[start] != '\\' || bytes[start + 1] != 'u') {
                return INVALID;
            }
            int value = 0;
            for (int i = start + 2; i < start + UNICODE_ESCAPE_BYTES; i++) {
                if (!HexFormat.isHexDigit(bytes[i])) {
                    return INVALID;
                }
                value = (value << 4) | HexFormat.fromHexDigit(bytes[i]);
            }
            return value;
        }
    }
}

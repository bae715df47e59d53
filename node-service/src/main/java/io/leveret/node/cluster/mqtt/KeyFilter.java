package io.leveret.node.cluster.mqtt;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Matches sorted routing keys against a binding key whose {@code #}, if any, is its last word. Immutable. */
final class KeyFilter {
    /** The character that sorts right after the dot, and thus after all keys below a word. */
    private static final char AFTER_DOT = '.' + 1;

    private final String[] words;
    /** The words before the first wildcard, with which every match starts. */
    private final String prefix;

    private final boolean hasWildcard;

    KeyFilter(String bindingKey) {
        words = bindingKey.split("\\.", -1);
        List<String> literals = Arrays.stream(words)
                .takeWhile(word -> !word.equals("*") && !word.equals("#"))
                .toList();
        prefix = String.join(".", literals);
        hasWildcard = literals.size() < words.length;
    }

    /** Returns the key itself if it matches. Otherwise returns a higher one up to which none matches, or null for no more. */
    @Nullable
    String seek(String key) {
        if (key.compareTo(prefix) < 0) {
            return prefix;
        } else if (hasWildcard ? !key.startsWith(prefix) : !key.equals(prefix)) {
            return null;
        }
        int start = 0;
        for (String word : words) {
            if (word.equals("#")) {
                return key;
            } else if (start > key.length()) {
                return successor(key);
            }
            int dot = key.indexOf('.', start);
            int end = dot < 0 ? key.length() : dot;
            if (!word.equals("*") && !(end - start == word.length() && key.startsWith(word, start))) {
                return skipMismatch(key, start, word);
            }
            start = end + 1;
        }
        return start > key.length() ? key : key.substring(0, start - 1) + AFTER_DOT;
    }

    private static @Nullable String skipMismatch(String key, int wordStart, String expected) {
        String target = key.substring(0, wordStart) + expected;
        if (key.compareTo(target) < 0) {
            return target;
        } else if (key.compareTo(target + '.') < 0) {
            return target + '.';
        }
        return wordStart == 0 ? null : key.substring(0, wordStart - 1) + AFTER_DOT;
    }

    static String successor(String key) {
        return key + Character.MIN_VALUE;
    }
}

package io.leveret.node.broker.exchange;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches sorted binding keys for those that match a routing key. Keys are dot-separated words. In a binding key,
 * {@code *} matches exactly one word, and {@code #} matches zero or more.
 *
 * <p>The sorted binding keys serve as a trie. A <i>path</i> is a key prefix in which each word is followed by a dot. A
 * search advances all matching paths together, word by word, so it takes O(words * paths) steps. Deterministic.
 */
public final class TopicMatcher {
    private static final String ONE_WORD = "*";
    private static final String ANY_WORDS = "#";
    private static final String ROOT = "";

    private final Predicate<String> hasKeyStartingWith;

    public TopicMatcher(Predicate<String> hasKeyStartingWith) {
        this.hasKeyStartingWith = hasKeyStartingWith;
    }

    /** Reports every binding key that matches. It may also report a matching prefix of a key, which is not one itself. */
    public void match(String routingKey, Consumer<String> onMatch) {
        Set<String> paths = new LinkedHashSet<>();
        addPath(ROOT, paths);
        for (String word : splitWords(routingKey)) {
            Set<String> next = new LinkedHashSet<>();
            for (String path : paths) {
                if (path.equals("#.") || path.endsWith(".#.")) {
                    addPath(path, next);
                }
                addPath(extend(path, word), next);
                addPath(extend(path, ONE_WORD), next);
            }
            paths = next;
        }
        for (String path : paths) {
            onMatch.accept(path.equals(ROOT) ? path : path.substring(0, path.length() - 1));
        }
    }

    /** Adds a binding key prefix, and the longer prefixes that append "#" words, since "#" may match zero words. */
    private void addPath(@Nullable String path, Set<String> paths) {
        String next = path;
        while (next != null && paths.add(next)) {
            next = extend(next, ANY_WORDS);
        }
    }

    /** Returns the path extended by one word, or null if no binding key has that prefix. */
    private @Nullable String extend(String path, String word) {
        String prefix = path.concat(word);
        return hasKeyStartingWith.test(prefix) ? prefix.concat(".") : null;
    }

    /** Splits a key at its dots. Words may be empty, and an empty key has no words. */
    static List<String> splitWords(String key) {
        if (key.isEmpty()) {
            return List.of();
        }
        List<String> words = new ArrayList<>();
        int start = 0;
        for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', start)) {
            words.add(key.substring(start, dot));
            start = dot + 1;
        }
        words.add(key.substring(start));
        return words;
    }
}

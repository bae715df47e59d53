package io.leveret.node.broker.exchange;

import io.leveret.model.EditDistance;
import io.leveret.model.definition.BindingDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ranks bindings that did not match a message by how close they came. Deterministic. Not thread-safe. All searches of
 * an instance share one work limit.
 */
public final class NearestBindingFinder {
    private static final int MAX_RESULTS = 3;

    /** In character comparisons. Enough for 100,000 bindings with keys of 40 characters. */
    private static final long MAX_COST = 200_000_000;

    /** The cost of visiting a binding or one of its arguments. */
    private static final int VISIT_COST = 200;

    private long cost;

    /** A binding, with a hint why it does not match. The hint may be empty. */
    public record Miss(BindingDefinition binding, String hint) {}

    /** The nearest bindings, best first. It is incomplete if the work limit ended the search. */
    public record Result(List<Miss> misses, boolean isComplete) {}

    private record Candidate(BindingDefinition binding, int distance) {}

    /** Searches the bindings of an exchange with the given {@linkplain Exchange#matchingType type}. */
    public Result find(String type, Iterator<BindingDefinition> bindings, RoutingInput input) {
        boolean usesHeaders = type.equals("headers");
        List<Candidate> best = new ArrayList<>();
        while (bindings.hasNext() && cost < MAX_COST) {
            BindingDefinition binding = bindings.next();
            int distance = usesHeaders ? headerDistance(binding, input) : keyDistance(binding.bindingKey(), input);
            if (best.size() < MAX_RESULTS || distance < best.get(MAX_RESULTS - 1).distance) {
                best.add(new Candidate(binding, distance));
                best.sort(Comparator.comparingInt(Candidate::distance));
                best.subList(Math.min(best.size(), MAX_RESULTS), best.size()).clear();
            }
        }
        List<Miss> misses = best.stream()
                .map(Candidate::binding)
                .map(binding -> new Miss(
                        binding, usesHeaders ? headerHint(binding, input) : keyHint(type, binding.bindingKey(), input)))
                .toList();
        return new Result(misses, !bindings.hasNext());
    }

    private int headerDistance(BindingDefinition binding, RoutingInput input) {
        cost += VISIT_COST * (1L + binding.arguments().size());
        List<String> unmet = HeadersTable.unmetConditions(binding.arguments(), input.headers());
        return unmet.isEmpty()
                ? Integer.MAX_VALUE
                : unmet.stream()
                        .mapToInt(name -> Mismatch.of(name, binding, input).distance)
                        .sum();
    }

    /** How a header fails a condition. */
    private enum Mismatch {
        TYPE(1, "has another type"),
        VALUE(2, "has another value"),
        ABSENT(3, "is missing");

        private final int distance;
        private final String text;

        Mismatch(int distance, String text) {
            this.distance = distance;
            this.text = text;
        }

        static Mismatch of(String name, BindingDefinition binding, RoutingInput input) {
            if (!input.headers().containsKey(name)) {
                return ABSENT;
            }
            Object actual = input.headers().get(name);
            Object expected = binding.arguments().get(name);
            // Arrays and tables are not formatted, because a large one would be formatted again for each binding.
            return isScalar(actual)
                            && isScalar(expected)
                            && String.valueOf(actual).equals(String.valueOf(expected))
                    ? TYPE
                    : VALUE;
        }

        private static boolean isScalar(@Nullable Object value) {
            return value instanceof String || value instanceof Number || value instanceof Boolean;
        }
    }

    private static String headerHint(BindingDefinition binding, RoutingInput input) {
        return HeadersTable.unmetConditions(binding.arguments(), input.headers()).stream()
                .map(name -> "header '" + name + "' " + Mismatch.of(name, binding, input).text)
                .collect(Collectors.joining(", "));
    }

    private int keyDistance(String bindingKey, RoutingInput input) {
        int distance = Integer.MAX_VALUE;
        for (String key : input.routingKeys()) {
            cost += VISIT_COST + (long) bindingKey.length() * key.length();
            distance = Math.min(distance, distance(normalize(bindingKey), normalize(key)));
        }
        return distance;
    }

    private static String normalize(String key) {
        return key.strip().toLowerCase(Locale.ROOT);
    }

    /** Returns an edit distance in which wildcards are free. They count in any exchange, since that is a common error. */
    private static int distance(String pattern, String key) {
        if (!hasWildcard(pattern)) {
            return EditDistance.between(pattern, key);
        }
        List<String> words = TopicMatcher.splitWords(key);
        int[] row = new int[words.size() + 1];
        for (int i = 1; i < row.length; i++) {
            row[i] = row[i - 1] + words.get(i - 1).length() + 1;
        }
        for (String expected : TopicMatcher.splitWords(pattern)) {
            boolean isAnyWords = expected.equals("#");
            int omission = isAnyWords ? 0 : expected.length() + 1;
            int diagonal = row[0];
            row[0] += omission;
            for (int i = 1; i < row.length; i++) {
                String word = words.get(i - 1);
                int substituted = diagonal + (expected.equals("*") ? 0 : EditDistance.between(expected, word));
                int inserted = row[i - 1] + (isAnyWords ? 0 : word.length() + 1);
                diagonal = row[i];
                row[i] = Math.min(substituted, Math.min(inserted, row[i] + omission));
            }
        }
        return row[words.size()];
    }

    private static boolean hasWildcard(String text) {
        return text.contains("*") || text.contains("#");
    }

    private static String keyHint(String type, String bindingKey, RoutingInput input) {
        List<String> keys = input.routingKeys();
        if (hasWildcard(bindingKey) && !type.equals("topic")) {
            return "only a topic exchange has wildcards";
        } else if (keys.stream().anyMatch(key -> distance(normalize(bindingKey), normalize(key)) == 0)) {
            return "differs only in letter case or surrounding spaces";
        } else if (TopicMatcher.splitWords(bindingKey).stream()
                .anyMatch(word -> word.length() > 1 && hasWildcard(word))) {
            return "a wildcard must be a whole word";
        }
        return keys.stream().anyMatch(key -> distance(bindingKey.replace('*', '#'), key) == 0)
                ? "* matches exactly one word"
                : "";
    }
}

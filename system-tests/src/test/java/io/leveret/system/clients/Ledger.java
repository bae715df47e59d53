package io.leveret.system.clients;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an application has written about its work. Each line has a time in milliseconds, what happened, a flow, such as
 * {@code orders}, and a number. There are four things that happen:
 *
 * <ul>
 *   <li>{@code sent}: the broker has accepted this item, so it must be done.
 *   <li>{@code risked}: the same, but the framework itself may lose the item when a node ends.
 *   <li>{@code done}: the item is processed, or the request is answered.
 *   <li>{@code failed}: a send or a request failed, and the application tries again.
 * </ul>
 */
final class Ledger {
    private record Line(long millis, String what, String flow, String number) {
        static Line of(String text) {
            String[] words = text.split(" ");
            return new Line(Long.parseLong(words[0]), words[1], words[2], words[3]);
        }
    }

    /**
     * The statistics of one flow.
     *
     * @param accepted how many items the broker has accepted; 0 for requests, where only the response counts
     * @param done how many different items are done
     * @param missing accepted items that are not done
     * @param isRisky whether the framework itself may lose items, so that missing ones are not blamed on the broker
     * @param repeated how many times an item was done again
     * @param failed how many sends or requests failed
     * @param pauseMillis the longest time in which nothing was done
     */
    record Flow(
            String name,
            int accepted,
            int done,
            Set<String> missing,
            boolean isRisky,
            int repeated,
            int failed,
            long pauseMillis) {
        boolean isComplete() {
            return isRisky || missing.isEmpty();
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-14s %,7d accepted %,7d done %4d missing %4d done again %4d failed %6.1f s longest pause",
                    name,
                    accepted,
                    done,
                    missing.size(),
                    repeated,
                    failed,
                    pauseMillis / 1e3);
        }
    }

    private final Path file;

    Ledger(Path file) {
        this.file = file;
    }

    Path file() {
        return file;
    }

    /** The flows until now. Pauses are counted up to the given time, in milliseconds since 1970. */
    List<Flow> flows(long until) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        String text = Files.readString(file);
        // The last line may be incomplete.
        return text
                .substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(Line::of)
                .collect(groupingBy(Line::flow, TreeMap::new, toList()))
                .entrySet()
                .stream()
                .map(each -> flow(each.getKey(), each.getValue(), until))
                .toList();
    }

    private static Flow flow(String name, List<Line> lines, long until) {
        Set<String> accepted = new HashSet<>();
        Set<String> done = new HashSet<>();
        List<Long> times = new ArrayList<>();
        int repeated = 0;
        int failed = 0;
        for (Line each : lines) {
            switch (each.what()) {
                case "sent", "risked" -> accepted.add(each.number());
                case "failed" -> failed++;
                case "done" -> {
                    times.add(each.millis());
                    repeated += done.add(each.number()) ? 0 : 1;
                }
                default -> throw new IllegalStateException("unknown in a ledger: " + each);
            }
        }
        Set<String> missing = new HashSet<>(accepted);
        missing.removeAll(done);
        boolean isRisky = lines.stream().anyMatch(each -> each.what().equals("risked"));
        return new Flow(
                name, accepted.size(), done.size(), missing, isRisky, repeated, failed, longestPause(times, until));
    }

    private static long longestPause(List<Long> times, long until) {
        List<Long> sorted = Stream.concat(times.stream().filter(each -> each < until), Stream.of(until))
                .sorted()
                .toList();
        return IntStream.range(1, sorted.size())
                .mapToLong(i -> sorted.get(i) - sorted.get(i - 1))
                .max()
                .orElse(Long.MAX_VALUE);
    }
}

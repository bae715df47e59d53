package io.leveret.system.faults;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link Round} has shown.
 *
 * @param problems one sentence each. Those of {@code History} begin with their kind.
 * @param gapMillis the longest time in which a queue confirmed nothing
 * @param wholeMillis from the end of the fault until all nodes were usable and all mirrors in sync, or -1 for never
 * @param events what was done, and when
 */
record Outcome(
        Broker broker,
        Fault fault,
        long seed,
        List<String> problems,
        long gapMillis,
        long wholeMillis,
        String events,
        Timeline timeline) {
    private static final int PROBLEMS_SHOWN = 10;
    private static final List<String> KINDS =
            List.of("lost", "resurrected", "repeated without a mark", "out of order", "returned");

    private String name() {
        return fault + " with -Dfaults=" + fault + " -Dfaults.seed=" + seed;
    }

    String story() {
        String verdict = problems.isEmpty() ? "good" : "FAILED " + problems;
        return "%s, %s: %s%n%s%n".formatted(broker.title(), name(), verdict, events);
    }

    List<String> firstProblems() {
        return problems.stream()
                .limit(PROBLEMS_SHOWN)
                .map(each -> name() + ": " + each)
                .toList();
    }

    /** A table in Markdown with a row for each outcome. */
    static String table(List<Outcome> outcomes) {
        String head = "| Fault | Broker | " + String.join(" | ", KINDS)
                + " | other problems | longest time without a confirm | whole again after |\n"
                + "|---|---|" + "---:|".repeat(KINDS.size() + 3) + "\n";
        return outcomes.stream().map(Outcome::row).collect(Collectors.joining("\n", head, "\n"));
    }

    private String row() {
        long known = KINDS.stream().mapToLong(this::count).sum();
        return Stream.of(
                        Stream.of("`" + fault + "`", broker.title()),
                        KINDS.stream().map(kind -> String.valueOf(count(kind))),
                        Stream.of(String.valueOf(problems.size() - known), seconds(gapMillis)),
                        Stream.of(wholeMillis < 0 ? "never" : seconds(wholeMillis)))
                .flatMap(cells -> cells)
                .collect(Collectors.joining(" | ", "| ", " |"));
    }

    private long count(String kind) {
        return problems.stream().filter(each -> each.startsWith(kind + ":")).count();
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
    }
}

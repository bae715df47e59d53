package io.leveret.system.faults;

import io.leveret.system.routing.RoutingHistory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a {@link RoutingRound}.
 *
 * @param otherProblems crashes, timeouts and insufficient coverage
 */
record RoutingOutcome(
        PlannedRound<RoutingFault> round,
        RoutingHistory.Result result,
        List<String> otherProblems,
        Duration confirmPause,
        Duration bindPause) {
    List<String> problems() {
        return Stream.concat(otherProblems.stream(), result.violations().stream())
                .toList();
    }

    /** A Markdown table with a row for each outcome. */
    static String table(List<RoutingOutcome> outcomes) {
        String head = """
                | Fault | Seed | Broker | Checked | Lost | Lost dead letters | Duplicated | Pause in confirms | Pause in binds | Other problems |
                |---|---:|---|---:|---:|---:|---:|---:|---:|---:|
                """;
        return outcomes.stream().map(RoutingOutcome::row).collect(Collectors.joining("\n", head, "\n"));
    }

    String row() {
        return String.format(
                Locale.ROOT,
                "| `%s` | %d | %s | %d | %d | %d | %d | %.1f s | %.1f s | %d |",
                round.fault(),
                round.seed(),
                round.broker().title(),
                result.checked(),
                result.lost(),
                result.lostDeadLetters(),
                result.duplicated(),
                confirmPause.toMillis() / 1e3,
                bindPause.toMillis() / 1e3,
                otherProblems.size());
    }
}

package io.leveret.ctl.verb.health;

import io.leveret.ctl.command.ControlCharacters;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemSeverity;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** Prints a list of problems. The first line of the text gives the state, because monitoring systems show only that. */
final class ProblemPrinter {
    private static final List<String> COLUMNS =
            List.of("severity", "kind", "cause", "count", "since", "title", "evidence", "next_step");

    private final Invocation call;
    private final Instant now;

    ProblemPrinter(Invocation call, Instant now) {
        this.call = call;
        this.now = now;
    }

    /** Prints one row for each problem and symptom. */
    static void printTable(Invocation call, ProblemList list) {
        List<JsonNode> rows = new ArrayList<>();
        for (Problem problem : list.problems()) {
            rows.add(row(problem, ""));
            problem.symptoms().forEach(symptom -> rows.add(row(symptom, problem.kind())));
        }
        new Listing(call, COLUMNS).addAll(rows).printList();
        if (!list.isComplete()) {
            call.warn(describeGap(list));
        }
    }

    private static JsonNode row(Problem problem, String cause) {
        return ValueFormatter.newObject()
                .put("severity", problem.severity())
                .put("kind", problem.kind())
                .put("cause", cause)
                .put("count", problem.count())
                .put("since", problem.since())
                .put("title", problem.title())
                .put("evidence", problem.evidence())
                .put("next_step", problem.nextStep().text());
    }

    /** Prints the list as text. Notes are only counted, unless an option selects them. */
    void print(ProblemList list) {
        boolean isFiltered = call.has("kind") || call.has("severity");
        List<Problem> shown = list.problems().stream()
                .filter(problem -> isFiltered || problem.level() != ProblemSeverity.INFO)
                .toList();
        String footer = describeOmitted(list.problems().size() - shown.size(), list.silences());
        List<Runnable> sections = new ArrayList<>();
        shown.forEach(problem -> sections.add(() -> print(0, problem)));
        if (list.isHealthy()) {
            String state = isFiltered ? "OK: no matching problems." : "OK: no problems.";
            sections.add(0, () -> printLine(0, (state + " " + footer).strip()));
        } else if (!footer.isEmpty()) {
            sections.add(() -> printLine(0, footer));
        }
        if (!list.isComplete()) {
            sections.add(
                    list.worst() == ProblemSeverity.CRITICAL ? shown.size() : 0,
                    () -> printLine(0, "UNKNOWN: " + describeGap(list)));
        }
        for (int i = 0; i < sections.size(); i++) {
            if (i > 0) {
                call.print("");
            }
            sections.get(i).run();
        }
    }

    private static String describeGap(ProblemList list) {
        return "the list is incomplete. No response, or a release before 1.4.0: "
                + String.join(", ", list.unknownNodes());
    }

    private static String describeOmitted(int notes, int silences) {
        return ((notes == 0 ? "" : "--severity info shows " + count(notes, "note") + ". ")
                        + (silences == 0 ? "" : "list_silences shows " + count(silences, "silence") + "."))
                .strip();
    }

    private void print(int depth, Problem problem) {
        Long since = problem.since();
        printLine(
                depth,
                problem.severity().toUpperCase(Locale.ROOT) + ": " + problem.title() + " [" + problem.kind() + "]");
        if (since != null) {
            printLine(depth + 1, describeSince(Instant.ofEpochMilli(since)));
        }
        if (problem.objects().isEmpty()) {
            printLine(depth + 1, problem.evidence());
        }
        printObjects(depth + 1, problem);
        print(depth + 1, problem.nextStep());
        problem.symptoms().forEach(symptom -> print(depth + 1, symptom));
    }

    private void printObjects(int depth, Problem problem) {
        for (AffectedObject object : problem.objects()) {
            String vhost = object.vhost();
            boolean hasOtherVhost = vhost != null && !vhost.equals("/");
            String name = "'" + object.name() + "'" + (hasOtherVhost ? " in vhost '" + vhost + "'" : "");
            printLine(depth, (problem.count() == 1 && !hasOtherVhost ? "" : name + ": ") + object.evidence());
            NextStep step = object.nextStep();
            if (!step.text().equals(problem.nextStep().text())) {
                print(depth + 1, step);
            } else if (step.command() != null && problem.nextStep().command() == null) {
                printLine(depth + 1, "$ " + step.command());
            }
        }
        long more = problem.count() - problem.objects().size();
        if (more > 0 && !problem.objects().isEmpty()) {
            printLine(depth, String.format(Locale.ROOT, "... and %,d more, which a higher --limit lists", more));
        }
    }

    private void print(int depth, NextStep step) {
        printLine(depth, "Next step: " + step.text());
        if (step.command() != null) {
            printLine(depth + 1, "$ " + step.command());
        }
    }

    private String describeSince(Instant since) {
        Duration age = Duration.between(since, now);
        String ago;
        if (age.toMinutes() < 2) {
            ago = count(Math.max(0, age.toSeconds()), "second");
        } else if (age.toHours() < 2) {
            ago = count(age.toMinutes(), "minute");
        } else {
            ago = age.toDays() < 2 ? count(age.toHours(), "hour") : count(age.toDays(), "day");
        }
        return "Since " + since.truncatedTo(ChronoUnit.SECONDS) + ", " + ago + " ago";
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Any text may contain a client's names, whose line feeds could otherwise forge an entry or a command. */
    private void printLine(int depth, String text) {
        call.print("  ".repeat(depth) + ControlCharacters.escapeCell(text));
    }
}

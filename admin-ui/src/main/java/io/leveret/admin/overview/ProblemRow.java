package io.leveret.admin.overview;

import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A problem as the pages show it to one user. {@code now} is the time on the nodes' clocks. */
public record ProblemRow(Problem problem, PageFrame frame, Instant now) {
    private static final int MAX_NAMED_OBJECTS = 3;

    /** An affected object, with its page if the user may open one, and what the user may do about it. */
    public record Item(
            AffectedObject object, String name, @Nullable String link, List<Remedy> remedies) {}

    static List<ProblemRow> all(Stream<Problem> problems, PageFrame frame, Instant now) {
        return problems.map(problem -> new ProblemRow(problem, frame, now)).toList();
    }

    public List<ProblemRow> symptoms() {
        return all(problem.symptoms().stream(), frame, now);
    }

    /** Returns the CSS class of the sign for the severity. */
    public String sign() {
        return switch (problem.level()) {
            case CRITICAL -> "bad";
            case WARNING -> "warn";
            case INFO -> "info";
        };
    }

    public List<Item> items() {
        return problem.objects().stream()
                .map(object -> new Item(
                        object,
                        object.name().isEmpty() ? Formats.DEFAULT_EXCHANGE : object.name(),
                        ProblemLinks.toObject(kind(), object, frame),
                        Remedy.forObject(kind(), object, frame)))
                .toList();
    }

    /** Returns the objects to name beside the title, which itself names a single one. */
    public List<Item> named() {
        return isSingle()
                ? List.of()
                : items().stream().limit(MAX_NAMED_OBJECTS).toList();
    }

    public boolean isSingle() {
        return problem.count() == 1 && problem.objects().size() == 1;
    }

    /** Whether several objects differ only in their names, so that their evidence need not be repeated. */
    public boolean isUniform() {
        List<Item> items = items();
        return items.size() > 1
                && !frame.isWithVhosts()
                && items.stream()
                        .allMatch(item -> item.remedies().isEmpty()
                                && item.object().nextStep().equals(problem.nextStep())
                                && item.object()
                                        .evidence()
                                        .equals(items.get(0).object().evidence()));
    }

    /** Returns the page with the evidence. */
    public String link() {
        String link = isSingle() ? items().get(0).link() : null;
        link = link != null ? link : ProblemLinks.toKind(kind(), frame);
        return link != null ? link : linkToAll();
    }

    public String linkToAll() {
        return ProblemLinks.toProblems(problem.kind());
    }

    public String count() {
        return Formats.number(problem.count());
    }

    /** Returns the vhost of a single object if several vhosts are displayed, and the problem's age if it is known. */
    public String context() {
        List<String> parts = new ArrayList<>();
        if (isSingle() && frame.isWithVhosts() && problem.objects().get(0).vhost() != null) {
            parts.add("in " + problem.objects().get(0).vhost());
        }
        Long since = problem.since();
        if (since != null) {
            parts.add(Formats.duration(Duration.ofMillis(Math.max(0, now.toEpochMilli() - since))));
        }
        return String.join(" · ", parts);
    }

    /** Returns the first sentence of the next step, which is enough to act on. */
    public String firstStep() {
        return problem.nextStep().text().split("(?<=\\.) (?=\\p{Lu})", 2)[0];
    }

    public List<Remedy> remedies() {
        List<Remedy> remedies = new ArrayList<>(Remedy.forAll(problem, frame));
        if (isSingle()) {
            remedies.addAll(items().get(0).remedies());
        }
        return remedies;
    }

    /** Returns null for a kind that a later release has added. */
    public @Nullable ProblemKind kind() {
        return ProblemKind.of(problem.kind());
    }
}

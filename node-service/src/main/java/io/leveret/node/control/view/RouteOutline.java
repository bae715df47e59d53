package io.leveret.node.control.view;

import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.view.RouteStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the steps of a route explanation. Not thread-safe. Callers stop descending once it {@link #isFull}. */
final class RouteOutline {
    private static final int MAX_STEPS = 1_000;
    private static final int MAX_LIST_ITEMS = 50;
    private static final int MAX_DETAIL_CHARS = 600;
    private static final Pattern FORMAT_CHARS = Pattern.compile("\\p{Cf}");
    private static final String OMITTED = "omitted";

    private final List<RouteStep> steps = new ArrayList<>();

    List<RouteStep> steps() {
        return steps;
    }

    boolean isFull() {
        return steps.size() >= MAX_STEPS;
    }

    boolean isTruncated() {
        return steps.stream().anyMatch(step -> step.kind().equals(OMITTED));
    }

    void add(int depth, String kind, String label, String detail) {
        steps.add(new RouteStep(depth, kind, label, null, null, formatDetail(detail), null, null));
    }

    void add(int depth, String kind, String label, Destination subject, String detail) {
        add(depth, kind, label, subject, detail, null);
    }

    void add(int depth, String kind, String label, Destination subject, String detail, @Nullable String bindingKey) {
        boolean isQueue = subject.kind() == Kind.QUEUE;
        String name = abbreviate(subject.name());
        steps.add(new RouteStep(
                depth,
                kind,
                label,
                isQueue ? null : name,
                isQueue ? name : null,
                formatDetail(detail),
                bindingKey,
                null));
    }

    void addOmission(int depth, String detail) {
        add(depth, OMITTED, "Not shown", detail);
    }

    /** Describes as many items as the limits allow, and counts the others. */
    <T> void addEach(int depth, Collection<T> items, String noun, Consumer<T> describer) {
        int shown = 0;
        for (T item : items) {
            if (shown == MAX_LIST_ITEMS || isFull()) {
                addOmission(depth, count(items.size() - shown, (shown == 0 ? "" : "more ") + noun));
                return;
            }
            describer.accept(item);
            shown++;
        }
    }

    /**
     * Adds a dead-letter step with the children that {@code describer} adds. If they equal those of the step at the
     * index {@code previous}, only adds the reason to that step. Returns the index of the step with the reason.
     *
     * @param previous the result for the queue's previous reason, or -1
     */
    int addDeadLetter(int depth, String reason, String detail, int previous, Runnable describer) {
        int index = steps.size();
        steps.add(deadLetterStep(depth, List.of(reason), detail));
        describer.run();
        if (previous < 0 || !steps.subList(previous + 1, index).equals(steps.subList(index + 1, steps.size()))) {
            return index;
        }
        steps.subList(index, steps.size()).clear();
        List<String> reasons =
                new ArrayList<>(Objects.requireNonNull(steps.get(previous).reasons()));
        reasons.add(reason);
        steps.set(previous, deadLetterStep(depth, reasons, detail));
        return previous;
    }

    private static RouteStep deadLetterStep(int depth, List<String> reasons, String detail) {
        String label = reasons.stream()
                .map(reason -> switch (reason) {
                    case "maxlen" -> "over the length limit";
                    case "delivery_limit" -> "over the delivery limit";
                    default -> reason;
                })
                .collect(Collectors.joining(" or ", "If ", ""));
        return new RouteStep(depth, "dead_letter", label, null, null, formatDetail(detail), null, reasons);
    }

    static String count(int number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Spells out invisible characters, which could hide why a key differs, or reverse the words that follow it. */
    private static String formatDetail(String text) {
        return FORMAT_CHARS
                .matcher(abbreviate(text))
                .replaceAll(match -> "<U+%04X>".formatted(match.group().codePointAt(0)));
    }

    private static String abbreviate(String text) {
        return text.codePointCount(0, text.length()) <= MAX_DETAIL_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_DETAIL_CHARS)) + "...";
    }
}

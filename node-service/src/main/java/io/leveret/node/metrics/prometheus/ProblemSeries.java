package io.leveret.node.metrics.prometheus;

import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns successive lists of problems into the series of {@code leveret_problems}, at most one per kind and cause.
 * Deterministic. Not thread-safe.
 */
final class ProblemSeries {
    /**
     * How long a problem keeps its series if it vanishes from an incomplete list. Its alert would otherwise resolve
     * because a node is slow. This is long enough for {@code LeveretProblemsIncomplete} to fire first.
     */
    static final Duration HOLD = Duration.ofMinutes(3);

    private final String localNode;
    private List<Row> lastComplete = List.of();
    private @Nullable Long incompleteSinceNanos;

    /** @param cause empty unless the problem is a symptom */
    record Row(String kind, String severity, String cause, long count) {}

    ProblemSeries(String localNode) {
        this.localNode = localNode;
    }

    /** Whether only the affected node exports this kind, so that an alert names it in the label {@code instance}. */
    static boolean isPerNode(@Nullable ProblemKind kind) {
        return kind != null
                && kind.scope() == ObjectType.NODE
                && kind != ProblemKind.NODE_DOWN
                && kind != ProblemKind.NODE_PAUSED;
    }

    /** Returns the series of the list. A kind has the value 0 only if it is known to be absent. */
    List<Row> update(ProblemList list, long nowNanos) {
        List<Row> rows = new ArrayList<>();
        for (Problem problem : list.problems()) {
            add(problem, "", rows);
            problem.symptoms().forEach(symptom -> add(symptom, problem.kind(), rows));
        }
        if (list.isComplete()) {
            lastComplete = List.copyOf(rows);
            incompleteSinceNanos = null;
        } else if (incompleteSinceNanos == null) {
            incompleteSinceNanos = nowNanos;
        }
        boolean isHeld = incompleteSinceNanos != null && nowNanos - incompleteSinceNanos < HOLD.toNanos();
        boolean isSelfKnown = !list.unknownNodes().contains(localNode);
        for (ProblemKind kind : ProblemKind.values()) {
            if (rows.stream().anyMatch(row -> row.kind.equals(kind.word()))) {
                continue;
            }
            if (list.isComplete() || (isPerNode(kind) && isSelfKnown)) {
                rows.add(new Row(kind.word(), kind.severity().word(), "", 0));
            } else if (isHeld) {
                lastComplete.stream()
                        .filter(row -> row.kind.equals(kind.word()))
                        .forEach(rows::add);
            }
        }
        return rows;
    }

    private void add(Problem problem, String cause, List<Row> rows) {
        if (isPerNode(ProblemKind.of(problem.kind()))) {
            problem.objects().stream()
                    .filter(object -> object.name().equals(localNode))
                    .findFirst()
                    .ifPresent(object -> rows.add(new Row(problem.kind(), object.severity(), cause, 1)));
        } else {
            rows.add(new Row(problem.kind(), problem.severity(), cause, problem.count()));
        }
    }
}

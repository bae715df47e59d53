package io.leveret.node.control.problems;

import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.problem.ProblemSeverity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the groups of all nodes into one problem per kind and cause, and nests and ranks those. Deterministic. */
final class ProblemRanker {
    private static final Comparator<Problem> WORST_FIRST = Comparator.comparing(Problem::level)
            .thenComparing(problem -> ProblemKind.of(problem.kind()), Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(Problem::kind);

    private ProblemRanker() {}

    static List<Problem> rank(Collection<FindingGroup> groups, ProblemQuery query) {
        Map<String, FindingGroup> roots = new HashMap<>();
        Map<String, Map<String, FindingGroup>> symptomsByRoot = new HashMap<>();
        for (FindingGroup group : groups) {
            String root = rootCause(group, groups);
            (root == null ? roots : symptomsByRoot.computeIfAbsent(root, kind -> new HashMap<>()))
                    .merge(group.kind(), group, FindingGroup::plus);
        }
        List<Problem> problems = new ArrayList<>();
        for (FindingGroup root : roots.values()) {
            List<Problem> symptoms = symptomsByRoot.getOrDefault(root.kind(), Map.of()).values().stream()
                    .map(group -> toProblem(group, List.of(), query))
                    .sorted(WORST_FIRST)
                    .toList();
            Problem problem = toProblem(root, symptoms, query);
            List<Problem> selected = symptoms.stream()
                    .filter(symptom -> isSelected(symptom, query))
                    .toList();
            if (isSelected(problem, query)) {
                problems.add(problem);
            } else if (!selected.isEmpty()) {
                problems.add(toProblem(root, selected, query));
            }
        }
        problems.sort(WORST_FIRST);
        return problems;
    }

    /** Follows the chain of causes to a kind that is listed at the top. Returns null if there is none, or for a cycle. */
    private static @Nullable String rootCause(FindingGroup group, Collection<FindingGroup> groups) {
        Set<String> visited = new HashSet<>(Set.of(group.kind()));
        String root = null;
        for (FindingGroup cause = causeOf(group, groups); cause != null; cause = causeOf(cause, groups)) {
            root = cause.kind();
            if (!visited.add(root)) {
                return null;
            }
        }
        return root;
    }

    /** Returns a group of the kind that causes this one, preferably one that has no cause itself. */
    private static @Nullable FindingGroup causeOf(FindingGroup group, Collection<FindingGroup> groups) {
        return groups.stream()
                .filter(other -> other.kind().equals(group.cause()))
                .min(Comparator.comparing(FindingGroup::cause, Comparator.nullsFirst(Comparator.naturalOrder())))
                .orElse(null);
    }

    private static boolean isSelected(Problem problem, ProblemQuery query) {
        return (query.kinds() == null || query.kinds().contains(problem.kind()))
                && (query.severity() == null || problem.level().isAtLeast(ProblemSeverity.orWarning(query.severity())));
    }

    private static Problem toProblem(FindingGroup group, List<Problem> symptoms, ProblemQuery query) {
        AffectedObject worst = group.objects().get(0);
        ProblemKind kind = ProblemKind.of(group.kind());
        ProblemSeverity severity = Stream.concat(
                        Stream.of(worst.level()), symptoms.stream().map(Problem::level))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        String name = worst.hasType(ObjectType.EXCHANGE) && worst.name().isEmpty() ? "amq.default" : worst.name();
        boolean isShared =
                group.objects().stream().allMatch(other -> other.evidence().equals(worst.evidence()));
        return new Problem(
                group.kind(),
                severity.word(),
                kind == null ? group.kind() + ": " + group.count() : kind.title(group.count(), name),
                group.since(),
                group.count(),
                group.objects().stream().limit(query.limit()).toList(),
                isShared && group.count() == group.objects().size() ? worst.evidence() : name + ": " + worst.evidence(),
                nextStep(group, kind),
                symptoms);
    }

    /** Objects that each need an acknowledgement share one command per vhost. */
    private static NextStep nextStep(FindingGroup group, @Nullable ProblemKind kind) {
        NextStep shared = group.nextStep();
        AffectedObject worst = group.objects().get(0);
        String vhost = worst.vhost();
        if (kind == null || !kind.isAcknowledgeable() || vhost == null || shared.equals(worst.nextStep())) {
            return shared;
        }
        boolean isOneVhost = group.objects().stream().allMatch(object -> vhost.equals(object.vhost()));
        String text = shared.text() + (isOneVhost ? "" : " Repeat the command for the other vhosts.");
        return NextStep.runIn(text, vhost, "acknowledge_discards", "--all", "--kind", kind.word());
    }
}

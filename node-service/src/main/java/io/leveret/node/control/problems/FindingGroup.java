package io.leveret.node.control.problems;

import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The findings with the same kind and cause, in the bounded form that nodes exchange. Kinds are strings, so that those
 * of a later release pass through. Immutable.
 *
 * @param count the number of objects, including those that are not listed
 * @param since the earliest known start, of any object
 * @param objects the worst objects, worst first; never empty
 * @param nextStep the step that applies to all objects, including those that are not listed
 */
record FindingGroup(
        String kind,
        @Nullable String cause,
        long count,
        @Nullable Long since,
        List<AffectedObject> objects,
        NextStep nextStep) {
    /** Groups keep this many objects even if fewer are requested, to recognise those that several nodes report. */
    static final int MIN_OBJECTS = 100;

    private record Key(String kind, @Nullable String cause) {}

    /** Groups the findings that the query's user may see. */
    static List<FindingGroup> of(Collection<Finding> findings, ProblemQuery query) {
        Map<Key, List<AffectedObject>> byKey = new LinkedHashMap<>();
        for (Finding finding : findings) {
            if (query.includesVhost(finding.vhost())
                    && query.grants(finding.kind().tag())) {
                ProblemKind cause = finding.cause();
                byKey.computeIfAbsent(
                                new Key(finding.kind().word(), cause == null ? null : cause.word()),
                                key -> new ArrayList<>())
                        .add(finding.toObject());
            }
        }
        List<FindingGroup> groups = new ArrayList<>();
        byKey.forEach((key, objects) -> {
            List<AffectedObject> distinct = worstOfEach(objects);
            groups.add(new FindingGroup(
                    key.kind,
                    key.cause,
                    distinct.size(),
                    earliest(objects.stream().map(AffectedObject::since).toList()),
                    List.copyOf(distinct.subList(0, Math.min(distinct.size(), Math.max(MIN_OBJECTS, query.limit())))),
                    sharedStep(key.kind, stepsOf(distinct))));
        });
        return groups;
    }

    /** Combines two groups of the same kind. An object that both list counts once. */
    FindingGroup plus(FindingGroup other) {
        List<AffectedObject> all = new ArrayList<>(objects);
        all.addAll(other.objects);
        List<AffectedObject> distinct = worstOfEach(all);
        long total = count + other.count - (all.size() - distinct.size());
        NextStep step =
                sharedStep(kind, total == distinct.size() ? stepsOf(distinct) : List.of(nextStep, other.nextStep));
        return new FindingGroup(kind, cause, total, earliest(Arrays.asList(since, other.since)), distinct, step);
    }

    private static List<NextStep> stepsOf(List<AffectedObject> objects) {
        return objects.stream().map(AffectedObject::nextStep).toList();
    }

    /** Returns as much of the first step as all share, or else the kind's general one. */
    private static NextStep sharedStep(String kind, List<NextStep> steps) {
        NextStep first = steps.get(0);
        if (steps.stream().allMatch(first::equals)) {
            return first;
        }
        ProblemKind known = ProblemKind.of(kind);
        boolean isSameText = steps.stream().allMatch(step -> step.text().equals(first.text()));
        return NextStep.of(isSameText || known == null ? first.text() : known.nextStep());
    }

    private static List<AffectedObject> worstOfEach(List<AffectedObject> objects) {
        Set<List<@Nullable String>> seen = new HashSet<>();
        return objects.stream()
                .sorted(AffectedObject.WORST_FIRST)
                .filter(object -> seen.add(Arrays.asList(object.type(), object.vhost(), object.name())))
                .toList();
    }

    private static @Nullable Long earliest(List<@Nullable Long> times) {
        return times.stream().filter(Objects::nonNull).min(Long::compare).orElse(null);
    }
}

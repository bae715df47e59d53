package io.leveret.testing;

import io.leveret.testing.PlanFile.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Spends the gate's budget on the tests of the changed paths, and what remains on tests that the source hash picks. See
 * docs/internals/testing.md, "The gate". Deterministic.
 */
final class GateSelector {
    /** The number of changes that are recent. Broad changes and those without a mapped path do not count. */
    static final int RECENT_CHANGES = 10;

    /** A change of more paths is broad, like a rename across the tree. */
    static final int MAX_FOCUSED_PATHS = 15;

    private static final Pattern TEST_SOURCE = Pattern.compile(".*/src/test/java/.*/(\\w+(?:IT|Test))\\.java");

    /**
     * The tests of one run of the gate.
     *
     * @param changed the tests of the changes that run, including short tests and those of the core
     * @param deferred the tests of focused changes that exceed the budget
     * @param isBroadChangeCovered whether all tests of broad changes fit into the budget
     */
    record Result(List<Row> changed, List<Row> filler, List<Row> deferred, boolean isBroadChangeCovered) {}

    /**
     * A test that a change selects.
     *
     * @param rank its position among the tests of the changed path
     * @param distance the number of paths in the change, plus the number of newer changes
     */
    private record Candidate(Row row, boolean isBroad, int rank, int distance) {}

    private final PlanFile plan;
    private final Map<String, List<String>> subclasses;
    private final List<Row> hashOrder;

    /** @param subclasses the direct subclasses of each test class */
    GateSelector(PlanFile plan, Map<String, List<String>> subclasses, long hash) {
        this.plan = plan;
        this.subclasses = subclasses;
        hashOrder = new ArrayList<>(plan.rows());
        hashOrder.removeIf(row -> row.isCore() || row.isLong());
        Collections.rotate(hashOrder, -Math.floorMod(hash, hashOrder.size()));
    }

    /** @param changes the files of each change, newest first */
    Result select(List<List<String>> changes, int maxChanges) {
        Set<Row> changed = new LinkedHashSet<>();
        Set<Row> deferred = new LinkedHashSet<>();
        boolean isBroadChangeCovered = true;
        int remaining = PlanFile.BUDGET;
        for (Candidate candidate : candidates(changes, maxChanges)) {
            Row row = candidate.row;
            int cost = row.isCore() || changed.contains(row) ? 0 : row.seconds();
            if (cost <= remaining) {
                remaining -= cost;
                changed.add(row);
            } else if (!candidate.isBroad) {
                deferred.add(row);
            } else {
                isBroadChangeCovered = false;
            }
        }
        List<Row> filler = new ArrayList<>();
        for (Row row : hashOrder) {
            if (row.seconds() <= remaining && !changed.contains(row)) {
                remaining -= row.seconds();
                filler.add(row);
            }
        }
        return new Result(List.copyOf(changed), filler, List.copyOf(deferred), isBroadChangeCovered);
    }

    /** Returns the tests of the changes, the most relevant first. */
    private List<Candidate> candidates(List<List<String>> changes, int maxChanges) {
        List<Candidate> candidates = new ArrayList<>();
        int age = 0;
        for (int i = 0; i < changes.size() && age < maxChanges; i++) {
            Map<String, List<Row>> testsByPath = testsOf(changes.get(i));
            boolean isBroad = testsByPath.size() > MAX_FOCUSED_PATHS;
            for (List<Row> tests : testsByPath.values()) {
                for (int rank = 0; rank < tests.size(); rank++) {
                    candidates.add(new Candidate(tests.get(rank), isBroad, rank, testsByPath.size() + age));
                }
            }
            if (!testsByPath.isEmpty() && !isBroad) {
                age++;
            }
        }
        candidates.sort(Comparator.comparing(Candidate::isBroad)
                .thenComparingInt(Candidate::rank)
                .thenComparingInt(Candidate::distance)
                .thenComparingInt(candidate -> hashOrder.indexOf(candidate.row)));
        return candidates;
    }

    /** Returns the tests of each path that the files belong to. A test class is a path of its own. */
    private Map<String, List<Row>> testsOf(List<String> files) {
        Map<String, List<Row>> testsByPath = new HashMap<>();
        for (String file : files) {
            Matcher test = TEST_SOURCE.matcher(file);
            if (test.matches()) {
                testsByPath.put(file, testsOfClass(test.group(1)));
            } else if (!file.endsWith(".md")) {
                plan.findPath(file).ifPresent(path -> testsByPath.computeIfAbsent(path, this::testsOfPath));
            }
        }
        testsByPath.values().removeIf(List::isEmpty);
        return testsByPath;
    }

    /** Returns the rows of a test class and of all its subclasses. */
    private List<Row> testsOfClass(String testClass) {
        List<String> classes = new ArrayList<>(List.of(testClass));
        for (int i = 0; i < classes.size(); i++) {
            for (String subclass : subclasses.getOrDefault(classes.get(i), List.of())) {
                if (!classes.contains(subclass)) {
                    classes.add(subclass);
                }
            }
        }
        return classes.stream().flatMap(name -> plan.rowsOfClass(name).stream()).toList();
    }

    private List<Row> testsOfPath(String path) {
        List<Row> tests = new ArrayList<>();
        for (String name : plan.testsByPath().getOrDefault(path, List.of())) {
            List<Row> rows = plan.resolve(name);
            // A short test is free, but keeps its rank: the path's other tests matter less if it comes first.
            tests.addAll(rows.isEmpty() ? List.of(new Row(name, 0, false, List.of())) : rows);
        }
        return tests;
    }
}

package io.leveret.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which tests a build runs, from {@code test-plan.txt} and the properties {@code tier}, {@code slice} and
 * {@code part}. It uses only the JDK, because {@code .ci/install} runs it before Maven. Thread-safe.
 */
public final class TestPlan {
    private static final String CORE = "core";
    private static final Row UNLISTED = new Row("1", "short", "", List.of());

    private final List<Row> rows;
    private final Selection selection;

    /** @param test a class name, or {@code Class#case} for one of its methods or injected faults */
    record Row(String part, String slice, String test, List<String> prerequisites) {}

    private record Selection(String title, Predicate<Row> includes) {}

    TestPlan(Properties properties, LongSupplier hash) {
        rows = loadRows();
        selection = select(properties, hash);
    }

    public static TestPlan ofThisBuild() {
        return new TestPlan(System.getProperties(), SourceHash::value);
    }

    /** Prints a description of the selected tests, followed by their prerequisites, one per line. */
    public static void main(String[] args) {
        TestPlan plan = ofThisBuild();
        System.out.println(plan.selection.title + ", source hash " + SourceHash.value());
        plan.selected().flatMap(row -> row.prerequisites.stream()).distinct().forEach(System.out::println);
    }

    static List<Row> loadRows() {
        try (InputStream file = Objects.requireNonNull(TestPlan.class.getResourceAsStream("/test-plan.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> List.of(line.split(" +")))
                    .map(columns ->
                            new Row(columns.get(0), columns.get(1), columns.get(2), columns.subList(3, columns.size())))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Selection select(Properties properties, LongSupplier hash) {
        // An IDE sets no tier, and runs whatever the user selects.
        String tier = properties.getProperty("tier", "all");
        String part = properties.getProperty("part");
        if (tier.equals("short")) {
            return new Selection("the short tests", UNLISTED::equals);
        }
        if (tier.equals("ci")) {
            List<String> slices = numericValues(rows.stream().map(Row::slice));
            String slice = properties.getProperty("slice", slices.get(Math.floorMod(hash.getAsLong(), slices.size())));
            return new Selection(
                    "the short tests, the core and " + title("slice", slice, slices),
                    row -> List.of(UNLISTED.slice, CORE, slice).contains(row.slice));
        }
        return part == null
                ? new Selection("all tests", row -> true)
                : new Selection(
                        title("part", part, numericValues(rows.stream().map(Row::part))), row -> row.part.equals(part));
    }

    private static List<String> numericValues(Stream<String> column) {
        return column.filter(value -> value.matches("\\d+")).distinct().toList();
    }

    private static String title(String kind, String number, List<String> valid) {
        if (!valid.contains(number)) {
            throw new IllegalArgumentException(
                    "there is no %s '%s': choose 1 to %d".formatted(kind, number, valid.size()));
        }
        return "%s %s of %d".formatted(kind, number, valid.size());
    }

    Stream<Row> selected() {
        return rows.stream().filter(selection.includes);
    }

    /** Whether this build runs a test method. A row for the method takes precedence over the row for its class. */
    boolean includesMethod(String testClass, String method) {
        return selection.includes.test(
                findRow(testClass + "#" + method).or(() -> findRow(testClass)).orElse(UNLISTED));
    }

    /** Whether this build runs a {@code @TestFactory}. If it injects faults, at least one must be selected. */
    boolean includesFactory(String testClass, String method) {
        List<Row> faults = rows.stream()
                .filter(row -> row.test.matches(testClass + "#[A-Z_]+"))
                .toList();
        return faults.isEmpty()
                ? includesMethod(testClass, method)
                : faults.stream().anyMatch(selection.includes);
    }

    /** Whether this build runs the test for an injected fault. Throws if the plan omits it, so none is overlooked. */
    public boolean includesFault(Class<?> testClass, Enum<?> fault) {
        String test = testClass.getSimpleName() + "#" + fault.name();
        return selection.includes.test(
                findRow(test).orElseThrow(() -> new IllegalStateException("add " + test + " to test-plan.txt")));
    }

    private Optional<Row> findRow(String test) {
        return rows.stream().filter(row -> row.test.equals(test)).findFirst();
    }
}

package io.leveret.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The contents of {@code test-plan.txt}, which describes its own format. Immutable.
 *
 * @param testsByPath the names of the tests that cover each path, the most relevant first
 */
record PlanFile(List<Row> rows, Map<String, List<String>> testsByPath) {
    /**
     * The seconds of tests that the gate may add to the short tests and the core, so that it takes at most twice as long as {@code mvn verify}. Two classes run at a time.
     */
    static final int BUDGET = 300;

    private static final Pattern JAVA_ROOT = Pattern.compile("^[^/]+/src/(main|test)/java/io/leveret/");

    /** @param test a class name, or {@code Class#case} for one of its methods or injected faults */
    record Row(String test, int seconds, boolean isCore, List<String> prerequisites) {
        String testClass() {
            return test.replaceFirst("#.*", "");
        }

        boolean isLong() {
            return seconds > BUDGET;
        }
    }

    static PlanFile load() {
        try (InputStream file = Objects.requireNonNull(PlanFile.class.getResourceAsStream("/test-plan.txt"))) {
            return parse(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static PlanFile parse(String text) {
        List<Row> rows = new ArrayList<>();
        Map<String, List<String>> testsByPath = new HashMap<>();
        String section = "";
        for (String line : text.replaceAll("\n +", " ").lines().toList()) {
            List<String> words = List.of(line.split(" +"));
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith("[")) {
                section = line;
            } else if (!section.equals("[paths]")) {
                int seconds = Integer.parseInt(words.get(1));
                rows.add(new Row(words.get(0), seconds, section.equals("[core]"), words.subList(2, words.size())));
            } else if (testsByPath.put(words.get(0), words.subList(1, words.size())) != null) {
                throw new IllegalArgumentException("the test plan lists " + words.get(0) + " twice");
            }
        }
        return new PlanFile(List.copyOf(rows), Map.copyOf(testsByPath));
    }

    Optional<Row> findRow(String test) {
        return rows.stream().filter(row -> row.test.equals(test)).findFirst();
    }

    List<Row> rowsOfClass(String testClass) {
        return rows.stream().filter(row -> row.testClass().equals(testClass)).toList();
    }

    /** Returns the row with this name, or else all rows of the class. A short test has none. */
    List<Row> resolve(String name) {
        return findRow(name).map(List::of).orElseGet(() -> rowsOfClass(name));
    }

    /** Returns the longest mapped path that contains a file of the repository. */
    Optional<String> findPath(String file) {
        String path = JAVA_ROOT.matcher(file).replaceFirst("");
        while (!testsByPath.containsKey(path)) {
            int slash = path.lastIndexOf('/');
            if (slash < 0) {
                return Optional.empty();
            }
            path = path.substring(0, slash);
        }
        return Optional.of(path);
    }
}

package io.leveret.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Every normative statement that binds a server has a test, or is a deviation that the manual lists. */
class MqttStatementsTest {
    private static final Path STATEMENTS = Path.of("src/test/resources/mqtt-statements.txt");
    private static final Path MANUAL = Path.of("..").resolve("docs/reference/mqtt.md");
    private static final String HEADING = "## Deviations from the standards";
    private static final Pattern GROUP = Pattern.compile("(?m)^(\\w+) ([\\d.]+)(?:: (.+))?((?:\n .+)+)");
    private static final Pattern NUMBER = Pattern.compile("\\d[\\d.]+-\\d+");

    private record Group(String reason, List<String> numbers) {}

    @ParameterizedTest
    @CsvSource({"3.1.1, 141", "5, 251"})
    void listsEveryStatement(String version, int count) throws IOException {
        List<String> all = listed(version, "all");
        assertThat(all).hasSize(count).doesNotHaveDuplicates();
        assertThat(listed(version, "client|unused|deviation"))
                .doesNotHaveDuplicates()
                .isSubsetOf(all);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.1.1", "5"})
    void everyServerStatementHasATestOrIsADeviation(String version) throws IOException {
        List<String> untested = new ArrayList<>(listed(version, "all"));
        untested.removeAll(listed(version, "client|unused|deviation"));
        untested.removeAll(tested(version));
        assertThat(untested).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.1.1", "5"})
    void testsNameOnlyStatementsThatExistAndApply(String version) throws IOException {
        assertThat(tested(version))
                .isSubsetOf(listed(version, "all"))
                .doesNotContainAnyElementsOf(listed(version, "unused"));
    }

    @ParameterizedTest
    @CsvSource({"3.1.1, 3", "5, 4"})
    void manualListsExactlyTheDeviations(String version, int column) throws IOException {
        Map<String, List<String>> deviations = new TreeMap<>();
        groups(version, "deviation").forEach(group -> deviations.put(group.reason, group.numbers));
        String manual = Files.readString(MANUAL);
        assertThat(manual).contains(HEADING);
        Map<String, List<String>> documented = new TreeMap<>();
        manual.substring(manual.indexOf(HEADING))
                .lines()
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("|"))
                .map(line -> line.split("\\|", -1))
                .forEach(cells -> documented.put(cells[1].strip(), numbers(cells[column])));
        documented.values().removeIf(List::isEmpty);
        assertThat(documented).isEqualTo(deviations);
    }

    private static List<Group> groups(String version, String kinds) throws IOException {
        List<Group> groups = new ArrayList<>();
        Matcher group = GROUP.matcher(Files.readString(STATEMENTS));
        while (group.find()) {
            if (group.group(1).matches(kinds) && group.group(2).equals(version)) {
                groups.add(new Group(String.valueOf(group.group(3)), numbers(group.group(4))));
            }
        }
        return groups;
    }

    private static List<String> listed(String version, String kinds) throws IOException {
        return groups(version, kinds).stream()
                .flatMap(group -> group.numbers.stream())
                .toList();
    }

    private static List<String> numbers(String text) {
        return NUMBER.matcher(text).results().map(MatchResult::group).toList();
    }

    /** Returns the statements that the enabled tests of this package name. */
    private static Set<String> tested(String version) {
        Set<String> numbers = new TreeSet<>();
        for (Class<?> type : ReflectionSupport.findAllClassesInPackage(
                Conforms.class.getPackageName(),
                type -> !type.isAnnotationPresent(Disabled.class),
                name -> name.endsWith("Test"))) {
            for (Method method : type.getDeclaredMethods()) {
                Conforms statements = method.getAnnotation(Conforms.class);
                if (statements != null && !method.isAnnotationPresent(Disabled.class)) {
                    Stream.of((version.equals("5") ? statements.v5() : statements.v3()).split(" "))
                            .filter(number -> !number.isEmpty())
                            .forEach(numbers::add);
                }
            }
        }
        return numbers;
    }
}

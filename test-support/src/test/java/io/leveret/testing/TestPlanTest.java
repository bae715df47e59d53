package io.leveret.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leveret.testing.PlanFile.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the real plan against the checkout, and the selections that do not depend on changes. */
class TestPlanTest {
    private static final Path CHECKOUT = Path.of("..");
    private static final PlanFile FILE = PlanFile.load();
    private static final List<String> FILES = new ArrayList<>();

    @BeforeAll
    static void listFiles() throws IOException {
        addFiles(CHECKOUT);
    }

    private static void addFiles(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                if (child.getFileName().toString().matches("\\..*|target|node_modules")) {
                    continue;
                }
                if (Files.isDirectory(child)) {
                    addFiles(child);
                } else {
                    FILES.add(CHECKOUT.relativize(child).toString());
                }
            }
        }
    }

    private static TestPlan plan(Map<String, String> given) {
        Properties properties = new Properties();
        properties.putAll(given);
        return new TestPlan(FILE, properties, new GitCheckout(CHECKOUT), () -> 0);
    }

    @Test
    void thePartsRunEachTestOnce() {
        assertThat(IntStream.rangeClosed(1, TestPlan.PARTS)
                        .boxed()
                        .flatMap(part -> plan(Map.of("part", "" + part)).selected().stream()))
                .containsExactlyInAnyOrderElementsOf(plan(Map.of()).selected())
                .containsAll(FILE.rows());
        assertThat(FILE.rows()).map(Row::test).doesNotHaveDuplicates();
        assertThat(plan(Map.of("part", "1")).includesMethod("NewTest", "any")).isTrue();
        assertThat(plan(Map.of("part", "2")).includesMethod("NewTest", "any")).isFalse();
        for (String part : List.of("0", "x", "" + (TestPlan.PARTS + 1))) {
            assertThatIllegalArgumentException().isThrownBy(() -> plan(Map.of("part", part)));
        }
    }

    @Test
    void theShortTestsAreThoseWithoutARow() {
        TestPlan plan = plan(Map.of("selection", "short"));
        assertThat(plan.includesMethod("HttpToolsIT", "any")).isTrue();
        assertThat(plan.includesMethod("HttpToolsIT", "nagiosChecksTheCluster")).isFalse();
        assertThat(plan.includesFactory("FaultInjectionIT", "any")).isFalse();
    }

    /** macOS has neither /proc nor a second loopback address, and a source download needs no git. */
    @Test
    void shortTestsArePortable() throws IOException {
        Pattern otherLoopback = Pattern.compile("\\b127\\.0\\.(?!0\\.[01]\\b)\\d+\\.\\d");
        List<String> violations = new ArrayList<>();
        for (String file : FILES) {
            String name = Path.of(file).getFileName().toString().replace(".java", "");
            if (!file.matches(".*(Test|IT)\\.java")
                    || !FILE.rowsOfClass(name).isEmpty()
                    || name.equals(getClass().getSimpleName())) {
                continue;
            }
            String source = Files.readString(CHECKOUT.resolve(file));
            boolean opensSockets = source.contains("Socket(") || source.contains("FreePorts");
            if (opensSockets && otherLoopback.matcher(source).find()) {
                violations.add(name + " uses a second loopback address");
            }
            if (source.contains("/proc/") && !source.contains("OS.LINUX")) {
                violations.add(name + " reads /proc");
            }
            if (source.contains("\"git\"")) {
                violations.add(name + " runs git");
            }
        }
        assertThat(violations).as("tests that need a row in test-plan.txt").isEmpty();
    }

    /** An omission is hidden as long as another selected test has the same prerequisite. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ':',
            value = {
                "prometheus: new ProblemProbe\\(|new Prometheus\\(|Promtool\\.",
                "browser: new Operator\\(",
                "slapd: Slapd\\.start",
                "oidc: OidcProvider\\.start",
                "release-: Release\\.(of|last)\\(.*\\.build\\("
            })
    void aSystemTestListsThePrerequisitesOfItsFixtures(String prerequisite, String usage) throws IOException {
        Pattern pattern = Pattern.compile(usage);
        List<String> users = new ArrayList<>();
        for (String file : FILES) {
            if (file.matches("system-tests/.*IT\\.java")
                    && pattern.matcher(Files.readString(CHECKOUT.resolve(file))).find()) {
                users.add(Path.of(file).getFileName().toString().replace(".java", ""));
            }
        }
        assertThat(users)
                .isNotEmpty()
                .filteredOn(name -> FILE.rowsOfClass(name).stream()
                        .flatMap(row -> row.prerequisites().stream())
                        .noneMatch(listed -> listed.startsWith(prerequisite)))
                .as("tests whose rows in test-plan.txt lack %s", prerequisite)
                .isEmpty();
    }

    @Test
    void aListSelectsOnlyItsRows() {
        assertThat(plan(Map.of("selection", "UpgradeIT,OverloadIT")).selected())
                .map(Row::test)
                .containsExactly("UpgradeIT", "OverloadIT#smallHeap", "OverloadIT#defaultHeap");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plan(Map.of("selection", "LdapIt")))
                .withMessageContaining("LdapIt");
    }

    @Test
    void aNamedClassIncludesTheRowsOfItsMethods() {
        assertThat(plan(Map.of("selection", "ArchiveIT", "wholeClasses", "")).selected())
                .map(Row::test)
                .contains("ArchiveIT", "ArchiveIT#aCloneBuildsItself");
    }

    @Test
    void tagsSelectFromAllTestsAndLongOnesCanBeExcluded() {
        TestPlan plan = plan(Map.of("selection", "short", "groups", "containers", "excludedGroups", "long"));
        assertThat(plan.includesMethod("ComposeIT", "any")).isTrue();
        assertThat(plan.includesMethod("NewTest", "any")).isTrue();
        assertThat(plan.includesMethod("ContainersIT", "any")).isFalse();
    }

    @Test
    void aFaultWithoutARowIsAnError() {
        assertThatIllegalStateException().isThrownBy(() -> plan(Map.of()).includesFault(getClass(), TimeUnit.DAYS));
    }

    @Test
    void eachTestOfThePlanExists() {
        Stream<String> mapped = FILE.testsByPath().values().stream().flatMap(List::stream);
        assertThat(Stream.concat(FILE.rows().stream().map(Row::test), mapped)).allSatisfy(test -> {
            String[] name = test.split("#");
            List<String> sources = FILES.stream()
                    .filter(file -> file.endsWith("/" + name[0] + ".java"))
                    .toList();
            assertThat(sources).isNotEmpty();
            if (!FILE.rowsOfClass(name[0]).isEmpty()) {
                assertThat(sources).hasSize(1);
            }
            if (name.length > 1) {
                assertThat(FILE.findRow(test)).isPresent();
                if (Character.isLowerCase(name[1].charAt(0))) {
                    assertThat(CHECKOUT.resolve(sources.get(0))).content().contains(" " + name[1] + "(");
                } else {
                    assertThat(faultsOf(sources.get(0))).containsPattern("\\b" + name[1] + "\\b");
                }
            }
        });
    }

    /** Returns the sources of the enums of faults in a test's package. */
    private static String faultsOf(String test) throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String file : FILES) {
            if (file.endsWith("Fault.java")
                    && Path.of(test).startsWith(Path.of(file).getParent())) {
                sources.append(Files.readString(CHECKOUT.resolve(file)));
            }
        }
        return sources.toString();
    }

    @Test
    void eachMappedPathHasFilesAndTests() {
        Set<String> used = Set.copyOf(
                FILES.stream().flatMap(file -> FILE.findPath(file).stream()).toList());
        assertThat(FILE.testsByPath().keySet())
                .filteredOn(path -> !used.contains(path))
                .as("paths in test-plan.txt that no longer exist")
                .isEmpty();
        assertThat(FILE.testsByPath().values()).noneMatch(List::isEmpty);
    }

    @Test
    void eachPackageAndDeployDirectoryIsMapped() {
        assertThat(FILES)
                .filteredOn(file -> file.matches("[^/]+/src/main/java/.*|deploy/.*|bin/.*"))
                .isNotEmpty()
                .filteredOn(file -> !file.endsWith("package-info.java")
                        && FILE.findPath(file).isEmpty())
                .as("files without a path in test-plan.txt")
                .isEmpty();
    }
}

package io.leveret.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leveret.testing.PlanFile.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Selects the gate's tests in real git repositories. */
class GateSelectorTest {
    private static final List<String> WIDE = IntStream.rangeClosed(0, GateSelector.MAX_FOCUSED_PATHS)
            .mapToObj(i -> "wide" + i)
            .toList();

    /** Only one of the tests of 200 seconds fits into the budget. */
    private static final PlanFile PLAN =
            PlanFile.parse("""
            [core]
            CoreIT 500
            [other]
            FillerIT 200
            AIT 200 slapd
            BIT 200
            WideIT 200
            SmallIT 100
            LongIT 900
            [paths]
            node/a AIT
            node/a/b BIT
              SmallIT
            covered CoreIT BIT
            free ShortTest
            long LongIT
            """ + WIDE.stream().map(path -> path + " WideIT\n").collect(Collectors.joining()));

    private static final String A = "node-service/src/main/java/io/leveret/node/a/A.java";
    private static final String B = "node-service/src/main/java/io/leveret/node/a/b/B.java";

    @TempDir
    Path directory;

    private Path checkout;

    @BeforeEach
    void createRepository() throws IOException {
        checkout = Files.createDirectory(directory.resolve("origin"));
        git("init", "--initial-branch=main");
        commit(A, B, "long/file");
    }

    private void git(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("git", "-c", "user.name=test", "-c", "user.email=test@invalid"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    private void edit(String... files) throws IOException {
        for (String file : files) {
            Path path = checkout.resolve(file);
            Files.createDirectories(path.getParent());
            Files.writeString(path, file + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    private void commit(String... files) throws IOException {
        edit(files);
        git("add", "--all");
        git("commit", "--message=change");
    }

    private void commitRepeatedly(int times, String... files) throws IOException {
        for (int i = 0; i < times; i++) {
            commit(files);
        }
    }

    private void cloneWithDepth(int depth) throws IOException {
        Path clone = directory.resolve("clone" + depth);
        git("clone", "--depth=" + depth, directory.resolve("origin").toUri().toString(), clone.toString());
        checkout = clone;
    }

    private TestPlan gate(PlanFile file, long hash, Map<String, String> options) {
        Properties properties = new Properties();
        properties.put("selection", "ci");
        properties.putAll(options);
        return new TestPlan(file, properties, new GitHistory(checkout), () -> hash);
    }

    private TestPlan gate() {
        return gate(PLAN, 0, Map.of());
    }

    /** Returns what the gate adds to the short tests and the core. */
    private static List<String> added(TestPlan gate) {
        List<String> tests = gate.selected().stream().map(Row::test).toList();
        assertThat(tests).startsWith("short", "CoreIT");
        return tests.subList(2, tests.size());
    }

    @Test
    void withoutChangesTheHashesReachEveryTestThatFits() {
        Set<String> reached = new HashSet<>();
        for (int hash = 0; hash < PLAN.rows().size(); hash++) {
            assertThat(added(gate(PLAN, hash, Map.of()))).hasSize(2);
            reached.addAll(added(gate(PLAN, hash, Map.of())));
        }
        assertThat(reached).containsExactlyInAnyOrder("FillerIT", "AIT", "BIT", "WideIT", "SmallIT");
    }

    @Test
    void theHashOnlyFillsTheRemainingTime() throws IOException {
        commit(A);
        for (int hash = 0; hash < PLAN.rows().size(); hash++) {
            assertThat(added(gate(PLAN, hash, Map.of()))).containsExactly("AIT", "SmallIT");
        }
    }

    @Test
    void aFileBelongsToItsLongestPath() throws IOException {
        commit(B, "node-service/src/main/java/io/leveret/node/ab/C.java");
        assertThat(gate().report()).containsExactly("The gate", "For the changes: BIT SmallIT");
    }

    @Test
    void aChangedTestSelectsOnlyItself() throws IOException {
        commit("system-tests/src/test/java/io/leveret/node/a/WideIT.java");
        assertThat(gate().report())
                .containsExactly("The gate", "For the changes: WideIT", "For the remaining time: SmallIT");
    }

    @Test
    void aChangedBaseClassSelectsItsSubclasses() throws IOException {
        String tests = "node-service/src/test/java/io/leveret/node/a/";
        edit(tests + "BaseTest.java");
        Files.writeString(checkout.resolve(tests + "Middle.java"), "abstract class Middle extends BaseTest {}");
        Files.writeString(checkout.resolve(tests + "BIT.java"), "class BIT extends Middle {}");
        Files.writeString(checkout.resolve(tests + "ShortTest.java"), "class ShortTest extends BaseTest {}");
        commit();
        git("tag", "base");
        commit(tests + "ShortTest.java");
        assertThat(gate(PLAN, 0, Map.of("since", "base")).report()).noneMatch(line -> line.contains("the changes"));

        commit(tests + "BaseTest.java");
        checkout = Files.createDirectories(checkout.resolve("other-module"));
        assertThat(gate(PLAN, 0, Map.of("since", "base")).report()).contains("For the changes: BIT");
    }

    @Test
    void theNewestChangeComesFirstAndTheRestIsPrinted() throws IOException {
        commit(B);
        commit("long/file");
        commit(A);
        assertThat(added(gate())).containsExactly("AIT", "SmallIT");
        assertThat(gate().report()).last().asString().endsWith("\n  .ci/run rows LongIT,BIT");
    }

    @Test
    void aSpecificChangeComesBeforeANewerOneOfSeveralPaths() throws IOException {
        commit(A);
        commit(B, "free/file", "wide1/file");
        assertThat(added(gate())).contains("AIT");
    }

    @Test
    void aPathThatTheCoreCoversYieldsToOneThatItDoesNot() throws IOException {
        commit(A);
        commitRepeatedly(3, "covered/file");
        assertThat(added(gate())).contains("AIT");
    }

    @Test
    void onlyFocusedChangesOfMappedPathsMakeACommitOld() throws IOException {
        commit(A);
        commitRepeatedly(GateSelector.RECENT_CHANGES, "README.md", "free/" + "README.md", "unmapped/file");
        commitRepeatedly(
                GateSelector.RECENT_CHANGES,
                WIDE.stream().map(path -> path + "/file").toArray(String[]::new));
        commitRepeatedly(GateSelector.RECENT_CHANGES - 1, "free/file");
        assertThat(added(gate())).containsExactly("AIT", "SmallIT");
        assertThat(gate().report()).last().asString().endsWith(".ci/run all");

        commit("free/file");
        assertThat(added(gate())).containsExactly("FillerIT", "SmallIT");
    }

    @Test
    void aBroadChangeComesBeforeTheHash() throws IOException {
        commit(WIDE.stream().map(path -> path + "/file").toArray(String[]::new));
        assertThat(added(gate())).containsExactly("WideIT", "SmallIT");
    }

    @Test
    void aBaseRevisionReplacesTheRecentChanges() throws IOException {
        commit(B);
        git("tag", "base");
        commit(A);
        commitRepeatedly(GateSelector.RECENT_CHANGES, "free/file");
        assertThat(added(gate())).doesNotContain("AIT");
        assertThat(gate(PLAN, 0, Map.of("since", "base")).report())
                .containsExactly("The gate", "For the changes: ShortTest AIT", "For the remaining time: SmallIT");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> gate(PLAN, 0, Map.of("since", "missing")))
                .withMessageContaining("missing");
    }

    @Test
    void uncommittedFilesAreTheNewestChange() throws IOException {
        commit(B);
        edit(A);
        assertThat(added(gate())).contains("AIT");
        git("restore", ".");
        edit("wide1/untracked");
        assertThat(added(gate())).contains("WideIT");
    }

    @Test
    void aMovedFileCountsForThePathThatItLeft() throws IOException {
        git("mv", A, "elsewhere");
        commit();
        assertThat(added(gate())).contains("AIT");
    }

    @Test
    void theCommitsOfAMergedBranchCount() throws IOException {
        git("switch", "--create", "topic");
        commit(A);
        git("switch", "main");
        commit("free/file");
        git("merge", "--no-edit", "topic");
        assertThat(added(gate())).contains("AIT");
    }

    @Test
    void aShallowCloneUsesTheChangesThatItHas() throws IOException {
        commit(A);
        commit("README.md");
        cloneWithDepth(3);
        assertThat(added(gate())).contains("AIT");
        cloneWithDepth(1);
        assertThat(gate().report()).containsExactly("The gate", "For the remaining time: FillerIT SmallIT");
    }

    @Test
    void aRepositoryWithoutCommitsLeavesTheChoiceToTheHash() throws IOException {
        checkout = Files.createDirectory(directory.resolve("empty"));
        git("init");
        assertThat(added(gate())).containsExactly("FillerIT", "SmallIT");
    }

    @Test
    void theRealPlanTestsLdapAndTheHelmChart() throws IOException {
        commit("node-service/src/main/java/io/leveret/node/broker/auth/ldap/Query.java");
        commit("deploy/helm/values.yaml");
        commit("node-service/src/main/java/io/leveret/node/broker/queue/core/QueueState.java");

        TestPlan gate = gate(PlanFile.load(), 0, Map.of());
        assertThat(gate.includesMethod("LdapIT", "any")).isTrue();
        assertThat(gate.includesMethod("HelmChartTest", "any")).isTrue();
        assertThat(gate.report()).last().asString().contains(".ci/run rows", "KubernetesIT");
    }
}

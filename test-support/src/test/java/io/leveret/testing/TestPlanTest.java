package io.leveret.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leveret.testing.TestPlan.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TestPlanTest {
    private static final List<Row> ROWS = TestPlan.loadRows();

    private static TestPlan plan(long hash, Map<String, String> given) {
        Properties properties = new Properties();
        properties.putAll(given);
        return new TestPlan(properties, () -> hash);
    }

    @Test
    void theNumberedPartsRunEachTestOnce() {
        int parts = (int) ROWS.stream().map(Row::part).distinct().count();
        assertThat(IntStream.rangeClosed(1, parts)
                        .boxed()
                        .flatMap(part -> plan(0, Map.of("part", "" + part)).selected()))
                .containsExactlyInAnyOrderElementsOf(ROWS)
                .map(Row::test)
                .doesNotHaveDuplicates();
        assertThat(plan(0, Map.of("part", "1")).includesMethod("NewTest", "any"))
                .isTrue();
        assertThat(plan(0, Map.of("part", "2")).includesMethod("NewTest", "any"))
                .isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> plan(0, Map.of("part", "" + (parts + 1))));
    }

    @Test
    void everyHashRunsTheCoreAndTheHashesReachEverySlice() {
        Set<Row> reached = new HashSet<>();
        for (int hash = 0; hash < ROWS.size(); hash++) {
            TestPlan plan = plan(hash, Map.of("tier", "ci"));
            assertThat(plan.selected().map(Row::slice).distinct()).hasSize(2).contains("core");
            assertThat(plan.includesMethod("NewTest", "any")).isTrue();
            plan.selected().forEach(reached::add);
        }
        assertThat(ROWS)
                .filteredOn(row -> !reached.contains(row))
                .allMatch(row -> row.slice().equals("-"));
    }

    @Test
    void theShortTierHasOnlyUnlistedTests() {
        TestPlan plan = plan(0, Map.of("tier", "short"));
        assertThat(plan.includesMethod("HttpToolsIT", "any")).isTrue();
        assertThat(plan.includesMethod("HttpToolsIT", "nagiosChecksTheCluster")).isFalse();
        assertThat(plan.includesFactory("FaultInjectionIT", "any")).isFalse();
    }

    @Test
    void aFaultWithoutARowIsAnError() {
        assertThatIllegalStateException().isThrownBy(() -> plan(0, Map.of()).includesFault(getClass(), TimeUnit.DAYS));
    }

    @Test
    void eachRowNamesOneClassAndOneOfItsMethods() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path tests : modules.map(each -> each.resolve("src/test/java"))
                    .filter(Files::exists)
                    .toList()) {
                try (Stream<Path> files = Files.walk(tests)) {
                    files.forEach(sources::add);
                }
            }
        }
        for (Row row : ROWS) {
            String[] name = row.test().split("#");
            List<Path> found = sources.stream()
                    .filter(each -> each.endsWith(name[0] + ".java"))
                    .toList();
            assertThat(found).as(row.test()).hasSize(1);
            if (name.length > 1 && Character.isLowerCase(name[1].charAt(0))) {
                assertThat(found.get(0)).content().contains(" " + name[1] + "(");
            }
        }
    }
}

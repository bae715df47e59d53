package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.replication.core.Seams;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link PermanentFaults}, with the properties of {@link ClusterSimulationTest}. */
class LivenessSimulationTest {
    private static final Seeds SEEDS = new Seeds(LivenessSimulationTest.class, "sim", 600);
    private static final int MAX_SEEDS = 3_000;

    @Test
    void aMajorityThatHasTheDataServes() {
        Map<String, Long> outcomes = SEEDS.all().stream()
                .map(seed ->
                        SEEDS.run(seed, each -> run(cluster(each, List.of()).withHolderRelease())))
                .collect(Collectors.groupingBy(each -> each, TreeMap::new, Collectors.counting()));
        outcomes.forEach((outcome, count) -> System.out.println(count + "\t" + outcome));
        if (!SEEDS.isTraced()) {
            assertThat(outcomes)
                    .containsKeys(
                            "quorum serves, NO_SPARE_NODE",
                            "when-synced serves, NO_SPARE_NODE",
                            "when-synced waits for a lost node",
                            "always serves, MESSAGES_AWAY");
        }
    }

    /** Without the feature flag, survivors that restart before their leader is recorded as down may not lead. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "I21 no leader .* have a complete replica.*",
                "I21 no leader .* have a majority of the replicas.*",
                "I21 a loss is announced that is none.*"
            })
    void theRulesWithoutTheFlagFail(String violation) {
        assertThat(LongStream.rangeClosed(1, MAX_SEEDS)
                        .anyMatch(seed -> failure(cluster(seed, List.of())).matches(violation)))
                .isTrue();
    }

    @Test
    void committingWithoutAReleaseLosesMessages() {
        long seed = LongStream.rangeClosed(1, MAX_SEEDS)
                .filter(each -> failure(
                                cluster(each, List.of("COMMIT_NEEDS_RELEASE")).withHolderRelease())
                        .startsWith("I1 "))
                .findFirst()
                .orElseThrow();
        assertThat(failure(cluster(seed, List.of()).withHolderRelease())).isEmpty();
    }

    private static SimulatedCluster cluster(long seed, List<String> missingRules) {
        SimulatedCluster cluster = new SimulatedCluster(
                        seed, new Seams(missingRules), SEEDS.isTraced(), SimulatedCluster.Role.LIVENESS)
                .withEvictions(seed);
        return seed % 4 == 0 ? cluster.withDuplicates(seed) : seed % 4 == 1 ? cluster.withRetries(seed) : cluster;
    }

    private static String run(SimulatedCluster cluster) {
        return new PermanentFaults(cluster).run();
    }

    /** Returns the violation, or an empty string. */
    private static String failure(SimulatedCluster cluster) {
        try {
            run(cluster);
            return "";
        } catch (Violation e) {
            return e.getMessage();
        }
    }
}

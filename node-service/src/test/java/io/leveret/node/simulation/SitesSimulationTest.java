package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.crosscluster.SimulatedPair;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Runs {@link SimulatedSites} and {@link SimulatedPair}, with the properties of {@link ClusterSimulationTest}. */
class SitesSimulationTest {
    private static final Seeds SEEDS = new Seeds(SitesSimulationTest.class, "sim", 60);
    private static final Seeds PAIR_SEEDS = new Seeds(SitesSimulationTest.class, "pair", 16);
    /** A passive leader settles a message, compares itself with an abandoned mirror, and gets the message again. */
    private static final long RESTORED_BEFORE_DROP = 100_142;

    @Test
    void aPassiveClusterBecomesATrueCopyWhateverFails() {
        long rounds = SEEDS.all().size();
        long promises = 0;
        long onlyThere = 0;
        Map<Scenario, Long> scenarios = new TreeMap<>();
        for (long seed : SEEDS.all()) {
            SimulatedSites sites = SEEDS.run(seed, each -> run(each, true));
            promises += sites.promisesChecked;
            onlyThere += sites.onlyThere;
            sites.coverage().scenarios.keySet().forEach(scenario -> scenarios.putIfAbsent(scenario, seed));
        }
        System.out.println(rounds + " seeds: " + promises + " lags checked, " + onlyThere
                + " messages set aside, scenarios " + scenarios);
        if (!SEEDS.isTraced()) {
            assertThat(promises).isPositive();
            assertThat(onlyThere).isPositive();
        }
    }

    @Test
    void theCopyOfSeveralQueuesKeepsWhatTheActiveSiteLosesAndTellsItsLag() {
        Map<String, Integer> coverage = new TreeMap<>();
        for (long seed : PAIR_SEEDS.all()) {
            PAIR_SEEDS
                    .run(seed, each -> SimulatedPair.run(each, PAIR_SEEDS.isTraced()))
                    .coverage
                    .forEach((event, count) -> coverage.merge(event, count, Integer::sum));
        }
        System.out.println(PAIR_SEEDS.all().size() + " seeds: " + coverage);
        if (!PAIR_SEEDS.isTraced()) {
            assertThat(coverage)
                    .containsKeys("lags checked", "empty disks", "forgotten nodes", "roll-backs", "stops")
                    .doesNotContainValue(0);
        }
    }

    @Test
    void aMirrorKeepsAMessageThatThePassiveLeaderReceivedAgain() {
        Scenario.RESTORED_BEFORE_DROP.assertOccurred(
                SEEDS.run(RESTORED_BEFORE_DROP, each -> run(each, false)).coverage());
    }

    private static SimulatedSites run(long seed, boolean hasHolderRelease) {
        SimulatedSites sites = new SimulatedSites(seed, SEEDS.isTraced());
        if (hasHolderRelease) {
            sites.withHolderRelease();
        }
        sites.run();
        return sites;
    }
}

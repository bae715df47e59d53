package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

/** Runs {@link SimulatedSites}, with the properties of {@link ClusterSimulationTest}. */
class SitesSimulationTest {
    private static final int ROUNDS_IN_CI = 60;

    @Test
    void aPassiveClusterBecomesATrueCopyWhateverFails() {
        Long one = Long.getLong("sim.seed");
        long from = one == null ? Long.getLong("sim.from", 1) : one;
        long rounds = one == null ? Long.getLong("sim.rounds", ROUNDS_IN_CI) : 1;
        long promises = 0;
        long onlyThere = 0;
        for (long seed = from; seed < from + rounds; seed++) {
            SimulatedSites sites = new SimulatedSites(seed, one != null);
            assertThatCode(sites::run).as("-Dsim.seed=%d", seed).doesNotThrowAnyException();
            promises += sites.promisesChecked;
            onlyThere += sites.onlyThere;
        }
        System.out.println(rounds + " seeds: " + promises + " lags checked, " + onlyThere + " messages set aside");
        if (one == null) {
            assertThat(promises).isPositive();
            assertThat(onlyThere).isPositive();
        }
    }
}

package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.simulation.SimulatedCluster.Role;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Runs the replication protocol while leaders shed publishes, and are fenced for conditional deletions. */
class ServingSimulationTest {
    private static final Seeds SEEDS = new Seeds(ServingSimulationTest.class, "sim", 400);
    private static final int STEPS = 2_000;

    @Test
    void invariantsHold() {
        Coverage all = new Coverage();
        for (long seed : SEEDS.all()) {
            all.add(SEEDS.<Coverage>run(seed, each -> simulate(each, SEEDS.isTraced())));
        }
        System.out.println(SEEDS.all().size() + " seeds: deleted if empty " + all.checkedDeletions
                + ", stale deletions " + all.staleDeletions + ", shed " + all.shed + ", " + all);
        if (!SEEDS.isTraced()) {
            assertThat(List.of(all.checkedDeletions, all.staleDeletions, all.shed))
                    .allMatch(count -> count > SEEDS.all().size() / 10);
        }
    }

    static Coverage simulate(long seed, boolean isTraced) {
        Role role = seed % 2 == 0 ? Role.NONE : Role.ACCIDENTS;
        SimulatedCluster cluster = new SimulatedCluster(seed, new Seams(List.of()), isTraced, role)
                .withHolderRelease()
                .withEvictions(seed);
        Random random = new Random(seed * 0x9E3779B97F4A7C15L + 10);
        SimulatedDeletions deletions = new SimulatedDeletions(cluster, random);
        SimulatedOverload overload = new SimulatedOverload(random);
        cluster.nodes.forEach(node -> node.overload = overload);
        cluster.build();
        for (int step = 0; step < STEPS; step++) {
            cluster.faultyStep();
            deletions.step();
        }
        deletions.finish();
        cluster.rest();
        deletions.check();
        overload.check();
        return cluster.coverage();
    }
}

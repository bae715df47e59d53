package io.leveret.node.simulation;

import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.simulation.SimulatedCluster.Role;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the replication protocol with random schedules. */
class ClusterSimulationTest {
    private static final Seeds SEEDS = new Seeds(ClusterSimulationTest.class, "sim", 300);
    /** A leader took its announcement of a planned move back when another led already, and accepted a publish, too. */
    private static final long MOVE_TAKEN_BACK_UNHEARD = 1_014_179;

    @Test
    void invariantsHoldWhateverFails() {
        runAll(Role.NONE);
    }

    @Test
    void invariantsHoldWhileNodesJoinAndLeave() {
        runAll(Role.CHANGING);
    }

    @Test
    void invariantsHoldWhenDisksAreAwayOrSetBack() {
        runAll(Role.ACCIDENTS);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ACCIDENTS"})
    void invariantsHoldWithClaimsAndDeduplication(Role role) {
        runAll(role, SimulatedCluster::withDuplicates);
    }

    @Test
    void invariantsHoldWithRetriesAndPauses() {
        runAll(Role.NONE, SimulatedCluster::withRetries);
    }

    private static void runAll(Role role) {
        runAll(role, (cluster, seed) -> cluster);
    }

    private static void runAll(Role role, BiFunction<SimulatedCluster, Long, SimulatedCluster> features) {
        long rounds = SEEDS.all().size();
        Coverage all = new Coverage();
        for (long seed : SEEDS.all()) {
            Coverage one = SEEDS.run(seed, each -> {
                SimulatedCluster cluster =
                        new SimulatedCluster(each, new Seams(List.of()), SEEDS.isTraced(), role).withEvictions(each);
                return features.apply(cluster, each).run();
            });
            all.add(one);
        }
        System.out.println(rounds + " seeds: " + all);
    }

    @Test
    void aPublishThatTwoLeadersAcceptedIsNotDeliveredAfterItsAck() {
        SEEDS.run(MOVE_TAKEN_BACK_UNHEARD, each -> new SimulatedCluster(each, new Seams(List.of()), false).run());
    }
}

package io.leveret.node.simulation;

import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.simulation.SimulatedCluster.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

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

    private static void runAll(Role role) {
        long rounds = SEEDS.all().size();
        Coverage all = new Coverage();
        for (long seed : SEEDS.all()) {
            all.add(run(seed, SEEDS.isTraced(), role));
        }
        System.out.println(rounds + " seeds: " + all);
    }

    @Test
    void aPublishThatTwoLeadersAcceptedIsNotDeliveredAfterItsAck() {
        run(MOVE_TAKEN_BACK_UNHEARD, false, Role.NONE);
    }

    private static Coverage run(long seed, boolean isTraced, Role role) {
        return SEEDS.run(seed, each -> new SimulatedCluster(each, new Seams(List.of()), isTraced, role).run());
    }
}

package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.fail;

import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.simulation.SimulatedCluster.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the replication protocol with random schedules. {@code -Dsim.seed=N} runs one seed with a trace. {@code
 * -Dsim.rounds=N} runs many, beginning with {@code -Dsim.from}.
 */
class ClusterSimulationTest {
    private static final int ROUNDS_IN_CI = 300;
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
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            run(one, true, role);
            return;
        }
        long from = Long.getLong("sim.from", 1);
        long rounds = Long.getLong("sim.rounds", ROUNDS_IN_CI);
        Coverage all = new Coverage();
        for (long seed = from; seed < from + rounds; seed++) {
            all.add(run(seed, false, role));
        }
        System.out.println(rounds + " seeds: " + all);
    }

    @Test
    void aPublishThatTwoLeadersAcceptedIsNotDeliveredAfterItsAck() {
        run(MOVE_TAKEN_BACK_UNHEARD, false, Role.NONE);
    }

    private static Coverage run(long seed, boolean isTraced, Role role) {
        try {
            return new SimulatedCluster(seed, new Seams(List.of()), isTraced, role).run();
        } catch (RuntimeException e) {
            return fail(
                    "seed " + seed + ": " + e.getMessage() + "\nrepeat: mvn -q -Pquick -pl node-service -am test "
                            + "-Dtest=ClusterSimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Dsim.seed=" + seed,
                    e);
        }
    }
}

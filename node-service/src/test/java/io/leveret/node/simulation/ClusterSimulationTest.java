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
    /** Three unsynchronised promotions, in which each of a publish's two ids is taken for the other's duplicate. */
    private static final long MUTUAL_DUPLICATES = 3_501_711_531L;
    /** A mirror is promoted with both ids of a publish, of which its former leader recorded one only as resent. */
    private static final long INHERITED_DUPLICATE = 8_002_057;
    /** A mirror copies the tables of a leader that never saw a duplicate, and restarts before they have compared ids. */
    private static final long UNLISTED_DUPLICATE = 7_016_455;
    /** A volume returns with a publish that the next leader dropped for its key, which has since left the window. */
    private static final long DROPPED_PUBLISH_RETURNS = 3_720_058_747L;
    /** An abandoned replica keeps its own copy of a message that the leader has delivered, and leads next. */
    private static final long ABANDONED_COPY_DELIVERED = 7_027_996;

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
            all.add(run(seed, role, features));
        }
        System.out.println(rounds + " seeds: " + all);
    }

    private static Coverage run(long seed, Role role, BiFunction<SimulatedCluster, Long, SimulatedCluster> features) {
        return SEEDS.run(seed, each -> {
            SimulatedCluster cluster =
                    new SimulatedCluster(each, new Seams(List.of()), SEEDS.isTraced(), role).withEvictions(each);
            return features.apply(cluster, each).run();
        });
    }

    @Test
    void aMergeKeepsTheLastCopyOfAPublishThatTwoLeadersAccepted() {
        run(MUTUAL_DUPLICATES, Role.CHANGING, (cluster, seed) -> cluster);
    }

    @Test
    void aMirrorThatIsPromotedWithTwoCopiesOfAPublishDeliversOne() {
        run(INHERITED_DUPLICATE, Role.NONE, SimulatedCluster::withRetries);
    }

    @Test
    void aMirrorDoesNotReportAFormerLeadersDuplicateAsConsumed() {
        run(UNLISTED_DUPLICATE, Role.ACCIDENTS, SimulatedCluster::withDuplicates);
    }

    @Test
    void aMergeDoesNotBringBackAPublishThatWasDroppedForItsKey() {
        run(DROPPED_PUBLISH_RETURNS, Role.ACCIDENTS, SimulatedCluster::withDuplicates);
    }

    @Test
    void aMergedMessageIsStillFlaggedAsRedeliveredAfterAFailover() {
        run(ABANDONED_COPY_DELIVERED, Role.ACCIDENTS, SimulatedCluster::withDuplicates);
    }

    @Test
    void aPublishThatTwoLeadersAcceptedIsNotDeliveredAfterItsAck() {
        SEEDS.run(MOVE_TAKEN_BACK_UNHEARD, each -> new SimulatedCluster(each, new Seams(List.of()), false).run());
    }
}

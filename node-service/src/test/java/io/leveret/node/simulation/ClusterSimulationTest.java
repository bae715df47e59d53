package io.leveret.node.simulation;

import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.simulation.SimulatedCluster.Role;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the replication protocol with random schedules. */
class ClusterSimulationTest {
    private static final Seeds SEEDS = new Seeds(ClusterSimulationTest.class, "sim", 300);

    /** The faults and features of a run, besides crashes, partitions and moves. */
    enum Run {
        /** A third of the seeds of the other runs have no evictions either. */
        NO_EVICTIONS,
        PLAIN,
        CHANGING,
        ACCIDENTS,
        DEDUP,
        DEDUP_ACCIDENTS,
        RETRIES,
        SYNC_WINDOW,
        SYNC_WINDOW_ACCIDENTS
    }

    @ParameterizedTest
    @EnumSource(names = "NO_EVICTIONS", mode = EnumSource.Mode.EXCLUDE)
    void invariantsHold(Run run) {
        Coverage all = new Coverage();
        for (long seed : SEEDS.all()) {
            all.add(simulate(run, seed));
        }
        System.out.println(run + ", " + SEEDS.all().size() + " seeds: " + all);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ACCEPTED_TWICE_DURING_MOVE,    NO_EVICTIONS,    1014179
            DUPLICATE_IS_LAST_COPY,        CHANGING,        3501711531
            INHERITED_DUPLICATE,           RETRIES,         16352
            UNLISTED_DUPLICATE,            DEDUP_ACCIDENTS, 3083
            DROPPED_PUBLISH_RETURNS,       DEDUP_ACCIDENTS, 39
            ABANDONED_COPY_DELIVERED,      DEDUP_ACCIDENTS, 7027996
            UNCONFIRMED_PUBLISH_OVERTAKES, DEDUP_ACCIDENTS, 11003079
            UNCOMMITTED_DROP_OF_LAST_COPY, RETRIES,         13572
            ACCEPTED_AFTER_DROP,           RETRIES,         17778
            DELETED_REPLICA_SET_BACK,      DEDUP_ACCIDENTS, 20008043
            SET_BACK_BEFORE_RESEND,        DEDUP_ACCIDENTS, 61820
            ORIGINAL_OF_TRANSIENT_DROPPED, DEDUP,           7326
            DELIVERED_WITHOUT_ACCEPT_TIME, RETRIES,         91932
            """)
    void invariantsHoldInPinnedScenario(Scenario scenario, Run run, long seed) {
        scenario.assertOccurred(simulate(run, seed));
    }

    private static Coverage simulate(Run run, long seed) {
        Role role = switch (run) {
            case NO_EVICTIONS, PLAIN, DEDUP, RETRIES, SYNC_WINDOW -> Role.NONE;
            case CHANGING -> Role.CHANGING;
            case ACCIDENTS, DEDUP_ACCIDENTS, SYNC_WINDOW_ACCIDENTS -> Role.ACCIDENTS;
        };
        return SEEDS.run(seed, each -> {
            SimulatedCluster cluster = new SimulatedCluster(each, new Seams(List.of()), SEEDS.isTraced(), role);
            if (run != Run.NO_EVICTIONS) {
                cluster.withEvictions(each);
            }
            return switch (run) {
                case NO_EVICTIONS, PLAIN, CHANGING, ACCIDENTS -> cluster.run();
                case DEDUP, DEDUP_ACCIDENTS -> cluster.withDuplicates(each).run();
                case RETRIES -> cluster.withRetries(each).run();
                case SYNC_WINDOW, SYNC_WINDOW_ACCIDENTS ->
                    cluster.withSyncWindow().run();
            };
        });
    }
}

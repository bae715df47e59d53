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
        GROUPS,
        SYNC_WINDOW,
        SYNC_WINDOW_ACCIDENTS
    }

    @ParameterizedTest
    @EnumSource(names = "NO_EVICTIONS", mode = EnumSource.Mode.EXCLUDE)
    void invariantsHold(Run run) {
        Coverage all = new Coverage();
        for (long seed : SEEDS.all()) {
            all.add(simulate(run, seed, seed % 8 != 0));
        }
        System.out.println(run + ", " + SEEDS.all().size() + " seeds: " + all);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ACCEPTED_TWICE_DURING_MOVE,    NO_EVICTIONS,    1014179,    false
            DUPLICATE_IS_LAST_COPY,        CHANGING,        3501711531, false
            INHERITED_DUPLICATE,           RETRIES,         16352,      false
            UNLISTED_DUPLICATE,            DEDUP_ACCIDENTS, 3083,       false
            DROPPED_PUBLISH_RETURNS,       DEDUP_ACCIDENTS, 39,         false
            ABANDONED_COPY_DELIVERED,      DEDUP_ACCIDENTS, 7027996,    false
            UNCONFIRMED_PUBLISH_OVERTAKES, DEDUP_ACCIDENTS, 11003079,   false
            UNCOMMITTED_DROP_OF_LAST_COPY, RETRIES,         13572,      false
            ACCEPTED_AFTER_DROP,           RETRIES,         17778,      false
            DELETED_REPLICA_SET_BACK,      DEDUP_ACCIDENTS, 20008043,   false
            SET_BACK_BEFORE_RESEND,        DEDUP_ACCIDENTS, 61820,      false
            ORIGINAL_OF_TRANSIENT_DROPPED, DEDUP,           7326,       false
            DELIVERED_WITHOUT_ACCEPT_TIME, RETRIES,         91932,      false
            LOSSY_EPOCH_SKIPPED,           CHANGING,        13995,      true
            LIMIT_DEFERRED_FOR_INDEX,      GROUPS,          3001912,    false
            """)
    void invariantsHoldInPinnedScenario(Scenario scenario, Run run, long seed, boolean hasHolderRelease) {
        scenario.assertOccurred(simulate(run, seed, hasHolderRelease));
    }

    /** @param hasHolderRelease whether the feature flag is on, as it is except during a rolling upgrade */
    private static Coverage simulate(Run run, long seed, boolean hasHolderRelease) {
        Role role = switch (run) {
            case NO_EVICTIONS, PLAIN, DEDUP, RETRIES, GROUPS, SYNC_WINDOW -> Role.NONE;
            case CHANGING -> Role.CHANGING;
            case ACCIDENTS, DEDUP_ACCIDENTS, SYNC_WINDOW_ACCIDENTS -> Role.ACCIDENTS;
        };
        return SEEDS.run(seed, each -> {
            SimulatedCluster cluster = new SimulatedCluster(each, new Seams(List.of()), SEEDS.isTraced(), role);
            if (hasHolderRelease) {
                cluster.withHolderRelease();
            }
            if (run != Run.NO_EVICTIONS) {
                cluster.withEvictions(each);
            }
            return switch (run) {
                case NO_EVICTIONS, PLAIN, CHANGING, ACCIDENTS -> cluster.run();
                case DEDUP, DEDUP_ACCIDENTS -> cluster.withDuplicates(each).run();
                case RETRIES -> cluster.withRetries(each).run();
                case GROUPS -> cluster.withGroups(each).run();
                case SYNC_WINDOW, SYNC_WINDOW_ACCIDENTS ->
                    cluster.withSyncWindow().run();
            };
        });
    }
}

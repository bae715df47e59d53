package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Runs several mirrored queues whose replicas share the real journal of their nodes. The files of the journal lose
 * unsynced data in a crash.
 */
class SharedJournalSimulationTest {
    private static final Seeds SEEDS = new Seeds(SharedJournalSimulationTest.class, "sharedJournal", 200);

    @Test
    void everyReplicaFindsWhatItsJournalHasReportedAsDurable() {
        long rounds = SEEDS.all().size();
        Coverage all = new Coverage();
        for (long seed : SEEDS.all()) {
            all.add(run(seed, SEEDS.isTraced()));
        }
        System.out.println(rounds + " seeds: released files " + all.releasedFiles + ", copied bytes " + all.copiedBytes
                + ", " + all);
        if (!SEEDS.isTraced()) {
            assertThat(all.releasedFiles).as("files that were released").isGreaterThan(rounds);
        }
    }

    private static Coverage run(long seed, boolean isTraced) {
        return SEEDS.run(seed, each -> new SimulatedNeighbours(each, isTraced).run());
    }
}

package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import org.junit.jupiter.api.Test;

/**
 * Runs several mirrored queues whose replicas share the real journal of their nodes. The files of the journal lose
 * unsynced data in a crash. {@code -DsharedJournal.seed=N} runs one seed with a trace. {@code -DsharedJournal.rounds=N}
 * runs many, beginning with {@code -DsharedJournal.from}.
 */
class SharedJournalSimulationTest {
    private static final int ROUNDS_IN_CI = 200;

    @Test
    void everyReplicaFindsWhatItsJournalHasReportedAsDurable() {
        Long one = Long.getLong("sharedJournal.seed");
        if (one != null) {
            run(one, true);
            return;
        }
        long from = Long.getLong("sharedJournal.from", 1);
        long rounds = Long.getLong("sharedJournal.rounds", ROUNDS_IN_CI);
        Coverage all = new Coverage();
        for (long seed = from; seed < from + rounds; seed++) {
            all.add(run(seed, false));
        }
        System.out.println(rounds + " seeds: released files " + all.releasedFiles + ", copied bytes " + all.copiedBytes
                + ", " + all);
        assertThat(all.releasedFiles).as("files that were released").isGreaterThan(rounds);
    }

    private static Coverage run(long seed, boolean isTraced) {
        try {
            return new SimulatedNeighbours(seed, isTraced).run();
        } catch (RuntimeException e) {
            return fail(
                    "seed " + seed + ": " + e.getMessage() + "\nrepeat: mvn -q -Pquick -pl node-service -am test "
                            + "-Dtest=SharedJournalSimulationTest -Dsurefire.failIfNoSpecifiedTests=false "
                            + "-DsharedJournal.seed=" + seed,
                    e);
        }
    }
}

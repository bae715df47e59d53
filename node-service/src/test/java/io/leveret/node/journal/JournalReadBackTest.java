package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.SourceHash;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An owner loses its state and reads it back, at any step of the release of files. */
class JournalReadBackTest {
    private static final int BODY = 100;
    private static final long FORGETFUL = 1;
    private static final long OTHER = 2;

    /** Reads the stream back as a queue does: tasks that the journal sent before come first. */
    private static void forget(SteppedJournal world) {
        StreamOwner owner = world.owner;
        StreamOwner found = new StreamOwner(world.journal);
        owner.forgotten = FORGETFUL;
        CompletableFuture<Void> done = world.journal
                .replayStream(FORGETFUL, found)
                .thenRun(() -> owner.inbox.add(() -> owner.takeBack(FORGETFUL, found)))
                .toCompletableFuture();
        for (int step = 0; owner.forgotten != 0; step++) {
            assertThat(step).as("steps").isLessThan(10_000);
            world.sync();
            world.journal.backgroundStep();
            owner.work();
            world.journal.readStep();
        }
        assertThat(done).isCompleted();
        assertThat(found.corrupt).isEmpty();
        assertThat(found.missing()).isZero();
    }

    @Test
    void anOwnerFindsWhatItHadWhateverTheBackgroundIsDoing() {
        long seed = Long.getLong("journal.seed", SourceHash.value());
        System.out.println("journal.seed=" + seed);
        Random random = new Random(seed);
        SteppedJournal world = new SteppedJournal(
                new SimulatedStorage(new Random(seed)),
                new JournalSettings(8192, 2, 8192, 1 << 20, 16384, 1 << 30, 1000));
        long next = 1;
        for (int round = 0; round < 300; round++) {
            for (int i = random.nextInt(20); i > 0; i--) {
                world.owner.publish(FORGETFUL, next, BODY);
                world.owner.publish(OTHER, next, BODY);
                next++;
            }
            world.owner.settleSome(FORGETFUL, random);
            world.owner.settleSome(OTHER, random);
            // Leaves the background in the middle of its work.
            for (int i = random.nextInt(6); i > 0; i--) {
                world.sync();
                world.journal.backgroundStep();
                if (random.nextBoolean()) {
                    world.owner.work();
                }
            }
            if (random.nextInt(5) == 0) {
                long before = world.owner.fingerprint();
                forget(world);
                assertThat(world.owner.fingerprint()).as("round %d", round).isEqualTo(before);
            }
        }
        world.settleDown();
        assertThat(world.journal.statistics().releasedFiles()).isGreaterThan(20);
        assertThat(world.readAll(FORGETFUL).seen)
                .isEqualTo(world.owner.live.get(FORGETFUL).size())
                .isPositive();
        long before = world.owner.fingerprint();
        world.restart();
        assertThat(world.owner.fingerprint()).isEqualTo(before);
        assertThat(world.fatal).isEmpty();
    }
}

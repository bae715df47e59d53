package io.leveret.node.journal;

import io.leveret.node.runtime.NodeClock;
import java.util.Random;

/** The production journal on simulated files, without threads: the caller runs its steps. Not thread-safe. */
public final class InMemoryJournal {
    private final SimulatedStorage storage;
    private FileJournal journal;

    public InMemoryJournal(Random random) {
        storage = new SimulatedStorage(random);
    }

    /** Opens the journal as after a power cut, which may have lost anything that was not fsynced. */
    public Journal open(NodeClock clock) {
        storage.restart();
        journal = new FileJournal(storage, JournalSizes.SMALL, clock, (what, cause) -> {
            throw new AssertionError(what, cause);
        });
        return journal;
    }

    /** Runs one step of each journal thread, and returns the nanoseconds until the next is due. */
    public long step() {
        return Math.min(journal.backgroundStep(), Math.min(journal.readStep(), journal.writeStep()));
    }
}

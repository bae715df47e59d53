package io.leveret.node.journal;

import java.util.Random;
import java.util.function.Supplier;

/**
 * The journal of a simulated process, for simulations outside this package. Its files lose unsynced data in a crash, as
 * {@link SimulatedStorage} describes. The simulation runs the steps of the journal's threads.
 */
public final class CrashingJournal {
    /** The process crashed in the middle of an operation. */
    public static final class Crashed extends Exception {
        private static final long serialVersionUID = 1;

        private Crashed(SimulatedStorage.Crash cause) {
            super(cause);
        }
    }

    private final Random random;
    private final JournalSettings settings;
    private SimulatedStorage storage;
    private FileJournal journal;

    /** An empty journal. Call {@link #start} first. */
    public CrashingJournal(Random random) {
        this.random = random;
        settings = new JournalSettings(
                4096 << random.nextInt(2), 1 + random.nextInt(2), 8192, 1 << 20, 4096, 1 << 30, 1000);
        storage = new SimulatedStorage(random);
        journal = open();
    }

    private FileJournal open() {
        return new FileJournal(storage, settings, new ManualClock(), (what, cause) -> {
            throw new IllegalStateException(what, cause);
        });
    }

    /** The journal since the last start. */
    public Journal journal() {
        return journal;
    }

    /** All files are lost. */
    public void wipe() {
        storage = new SimulatedStorage(random);
    }

    /**
     * Starts the process after a crash. It may crash again during recovery, and then tries once more.
     *
     * @param fresh makes a visitor for each recovery
     * @return the visitor of the recovery that was successful
     */
    public <V extends RecoveryVisitor> V start(Supplier<V> fresh) {
        while (true) {
            storage.restart();
            if (random.nextInt(4) == 0) {
                storage.crashAfter(random.nextInt(30));
            }
            V visitor = fresh.get();
            try {
                journal = open();
                RecoveryReport report = journal.recover(visitor);
                if (report.hasUnattributedCorruption() || report.corruptStreams() > 0) {
                    throw new IllegalStateException("a crash alone damages nothing: " + report);
                }
                storage.crashAfter(Long.MAX_VALUE);
                return visitor;
            } catch (SimulatedStorage.Crash e) {
                // The next start finds what this one left.
            }
        }
    }

    /** The process crashes after so many operations on its files. */
    public void crashAfter(long operations) {
        storage.crashAfter(operations);
    }

    /** The journal's threads take some steps. Sometimes only one of them runs. */
    public void run() throws Crashed {
        int alone = random.nextInt(6);
        try {
            for (int steps = random.nextInt(16); steps >= 0; steps--) {
                switch (alone < 3 ? alone : random.nextInt(3)) {
                    case 0 -> journal.writeStep();
                    case 1 -> journal.readStep();
                    default -> journal.backgroundStep();
                }
            }
        } catch (SimulatedStorage.Crash e) {
            throw new Crashed(e);
        }
    }

    /** Writes and fsyncs everything that was appended, and answers all reads. */
    public void sync() throws Crashed {
        try {
            journal.commit();
            while (journal.writeStep() == 0 || journal.readStep() == 0) {
                // Each step writes one group, or answers one read.
            }
        } catch (SimulatedStorage.Crash e) {
            throw new Crashed(e);
        }
    }
}

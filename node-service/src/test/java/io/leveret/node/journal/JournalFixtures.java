package io.leveret.node.journal;

import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.nio.file.Path;

/** Opens journals on disk, without a stall detector. */
public final class JournalFixtures {
    private JournalFixtures() {}

    public static FileJournal open(Path dir, JournalSettings settings, NodeClock clock, FaultHandler faults)
            throws IOException {
        return FileJournal.open(new DiskStorage(dir, FileJournal.MAX_OPEN_FILES), settings, clock, faults);
    }
}

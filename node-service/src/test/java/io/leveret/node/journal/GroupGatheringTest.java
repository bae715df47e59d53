package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupGatheringTest {
    @TempDir
    Path directory;

    @Test
    void onlyACommitDuringAnFsyncMakesTheNextGroupWait() throws IOException {
        RecordedFaults faults = new RecordedFaults();
        try (FileJournal journal =
                new FileJournal(new DiskStorage(directory, 8), JournalSizes.SMALL, new SystemClock(), faults)) {
            journal.recover(new StreamOwner(journal));
            Runnable publish = () -> {
                journal.append(1, 1, 0, ByteBuffer.allocate(8));
                journal.commit();
            };
            publish.run();
            assertThat(journal.writeStep()).as("after a lone publish").isZero();

            journal.addDurableListener(position -> publish.run());
            publish.run();
            assertThat(journal.writeStep()).isBetween(1L, Duration.ofMillis(1).toNanos());
            long gathered = journal.end();
            journal.writeStep();
            assertThat(journal.durablePosition()).isEqualTo(gathered);
        }
        faults.assertNone();
    }
}

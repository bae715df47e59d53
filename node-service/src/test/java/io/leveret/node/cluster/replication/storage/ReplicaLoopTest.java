package io.leveret.node.cluster.replication.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalFixtures;
import io.leveret.node.journal.JournalSizes;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SystemClock;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaLoopTest {
    @TempDir
    Path directory;

    private final ManualExecutor executor = new ManualExecutor();
    private final RecordedFaults faults = new RecordedFaults();

    /** The journal may write a record before the slow event loop adds the replica to those that wait for it. */
    @Test
    void aReplicaThatWaitsForADurableRecordIsNotifiedToo() throws Exception {
        try (FileJournal journal = JournalFixtures.open(directory, JournalSizes.SMALL, new SystemClock(), faults)) {
            journal.recover(new JournalRecovery());
            ReplicaLoop loop = new ReplicaLoop(executor, journal, Duration.ZERO);
            journal.addDurableListener(position -> loop.onDurable());
            List<Long> told = new ArrayList<>();
            ReplicaLoop.Listener listener = new ReplicaLoop.Listener() {
                @Override
                public boolean onDurable(long position) {
                    told.add(position);
                    return false;
                }

                @Override
                public boolean tick(long nowNanos) {
                    return false;
                }
            };
            long[] appended = new long[1];
            executor.inside(() -> {
                appended[0] = journal.append(1, 1, 0, ByteBuffer.allocate(8));
                loop.scheduleCommit();
                await().until(() -> journal.durablePosition() > appended[0]);
                loop.addWaiter(listener);
            });
            executor.runAll();
            assertThat(told)
                    .singleElement()
                    .satisfies(position -> assertThat(position).isGreaterThan(appended[0]));
        }
        faults.assertNone();
    }

    @Test
    void anUrgentFlushRunsTheDeferredWorkOfAllQueuesOnce() throws Exception {
        try (FileJournal journal = JournalFixtures.open(directory, JournalSizes.SMALL, new SystemClock(), faults)) {
            ReplicaLoop loop = new ReplicaLoop(executor, journal, Duration.ZERO);
            List<String> flushed = new ArrayList<>();
            executor.inside(() -> {
                loop.shortDelay().newTask(() -> flushed.add("a")).schedule();
                loop.shortDelay().newTask(() -> flushed.add("b")).schedule();
                loop.onUrgentFlush();
                loop.shortDelay().newTask(() -> flushed.add("c")).schedule();
            });
            executor.advanceMillis(7);
            assertThat(flushed).containsExactly("a", "b");
            executor.advanceMillis(1);
            assertThat(flushed).containsExactly("a", "b", "c");
        }
    }

    @Test
    void anIdleReplicaGetsFewTicksUntilItWakes() throws Exception {
        try (FileJournal journal = JournalFixtures.open(directory, JournalSizes.SMALL, new SystemClock(), faults)) {
            ReplicaLoop loop = new ReplicaLoop(executor, journal, Duration.ZERO);
            List<Long> ticks = new ArrayList<>();
            ReplicaLoop.Listener listener = new ReplicaLoop.Listener() {
                @Override
                public boolean onDurable(long position) {
                    return false;
                }

                @Override
                public boolean tick(long nowNanos) {
                    ticks.add(nowNanos);
                    return nowNanos == 70;
                }
            };
            loop.add(listener);
            for (long now = 1; now <= 2 * ReplicaLoop.TICKS_PER_IDLE_TICK; now++) {
                if (now == 70) {
                    loop.wake(listener);
                }
                loop.tick(now, false);
            }
            assertThat(ticks).containsExactly(1L, 60L, 70L, 71L, 120L);
        }
    }
}

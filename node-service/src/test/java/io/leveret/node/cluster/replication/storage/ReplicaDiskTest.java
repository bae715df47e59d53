package io.leveret.node.cluster.replication.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaOutput;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.journal.CheckpointBytes;
import io.leveret.node.journal.CheckpointWriter;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalFixtures;
import io.leveret.node.journal.JournalSizes;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SystemClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a replica writes to the real journal, and what it recovers after a restart. */
class ReplicaDiskTest {
    private static final long STREAM = 5;
    private static final ReplicaLoop.Listener NOT_WAITING = new ReplicaLoop.Listener() {
        @Override
        public boolean onDurable(long position) {
            return false;
        }

        @Override
        public boolean tick(long nowNanos) {
            return false;
        }
    };

    @TempDir
    Path directory;

    private final ManualExecutor executor = new ManualExecutor();
    private final RecordedFaults faults = new RecordedFaults();

    private FileJournal open() throws IOException {
        return JournalFixtures.open(directory, JournalSizes.SMALL, new SystemClock(), faults);
    }

    private ReplicaDisk disk(FileJournal journal, ReplicaState state) {
        ReplicaLoop loop = new ReplicaLoop(executor, journal, Duration.ZERO);
        return new ReplicaDisk(journal, loop, NOT_WAITING, state, STREAM, 1, request -> {});
    }

    private static ReplicaOutput appendingTo(ReplicaDisk disk) {
        return new ReplicaOutput() {
            @Override
            public void append(ReplicaRecord record) {
                disk.append(record);
            }

            @Override
            public void onReleased(LiveMessage entry) {}

            @Override
            public void send(int node, ReplicaMessage message) {}
        };
    }

    @Test
    void aMessageThatArrivesAfterItsSettleIsBackWhenTheSettleIsUndone() throws IOException {
        MessageId settled = new MessageId(1, 1);
        ReplicaState state = new ReplicaState(true);
        try (FileJournal journal = open()) {
            journal.recover(new JournalRecovery());
            ReplicaDisk disk = disk(journal, state);
            ReplicaOutput output = appendingTo(disk);
            executor.inside(() -> {
                disk.startStream();
                ReplicaRecord.Event settle = new ReplicaRecord.Queued(
                        new MessageId(1, 2), new QueueEvent.Settled(IdRangeSet.of(settled), QueueEvent.Reason.ACKED));
                state.apply(settle);
                state.writeToJournal(settle, MessageId.ZERO, output);
                MessageCopy copy = new MessageCopy(
                        settled,
                        new Message("x", "q", new byte[2], new byte[3], true),
                        null,
                        false,
                        0,
                        LiveMessage.NEVER);
                assertThat(state.backfill(copy)).isTrue();
                state.writeToJournal(new ReplicaRecord.Backfilled(copy), state.end(), output);
                MessageId point = new MessageId(1, 1);
                state.truncate(point, entry -> {});
                state.writeToJournal(new ReplicaRecord.Truncated(point), state.end(), output);
            });
            executor.runAll();
            assertThat(state.queue().live().get(settled).position()).isNotEqualTo(LiveMessage.NO_POSITION);
        }
        JournalRecovery recovery = new JournalRecovery();
        try (FileJournal journal = open()) {
            journal.recover(recovery);
            var found = recovery.finish();
            assertThat(recovery.corruptStreams()).isEmpty();
            LiveMessage live = found.get(STREAM).queue().live().get(settled);
            assertThat(live.position())
                    .isEqualTo(state.queue().live().get(settled).position());
            assertThat(live.message())
                    .as("the body is read only when it is needed")
                    .isNull();
        }
        faults.assertNone();
    }

    @Test
    void onlyTheReplicaWithALostMessageIsCorrupt() {
        ReplicaState losing = new ReplicaState(true);
        losing.apply(new ReplicaRecord.Queued(
                new MessageId(3, 1),
                QueueFixtures.published(new Message("x", "q", new byte[2], new byte[3], true), null, 0, false)));
        JournalRecovery recovery = new JournalRecovery();
        for (long stream = 1; stream <= 3; stream++) {
            byte[] state = Seams.checkpoint(stream == 2 ? losing : new ReplicaState(true));
            byte[] content =
                    ByteBuffer.allocate(8 + state.length).putLong(1).put(state).array();
            recovery.onCheckpoint(stream, new CheckpointBytes(content, 10));
        }
        assertThat(recovery.finish()).containsOnlyKeys(1L, 2L, 3L);
        assertThat(recovery.corruptStreams()).containsOnlyKeys(2L);
    }

    /** A request of the journal for all live messages. It records the answer. */
    private static final class Asked implements ReclaimRequest {
        long[] live = {};
        byte[] checkpoint = {};

        @Override
        public long stream() {
            return STREAM;
        }

        @Override
        public long from() {
            return 1;
        }

        @Override
        public long until() {
            return Long.MAX_VALUE;
        }

        @Override
        public void respond(Supplier<long[]> livePositions, CheckpointWriter content) {
            live = livePositions.get();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            content.write(
                    piece -> bytes.write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining()));
            checkpoint = bytes.toByteArray();
        }

        @Override
        public void dropStream() {
            throw new AssertionError("the stream has an owner");
        }
    }

    @Test
    void nothingOfATransientQueueIsFoundAfterARestart() throws IOException {
        ReplicaState state = new ReplicaState(false);
        Message message = new Message("x", "q", new byte[2], new byte[3], true);
        MessageId id = new MessageId(3, 1);
        Asked asked = new Asked();
        try (FileJournal journal = open()) {
            journal.recover(new JournalRecovery());
            ReplicaDisk disk = disk(journal, state);
            executor.inside(() -> {
                disk.startStream();
                state.apply(new ReplicaRecord.Queued(id, QueueFixtures.published(message, null, 0, false)));
                disk.pageOut(state.queue().live().get(id), message);
                disk.reclaim(asked);
            });
            executor.runAll();
        }
        assertThat(asked.live).as("readable while the node runs").hasSize(1);
        JournalRecovery recovery = new JournalRecovery();
        recovery.onCheckpoint(STREAM, new CheckpointBytes(asked.checkpoint, 10));
        assertThat(recovery.finish()).isEmpty();
        assertThat(recovery.corruptStreams()).isEmpty();
        faults.assertNone();
    }
}

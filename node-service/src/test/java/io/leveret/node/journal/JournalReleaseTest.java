package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.queue.core.LiveHeap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which records a release copies, and which files it frees. */
class JournalReleaseTest {
    private static final int BODY = 200;

    private final SimulatedStorage storage = new SimulatedStorage(new Random(8));
    private final SteppedJournal world =
            new SteppedJournal(storage, new JournalSettings(8192, 2, 8192, 1 << 20, 16384, 1 << 30, 1000));

    private void publish(long stream, long first, int count) {
        for (long id = first; id < first + count; id++) {
            world.owner.publish(stream, id, BODY);
            if (id % 8 == 0) {
                world.settleDown();
            }
        }
        world.settleDown();
    }

    @Test
    void messagesSettledBeforeTheReleaseAreNotCopied() {
        for (long id = 1; id <= 500; id++) {
            world.owner.publish(1, id, BODY);
            if (id > 3) {
                world.owner.settle(1, id - 3);
            }
            world.settleDown();
        }
        JournalStatistics statistics = world.journal.statistics();

        assertThat(statistics.releasedFiles()).isGreaterThan(10);
        assertThat(statistics.copiedBytes()).isZero();
        assertThat(statistics.logFiles()).isLessThanOrEqualTo(4);
        assertThat(statistics.segments()).isZero();
    }

    @Test
    void theLogStaysBoundedAndLongLivedMessagesAreCopiedOnce() {
        publish(1, 1, 400);
        JournalStatistics statistics = world.journal.statistics();

        assertThat(statistics.logFiles()).isLessThanOrEqualTo(4);
        assertThat(statistics.copiedBytes()).isBetween(300L * BODY, 400L * (BODY + 64));
        assertThat(world.readAll(1).seen).isEqualTo(400);
    }

    @Test
    void segmentsAreDeletedWhenTheirMessagesAreSettledAndCopyingIsBounded() {
        publish(1, 1, 400);
        long copied = world.journal.statistics().copiedBytes();
        int segments = world.journal.statistics().segments();
        Random random = new Random(9);
        for (long id = 1; id <= 400; id++) {
            if (random.nextInt(10) > 0) {
                world.owner.settle(1, id);
            }
            world.settleDown();
        }
        JournalStatistics statistics = world.journal.statistics();

        assertThat(statistics.segments()).isLessThan(segments / 2);
        // A segment is rewritten only when at most half of it is live. So no more bytes are copied than are freed.
        assertThat(statistics.copiedBytes() - copied).isLessThanOrEqualTo(400L * (BODY + 64));
        assertThat(world.readAll(1).seen)
                .isEqualTo(world.owner.live.get(1L).size())
                .isPositive();
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void smallMessagesDoNotPinTheSpaceOfLargeOnes(boolean restarts, boolean drops) {
        for (long id = 1; id <= 100; id++) {
            world.owner.publish(1, id, 2_000);
            for (int i = 0; i < 3; i++) {
                world.owner.publish(2, 3 * id + i, 8);
            }
            world.settleDown();
        }
        int segments = world.journal.statistics().segments();
        if (restarts) {
            world.restart();
        }

        if (drops) {
            world.owner.drop(1);
        } else {
            for (long id = 1; id <= 100; id++) {
                world.owner.settle(1, id);
            }
        }
        world.sync();
        world.settleDown();

        assertThat(world.journal.statistics().segments()).isLessThan(segments / 4);
        assertThat(world.readAll(2).seen).isEqualTo(300);
    }

    @Test
    void aDroppedStreamFreesItsSegments() {
        publish(1, 1, 400);
        assertThat(world.journal.statistics().segments()).isGreaterThan(5);

        world.owner.drop(1);
        publish(2, 1, 200);

        assertThat(world.journal.statistics().segments()).isLessThanOrEqualTo(6);
        assertThat(world.readAll(2).seen).isEqualTo(200);
        world.restart();
        assertThat(world.owner.live).containsOnlyKeys(2L);
        assertThat(world.owner.missing()).isZero();
    }

    @Test
    void aStreamNumberCanBeReusedAfterADrop() {
        publish(1, 1, 300);
        world.owner.drop(1);
        publish(1, 250, 100);

        world.restart();

        assertThat(world.owner.live.get(1L).firstKey()).isEqualTo(250L);
        assertThat(world.readAll(1).seen).isEqualTo(100);
    }

    @Test
    void oldCopiesAreNotTakenForMessagesOfANewStreamWithTheSameNumber() {
        for (long id = 1; id <= 100; id++) {
            world.owner.publish(1, id, BODY);
            world.owner.publish(2, id, BODY);
            world.owner.publish(2, 100 + id, BODY);
        }
        publish(2, 201, 100);
        assertThat(world.owner.live.get(1L).get(1L)).matches(Journal::isInSegment);
        world.owner.drop(1);
        publish(1, 1, 10);
        for (long id = 11; id <= 100; id++) {
            world.owner.publish(1, id, BODY + 1);
        }
        publish(2, 301, 100);
        long expected = world.owner.fingerprint();

        world.restart();

        assertThat(world.owner.fingerprint()).isEqualTo(expected);
        assertThat(world.readAll(1).seen).isEqualTo(100);
    }

    @Test
    void aStreamWithoutAnOwnerIsForgotten() {
        publish(1, 1, 8);
        world.owner.live.clear();
        publish(2, 1, 200);

        world.restart();

        assertThat(world.owner.live).containsOnlyKeys(2L);
    }

    @Test
    void aFullDiskStopsPublishersAndMakesNothingDurableUntilThereIsSpace() {
        publish(1, 1, 8);
        long durable = world.journal.durablePosition();
        storage.failForSpace(1);
        world.owner.publish(1, 9, BODY);
        world.journal.commit();
        assertThat(world.journal.writeStep()).isPositive();

        assertThat(world.journal.isCongested()).isTrue();
        assertThat(world.journal.statistics().isDiskFull()).isTrue();
        assertThat(world.journal.durablePosition()).isEqualTo(durable);
        assertThat(world.readAll(1).seen).as("readable while the disk is full").isEqualTo(9);

        boolean[] isRelieved = {false};
        world.journal.addCongestionClearedListener(() -> isRelieved[0] = true);
        storage.failForSpace(0);
        world.sync();

        assertThat(world.journal.durablePosition()).isGreaterThan(durable);
        assertThat(isRelieved[0]).isTrue();
        assertThat(world.fatal).isEmpty();
        world.restart();
        assertThat(world.readAll(1).seen).isEqualTo(9);
    }

    @Test
    void aFullFileWhoseSuccessorCouldNotBeRenamedIsNotOverwritten() {
        publish(1, 1, 8);
        storage.failRenames(1);
        long next = 9;
        while (!world.journal.statistics().isDiskFull()) {
            world.owner.publish(1, next++, BODY);
            world.journal.commit();
            world.journal.writeStep();
        }
        for (int step = 0; step < 5; step++) {
            world.journal.backgroundStep();
        }
        publish(1, next, 200);

        assertThat(world.fatal).isEmpty();
        world.restart();
        assertThat(world.readAll(1).seen).isEqualTo((int) next - 1 + 200);
    }

    @Test
    void aRecordLargerThanALogFileGetsItsOwnFile() {
        publish(1, 1, 3);
        world.owner.publish(1, 4, 50_000);
        publish(1, 5, 3);
        world.restart();
        assertThat(world.readAll(1).seen).isEqualTo(7);

        publish(1, 8, 200);
        world.restart();
        assertThat(world.owner.live.get(1L).get(4L)).matches(Journal::isInSegment);
        assertThat(world.readAll(1).seen).isEqualTo(207);
    }

    /** Records that are smaller than their entries in the index must not make it longer than a position can say. */
    @Test
    void aSegmentAlsoEndsWhenItsIndexIsLong() {
        for (long id = 1; id <= 5; id++) {
            for (long stream = 1; stream <= 200; stream++) {
                world.owner.publish(stream, id, 0);
            }
            world.sync();
        }
        for (int round = 0; round < 100 && world.journal.statistics().releasedFiles() < 2; round++) {
            world.settleDown();
        }
        assertThat(world.journal.statistics().releasedFiles()).isEqualTo(2);
        assertThat(storage.list().stream().filter(each -> each.startsWith("index-")))
                .isNotEmpty()
                .allMatch(each -> storage.bytes(each).length <= 8192 + 200);
        world.restart();
        assertThat(world.owner.missing()).isZero();
        assertThat(world.owner.live.values()).hasSize(200).allMatch(ids -> ids.size() == 5);
    }

    @Test
    void aJournalThatHasUsedAllFileNumbersSaysSo() {
        SimulatedStorage old = new SimulatedStorage(new Random(8));
        old.open("spare-00000000ffffffff");
        assertThatThrownBy(() -> new SteppedJournal(old, JournalSizes.SMALL))
                .hasRootCauseMessage("the journal has used all of its 4294967295 file numbers");
    }

    @Test
    void aReusedFileShowsNoOldRecords() {
        publish(1, 1, 300);
        world.restart();
        world.restart();
        assertThat(world.report.records() + world.report.storedRecords()).isGreaterThanOrEqualTo(300);
        assertThat(world.owner.live.get(1L)).hasSize(300);
        assertThat(world.readAll(1).seen).isEqualTo(300);
    }

    @Test
    void congestionEndsWhenHalfOfTheBufferIsWritten() {
        int[] relieved = {0};
        world.journal.addCongestionClearedListener(() -> relieved[0]++);
        for (long id = 1; !world.journal.isCongested(); id++) {
            world.owner.publish(1, id, 10_000);
        }
        assertThat(world.journal.statistics().bufferedBytes()).isGreaterThan(1 << 20);
        world.sync();
        assertThat(world.journal.isCongested()).isFalse();
        assertThat(relieved[0]).isOne();
    }

    @Test
    void theNewPositionsOfAFileOfSmallRecordsTakeAFewBytesEach(@TempDir Path directory) throws IOException {
        SteppedJournal onDisk = new SteppedJournal(
                new DiskStorage(directory, FileJournal.MAX_OPEN_FILES),
                new JournalSettings(16 << 20, 1, 16 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, 1000));
        long[] positions = new long[1_000_000];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = onDisk.journal.append(1, 1, 0, ByteBuffer.allocate(16));
            if (i % 10_000 == 0) {
                onDisk.sync();
            }
        }
        onDisk.sync();
        List<Double> bytesPerRecord = new ArrayList<>();
        onDisk.journal.setReclaimHandler(new ReclaimHandler() {
            private final LiveHeap heap = new LiveHeap();
            private long count;

            @Override
            public void onReclaimRequest(ReclaimRequest request) {
                count = Arrays.stream(positions).filter(request::covers).count();
                request.respond(
                        () -> Arrays.stream(positions).filter(request::covers).toArray(), sink -> {});
            }

            @Override
            public void onRecordsMoved(long stream, long[] from, long[] to, Runnable onDone) {
                bytesPerRecord.add(heap.bytesPer(count));
            }
        });
        onDisk.settleDown();
        onDisk.journal.close();
        assertThat(bytesPerRecord)
                .singleElement(InstanceOfAssertFactories.DOUBLE)
                .isLessThan(10);
    }

    @Test
    void aSegmentKeepsNoBuffers(@TempDir Path directory) throws IOException {
        SteppedJournal onDisk = new SteppedJournal(
                new DiskStorage(directory, FileJournal.MAX_OPEN_FILES),
                new JournalSettings(2 << 20, 1, 2 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, 1000));
        LiveHeap heap = new LiveHeap();
        for (long id = 1; id <= 5_000; id++) {
            onDisk.owner.publish(1, id, 10_000);
            if (id % 50 == 0) {
                onDisk.settleDown();
            }
        }
        int segments = onDisk.journal.statistics().segments();
        assertThat(segments).isGreaterThan(15);
        assertThat(heap.bytesPer(segments)).isLessThan(500_000);
        onDisk.journal.close();
    }
}

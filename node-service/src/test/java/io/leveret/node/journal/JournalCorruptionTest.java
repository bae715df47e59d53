package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests which streams are reported as corrupt after disk corruption, and which continue. */
class JournalCorruptionTest {
    private static final int BODY = 200;
    private static final int PER_STREAM = 8;

    private final SimulatedStorage storage = new SimulatedStorage(new Random(7));
    private final SteppedJournal world =
            new SteppedJournal(storage, new JournalSettings(8192, 4, 8192, 1 << 20, 16384, 1 << 30, 1000));

    private void publish(long stream) {
        for (long id = 1; id <= PER_STREAM; id++) {
            world.owner.publish(stream, id, BODY);
        }
        world.sync();
    }

    private void fillLog(int files) {
        long id = 1;
        long target = world.journal.statistics().logFiles() + files;
        while (world.journal.statistics().logFiles() < target) {
            world.owner.publish(99, id++, BODY);
            world.sync();
        }
    }

    /** Overwrites the header of a message's record, and some records behind it, with zeros. */
    private void zero(long stream, long id, int bytes) {
        for (String name : storage.list()) {
            byte[] file = storage.bytes(name);
            int at = name.startsWith("log-") ? SteppedJournal.indexOf(file, StreamOwner.body(stream, id, BODY)) : -1;
            if (at >= 0) {
                Arrays.fill(file, at - RecordFraming.HEADER_BYTES - 12, at + bytes, (byte) 0);
                return;
            }
        }
        throw new AssertionError("no log file has message " + id);
    }

    @Test
    void aCorruptMessageInACompleteLogFileIsTheOnlyOneLost() {
        publish(1);
        publish(2);
        publish(3);
        fillLog(1);
        world.corrupt("log-", 2, 3, BODY);

        world.restart();

        assertThat(world.report.hasUnattributedCorruption()).isFalse();
        assertThat(world.owner.corrupt).containsOnlyKeys(2L);
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM - 1);
        assertThat(world.readAll(3).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void theFooterTellsWhichStreamsHadRecordsInAnUnreadablePart() {
        publish(1);
        publish(2);
        publish(3);
        fillLog(1);
        zero(2, 3, BODY);

        world.restart();

        assertThat(world.report.hasUnattributedCorruption()).isFalse();
        assertThat(world.owner.corrupt).containsOnlyKeys(2L);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM - 1);
        assertThat(world.readAll(3).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void aDroppedStreamIsNotReportedAsCorruptAtTheNextStart() {
        publish(1);
        publish(2);
        fillLog(1);
        world.corrupt("log-", 2, 3, BODY);
        world.restart();
        world.owner.drop(2);
        publish(2);

        world.restart();

        assertThat(world.report.corruptStreams()).isOne();
        assertThat(world.owner.corrupt).as("damaged, and not dropped since").isEmpty();
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void theCorruptFileIsReleasedFirst() {
        publish(1);
        publish(2);
        fillLog(1);
        world.corrupt("log-", 2, 3, BODY);
        world.restart();
        world.owner.drop(2);
        world.settleDown();

        world.restart();

        assertThat(world.report.corruptStreams()).isZero();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
        assertThat(storage.list())
                .as("kept for whoever wants to look into it")
                .contains("damaged-log-0000000000000001");
    }

    @Test
    void corruptionWithoutAKnownStreamIsReportedForAllAndTakesNothingElse() {
        publish(1);
        publish(2);
        publish(3);
        // The newest file has no footer yet.
        zero(1, 3, BODY);

        world.restart();

        assertThat(world.report.hasUnattributedCorruption()).isTrue();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM - 1);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(3).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void anIncompleteEndIsCutOffWithoutCorruption() {
        publish(1);
        publish(2);
        world.owner.publish(2, PER_STREAM + 1, BODY);
        world.journal.commit();
        world.journal.writeStep();
        world.corrupt("log-", 2, PER_STREAM + 1, BODY);

        // The process was killed before the journal had nothing more to do, so nothing says that the group was durable.
        world.start();

        assertThat(world.report.corruptStreams()).isZero();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void corruptionInTheLastGroupIsNotTakenForAnIncompleteEnd() {
        publish(1);
        publish(2);
        world.corrupt("log-", 2, 3, BODY);

        // The process was killed.
        world.start();

        assertThat(world.report.hasUnattributedCorruption()).isFalse();
        assertThat(world.owner.corrupt).containsOnlyKeys(2L);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM - 1);
    }

    @Test
    void aCorruptCheckpointAffectsItsStream() {
        publish(1);
        publish(2);
        fillLog(6);
        world.settleDown();
        byte[] manifest = storage.bytes("manifest-0000000000000001");
        ByteBuffer state = ByteBuffer.allocate(8 * PER_STREAM);
        for (long id = 1; id <= PER_STREAM; id++) {
            state.putLong(id);
        }
        manifest[SteppedJournal.indexOf(manifest, state.array()) + 9] ^= 4;

        world.restart();

        assertThat(world.report.hasUnattributedCorruption()).isFalse();
        assertThat(world.owner.corrupt).containsOnlyKeys(1L);
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(99).seen).isPositive();
    }

    @Test
    void aCorruptManifestTakesNoMessage() {
        publish(1);
        fillLog(6);
        world.settleDown();
        storage.bytes("manifest-0000000000000001")[LogFileHeader.BYTES + 4] ^= 4;

        world.restart();

        assertThat(world.report.hasUnattributedCorruption()).isTrue();
        assertThat(world.owner.corrupt).containsKey(99L);
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);

        world.settleDown();
        world.restart();

        assertThat(world.report.hasUnattributedCorruption())
                .as("every stream has a new checkpoint")
                .isFalse();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
        assertThat(storage.list()).contains("damaged-manifest-0000000000000001");
    }

    @Test
    void aMissingManifestTakesNoMessage() throws Exception {
        publish(1);
        fillLog(6);
        world.settleDown();
        world.journal.close();
        storage.open("manifest-0000000000000001").delete();

        world.start();

        assertThat(world.report.hasUnattributedCorruption()).isTrue();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void aFailedFsyncOfTheManifestsDirectoryStopsTheNode() {
        publish(1);
        fillLog(6);
        world.settleDown();
        storage.bytes("manifest-0000000000000001")[LogFileHeader.BYTES + 4] ^= 4;
        world.restart();
        // The next reclaim rewrites the corrupt manifest.
        storage.failDirectorySyncWith("manifest-0000000000000002");
        fillLog(6);
        world.settleDown();

        assertThat(world.fatal).containsExactly("journal: fsync of folder failed");
    }

    @Test
    void aCorruptIndexIsRebuiltFromItsSegment() {
        publish(1);
        publish(2);
        fillLog(6);
        world.settleDown();
        int live = world.owner.live.get(99L).size();
        byte[] index = storage.bytes("index-0000000000000001");
        index[index.length / 2] ^= 4;

        world.restart();

        assertThat(world.report.corruptStreams()).isZero();
        assertThat(world.owner.missing()).isZero();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(2).seen).isEqualTo(PER_STREAM);
        assertThat(world.readAll(99).seen).isEqualTo(live);
    }

    @Test
    void aCorruptRecordInASegmentIsReportedWhenItIsRead() {
        publish(1);
        fillLog(6);
        world.settleDown();
        world.corrupt("segment-", 1, 2, BODY);
        List<Integer> corrupt = new ArrayList<>();
        List<Integer> read = new ArrayList<>();
        long[] positions = world.owner.live.get(1L).values().stream()
                .mapToLong(Long::longValue)
                .toArray();
        assertThat(Arrays.stream(positions)).allMatch(Journal::isInSegment);

        world.journal.read(1, positions, new ReadCallback() {
            @Override
            public void onRecord(int index, int type, ByteBuffer payload) {
                read.add(index);
            }

            @Override
            public void onCorrupt(int index, String why) {
                corrupt.add(index);
            }

            @Override
            public void onFinished() {
                read.add(-1);
            }
        });
        world.journal.readStep();

        assertThat(corrupt).containsExactly(1);
        assertThat(read).containsExactly(0, 2, 3, 4, 5, 6, 7, -1);
    }

    @Test
    void theOwnerIsToldThatADamagedRecordHasNoPositionAnyMore() {
        publish(1);
        world.corrupt("log-", 1, 2, BODY);
        fillLog(6);
        world.settleDown();

        assertThat(world.owner.live.get(1L).get(2L)).isEqualTo(Journal.NO_POSITION);
        assertThat(world.owner.live.get(1L).get(3L)).matches(Journal::isInSegment);
    }

    @Test
    void aMissingLogFileAffectsAllStreams() throws Exception {
        publish(1);
        fillLog(3);
        world.journal.close();
        storage.open("log-0000000000000002").delete();

        world.start();

        assertThat(world.report.hasUnattributedCorruption()).isTrue();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void aMissingLogAffectsAllStreams() throws Exception {
        publish(1);
        fillLog(6);
        world.settleDown();
        world.journal.close();
        for (String name : storage.list()) {
            if (name.startsWith("log-")) {
                storage.open(name).delete();
            }
        }

        world.start();

        assertThat(world.report.hasUnattributedCorruption()).isTrue();
        assertThat(world.owner.missing()).isPositive();
    }

    @Test
    void corruptionOfAllStreamsIsReportedOnlyUntilItsFilesAreReleased() throws Exception {
        publish(1);
        fillLog(3);
        world.journal.close();
        storage.open("log-0000000000000002").delete();
        world.start();
        world.owner.drop(1);
        world.owner.drop(99);
        publish(1);
        world.settleDown();

        world.restart();

        assertThat(world.report.hasUnattributedCorruption()).isFalse();
        assertThat(world.owner.corrupt).isEmpty();
        assertThat(world.readAll(1).seen).isEqualTo(PER_STREAM);
    }

    @Test
    void aFailedFsyncIsFatalAndMakesNothingDurable() {
        publish(1);
        long durable = world.journal.durablePosition();
        storage.failFsync();
        world.owner.publish(1, PER_STREAM + 1, BODY);
        world.journal.commit();
        world.journal.writeStep();

        assertThat(world.fatal).hasSize(1);
        assertThat(world.journal.durablePosition()).isEqualTo(durable);
        assertThat(world.journal.isCongested()).isTrue();
    }
}

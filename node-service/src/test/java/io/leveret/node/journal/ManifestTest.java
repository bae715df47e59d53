package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestTest {
    private static final int LARGE = 16 << 20;
    private static final int SOME_PIECES = 7 * CheckpointAppender.CHUNK_BYTES / 2;
    private static final String NAME = "manifest-0000000000000001";

    @TempDir
    Path directory;

    /** A checkpoint of so many bytes, in pieces of 10,000 bytes. */
    private static CheckpointWriter state(int bytes, byte value) {
        byte[] piece = new byte[10_000];
        java.util.Arrays.fill(piece, value);
        return sink -> {
            for (int left = bytes; left > 0; left -= piece.length) {
                sink.accept(ByteBuffer.wrap(piece, 0, Math.min(left, piece.length)));
            }
        };
    }

    /** What a restart finds: the length of each state whose bytes are all as expected, and -1 for a lost one. */
    private static class Found implements RecoveryVisitor {
        final Map<Long, Long> states = new TreeMap<>();

        @Override
        public void onCheckpoint(long stream, CheckpointReader state) {
            long bytes = state.remaining();
            while (state.remaining() > 0) {
                ByteBuffer piece = state.next();
                while (piece.hasRemaining()) {
                    assertThat(piece.get()).isEqualTo((byte) stream);
                }
            }
            states.put(stream, bytes);
        }

        @Override
        public void onCheckpointLost(long stream) {
            states.put(stream, -1L);
        }

        @Override
        public boolean onStoredRecord(long stream, long position, int type, ByteBuffer meta, int payloadBytes) {
            return false;
        }

        @Override
        public void onRecord(long stream, long position, int type, ByteBuffer payload) {}

        @Override
        public void onDropped(long stream) {}

        @Override
        public void onCorruption(long stream, String why) {}
    }

    private static Manifest read(FileStorage storage) throws IOException {
        Manifest manifest = new Manifest(storage, new FileWindow());
        manifest.read();
        return manifest;
    }

    private static Map<Long, Long> found(Manifest manifest) throws IOException {
        Found found = new Found();
        manifest.replay(new RecoveryStreams(found));
        return found.states;
    }

    /** The checkpoint of a long queue would take a good part of a small heap. */
    @Test
    void aLargeCheckpointIsNeverInMemoryAsAWhole() throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            Manifest manifest = new Manifest(storage, new FileWindow());
            long before = threads.getCurrentThreadAllocatedBytes();
            manifest.addCheckpoint(1, 100, 1, state(LARGE, (byte) 1));
            manifest.addSegment(new Manifest.Extent(1, 64, 64));
            manifest.addDrop(2, 50);
            manifest.addSegmentRemoval(3);
            manifest.commit(0);
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(LARGE / 2);

            before = threads.getCurrentThreadAllocatedBytes();
            CheckpointReader[] shown = new CheckpointReader[1];
            read(storage).replay(new RecoveryStreams(new Found() {
                @Override
                public void onCheckpoint(long stream, CheckpointReader state) {
                    shown[0] = state;
                    while (state.remaining() > 0) {
                        state.next();
                    }
                }
            }));
            assertThat(shown[0]).isNotNull();
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(LARGE / 2);
        }
    }

    /** Appends the header of a record whose payload is a hole in the file, so that the file grows without being written. */
    private static long skip(RandomAccessFile file, long offset, int length) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordFraming.HEADER_BYTES);
        RecordFraming.putHeader(header, 0, length, 1, RecordFraming.STATE, 0);
        header.putInt(4, RecordFraming.seed(Positions.inLog(1, 0) + offset));
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, 18);
        header.putShort(18, (short) crc.getValue());
        file.seek(offset);
        file.write(header.array());
        return offset + length;
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 30, 1L << 31, 1L << 32, 3L << 32})
    void aManifestCanBeLongerThanAnyNumberOf32BitsSays(long length) throws Exception {
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            Manifest manifest = new Manifest(storage, new FileWindow());
            manifest.addCheckpoint(1, 100, 1, state(SOME_PIECES, (byte) 1));
            manifest.commit(0);
        }
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve(NAME).toFile(), "rw")) {
            long end = file.length();
            while (end < length - 1000) {
                end = skip(file, end, (int) Math.min(1 << 29, length - 1000 - end + 7 & ~7L));
            }
            ByteBuffer commit = ByteBuffer.allocate(64);
            RecordFraming.putHeader(commit, 0, RecordFraming.HEADER_BYTES + 16, 0, RecordFraming.COMMIT, 0);
            commit.putLong(RecordFraming.HEADER_BYTES, 2);
            RecordFraming.seal(commit, 0, Positions.inLog(1, 0) + end);
            file.seek(end);
            file.write(commit.array(), 0, RecordFraming.aligned(RecordFraming.HEADER_BYTES + 16));
        }
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            Manifest manifest = read(storage);
            manifest.addCheckpoint(2, 100, 1, state(SOME_PIECES, (byte) 2));
            manifest.commit(7);
            assertThat(Files.size(directory.resolve(NAME))).isGreaterThan(length);

            Manifest again = read(storage);
            assertThat(again.isCorrupt()).isFalse();
            assertThat(again.reclaimedThrough()).isEqualTo(7);
            assertThat(found(again)).isEqualTo(Map.of(1L, (long) SOME_PIECES, 2L, (long) SOME_PIECES));

            again.compactIfDue();
            assertThat(found(read(storage))).isEqualTo(Map.of(1L, (long) SOME_PIECES, 2L, (long) SOME_PIECES));
            assertThat(directory.resolve(NAME)).doesNotExist();
        }
    }

    /** Two streams with checkpoints of four pieces each, of which the first one is corrupted at an offset. */
    private Manifest corrupt(DiskStorage storage, int offset) throws Exception {
        Manifest manifest = new Manifest(storage, new FileWindow());
        manifest.addCheckpoint(1, 100, 1, state(SOME_PIECES, (byte) 1));
        manifest.addCheckpoint(2, 100, 1, state(SOME_PIECES, (byte) 2));
        manifest.commit(0);
        long start = manifest.checkpoint(1).stateOffset();
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve(NAME).toFile(), "rw")) {
            file.seek(start + offset);
            int old = file.read();
            file.seek(start + offset);
            file.write(old ^ 4);
        }
        return manifest;
    }

    /** In the payload, in the header of a piece, and in the last one. */
    @ParameterizedTest
    @ValueSource(ints = {200_000, FileWindow.BYTES / 2 + 9, 3 * FileWindow.BYTES / 2 + 100})
    void aCorruptPieceTakesOnlyTheCheckpointThatItBelongsTo(int offset) throws Exception {
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            corrupt(storage, offset);
            Manifest manifest = read(storage);
            assertThat(manifest.isCorrupt()).isFalse();
            assertThat(found(manifest)).isEqualTo(Map.of(1L, -1L, 2L, (long) SOME_PIECES));
        }
    }

    @Test
    void aCorruptPieceOfAnOldCheckpointDoesNoHarm() throws Exception {
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            Manifest manifest = corrupt(storage, FileWindow.BYTES / 2 + 9);
            manifest.addCheckpoint(1, 200, 1, state(10, (byte) 1));
            manifest.commit(0);
            Manifest again = read(storage);
            assertThat(again.isCorrupt()).isFalse();
            assertThat(found(again)).isEqualTo(Map.of(1L, 10L, 2L, (long) SOME_PIECES));
        }
    }

    @Test
    void aCorruptCheckpointIsNotCopiedButAskedForAgain() throws Exception {
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            Manifest manifest = corrupt(storage, 200_000);
            for (int i = 0; i < 10; i++) {
                manifest.addCheckpoint(3, 100 + i, 1, state(SOME_PIECES, (byte) 3));
                manifest.commit(0);
            }
            manifest.compactIfDue();
            assertThat(manifest.lostCheckpoints()).containsExactly(1L);
            assertThat(found(read(storage))).isEqualTo(Map.of(1L, -1L, 2L, (long) SOME_PIECES, 3L, (long) SOME_PIECES));

            manifest.addCheckpoint(1, 200, 1, state(10, (byte) 1));
            manifest.commit(0);
            assertThat(manifest.lostCheckpoints()).isEmpty();
            assertThat(found(read(storage))).containsEntry(1L, 10L);
        }
    }

    /** A crash came while the checkpoint was written. The one before it counts. */
    @Test
    void aCheckpointWithoutItsLastPieceDoesNotCount() throws Exception {
        try (DiskStorage storage = new DiskStorage(directory, 4)) {
            Manifest manifest = new Manifest(storage, new FileWindow());
            manifest.addCheckpoint(1, 100, 1, state(10, (byte) 1));
            manifest.commit(3);
            long end = Files.size(directory.resolve(NAME));
            manifest.addCheckpoint(1, 200, 1, state(SOME_PIECES, (byte) 1));
            manifest.commit(4);
            for (long cut = end; cut < Files.size(directory.resolve(NAME)); cut += 50_000) {
                Path copy = Files.createDirectory(directory.resolve("cut-" + cut));
                Files.copy(directory.resolve(NAME), copy.resolve(NAME));
                try (DiskStorage torn = new DiskStorage(copy, 4)) {
                    torn.open(NAME).truncate(cut);
                    Manifest found = read(torn);
                    assertThat(found.reclaimedThrough()).isEqualTo(3);
                    assertThat(found(found)).isEqualTo(Map.of(1L, 10L));
                    assertThat(Files.size(copy.resolve(NAME))).isEqualTo(end);
                }
            }
        }
    }
}

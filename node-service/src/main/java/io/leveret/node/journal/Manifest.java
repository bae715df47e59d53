package io.leveret.node.journal;

import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the journal's durable state apart from the log: the last checkpoint of each stream, the length of each
 * segment, and which log files have been reclaimed. The manifest is itself a log, written in batches that end with a
 * commit, so reclaiming a file takes the same number of fsyncs for any number of streams. When most of it is obsolete,
 * it is rewritten under the next number: temporary file, fsync, rename, fsync of the directory. Owned by the journal's
 * background thread.
 *
 * <p>Holds one small entry in memory per stream and segment. The checkpoint contents stay in the file.
 */
final class Manifest {
    private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);

    /** The valid lengths of a segment's data and index files. */
    record Extent(long number, int dataEnd, int indexEnd) {}

    private static final String PREFIX = "manifest-";
    private static final String TEMPORARY_SUFFIX = ".tmp";
    private static final int COMMIT_LENGTH = RecordFraming.HEADER_BYTES + 2 * Long.BYTES;
    private static final int COMPACTION_THRESHOLD_BYTES = 1 << 20;

    private final FileStorage storage;
    private final FileWindow window;
    private final CheckpointAppender checkpointAppender = new CheckpointAppender();
    private final Map<Long, Checkpoint> checkpoints = new HashMap<>();
    /** The log position at which each stream was deleted. Kept until the log file that contains it is reclaimed. */
    private final Map<Long, Long> drops = new HashMap<>();

    private final TreeMap<Long, Extent> segments = new TreeMap<>();
    private final List<Runnable> pendingUpdates = new ArrayList<>();
    private @Nullable FileAppender appender;
    private long number;
    private long batchCount;
    private long reclaimedThrough;
    private long liveBytes;
    private boolean isCommitAdded;
    /** Whether part of the manifest was unreadable. It is rewritten once all streams have a new checkpoint. */
    private boolean isCorrupt;
    /** During recovery, the offset of the first unreadable range that is not just checkpoint data. 0 if none. */
    private long firstUnreadableOffset;
    /** The streams whose last checkpoint is lost. */
    private final Set<Long> lostCheckpoints = new TreeSet<>();

    /** @param window the read buffer, which must belong to the thread that uses the manifest */
    Manifest(FileStorage storage, FileWindow window) {
        this.storage = storage;
        this.window = window;
    }

    @Nullable
    Checkpoint checkpoint(long stream) {
        return checkpoints.get(stream);
    }

    Iterable<Extent> segments() {
        return segments.values();
    }

    /** Returns the sequence number up to which log files are no longer needed. */
    long reclaimedThrough() {
        return reclaimedThrough;
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    /** Records that the last checkpoints of these streams are lost, so that their owners are asked for new ones. */
    void addLostCheckpoints(Collection<Long> streams) {
        lostCheckpoints.addAll(streams);
    }

    Set<Long> lostCheckpoints() {
        return lostCheckpoints;
    }

    /** Called once the lost checkpoints of all streams that are still in use have been replaced. */
    void onCheckpointsRenewed() {
        lostCheckpoints.clear();
    }

    /** Replaces the segment list of a corrupt manifest with the segments found on disk. */
    void replaceSegments(List<Extent> extents) {
        segments.clear();
        extents.forEach(extent -> segments.put(extent.number, extent));
    }

    // ---- adding a batch

    /** Adds a stream's checkpoint to the batch. May be retried after a failure. */
    void addCheckpoint(long stream, long coveredEnd, long minStamp, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        Checkpoint entry = checkpointAppender.write(appender(), stream, coveredEnd, minStamp, state);
        pendingUpdates.add(() -> replace(stream, entry));
    }

    /**
     * Records a stream's deletion in the current batch. The manifest keeps the entry until the log is reclaimed up to
     * that position; otherwise recovery could mistake the stream's older records for a live stream.
     */
    void addDrop(long stream, long position) throws IOException, FsyncFailedException {
        put(appender(), stream, position);
        pendingUpdates.add(() -> drop(stream, position));
    }

    /** The position at which the stream was last dropped, or {@link Journal#NO_POSITION} if the manifest has none. */
    long dropPosition(long stream) {
        return drops.getOrDefault(stream, Journal.NO_POSITION);
    }

    private void drop(long stream, long position) {
        drops.put(stream, position);
        lostCheckpoints.remove(stream);
        Checkpoint entry = checkpoints.get(stream);
        if (entry != null && entry.coveredEnd() <= position) {
            replace(stream, null);
        }
    }

    void addSegment(Extent extent) throws IOException, FsyncFailedException {
        put(appender(), extent);
        pendingUpdates.add(() -> segments.put(extent.number, extent));
    }

    void addSegmentRemoval(long segmentNumber) throws IOException, FsyncFailedException {
        put(appender(), new Extent(segmentNumber, 0, 0));
        pendingUpdates.add(() -> segments.remove(segmentNumber));
    }

    /**
     * Commits the batch, which is durable when this returns. The batch is fsynced before its commit record is written,
     * so unreadable bytes before a commit are corruption, and those after the last commit are a torn tail.
     */
    void commit(long sequence) throws IOException, FsyncFailedException {
        FileAppender target = appender();
        if (!isCommitAdded) {
            target.force();
            putCommit(target, sequence);
            isCommitAdded = true;
        }
        target.force();
        isCommitAdded = false;
        pendingUpdates.forEach(Runnable::run);
        pendingUpdates.clear();
        markReclaimed(sequence);
    }

    private void markReclaimed(long sequence) {
        reclaimedThrough = sequence;
        drops.values().removeIf(position -> Positions.fileNumber(position) <= sequence);
    }

    /** Rewrites the manifest if most of it is obsolete. Called between batches. May be retried after a failure. */
    void compactIfDue() throws IOException, FsyncFailedException {
        FileAppender target = appender;
        boolean isOversized = target != null && target.end() > COMPACTION_THRESHOLD_BYTES + 2 * liveBytes;
        if (target != null && lostCheckpoints.isEmpty() && (isCorrupt || isOversized)) {
            rewrite(target.file());
            isCorrupt = false;
        }
    }

    private void replace(long stream, @Nullable Checkpoint entry) {
        Checkpoint old = entry == null ? checkpoints.remove(stream) : checkpoints.put(stream, entry);
        lostCheckpoints.remove(stream);
        liveBytes += (entry == null ? 0 : entry.fileBytes()) - (old == null ? 0 : old.fileBytes());
    }

    private static void put(FileAppender target, long stream, long droppedAt) {
        target.add(
                stream, RecordFraming.DROP, 0, ByteBuffer.allocate(Long.BYTES).putLong(0, droppedAt));
    }

    private static void put(FileAppender target, Extent extent) {
        ByteBuffer payload = ByteBuffer.allocate(16);
        payload.putLong(extent.number).putInt(extent.dataEnd).putInt(extent.indexEnd);
        target.add(0, RecordFraming.SEGMENT, 0, payload.flip());
    }

    private void putCommit(FileAppender target, long sequence) {
        batchCount++;
        ByteBuffer payload = ByteBuffer.allocate(16).putLong(batchCount).putLong(sequence);
        target.add(0, RecordFraming.COMMIT, 0, payload.flip());
    }

    /** Returns the manifest's appender, after flushing it if a flush is due. Creates the first file if necessary. */
    private FileAppender appender() throws IOException, FsyncFailedException {
        FileAppender target = appender;
        if (target == null) {
            target = createTemporary(1);
            putCommit(target, 0);
            target.force();
            target.file().renameTo(name(1));
            number = 1;
            storage.syncDirectory();
            appender = target;
        } else {
            target.flushIfDue();
        }
        return target;
    }

    private FileAppender createTemporary(long newNumber) throws IOException {
        LogFile file = storage.open(name(newNumber) + TEMPORARY_SUFFIX);
        file.truncate(0);
        new LogFileHeader(LogFileHeader.MANIFEST, newNumber, 0, 0).write(file);
        return new FileAppender(file, base(newNumber), LogFileHeader.BYTES);
    }

    private void rewrite(LogFile old) throws IOException, FsyncFailedException {
        // Increment the file number only on success, so that a retry (e.g. after a full disk) reuses the same file.
        long next = number + 1;
        FileAppender target = createTemporary(next);
        Map<Long, Checkpoint> rewritten = new HashMap<>();
        Set<Long> corruptStreams = new TreeSet<>();
        window.reset();
        for (Map.Entry<Long, Checkpoint> entry : checkpoints.entrySet()) {
            long stream = entry.getKey();
            ManifestCheckpointReader state = storedState(old, stream, entry.getValue());
            if (state.verify()) {
                rewritten.put(stream, copy(target, stream, entry.getValue(), state));
            } else {
                LOG.error(
                        "the checkpoint of stream {} in journal file {} is corrupt; requesting a new one",
                        stream,
                        old.name());
                Checkpoint stateless = entry.getValue().withoutState(target.end());
                stateless.write(target, stream);
                rewritten.put(stream, stateless);
                corruptStreams.add(stream);
            }
        }
        drops.forEach((stream, position) -> put(target, stream, position));
        segments.values().forEach(extent -> put(target, extent));
        putCommit(target, reclaimedThrough);
        target.force();
        target.file().renameTo(name(next));
        number = next;
        // A failure here stops the node: writing must not continue in the old manifest, which a restart ignores.
        storage.syncDirectory();
        appender = target;
        rewritten.forEach(this::replace);
        lostCheckpoints.addAll(corruptStreams);
        if (isCorrupt || !corruptStreams.isEmpty()) {
            CorruptFiles.quarantine(storage, old);
        } else {
            old.delete();
        }
    }

    private Checkpoint copy(FileAppender target, long stream, Checkpoint entry, ManifestCheckpointReader state)
            throws IOException, FsyncFailedException {
        return checkpointAppender.write(target, stream, entry.coveredEnd(), entry.minStamp(), sink -> {
            while (state.remaining() > 0) {
                sink.accept(state.next());
            }
        });
    }

    private ManifestCheckpointReader storedState(LogFile file, long stream, Checkpoint entry) {
        return new ManifestCheckpointReader(window, file, base(number), stream, entry);
    }

    private static long base(long number) {
        return Positions.inLog(number, 0);
    }

    private static String name(long number) {
        return String.format(PREFIX + "%016x", number);
    }

    static boolean isManifest(String name) {
        return name.startsWith(PREFIX) && !isTemporary(name);
    }

    /** Whether this is the name of a temporary manifest, which is never read. */
    static boolean isTemporary(String name) {
        return name.endsWith(TEMPORARY_SUFFIX);
    }

    // ---- recovery

    /** Reads the newest manifest. */
    void read() throws IOException {
        List<String> names = storage.list().stream()
                .filter(fileName -> fileName.startsWith(PREFIX))
                .toList();
        String newest = null;
        for (String name : names) {
            if (name.endsWith(TEMPORARY_SUFFIX)) {
                storage.open(name).delete();
            } else {
                if (newest != null) {
                    storage.open(newest).delete();
                }
                newest = name;
            }
        }
        if (newest == null) {
            return;
        }
        LogFile file = storage.open(newest);
        number = Long.parseLong(newest.substring(PREFIX.length()), 16);
        if (LogFileHeader.read(file, LogFileHeader.MANIFEST) == null) {
            LOG.error("the header of journal file {} is corrupt; nothing in it is needed", newest);
        }
        long end = scan(file);
        file.truncate(end);
        file.force();
        appender = new FileAppender(file, base(number), end);
    }

    /** Marks the manifest as corrupt, because the log shows that it is missing or has lost its last batches. */
    void markTailLost() {
        isCorrupt = true;
    }

    /** Replays the drops and checkpoints of all streams. */
    void replay(RecoveryStreams streams) throws IOException {
        if (isCorrupt) {
            streams.onManifestCorrupt("the manifest of the journal is corrupt or missing");
        }
        drops.forEach(streams::onDropInManifest);
        FileAppender source = appender;
        if (source != null) {
            for (Map.Entry<Long, Checkpoint> entry : checkpoints.entrySet()) {
                replay(source.file(), entry.getKey(), entry.getValue(), streams);
            }
        }
    }

    /** Replays the checkpoint of one stream while the journal is in use. */
    void replay(long stream, RecoveryStreams streams) throws IOException {
        Checkpoint entry = checkpoints.get(stream);
        if (drops.containsKey(stream)) {
            streams.onDropInManifest(stream, dropPosition(stream));
        }
        if (lostCheckpoints.contains(stream)) {
            streams.onCheckpointLost(stream, entry == null ? Journal.NO_POSITION : entry.minStamp());
        }
        if (entry != null && appender != null) {
            window.reset();
            replay(appender.file(), stream, entry, streams);
        }
    }

    private void replay(LogFile file, long stream, Checkpoint entry, RecoveryStreams streams) throws IOException {
        ManifestCheckpointReader state = storedState(file, stream, entry);
        // Verify the whole checkpoint first, because the stream's owner cannot roll back a partially applied one.
        if (state.verify()) {
            streams.onCheckpoint(stream, entry.coveredEnd(), entry.minStamp(), state);
        } else {
            streams.onCheckpointLost(stream, entry.minStamp());
        }
    }

    /** Applies the committed batches, and returns the end offset of the last one. */
    private long scan(LogFile file) throws IOException {
        long base = base(number);
        long size = file.size();
        long offset = LogFileHeader.BYTES;
        long end = offset;
        while (offset < size) {
            if (window.verifyHeader(file, base, offset, size) && window.type() == RecordFraming.STATE) {
                // Skip checkpoint contents. They are verified on replay, so corruption in obsolete ones is harmless.
                offset += window.size();
                continue;
            }
            ByteBuffer payload = window.readRecord(file, base, offset, FileWindow.BYTES);
            if (payload == null) {
                // A batch is durable before its commit is written, so without a later commit this is a torn tail.
                long searchFrom = offset + Long.BYTES;
                if (window.find(file, base, searchFrom, size, RecordFraming.COMMIT, COMMIT_LENGTH) < 0) {
                    break;
                }
                long next = window.findNextRecord(file, base, searchFrom, size);
                LOG.error("journal file {} is corrupt from offset {} to {}", file.name(), offset, next);
                firstUnreadableOffset = firstUnreadableOffset == 0 ? offset : firstUnreadableOffset;
                offset = next;
                continue;
            }
            long start = offset;
            offset += window.size();
            if (apply(payload, start)) {
                end = offset;
            }
        }
        pendingUpdates.clear();
        return end;
    }

    /** Applies the manifest record that was just read. Returns true if it is the commit record of a batch. */
    private boolean apply(ByteBuffer payload, long offset) throws UnknownFormatException {
        int type = window.type();
        long stream = window.stream();
        if (type == RecordFraming.CHECKPOINT) {
            Checkpoint entry = Checkpoint.read(payload, offset);
            // Unreadable bytes within this checkpoint's state records affect only that checkpoint.
            firstUnreadableOffset = firstUnreadableOffset >= entry.stateOffset() ? 0 : firstUnreadableOffset;
            pendingUpdates.add(() -> replace(stream, entry));
        } else if (type == RecordFraming.DROP) {
            long position = payload.getLong();
            pendingUpdates.add(() -> drop(stream, position));
        } else if (type == RecordFraming.SEGMENT) {
            Extent extent = new Extent(payload.getLong(), payload.getInt(), payload.getInt());
            pendingUpdates.add(() -> applyExtent(extent));
        } else if (type == RecordFraming.COMMIT) {
            batchCount = payload.getLong();
            pendingUpdates.forEach(Runnable::run);
            markReclaimed(payload.getLong());
            pendingUpdates.clear();
            isCorrupt |= firstUnreadableOffset > 0;
            return true;
        } else if (type != RecordFraming.STATE) {
            throw new UnknownFormatException(name(number), "a record of type " + type);
        }
        return false;
    }

    private void applyExtent(Extent extent) {
        if (extent.dataEnd == 0) {
            segments.remove(extent.number);
        } else {
            segments.put(extent.number, extent);
        }
    }
}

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
 * The list of what is valid apart from the log: the last checkpoint of each stream, the length of each segment, and the
 * released log files. The manifest is a log of its own. It is written in batches that end with a commit, so releasing a
 * file takes the same number of fsyncs for any number of streams. When most of it is out of date it is rewritten under
 * the next number: temporary file, fsync, rename, fsync of the folder. Owned by the background thread.
 *
 * <p>Memory holds one small entry per stream and segment. The bytes of the checkpoints stay in the file.
 */
final class Manifest {
    private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);

    /** The valid length of the two files of a segment. */
    record Extent(long number, int dataEnd, int indexEnd) {}

    private static final String PREFIX = "manifest-";
    private static final String TEMPORARY_SUFFIX = ".tmp";
    private static final int COMMIT_LENGTH = RecordFraming.HEADER_BYTES + 2 * Long.BYTES;
    private static final int COMPACTION_THRESHOLD_BYTES = 1 << 20;

    private final FileStorage storage;
    private final FileWindow window;
    private final CheckpointAppender checkpointAppender = new CheckpointAppender();
    private final Map<Long, Checkpoint> checkpoints = new HashMap<>();
    /** The positions at which streams were dropped, as long as the log files with these positions are not released. */
    private final Map<Long, Long> drops = new HashMap<>();

    private final TreeMap<Long, Extent> segments = new TreeMap<>();
    private final List<Runnable> pendingUpdates = new ArrayList<>();
    private @Nullable FileAppender appender;
    private long number;
    private long batchCount;
    private long reclaimedThrough;
    private long liveBytes;
    private boolean isCommitAdded;
    /** A part of the manifest was unreadable. It is rewritten when all streams have a new checkpoint. */
    private boolean isCorrupt;
    /** While the manifest is read: where the first unreadable records are that may be more than a state; 0 for none. */
    private long firstUnreadableOffset;
    /** The streams whose last checkpoint is lost. */
    private final Set<Long> lostCheckpoints = new TreeSet<>();

    /** @param window the one of the thread that uses the manifest */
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

    /** Log files up to this sequence are no longer needed. */
    long reclaimedThrough() {
        return reclaimedThrough;
    }

    /** Whether a part of the manifest could not be read. */
    boolean isCorrupt() {
        return isCorrupt;
    }

    /** Sets the streams whose last checkpoint is lost, so that a new one is asked for. */
    void addLostCheckpoints(Collection<Long> streams) {
        lostCheckpoints.addAll(streams);
    }

    Set<Long> lostCheckpoints() {
        return lostCheckpoints;
    }

    /** Every stream that still has an owner has a new checkpoint. */
    void onCheckpointsRenewed() {
        lostCheckpoints.clear();
    }

    /** The manifest is damaged, and these segments were found. */
    void replaceSegments(List<Extent> extents) {
        segments.clear();
        extents.forEach(extent -> segments.put(extent.number, extent));
    }

    // ---- adding a batch

    /** Adds the checkpoint of a stream. After a failure it can be added again. */
    void addCheckpoint(long stream, long coveredEnd, long minStamp, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        Checkpoint entry = checkpointAppender.write(appender(), stream, coveredEnd, minStamp, state);
        pendingUpdates.add(() -> replace(stream, entry));
    }

    /**
     * Adds the drop of a stream at a position. The manifest keeps it until the log is released up to there. Otherwise
     * recovery could take the stream's older records for a stream that still exists.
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
     * Commits the batch, which is durable when this returns. The batch is fsynced before its commit is written. So
     * unreadable bytes before a commit are damage, and unreadable bytes behind the last commit are a torn tail.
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

    /**
     * Rewrites the manifest when most of it is out of date. Called between batches. It may be called again after a
     * failure.
     */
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

    /** The appender, flushed if necessary. */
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
        // The new number counts only when its file is complete. After a failure, such as a full disk, the next attempt
        // uses the same file.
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
        // A failure here stops the node. It must not continue in the old file, because a restart would not read that
        // file.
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

    /** Whether this is the name of a complete manifest. */
    static boolean isManifest(String name) {
        return name.startsWith(PREFIX) && !isTemporary(name);
    }

    /** Whether this is the name of a manifest that never counts. */
    static boolean isTemporary(String name) {
        return name.endsWith(TEMPORARY_SUFFIX);
    }

    // ---- recovery

    /** Reads the newest manifest. */
    void read() throws IOException {
        List<String> names =
                storage.list().stream().filter(each -> each.startsWith(PREFIX)).toList();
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

    /** The log shows that the manifest has lost its last batches, or that there was one. */
    void markTailLost() {
        isCorrupt = true;
    }

    /** Passes the checkpoints on. */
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

    /** Passes the checkpoint of one stream on, while the journal is in use. */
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
        // An owner cannot take back half a state, so everything is read before the owner sees any of it.
        if (state.verify()) {
            streams.onCheckpoint(stream, entry.coveredEnd(), entry.minStamp(), state);
        } else {
            streams.onCheckpointLost(stream, entry.minStamp());
        }
    }

    /** Applies the batches. Returns the end of the last complete one. */
    private long scan(LogFile file) throws IOException {
        long base = base(number);
        long size = file.size();
        long offset = LogFileHeader.BYTES;
        long end = offset;
        while (offset < size) {
            if (window.verifyHeader(file, base, offset, size) && window.type() == RecordFraming.STATE) {
                // A checkpoint that is out of date need not be readable.
                offset += window.size();
                continue;
            }
            ByteBuffer payload = window.readRecord(file, base, offset, FileWindow.BYTES);
            if (payload == null) {
                // A batch is durable before its commit is written. So without a later commit this is a torn tail.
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

    /** Applies the record that the window has read. Returns whether it completes a batch. */
    private boolean apply(ByteBuffer payload, long offset) throws UnknownFormatException {
        int type = window.type();
        long stream = window.stream();
        if (type == RecordFraming.CHECKPOINT) {
            Checkpoint entry = Checkpoint.read(payload, offset);
            // The records before this one, back to its start, have only its state.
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

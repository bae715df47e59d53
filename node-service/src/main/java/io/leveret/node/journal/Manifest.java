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
    private static final String TEMPORARY = ".tmp";
    private static final int COMMIT_LENGTH = RecordFraming.HEADER_BYTES + 2 * Long.BYTES;
    private static final int COMPACT_ABOVE_BYTES = 1 << 20;

    private final FileStorage storage;
    private final FileWindow window;
    private final CheckpointAppender pieces = new CheckpointAppender();
    private final Map<Long, Checkpoint> checkpoints = new HashMap<>();
    /** The positions at which streams were dropped, as long as the log files with these positions are not released. */
    private final Map<Long, Long> drops = new HashMap<>();

    private final TreeMap<Long, Extent> segments = new TreeMap<>();
    private final List<Runnable> uncommitted = new ArrayList<>();
    private @Nullable FileAppender appender;
    private long number;
    private long batches;
    private long released;
    private long liveBytes;
    private boolean isCommitAdded;
    /** A part of the manifest was unreadable. It is rewritten when all streams have a new checkpoint. */
    private boolean isDamaged;
    /** While the manifest is read: where the first unreadable records are that may be more than a state; 0 for none. */
    private long unreadable;
    /** The streams whose last checkpoint is lost. */
    private final Set<Long> outdated = new TreeSet<>();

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
    long released() {
        return released;
    }

    /** Whether a part of the manifest could not be read. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** Sets the streams whose last checkpoint is lost, so that a new one is asked for. */
    void outdated(Collection<Long> streams) {
        outdated.addAll(streams);
    }

    Set<Long> outdated() {
        return outdated;
    }

    /** Every stream that still has an owner has a new checkpoint. */
    void renewed() {
        outdated.clear();
    }

    /** The manifest is damaged, and these segments were found. */
    void replaceSegments(List<Extent> found) {
        segments.clear();
        found.forEach(each -> segments.put(each.number, each));
    }

    // ---- adding a batch

    /** Adds the checkpoint of a stream. After a failure it can be added again. */
    void addCheckpoint(long stream, long through, long since, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        Checkpoint entry = pieces.write(appender(), stream, through, since, state);
        uncommitted.add(() -> replace(stream, entry));
    }

    /**
     * Adds the drop of a stream at a position. The manifest keeps it until the log is released up to there. Otherwise
     * recovery could take the stream's older records for a stream that still exists.
     */
    void addDrop(long stream, long position) throws IOException, FsyncFailedException {
        put(appender(), stream, position);
        uncommitted.add(() -> drop(stream, position));
    }

    /** The position at which the stream was last dropped, or {@link Journal#NOWHERE} if the manifest has none. */
    long dropped(long stream) {
        return drops.getOrDefault(stream, Journal.NOWHERE);
    }

    private void drop(long stream, long position) {
        drops.put(stream, position);
        outdated.remove(stream);
        Checkpoint entry = checkpoints.get(stream);
        if (entry != null && entry.through() <= position) {
            replace(stream, null);
        }
    }

    void addSegment(Extent extent) throws IOException, FsyncFailedException {
        put(appender(), extent);
        uncommitted.add(() -> segments.put(extent.number, extent));
    }

    void addSegmentGone(long gone) throws IOException, FsyncFailedException {
        put(appender(), new Extent(gone, 0, 0));
        uncommitted.add(() -> segments.remove(gone));
    }

    /**
     * Commits the batch, which is durable when this returns. The batch is fsynced before its commit is written. So
     * unreadable bytes before a commit are damage, and unreadable bytes behind the last commit are a torn tail.
     */
    void commit(long releasedThrough) throws IOException, FsyncFailedException {
        FileAppender target = appender();
        if (!isCommitAdded) {
            target.force();
            putCommit(target, releasedThrough);
            isCommitAdded = true;
        }
        target.force();
        isCommitAdded = false;
        uncommitted.forEach(Runnable::run);
        uncommitted.clear();
        release(releasedThrough);
    }

    private void release(long releasedThrough) {
        released = releasedThrough;
        drops.values().removeIf(position -> Positions.file(position) <= releasedThrough);
    }

    /**
     * Rewrites the manifest when most of it is out of date. Called between batches. It may be called again after a
     * failure.
     */
    void compactIfDue() throws IOException, FsyncFailedException {
        FileAppender target = appender;
        boolean isLong = target != null && target.end() > COMPACT_ABOVE_BYTES + 2 * liveBytes;
        if (target != null && outdated.isEmpty() && (isDamaged || isLong)) {
            rewrite(target.file());
            isDamaged = false;
        }
    }

    private void replace(long stream, @Nullable Checkpoint entry) {
        Checkpoint old = entry == null ? checkpoints.remove(stream) : checkpoints.put(stream, entry);
        outdated.remove(stream);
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

    private void putCommit(FileAppender target, long releasedThrough) {
        batches++;
        ByteBuffer payload = ByteBuffer.allocate(16).putLong(batches).putLong(releasedThrough);
        target.add(0, RecordFraming.COMMIT, 0, payload.flip());
    }

    /** The appender, flushed if necessary. */
    private FileAppender appender() throws IOException, FsyncFailedException {
        FileAppender target = appender;
        if (target == null) {
            target = begin(1);
            putCommit(target, 0);
            target.force();
            target.file().renameTo(name(1));
            number = 1;
            storage.syncFolder();
            appender = target;
        } else {
            target.flushIfDue();
        }
        return target;
    }

    private FileAppender begin(long newNumber) throws IOException {
        LogFile file = storage.open(name(newNumber) + TEMPORARY);
        file.truncate(0);
        new LogFileHeader(LogFileHeader.MANIFEST, newNumber, 0, 0).write(file);
        return new FileAppender(file, base(newNumber), LogFileHeader.BYTES);
    }

    private void rewrite(LogFile old) throws IOException, FsyncFailedException {
        // The new number counts only when its file is complete. After a failure, such as a full disk, the next attempt
        // uses the same file.
        long next = number + 1;
        FileAppender target = begin(next);
        Map<Long, Checkpoint> placed = new HashMap<>();
        Set<Long> damaged = new TreeSet<>();
        window.reset();
        for (Map.Entry<Long, Checkpoint> each : checkpoints.entrySet()) {
            long stream = each.getKey();
            ManifestCheckpointReader state = state(old, stream, each.getValue());
            if (state.isIntact()) {
                placed.put(stream, copy(target, stream, each.getValue(), state));
            } else {
                LOG.error(
                        "the checkpoint of stream {} in journal file {} is corrupt; requesting a new one",
                        stream,
                        old.name());
                Checkpoint lost = each.getValue().withoutState(target.end());
                lost.write(target, stream);
                placed.put(stream, lost);
                damaged.add(stream);
            }
        }
        drops.forEach((stream, position) -> put(target, stream, position));
        segments.values().forEach(each -> put(target, each));
        putCommit(target, released);
        target.force();
        target.file().renameTo(name(next));
        number = next;
        // A failure here stops the node. It must not continue in the old file, because a restart would not read that
        // file.
        storage.syncFolder();
        appender = target;
        placed.forEach(this::replace);
        outdated.addAll(damaged);
        if (isDamaged || !damaged.isEmpty()) {
            CorruptFiles.keep(storage, old);
        } else {
            old.delete();
        }
    }

    private Checkpoint copy(FileAppender target, long stream, Checkpoint entry, ManifestCheckpointReader state)
            throws IOException, FsyncFailedException {
        return pieces.write(target, stream, entry.through(), entry.since(), sink -> {
            while (state.remaining() > 0) {
                sink.accept(state.next());
            }
        });
    }

    private ManifestCheckpointReader state(LogFile file, long stream, Checkpoint entry) {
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
        return name.startsWith(PREFIX) && !isUnfinished(name);
    }

    /** Whether this is the name of a manifest that never counts. */
    static boolean isUnfinished(String name) {
        return name.endsWith(TEMPORARY);
    }

    // ---- recovery

    /** Reads the newest manifest. */
    void read() throws IOException {
        List<String> names =
                storage.list().stream().filter(each -> each.startsWith(PREFIX)).toList();
        String newest = null;
        for (String name : names) {
            if (name.endsWith(TEMPORARY)) {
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
    void lacksEnd() {
        isDamaged = true;
    }

    /** Passes the checkpoints on. */
    void show(RecoveryStreams streams) throws IOException {
        if (isDamaged) {
            streams.manifestDamaged("the manifest of the journal is corrupt or missing");
        }
        drops.forEach(streams::droppedBefore);
        FileAppender from = appender;
        if (from != null) {
            for (Map.Entry<Long, Checkpoint> each : checkpoints.entrySet()) {
                show(from.file(), each.getKey(), each.getValue(), streams);
            }
        }
    }

    /** Passes the checkpoint of one stream on, while the journal is in use. */
    void show(long stream, RecoveryStreams streams) throws IOException {
        Checkpoint entry = checkpoints.get(stream);
        if (drops.containsKey(stream)) {
            streams.droppedBefore(stream, dropped(stream));
        }
        if (outdated.contains(stream)) {
            streams.checkpointLost(stream, entry == null ? Journal.NOWHERE : entry.since());
        }
        if (entry != null && appender != null) {
            window.reset();
            show(appender.file(), stream, entry, streams);
        }
    }

    private void show(LogFile file, long stream, Checkpoint entry, RecoveryStreams streams) throws IOException {
        ManifestCheckpointReader state = state(file, stream, entry);
        // An owner cannot take back half a state, so everything is read before the owner sees any of it.
        if (state.isIntact()) {
            streams.checkpoint(stream, entry.through(), entry.since(), state);
        } else {
            streams.checkpointLost(stream, entry.since());
        }
    }

    /** Applies the batches. Returns the end of the last complete one. */
    private long scan(LogFile file) throws IOException {
        long base = base(number);
        long size = file.size();
        long offset = LogFileHeader.BYTES;
        long end = offset;
        while (offset < size) {
            if (window.isHeaderIntact(file, base, offset, size) && window.type() == RecordFraming.STATE) {
                // A checkpoint that is out of date need not be readable.
                offset += window.size();
                continue;
            }
            ByteBuffer payload = window.record(file, base, offset, FileWindow.BYTES);
            if (payload == null) {
                // A batch is durable before its commit is written. So without a later commit this is a torn tail.
                long behind = offset + Long.BYTES;
                if (window.find(file, base, behind, size, RecordFraming.COMMIT, COMMIT_LENGTH) < 0) {
                    break;
                }
                long next = window.next(file, base, behind, size);
                LOG.error("journal file {} is corrupt from offset {} to {}", file.name(), offset, next);
                unreadable = unreadable == 0 ? offset : unreadable;
                offset = next;
                continue;
            }
            long start = offset;
            offset += window.size();
            if (apply(payload, start)) {
                end = offset;
            }
        }
        uncommitted.clear();
        return end;
    }

    /** Applies the record that the window has read. Returns whether it completes a batch. */
    private boolean apply(ByteBuffer payload, long offset) throws UnknownFormatException {
        int type = window.type();
        long stream = window.stream();
        if (type == RecordFraming.CHECKPOINT) {
            Checkpoint entry = Checkpoint.read(payload, offset);
            // The records before this one, back to its start, have only its state.
            unreadable = unreadable >= entry.start() ? 0 : unreadable;
            uncommitted.add(() -> replace(stream, entry));
        } else if (type == RecordFraming.DROP) {
            long position = payload.getLong();
            uncommitted.add(() -> drop(stream, position));
        } else if (type == RecordFraming.SEGMENT) {
            Extent extent = new Extent(payload.getLong(), payload.getInt(), payload.getInt());
            uncommitted.add(() -> place(extent));
        } else if (type == RecordFraming.COMMIT) {
            batches = payload.getLong();
            uncommitted.forEach(Runnable::run);
            release(payload.getLong());
            uncommitted.clear();
            isDamaged |= unreadable > 0;
            return true;
        } else if (type != RecordFraming.STATE) {
            throw new UnknownFormatException(name(number), "a record of type " + type);
        }
        return false;
    }

    private void place(Extent extent) {
        if (extent.dataEnd == 0) {
            segments.remove(extent.number);
        } else {
            segments.put(extent.number, extent);
        }
    }
}

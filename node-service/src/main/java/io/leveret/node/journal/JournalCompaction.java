package io.leveret.node.journal;

import io.leveret.model.server.ConditionLog;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the journal on its background thread, in small steps: reclaims excess log files, rewrites sparse segments,
 * and keeps a preallocated log file ready. Copying is throttled unless the log is far above its limit.
 */
final class JournalCompaction implements ReclaimJob.Context {
    private static final Logger LOG = LoggerFactory.getLogger(JournalCompaction.class);
    private static final int MAX_SPARES = 2;
    private static final int FILL_STEP_BYTES = 1 << 20;

    /** The write-ahead log may grow to this multiple of its file limit before publishers are blocked. */
    private static final int OVERFULL_FACTOR = 4;

    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long SYNC_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The journal operations that compaction depends on. */
    interface Callbacks {
        void wakeUpBackground();

        /** Requests an fsync of the log. */
        void commit();

        void fence(Runnable task);

        void drop(long stream);
    }

    private final FileStorage storage;
    private final ConditionLog ownerWait = new ConditionLog(LOG);
    private final WriteAheadLog log;
    private final AppendBuffer buffer;
    private final JournalSettings settings;
    private final NodeClock clock;
    private final Callbacks callbacks;
    private final SegmentStore segments;
    private final Manifest manifest;
    private final FileWindow window = new FileWindow();
    private final Map<Long, Long> drops = new HashMap<>();
    /** Pending {@link Journal#replayStream} requests. Holds at most one per stream. */
    private final ConcurrentLinkedQueue<StreamReplayTask> pendingReplays = new ConcurrentLinkedQueue<>();

    private volatile @Nullable ReclaimHandler reclaimHandler;
    private @Nullable ReclaimJob job;
    private long lastProgressNanos;
    private boolean isBatchClosed;
    private boolean preferSegment;
    private volatile boolean isFenced;
    private long lastCorruptSequence;
    /** Log files below this sequence number are deleted, not reused, as a previous owner may still write to them. */
    private long minReusableSequence;

    private @Nullable LogFile spare;
    /** Sequence number of the newest log file when the last spare file was preallocated. Used in the spare's name. */
    private long spareSequence = -1;

    private long spareFilledBytes;
    private volatile long copiedBytes;
    private volatile long reclaimedFiles;
    private volatile boolean isOverfull;

    JournalCompaction(
            FileStorage storage,
            WriteAheadLog log,
            AppendBuffer buffer,
            JournalSettings settings,
            NodeClock clock,
            Callbacks callbacks) {
        this.storage = storage;
        this.log = log;
        this.buffer = buffer;
        this.settings = settings;
        this.clock = clock;
        this.callbacks = callbacks;
        segments = new SegmentStore(storage, settings);
        manifest = new Manifest(storage, window);
    }

    /** Recovers the segments, then the log, and starts a new log file. */
    RecoveryReport recover(RecoveryVisitor visitor) throws IOException {
        RecoveryStreams streams = new RecoveryStreams(visitor);
        try {
            // Recovery deletes superseded files, so first make sure their replacements' directory entries are durable.
            storage.syncDirectory();
        } catch (FsyncFailedException e) {
            throw new IOException(e);
        }
        manifest.read();
        LogRecovery recovery = new LogRecovery(storage, streams);
        recovery.findFiles(manifest.reclaimedThrough());
        if (recovery.isBeginningMissing()) {
            manifest.markTailLost();
        }
        manifest.replay(streams);
        segments.recover(manifest, streams, window);
        recovery.read();
        drops.putAll(streams.drops());
        segments.drop(drops.keySet());
        manifest.addLostCheckpoints(streams.streamsWithLostCheckpoint());
        lastCorruptSequence = recovery.lastCorruptSequence();
        minReusableSequence = settings.isInherited() ? recovery.nextSequence() : 0;
        recycleUnusedFiles(recovery.unusedFiles());
        log.start(recovery.recoveredFiles(), recovery.nextSequence(), recovery.end());
        return streams.report(recovery.truncatedBytes());
    }

    private void recycleUnusedFiles(List<LogFile> unused) throws IOException {
        for (LogFile file : unused) {
            if (!settings.isInherited() && log.spares().size() < MAX_SPARES && file.size() >= settings.logFileBytes()) {
                log.spares().add(file);
            } else {
                file.delete();
            }
        }
    }

    void setReclaimHandler(ReclaimHandler handler) {
        reclaimHandler = handler;
    }

    /** Runs one compaction step, which may be retried if it throws. Returns the nanoseconds until the next is due. */
    long step() throws IOException, FsyncFailedException {
        window.releaseLargeBuffer();
        applyDrops();
        isOverfull = log.completeFileCount() > OVERFULL_FACTOR * settings.maxLogFiles();
        ReclaimJob currentJob = job;
        StreamReplayTask replay = currentJob == null || currentJob.isBeforeCommit() ? pendingReplays.peek() : null;
        if (replay != null) {
            return replayStream(replay);
        }
        if (currentJob == null) {
            currentJob = selectNextJob();
            job = currentJob;
            lastProgressNanos = clock.nanoTime();
        }
        if (currentJob == null) {
            return prepareSpare();
        }
        switch (currentJob.phase()) {
            case ASKING:
                return copyLiveRecords(currentJob);
            case SYNCING:
                return sync(currentJob);
            case MOVING:
                return notifyOwners(currentJob);
            case FENCE:
                return isFenced ? finish(currentJob) : POLL_INTERVAL_NANOS;
            default:
                throw new IllegalStateException("a finished job");
        }
    }

    private long replayStream(StreamReplayTask replay) {
        if (log.durable() < replay.end()) {
            callbacks.commit();
            return SYNC_WAIT_NANOS;
        }
        pendingReplays.remove();
        replay.run(manifest, segments, log.files().values(), window);
        return 0;
    }

    private void applyDrops() {
        for (WriteAheadLog.Drop drop = log.drops().poll();
                drop != null;
                drop = log.drops().poll()) {
            drops.put(drop.stream(), drop.position());
            segments.drop(Set.of(drop.stream()));
            if (job != null) {
                job.onStreamDropped(drop.stream());
            }
        }
    }

    private @Nullable ReclaimJob selectNextJob() {
        ReclaimHandler handler = reclaimHandler;
        if (handler == null) {
            return null;
        }
        if (!manifest.lostCheckpoints().isEmpty()) {
            LogFile anyFile = log.files().firstEntry().getValue().file;
            return ReclaimJob.ofCheckpoints(anyFile, handler, this, segments, manifest, window);
        }
        // Alternate between log files and segments, so that a log that stays above its limit cannot starve segments.
        Segment sparse = segments.sparsest();
        if (sparse != null && (preferSegment || !isLogDue())) {
            preferSegment = false;
            return ReclaimJob.of(sparse, handler, this, segments, manifest, window);
        }
        preferSegment = true;
        return isLogDue()
                ? ReclaimJob.of(log.files().firstEntry().getValue(), handler, this, segments, manifest, window)
                : null;
    }

    private boolean isLogDue() {
        Map.Entry<Long, WalFile> oldest = log.files().firstEntry();
        return oldest != null
                && oldest.getValue().isComplete
                && (log.completeFileCount() > settings.maxLogFiles() || oldest.getKey() <= lastCorruptSequence);
    }

    private long copyLiveRecords(ReclaimJob currentJob) throws IOException, FsyncFailedException {
        long copiedBefore = currentJob.copiedBytes();
        long bytes = currentJob.queryAndCopy();
        copiedBytes = copiedBytes + currentJob.copiedBytes() - copiedBefore;
        if (bytes < 0) {
            return waitForOwners(currentJob);
        }
        lastProgressNanos = clock.nanoTime();
        boolean isUrgent = log.completeFileCount() > settings.maxLogFiles() * 3 / 2 + 1;
        return isUrgent ? 0 : bytes * TimeUnit.SECONDS.toNanos(1) / settings.copyBytesPerSecond();
    }

    private long waitForOwners(ReclaimJob currentJob) {
        long waitedNanos = clock.nanoTime() - lastProgressNanos;
        if (waitedNanos > 2 * POLL_INTERVAL_NANOS) {
            ownerWait.report(
                    "journal compaction is waiting for queues to release an old log file (phase {})",
                    currentJob.phase());
        }
        return POLL_INTERVAL_NANOS;
    }

    private long sync(ReclaimJob currentJob) throws IOException, FsyncFailedException {
        if (!currentJob.isLogDurable()) {
            callbacks.commit();
            return SYNC_WAIT_NANOS;
        }
        if (!isBatchClosed) {
            currentJob.addDrops();
            for (Segment segment : segments.force()) {
                manifest.addSegment(segment.extent());
            }
            Segment sparse = currentJob.segment;
            if (sparse != null) {
                manifest.addSegmentRemoval(sparse.number);
            }
            isBatchClosed = true;
        }
        WalFile file = currentJob.walFile;
        manifest.commit(file == null ? manifest.reclaimedThrough() : file.sequence);
        isBatchClosed = false;
        currentJob.onCommitted();
        ownerWait.resolve("journal compaction continues");
        lastProgressNanos = clock.nanoTime();
        return 0;
    }

    private long notifyOwners(ReclaimJob currentJob) {
        if (!currentJob.notifyOwners()) {
            return waitForOwners(currentJob);
        }
        isFenced = false;
        currentJob.transitionTo(ReclaimJob.Phase.FENCE);
        callbacks.fence(() -> {
            isFenced = true;
            callbacks.wakeUpBackground();
        });
        return isFenced ? 0 : POLL_INTERVAL_NANOS;
    }

    private long finish(ReclaimJob currentJob) throws IOException, FsyncFailedException {
        WalFile file = currentJob.walFile;
        if (file != null) {
            log.files().remove(file.sequence);
            drops.values().removeIf(position -> Positions.fileNumber(position) <= file.sequence);
            if (file.isCorrupt) {
                CorruptFiles.quarantine(storage, file.file);
            } else if (file.sequence >= minReusableSequence
                    && log.spares().size() < MAX_SPARES
                    && file.file.size() >= settings.logFileBytes()
                    && file.file.size() <= settings.logFileBytes() * 2L) {
                file.file.renameTo(WalFile.spareName(file.sequence));
                log.spares().add(file.file);
            } else {
                file.file.delete();
            }
        }
        Segment sparse = currentJob.segment;
        if (sparse != null) {
            segments.delete(sparse);
        }
        reclaimedFiles = reclaimedFiles + 1;
        window.reset();
        job = null;
        manifest.compactIfDue();
        return 0;
    }

    /** Preallocates the next log file with zeros, in small steps, so that the writer never has to extend a file. */
    private long prepareSpare() throws IOException, FsyncFailedException {
        LogFile file = spare;
        long newest = log.files().lastKey();
        // Never create two spare files with the same name: the writer thread may be about to rename the first.
        if (!log.spares().isEmpty() || (file == null && newest == spareSequence)) {
            return POLL_INTERVAL_NANOS;
        }
        if (file == null) {
            file = storage.open(WalFile.freshName(newest));
            spare = file;
            spareSequence = newest;
            spareFilledBytes = 0;
        }
        int bytes = (int) Math.min(FILL_STEP_BYTES, settings.logFileBytes() - spareFilledBytes);
        if (bytes > 0) {
            fill(file, bytes);
            spareFilledBytes += bytes;
            return bytes * TimeUnit.SECONDS.toNanos(1) / settings.copyBytesPerSecond();
        }
        spare = null;
        log.spares().add(file);
        return POLL_INTERVAL_NANOS;
    }

    /**
     * Writes and fsyncs one slice of zeros, because a single fsync of the whole file would delay publisher confirms.
     * Each write is small, because Linux caches a large write as one unit, and scans all its pages on every later
     * fsync.
     */
    private void fill(LogFile file, int bytes) throws IOException, FsyncFailedException {
        for (int offset = 0; offset < bytes; offset += WriteAheadLog.ZEROS.length) {
            file.write(
                    ByteBuffer.wrap(WriteAheadLog.ZEROS, 0, Math.min(WriteAheadLog.ZEROS.length, bytes - offset)),
                    spareFilledBytes + offset);
        }
        file.forceOrFail();
    }

    // ---- callable from any thread

    CompletionStage<Void> replayStream(long stream, RecoveryVisitor visitor) {
        StreamReplayTask replay = new StreamReplayTask(stream, buffer.end(), visitor);
        pendingReplays.add(replay);
        callbacks.wakeUpBackground();
        return replay.completion();
    }

    @Nullable
    LogFile find(long position) {
        if (Positions.isInSegment(position)) {
            return segments.find(position);
        }
        WalFile file = log.files().get(Positions.fileNumber(position));
        return file == null ? null : file.file;
    }

    void discard(long stream, long position) {
        segments.discard(stream, position);
    }

    SegmentStore segments() {
        return segments;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    long reclaimedFiles() {
        return reclaimedFiles;
    }

    /** Whether the write-ahead log is so far above its size limit that publishers must be blocked. */
    boolean isOverfull() {
        return isOverfull;
    }

    // ---- ReclaimJob.Context implementation

    @Override
    public long endOfLog() {
        return buffer.end();
    }

    @Override
    public long durable() {
        return log.durable();
    }

    @Override
    public Map<Long, Long> drops() {
        return drops;
    }

    @Override
    public void wakeUp() {
        callbacks.wakeUpBackground();
    }

    @Override
    public void drop(long stream) {
        callbacks.drop(stream);
    }
}

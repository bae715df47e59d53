package io.leveret.node.journal;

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
 * The work of the background thread, in small steps: it releases log files above the limit, rewrites sparse segments,
 * and keeps a preallocated log file ready. Its copying is throttled, unless the log is far above its limit.
 */
final class JournalCompaction implements ReclaimJob.Context {
    private static final Logger LOG = LoggerFactory.getLogger(JournalCompaction.class);
    private static final int SPARES_MAX = 2;
    private static final int ZEROS_BYTES = 1 << 20;
    private static final byte[] ZEROS = new byte[64 << 10];
    /** The log may grow to this multiple of its limit before publishers are blocked. */
    private static final int OVERFULL = 4;

    private static final long LOOK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long SYNC_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The parts of the journal that the background uses. */
    interface Callbacks {
        void ringBackground();

        /** Requests an fsync of the log. */
        void commit();

        void fence(Runnable task);

        void drop(long stream);
    }

    private final FileStorage storage;
    private final WriteAheadLog log;
    private final AppendBuffer buffer;
    private final JournalSettings settings;
    private final NodeClock clock;
    private final Callbacks callbacks;
    private final SegmentStore segments;
    private final Manifest manifest;
    private final FileWindow window = new FileWindow();
    private final Map<Long, Long> drops = new HashMap<>();
    /** Streams that their owners read back. Bound: one for each owner. */
    private final ConcurrentLinkedQueue<StreamReplayTask> readBacks = new ConcurrentLinkedQueue<>();

    private volatile @Nullable ReclaimHandler owner;
    private @Nullable ReclaimJob job;
    private long jobSince;
    private boolean isBatchClosed;
    private boolean isSegmentsTurn;
    private volatile boolean isFenced;
    private long damagedThrough;
    /** Log files below this sequence are not used again. */
    private long reusableFrom;

    private @Nullable LogFile spare;
    /** The newest log file at the time the last spare file was created. The spare file is named after it. */
    private long spareMadeAt = -1;

    private long spareFilled;
    private volatile long copiedBytes;
    private volatile long releasedFiles;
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

    /** Recovers the segments, then the log, and begins a new log file. */
    RecoveryReport recover(RecoveryVisitor visitor) throws IOException {
        RecoveryStreams streams = new RecoveryStreams(visitor);
        try {
            // Recovery deletes files that others have replaced. After a kill the names of those may not be durable.
            storage.syncFolder();
        } catch (FsyncFailedException e) {
            throw new IOException(e);
        }
        manifest.read();
        LogRecovery recovery = new LogRecovery(storage, streams);
        recovery.find(manifest.released());
        if (recovery.isBeginningMissing()) {
            manifest.lacksEnd();
        }
        manifest.show(streams);
        segments.recover(manifest, streams, window);
        recovery.read();
        drops.putAll(streams.drops());
        segments.drop(drops.keySet());
        manifest.outdated(streams.withoutCheckpoint());
        damagedThrough = recovery.damagedThrough();
        reusableFrom = settings.isInherited() ? recovery.nextSequence() : 0;
        keepSpares(recovery.unused());
        log.start(recovery.found(), recovery.nextSequence(), recovery.end());
        return streams.report(recovery.cutBytes());
    }

    private void keepSpares(List<LogFile> unused) throws IOException {
        for (LogFile file : unused) {
            if (!settings.isInherited() && log.spares().size() < SPARES_MAX && file.size() >= settings.logFileBytes()) {
                log.spares().add(file);
            } else {
                file.delete();
            }
        }
    }

    void setOwner(ReclaimHandler releaseOwner) {
        owner = releaseOwner;
    }

    /**
     * Runs one step. Returns how long to wait before the next one, in nanoseconds; {@link #ring} ends the wait. After
     * an exception the step is repeated.
     */
    long step() throws IOException, FsyncFailedException {
        window.dropLargeRecord();
        takeDrops();
        isOverfull = log.completeFiles() > OVERFULL * settings.logFilesMax();
        ReclaimJob running = job;
        StreamReplayTask asked = running == null || running.isBeforeCommit() ? readBacks.peek() : null;
        if (asked != null) {
            return readBack(asked);
        }
        if (running == null) {
            running = choose();
            job = running;
            jobSince = clock.nanoTime();
        }
        if (running == null) {
            return prepareSpare();
        }
        switch (running.phase()) {
            case ASKING:
                return ask(running);
            case SYNCING:
                return sync(running);
            case MOVING:
                return move(running);
            case FENCE:
                return isFenced ? finish(running) : LOOK_AGAIN_NANOS;
            default:
                throw new IllegalStateException("a finished job");
        }
    }

    private long readBack(StreamReplayTask asked) {
        if (log.durable() < asked.end()) {
            callbacks.commit();
            return SYNC_WAIT_NANOS;
        }
        readBacks.remove();
        asked.run(manifest, segments, log.files().values(), window);
        return 0;
    }

    private void takeDrops() {
        for (WriteAheadLog.Drop drop = log.drops().poll();
                drop != null;
                drop = log.drops().poll()) {
            drops.put(drop.stream(), drop.position());
            segments.drop(Set.of(drop.stream()));
            if (job != null) {
                job.dropped(drop.stream());
            }
        }
    }

    private @Nullable ReclaimJob choose() {
        ReclaimHandler asked = owner;
        if (asked == null) {
            return null;
        }
        if (!manifest.outdated().isEmpty()) {
            LogFile anyFile = log.files().firstEntry().getValue().file;
            return ReclaimJob.ofCheckpoints(anyFile, asked, this, segments, manifest, window);
        }
        // Logs and segments alternate. Otherwise a log that is always above its limit would keep sparse segments for
        // ever.
        Segment sparse = segments.sparsest();
        if (sparse != null && (isSegmentsTurn || !isLogDue())) {
            isSegmentsTurn = false;
            return ReclaimJob.of(sparse, asked, this, segments, manifest, window);
        }
        isSegmentsTurn = true;
        return isLogDue()
                ? ReclaimJob.of(log.files().firstEntry().getValue(), asked, this, segments, manifest, window)
                : null;
    }

    private boolean isLogDue() {
        Map.Entry<Long, WalFile> oldest = log.files().firstEntry();
        return oldest != null
                && oldest.getValue().isComplete
                && (log.completeFiles() > settings.logFilesMax() || oldest.getKey() <= damagedThrough);
    }

    private long ask(ReclaimJob running) throws IOException, FsyncFailedException {
        long before = running.copiedBytes();
        long bytes = running.ask();
        copiedBytes = copiedBytes + running.copiedBytes() - before;
        if (bytes < 0) {
            return waitForOwners(running);
        }
        jobSince = clock.nanoTime();
        boolean isHurried = log.completeFiles() > settings.logFilesMax() * 3 / 2 + 1;
        return isHurried ? 0 : bytes * TimeUnit.SECONDS.toNanos(1) / settings.copyBytesPerSecond();
    }

    private long waitForOwners(ReclaimJob running) {
        long waited = clock.nanoTime() - jobSince;
        if (waited > 2 * LOOK_AGAIN_NANOS) {
            LOG.warn(
                    "journal compaction has waited {} s for queues to release an old log file (phase {})",
                    waited / 1_000_000_000,
                    running.phase());
        }
        return LOOK_AGAIN_NANOS;
    }

    private long sync(ReclaimJob running) throws IOException, FsyncFailedException {
        if (!running.isLogDurable()) {
            callbacks.commit();
            return SYNC_WAIT_NANOS;
        }
        if (!isBatchClosed) {
            running.addDrops();
            for (Segment each : segments.force()) {
                manifest.addSegment(each.extent());
            }
            Segment sparse = running.segment;
            if (sparse != null) {
                manifest.addSegmentGone(sparse.number);
            }
            isBatchClosed = true;
        }
        WalFile file = running.walFile;
        manifest.commit(file == null ? manifest.released() : file.sequence);
        isBatchClosed = false;
        running.committed();
        jobSince = clock.nanoTime();
        return 0;
    }

    private long move(ReclaimJob running) {
        if (!running.move()) {
            return waitForOwners(running);
        }
        isFenced = false;
        running.enter(ReclaimJob.Phase.FENCE);
        callbacks.fence(() -> {
            isFenced = true;
            callbacks.ringBackground();
        });
        return isFenced ? 0 : LOOK_AGAIN_NANOS;
    }

    private long finish(ReclaimJob running) throws IOException, FsyncFailedException {
        WalFile file = running.walFile;
        if (file != null) {
            log.files().remove(file.sequence);
            drops.values().removeIf(position -> Positions.file(position) <= file.sequence);
            if (file.isDamaged) {
                CorruptFiles.keep(storage, file.file);
            } else if (file.sequence >= reusableFrom
                    && log.spares().size() < SPARES_MAX
                    && file.file.size() >= settings.logFileBytes()
                    && file.file.size() <= settings.logFileBytes() * 2L) {
                file.file.renameTo(WalFile.spareName(file.sequence));
                log.spares().add(file.file);
            } else {
                file.file.delete();
            }
        }
        Segment sparse = running.segment;
        if (sparse != null) {
            segments.delete(sparse);
        }
        releasedFiles = releasedFiles + 1;
        window.reset();
        job = null;
        manifest.compactIfDue();
        return 0;
    }

    /** Fills a spare file with zeros in small pieces, so that the writing thread never has to extend a file. */
    private long prepareSpare() throws IOException, FsyncFailedException {
        LogFile file = spare;
        long newest = log.files().lastKey();
        // The writing thread may be about to rename the spare file of this name, so the file must not be opened again.
        if (!log.spares().isEmpty() || (file == null && newest == spareMadeAt)) {
            return LOOK_AGAIN_NANOS;
        }
        if (file == null) {
            file = storage.open(WalFile.freshName(newest));
            spare = file;
            spareMadeAt = newest;
            spareFilled = 0;
        }
        int bytes = (int) Math.min(ZEROS_BYTES, settings.logFileBytes() - spareFilled);
        if (bytes > 0) {
            fill(file, bytes);
            spareFilled += bytes;
            return bytes * TimeUnit.SECONDS.toNanos(1) / settings.copyBytesPerSecond();
        }
        spare = null;
        log.spares().add(file);
        return LOOK_AGAIN_NANOS;
    }

    /**
     * Each piece has an fsync of its own, because confirms would wait behind one of the whole file. The writes are small,
     * because Linux keeps the pages of a write together, and goes through all of them with each later fsync.
     */
    private void fill(LogFile file, int bytes) throws IOException, FsyncFailedException {
        for (int at = 0; at < bytes; at += ZEROS.length) {
            file.write(ByteBuffer.wrap(ZEROS, 0, Math.min(ZEROS.length, bytes - at)), spareFilled + at);
        }
        try {
            file.force();
        } catch (IOException e) {
            throw new FsyncFailedException(file.name(), e);
        }
    }

    // ---- for any thread

    CompletionStage<Void> readBack(long stream, RecoveryVisitor visitor) {
        StreamReplayTask asked = new StreamReplayTask(stream, buffer.end(), visitor);
        readBacks.add(asked);
        callbacks.ringBackground();
        return asked.done();
    }

    @Nullable
    LogFile find(long position) {
        if (Positions.isInSegment(position)) {
            return segments.find(position);
        }
        WalFile file = log.files().get(Positions.file(position));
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

    long releasedFiles() {
        return releasedFiles;
    }

    /** Whether the log is so far above its limit that publishers must be blocked. */
    boolean isOverfull() {
        return isOverfull;
    }

    // ---- for the job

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
    public void ring() {
        callbacks.ringBackground();
    }

    @Override
    public void drop(long stream) {
        callbacks.drop(stream);
    }
}

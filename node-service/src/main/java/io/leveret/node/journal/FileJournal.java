package io.leveret.node.journal;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Worker;
import io.leveret.node.runtime.WriteLease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A journal that is stored in a dedicated directory.
 *
 * <p>Threads: the <b>writer</b> writes and fsyncs batches of records ({@link WriteAheadLog}), the <b>reader</b> serves
 * reads ({@link JournalReader}), and the <b>background</b> thread reclaims files ({@link JournalCompaction}). Each runs
 * a loop of steps, and sleeps until it is woken. Tests call the steps directly.
 *
 * <p>States: new → {@link #recover} → open → closed. A failed fsync is fatal, and so is a failed write, unless the disk
 * is full. In that case the journal reports congestion and retries the same batch, none of whose records has been
 * confirmed.
 */
public final class FileJournal implements Journal {
    private static final Logger LOG = LoggerFactory.getLogger(FileJournal.class);
    private static final byte[] EMPTY = {};
    static final int MAX_OPEN_FILES = 128;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final FileStorage storage;
    private final JournalSettings settings;
    private final FaultHandler faultHandler;
    private final AppendBuffer buffer;
    private final GroupCounters counters;
    private final WriteAheadLog log;
    private final JournalCompaction compaction;
    private final JournalReader reader;
    /** The lease that permits writing to a shared directory. Null if no other process can take the directory over. */
    private final @Nullable WriteLease lease;

    private final List<LongConsumer> durableListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> congestionListeners = new CopyOnWriteArrayList<>();

    private @Nullable Worker writerThread;
    private @Nullable Worker readerThread;
    private @Nullable Worker backgroundThread;
    private boolean isThreaded;
    private boolean isOpen;
    private volatile boolean isCommitRequested;
    /** Whether the writer thread is idle and sleeps until it is woken. */
    private volatile boolean isAsleep;

    /** Whether the writer thread will run another step anyway, so that a commit need not wake it. */
    private volatile boolean isWriting;

    private final AtomicBoolean isCongested = new AtomicBoolean();
    private final ConditionLog writeDiskFull = new ConditionLog(LOG, Level.ERROR);
    private final ConditionLog compactionDiskFull = new ConditionLog(LOG, Level.ERROR);
    private volatile boolean isDiskFull;
    private volatile boolean isCompactionOutOfSpace;
    private volatile boolean isFailed;
    /** The log position up to which a commit was requested. The writer thread flushes to it without delay. */
    private long commitTarget;

    private boolean hasWaited;
    private boolean hasJustWritten;

    FileJournal(FileStorage storage, JournalSettings settings, NodeClock clock, FaultHandler faultHandler) {
        this(storage, settings, clock, faultHandler, null);
    }

    private FileJournal(
            FileStorage storage,
            JournalSettings settings,
            NodeClock clock,
            FaultHandler faultHandler,
            @Nullable WriteLease lease) {
        this.storage = storage;
        this.lease = lease;
        this.settings = settings;
        this.faultHandler = faultHandler;
        buffer = new AppendBuffer(settings);
        counters = new GroupCounters(clock);
        log = new WriteAheadLog(storage, buffer, settings, counters);
        compaction = new JournalCompaction(storage, log, buffer, settings, clock, new BackgroundCallbacks());
        reader = new JournalReader(buffer, compaction::find, clock);
    }

    /** Opens or creates a journal whose disk operations the detector times. Call {@link #recover} next. */
    public static FileJournal open(
            Path dir, JournalSettings settings, NodeClock clock, FaultHandler faultHandler, DiskStallDetector detector)
            throws IOException {
        return open(new TimedStorage(new DiskStorage(dir, MAX_OPEN_FILES), detector), settings, clock, faultHandler);
    }

    /**
     * Opens a journal in a directory that another process takes over when the lease expires. The directory must be
     * empty or populated by {@link JournalHandover}. The writer thread renews the lease once recovery completes.
     */
    public static FileJournal openLeased(
            Path dir,
            JournalSettings settings,
            NodeClock clock,
            FaultHandler faultHandler,
            DiskStallDetector detector,
            WriteLease lease)
            throws IOException {
        FileStorage files = new TimedStorage(new DiskStorage(dir, MAX_OPEN_FILES), detector);
        FileJournal journal =
                new FileJournal(new LeasedStorage(files, lease), settings.inherited(), clock, faultHandler, lease);
        journal.isThreaded = true;
        return journal;
    }

    /** Opens a journal on the given storage, running its own threads. */
    static FileJournal open(FileStorage storage, JournalSettings settings, NodeClock clock, FaultHandler faultHandler) {
        FileJournal journal = new FileJournal(storage, settings, clock, faultHandler);
        journal.isThreaded = true;
        return journal;
    }

    @Override
    public RecoveryReport recover(RecoveryVisitor visitor) {
        RecoveryReport report;
        try {
            report = compaction.recover(visitor);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the journal", e);
        }
        isOpen = true;
        if (isThreaded) {
            WriteLease currentLease = lease;
            Worker.Step step =
                    currentLease == null ? this::writeStep : () -> Math.min(writeStep(), currentLease.renew());
            writerThread = Worker.start("journal-writer", step, faultHandler);
            readerThread = Worker.start("journal-reader", this::readStep, faultHandler);
            backgroundThread = Worker.start("journal-background", this::backgroundStep, faultHandler);
        }
        return report;
    }

    // ---- writer thread

    /** Writes and fsyncs one batch of records, if due. Returns the nanoseconds to wait before the next call. */
    long writeStep() {
        if (isFailed) {
            return Worker.UNTIL_WOKEN;
        }
        isAsleep = false;
        isWriting = false;
        if (isCommitRequested) {
            isCommitRequested = false;
            commitTarget = buffer.end();
        }
        boolean isDue = log.hasPendingGroup()
                || log.durable() < commitTarget
                || buffer.hasFullChunk()
                || (hasWaited && hasWork());
        if (isDue) {
            hasWaited = false;
            return writeGroup();
        }
        updateCongestion();
        if (hasWork()) {
            hasWaited = true;
            return settings.maxSyncDelayNanos();
        }
        log.markEnd();
        hasWaited = hasJustWritten;
        if (hasJustWritten) {
            // A timed wait covers the next appends. Otherwise the first one would wake this thread before its commit.
            hasJustWritten = false;
            return settings.maxSyncDelayNanos();
        }
        isAsleep = true;
        // Recheck after setting the flag: a concurrent append either sees the flag or is seen here.
        return hasWork() ? 0 : Worker.UNTIL_WOKEN;
    }

    private boolean hasWork() {
        return buffer.pendingBytes() > 0;
    }

    private long writeGroup() {
        isWriting = true;
        long startNanos = counters.now();
        long previousFile = Positions.fileNumber(log.durable());
        try {
            if (!log.writeGroup()) {
                commitTarget = log.durable();
                return 0;
            }
        } catch (IOException e) {
            return retryOrFail("writing the write-ahead log", e);
        } catch (FsyncFailedException e) {
            return fail(e.getMessage(), e);
        }
        if (isDiskFull) {
            isDiskFull = false;
            writeDiskFull.resolve("the journal is written again");
        }
        hasJustWritten = true;
        long durable = log.durable();
        for (LongConsumer listener : durableListeners) {
            listener.accept(durable);
        }
        updateCongestion();
        // After rolling to a new file, the background thread must preallocate another, and may reclaim the oldest.
        wakeUpIf(backgroundThread, Positions.fileNumber(durable) != previousFile);
        return lingerNanos(counters.now() - startNanos);
    }

    /**
     * Returns how long to wait for more records before the next write. If a commit arrived during the last fsync, there
     * are concurrent publishers, so waiting as long as that write took batches more records per fsync. A single
     * publisher that waits for each confirm is not delayed.
     */
    private long lingerNanos(long groupNanos) {
        return isCommitRequested && !buffer.hasFullChunk() ? Math.min(groupNanos, MAX_LINGER_NANOS) : 0;
    }

    private void updateCongestion() {
        long threshold = isCongested.get() ? settings.maxBufferBytes() / 2 : settings.maxBufferBytes();
        boolean isCongestedNow = isDiskFull || compaction.isOverfull() || buffer.pendingBytes() > threshold;
        if (isCongestedNow) {
            isCongested.set(true);
        } else if (isCongested.getAndSet(false)) {
            // The flag is cleared atomically, so a caller that saw congestion is always notified when it ends.
            congestionListeners.forEach(Runnable::run);
        }
    }

    private long retryOrFail(String operation, IOException e) {
        if (!DiskFullErrors.isDiskFull(e)) {
            return fail(operation + " failed", e);
        }
        writeDiskFull.report(
                "disk full while {}: {}. The pending writes are not confirmed, and will be retried. Free disk space",
                operation,
                Causes.describe(e));
        isDiskFull = true;
        isCongested.set(true);
        return RETRY_NANOS;
    }

    private long fail(@Nullable String message, Exception e) {
        isFailed = true;
        isCongested.set(true);
        faultHandler.onFatalError("journal: " + message, e);
        return Worker.UNTIL_WOKEN;
    }

    // ---- reader and background threads

    long readStep() {
        return reader.step() ? 0 : Worker.UNTIL_WOKEN;
    }

    long backgroundStep() {
        if (isFailed) {
            return Worker.UNTIL_WOKEN;
        }
        boolean wasOverfull = compaction.isOverfull();
        try {
            long waitNanos = compaction.step();
            isCompactionOutOfSpace = false;
            compactionDiskFull.resolve("the journal is compacted again");
            wakeUpIf(writerThread, wasOverfull != compaction.isOverfull());
            return waitNanos;
        } catch (FsyncFailedException e) {
            return fail(e.getMessage(), e);
        } catch (IOException e) {
            if (!DiskFullErrors.isDiskFull(e)) {
                return fail("compaction failed", e);
            }
            compactionDiskFull.report(
                    "disk full while compacting the journal: {}."
                            + " The write-ahead log grows until a retry succeeds. Free disk space",
                    Causes.describe(e));
            isCompactionOutOfSpace = true;
            return RETRY_NANOS;
        }
    }

    private static void wakeUpIf(@Nullable Worker worker, boolean condition) {
        if (worker != null && condition) {
            worker.wakeUp();
        }
    }

    private final class BackgroundCallbacks implements JournalCompaction.Callbacks {
        @Override
        public void wakeUpBackground() {
            wakeUpIf(backgroundThread, true);
        }

        @Override
        public void commit() {
            FileJournal.this.commit();
        }

        @Override
        public void fence(Runnable task) {
            reader.fence(task);
            wakeUpIf(readerThread, true);
        }

        @Override
        public void drop(long stream) {
            FileJournal.this.drop(stream);
        }
    }

    // ---- Journal interface

    @Override
    public void setReclaimHandler(ReclaimHandler owner) {
        compaction.setReclaimHandler(owner);
        wakeUpIf(backgroundThread, true);
    }

    @Override
    public long append(long stream, int type, int metaBytes, ByteBuffer head, byte[] second, byte[] third) {
        if (type < 1 || type > MAX_TYPE) {
            throw new IllegalArgumentException("record type " + type);
        }
        long position = buffer.append(stream, type, metaBytes, head, second, third);
        onAppended();
        return position;
    }

    @Override
    public long append(long stream, int type, int metaBytes, ByteBuffer payload) {
        return append(stream, type, metaBytes, payload, EMPTY, EMPTY);
    }

    private void onAppended() {
        // Set the congestion flag before waking the writer thread, because only the writer's next step clears it.
        if (!isCongested.get() && buffer.pendingBytes() > settings.maxBufferBytes()) {
            isCongested.set(true);
        }
        if (isAsleep || buffer.hasFullChunk()) {
            wakeUpIf(writerThread, true);
        }
    }

    @Override
    public void commit() {
        isCommitRequested = true;
        wakeUpIf(writerThread, !isWriting);
    }

    @Override
    public long durablePosition() {
        return log.durable();
    }

    @Override
    public void addDurableListener(LongConsumer listener) {
        durableListeners.add(listener);
    }

    @Override
    public boolean isCongested() {
        return isCongested.get();
    }

    @Override
    public void addCongestionClearedListener(Runnable listener) {
        congestionListeners.add(listener);
    }

    @Override
    public void read(long stream, long[] positions, ReadCallback callback) {
        reader.read(stream, positions, callback);
        wakeUpIf(readerThread, true);
    }

    @Override
    public CompletionStage<Void> replayStream(long stream, RecoveryVisitor visitor) {
        return compaction.replayStream(stream, visitor);
    }

    @Override
    public void discard(long stream, long position) {
        if (Positions.isInSegment(position)) {
            compaction.discard(stream, position);
        }
    }

    @Override
    public void drop(long stream) {
        buffer.append(stream, RecordFraming.DROP, 0, ByteBuffer.allocate(0), EMPTY, EMPTY);
        onAppended();
    }

    /** The end of the log, for tests. */
    long end() {
        return buffer.end();
    }

    @Override
    public JournalStatistics statistics() {
        return new JournalStatistics(
                buffer.recordCount(),
                counters.groups(),
                counters.bytes(),
                counters.writeNanos(),
                counters.fsyncs(),
                counters.fsyncNanos(),
                reader.recordsRead(),
                reader.readNanos(),
                compaction.copiedBytes(),
                compaction.reclaimedFiles(),
                buffer.pendingBytes(),
                log.files().size(),
                compaction.segments().count(),
                compaction.segments().bytes(),
                isCongested.get(),
                isDiskFull || isCompactionOutOfSpace);
    }

    @Override
    public void close() {
        stop(backgroundThread);
        stop(readerThread);
        stop(writerThread);
        if (isOpen && !isFailed) {
            flushRemaining();
        }
        storage.close();
    }

    private static void stop(@Nullable Worker worker) {
        if (worker != null) {
            worker.close();
        }
    }

    /** Writes all buffered records, then a final marker that shows the next recovery that they were fsynced. */
    private void flushRemaining() {
        try {
            boolean hasMore = true;
            while (hasMore) {
                hasMore = log.writeGroup();
            }
            buffer.appendMark();
            log.writeGroup();
        } catch (IOException e) {
            LOG.error("cannot flush the write-ahead log at shutdown; the unwritten records were not confirmed", e);
        } catch (FsyncFailedException e) {
            fail(e.getMessage(), e);
        }
    }
}

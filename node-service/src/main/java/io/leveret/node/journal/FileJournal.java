package io.leveret.node.journal;

import io.leveret.model.Causes;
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

/**
 * The journal in a folder of its own.
 *
 * <p>Threads: the <b>writer</b> writes and fsyncs groups ({@link WriteAheadLog}), the <b>reader</b> answers reads
 * ({@link JournalReader}), the <b>background</b> releases files ({@link JournalCompaction}). Each thread runs a loop of steps
 * and sleeps until it is woken. Tests call the steps one by one.
 *
 * <p>States: new → {@link #recover} → open → closed. A failed fsync is fatal, and so is a failed write, unless the disk
 * is full. When the disk is full the journal is congested and tries the same group again. It has confirmed no record of
 * that group.
 */
public final class FileJournal implements Journal {
    private static final Logger LOG = LoggerFactory.getLogger(FileJournal.class);
    private static final byte[] NOTHING = {};
    private static final int OPEN_FILES_MAX = 128;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final FileStorage storage;
    private final JournalSettings settings;
    private final FaultHandler faults;
    private final AppendBuffer buffer;
    private final GroupCounters counters;
    private final WriteAheadLog log;
    private final JournalCompaction background;
    private final JournalReader reader;
    /** Null when no other process may take the folder over. */
    private final @Nullable WriteLease lease;

    private final List<LongConsumer> durableListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> relievedListeners = new CopyOnWriteArrayList<>();

    private @Nullable Worker writerThread;
    private @Nullable Worker readerThread;
    private @Nullable Worker backgroundThread;
    private boolean isThreaded;
    private boolean isOpen;
    private volatile boolean isCommitWanted;
    /** The writing thread has nothing to do and sleeps until it is woken. */
    private volatile boolean isAsleep;

    /** The writing thread takes its next step by itself, so a commit need not wake it. */
    private volatile boolean isWriting;

    private final AtomicBoolean isCongested = new AtomicBoolean();
    private volatile boolean isDiskFull;
    private volatile boolean isBackgroundShort;
    private volatile boolean isFailed;
    /** The writing thread writes everything below this position without delay. */
    private long commitTarget;

    private boolean hasWaited;

    FileJournal(FileStorage storage, JournalSettings settings, NodeClock clock, FaultHandler faults) {
        this(storage, settings, clock, faults, null);
    }

    private FileJournal(
            FileStorage storage,
            JournalSettings settings,
            NodeClock clock,
            FaultHandler faults,
            @Nullable WriteLease lease) {
        this.storage = storage;
        this.lease = lease;
        this.settings = settings;
        this.faults = faults;
        buffer = new AppendBuffer(settings);
        counters = new GroupCounters(clock);
        log = new WriteAheadLog(storage, buffer, settings, counters);
        background = new JournalCompaction(storage, log, buffer, settings, clock, new BackgroundCallbacks());
        reader = new JournalReader(buffer, background::find, clock);
    }

    /** Opens the journal of a folder and creates the folder if necessary. Call {@link #recover} next. */
    public static FileJournal open(Path folder, JournalSettings settings, NodeClock clock, FaultHandler faults)
            throws IOException {
        return open(new DiskStorage(folder, OPEN_FILES_MAX), settings, clock, faults);
    }

    /** Opens a journal as above. @param deadline hears of each operation on the disk */
    public static FileJournal open(
            Path folder, JournalSettings settings, NodeClock clock, FaultHandler faults, DiskStallDetector deadline)
            throws IOException {
        return open(new TimedStorage(new DiskStorage(folder, OPEN_FILES_MAX), deadline), settings, clock, faults);
    }

    /**
     * Opens the journal of a folder that another process takes over when the lease ends. {@link JournalHandover} has
     * filled the folder, or it is empty. The writing thread renews the lease as soon as the journal has recovered.
     */
    public static FileJournal openLeased(
            Path folder,
            JournalSettings settings,
            NodeClock clock,
            FaultHandler faults,
            DiskStallDetector deadline,
            WriteLease lease)
            throws IOException {
        FileStorage files = new TimedStorage(new DiskStorage(folder, OPEN_FILES_MAX), deadline);
        FileJournal journal =
                new FileJournal(new LeasedStorage(files, lease), settings.inherited(), clock, faults, lease);
        journal.isThreaded = true;
        return journal;
    }

    /** A journal on these files, with threads of its own. */
    static FileJournal open(FileStorage storage, JournalSettings settings, NodeClock clock, FaultHandler faults) {
        FileJournal journal = new FileJournal(storage, settings, clock, faults);
        journal.isThreaded = true;
        return journal;
    }

    @Override
    public RecoveryReport recover(RecoveryVisitor visitor) {
        RecoveryReport report;
        try {
            report = background.recover(visitor);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the journal", e);
        }
        isOpen = true;
        if (isThreaded) {
            WriteLease held = lease;
            Worker.Step step = held == null ? this::writeStep : () -> Math.min(writeStep(), held.renew());
            writerThread = Worker.start("journal-writer", step, faults);
            readerThread = Worker.start("journal-reader", this::readStep, faults);
            backgroundThread = Worker.start("journal-background", this::backgroundStep, faults);
        }
        return report;
    }

    // ---- the writing thread

    /** Writes one group if one is due. Returns how long to wait before the next step, in nanoseconds. */
    long writeStep() {
        if (isFailed) {
            return Worker.UNTIL_RUNG;
        }
        isAsleep = false;
        isWriting = false;
        if (isCommitWanted) {
            isCommitWanted = false;
            commitTarget = buffer.end();
        }
        boolean isDue =
                log.hasGroup() || log.durable() < commitTarget || buffer.isPieceFull() || (hasWaited && hasWork());
        if (isDue) {
            hasWaited = false;
            return writeGroup();
        }
        updateCongestion();
        if (hasWork()) {
            hasWaited = true;
            return settings.lazyNanos();
        }
        hasWaited = false;
        log.markEnd();
        isAsleep = true;
        // An append between the two lines either sees that the writer sleeps, or this line sees the append.
        return hasWork() ? 0 : Worker.UNTIL_RUNG;
    }

    private boolean hasWork() {
        return buffer.waitingBytes() > 0;
    }

    private long writeGroup() {
        isWriting = true;
        long began = counters.now();
        long fileBefore = Positions.file(log.durable());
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
        isDiskFull = false;
        long durable = log.durable();
        for (LongConsumer listener : durableListeners) {
            listener.accept(durable);
        }
        updateCongestion();
        // The next file has taken a spare one, and the oldest may be due for release.
        ring(backgroundThread, Positions.file(durable) != fileBefore);
        return gather(counters.now() - began);
    }

    /**
     * Records that came during an fsync show that clients do not all wait for it. The next group then gathers for as long as
     * the last one took, which saves fsyncs. A lone publisher that waits for each confirm is not delayed.
     */
    private long gather(long groupNanos) {
        return isCommitWanted && !buffer.isPieceFull() ? Math.min(groupNanos, GATHER_NANOS_MAX) : 0;
    }

    private void updateCongestion() {
        long bound = isCongested.get() ? settings.bufferBytesMax() / 2 : settings.bufferBytesMax();
        boolean isNow = isDiskFull || background.isOverfull() || buffer.waitingBytes() > bound;
        if (isNow) {
            isCongested.set(true);
        } else if (isCongested.getAndSet(false)) {
            // The flag changes in one atomic step, so a caller that saw congestion also hears of its end.
            relievedListeners.forEach(Runnable::run);
        }
    }

    private long retryOrFail(String what, IOException e) {
        if (!DiskFullErrors.is(e)) {
            return fail(what + " failed", e);
        }
        if (!isDiskFull) {
            LOG.error(
                    "disk full while {}: {}. The pending writes are not confirmed, and will be retried. Free disk space",
                    what,
                    Causes.describe(e));
        }
        isDiskFull = true;
        isCongested.set(true);
        return RETRY_NANOS;
    }

    private long fail(@Nullable String what, Exception e) {
        isFailed = true;
        isCongested.set(true);
        faults.fatal("journal: " + what, e);
        return Worker.UNTIL_RUNG;
    }

    // ---- the other threads

    long readStep() {
        return reader.step() ? 0 : Worker.UNTIL_RUNG;
    }

    long backgroundStep() {
        if (isFailed) {
            return Worker.UNTIL_RUNG;
        }
        boolean wasOverfull = background.isOverfull();
        try {
            long wait = background.step();
            isBackgroundShort = false;
            ring(writerThread, wasOverfull != background.isOverfull());
            return wait;
        } catch (FsyncFailedException e) {
            return fail(e.getMessage(), e);
        } catch (IOException e) {
            if (!DiskFullErrors.is(e)) {
                return fail("compaction failed", e);
            }
            if (!isBackgroundShort) {
                LOG.error(
                        "disk full while compacting the journal: {}."
                                + " The write-ahead log grows until a retry succeeds. Free disk space",
                        Causes.describe(e));
            }
            isBackgroundShort = true;
            return RETRY_NANOS;
        }
    }

    private static void ring(@Nullable Worker worker, boolean isNeeded) {
        if (worker != null && isNeeded) {
            worker.ring();
        }
    }

    private final class BackgroundCallbacks implements JournalCompaction.Callbacks {
        @Override
        public void ringBackground() {
            ring(backgroundThread, true);
        }

        @Override
        public void commit() {
            FileJournal.this.commit();
        }

        @Override
        public void fence(Runnable task) {
            reader.fence(task);
            ring(readerThread, true);
        }

        @Override
        public void drop(long stream) {
            FileJournal.this.drop(stream);
        }
    }

    // ---- the port

    @Override
    public void setReleaseOwner(ReclaimHandler owner) {
        background.setOwner(owner);
        ring(backgroundThread, true);
    }

    @Override
    public long append(long stream, int type, int metaBytes, ByteBuffer head, byte[] second, byte[] third) {
        if (type < 1 || type > TYPE_MAX) {
            throw new IllegalArgumentException("record type " + type);
        }
        long position = buffer.append(stream, type, metaBytes, head, second, third);
        appended();
        return position;
    }

    @Override
    public long append(long stream, int type, int metaBytes, ByteBuffer payload) {
        return append(stream, type, metaBytes, payload, NOTHING, NOTHING);
    }

    private void appended() {
        // The flag is set before the ring, because only the writer's next step clears it.
        if (!isCongested.get() && buffer.waitingBytes() > settings.bufferBytesMax()) {
            isCongested.set(true);
        }
        if (isAsleep || buffer.isPieceFull()) {
            ring(writerThread, true);
        }
    }

    @Override
    public void commit() {
        isCommitWanted = true;
        ring(writerThread, !isWriting);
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
    public void addRelievedListener(Runnable listener) {
        relievedListeners.add(listener);
    }

    @Override
    public void read(long stream, long[] positions, ReadCallback callback) {
        reader.read(stream, positions, callback);
        ring(readerThread, true);
    }

    @Override
    public CompletionStage<Void> readBack(long stream, RecoveryVisitor visitor) {
        return background.readBack(stream, visitor);
    }

    @Override
    public void discard(long stream, long position) {
        if (Positions.isInSegment(position)) {
            background.discard(stream, position);
        }
    }

    @Override
    public void drop(long stream) {
        buffer.append(stream, RecordFraming.DROP, 0, ByteBuffer.allocate(0), NOTHING, NOTHING);
        appended();
    }

    /** The end of the log, for tests. */
    long end() {
        return buffer.end();
    }

    @Override
    public JournalStatistics statistics() {
        return new JournalStatistics(
                buffer.records(),
                counters.groups(),
                counters.bytes(),
                counters.writeNanos(),
                counters.fsyncs(),
                counters.nanos(),
                reader.records(),
                reader.nanos(),
                background.copiedBytes(),
                background.releasedFiles(),
                buffer.waitingBytes(),
                log.files().size(),
                background.segments().count(),
                background.segments().bytes(),
                isCongested.get(),
                isDiskFull || isBackgroundShort);
    }

    @Override
    public void close() {
        stop(backgroundThread);
        stop(readerThread);
        stop(writerThread);
        if (isOpen && !isFailed) {
            writeRest();
        }
        storage.close();
    }

    private static void stop(@Nullable Worker worker) {
        if (worker != null) {
            worker.close();
        }
    }

    /** The last mark tells the next recovery that everything before it was durable. */
    private void writeRest() {
        try {
            boolean isMore = true;
            while (isMore) {
                isMore = log.writeGroup();
            }
            buffer.mark();
            log.writeGroup();
        } catch (IOException e) {
            LOG.error("cannot flush the write-ahead log at shutdown; the unwritten records were not confirmed", e);
        } catch (FsyncFailedException e) {
            fail(e.getMessage(), e);
        }
    }
}

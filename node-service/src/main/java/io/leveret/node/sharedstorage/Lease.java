package io.leveret.node.sharedstorage;

import io.leveret.model.Causes;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Worker;
import io.leveret.node.runtime.WriteLease;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease of this process on the data folder, for one epoch. It ends a fixed time after the last renewal has begun.
 * Then the process halts: a thread that never uses the disk watches the clock, and every write asks, too.
 *
 * <p>The clock alone is not enough: that of a virtual machine can stop while the machine is paused. So before an answer
 * depends on an fsync, this looks for the lease file of the next epoch. The next owner creates it before it reads any
 * data.
 */
public final class Lease implements WriteLease, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    private static final int RENEWALS_PER_LEASE = 5;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LeaseFiles files;
    private final FileChannel file;
    private final long epoch;
    private final StandbySettings settings;
    private final NodeClock clock;
    private final FaultHandler faults;
    private final long leaseNanos;
    private final AtomicBoolean isLost = new AtomicBoolean();
    /** Bound: one for each change of definitions that waits for its answer. */
    private final Queue<CompletableFuture<@Nullable Void>> asked = new ConcurrentLinkedQueue<>();

    private volatile long endsAt;
    private volatile boolean isRenewedByData;
    private long renewals;
    private long nextAt;
    private volatile @Nullable Worker worker;
    private @Nullable Worker watch;

    /** @param begunAt monotonic time before the file was created */
    private Lease(
            LeaseFiles files,
            FileChannel file,
            long epoch,
            StandbySettings settings,
            Environment around,
            long begunAt) {
        this.files = files;
        this.file = file;
        this.epoch = epoch;
        this.settings = settings;
        this.clock = around.clock();
        this.faults = around.faults();
        this.leaseNanos = settings.lease().toNanos();
        this.endsAt = begunAt + leaseNanos;
        this.nextAt = begunAt;
    }

    /** What a lease needs from its process. */
    record Environment(NodeClock clock, FaultHandler faults) {}

    /** Begins an epoch. Returns null when another process was faster. The lease is not renewed before {@link #start}. */
    static @Nullable Lease begin(LeaseFiles files, long epoch, StandbySettings settings, Environment around)
            throws IOException {
        long begunAt = around.clock().nanoTime();
        FileChannel file = files.begin(epoch);
        return file == null ? null : new Lease(files, file, epoch, settings, around, begunAt);
    }

    /** Starts to renew the lease, until the thread that writes the data does so, and to watch the clock. */
    void start() {
        worker = Worker.start("lease", this::step, faults);
        watch = Worker.start("lease-watch", this::watch, faults);
    }

    long epoch() {
        return epoch;
    }

    private long step() {
        answer();
        return isRenewedByData ? Worker.UNTIL_RUNG : renewIfDue();
    }

    @Override
    public long renew() {
        isRenewedByData = true;
        return renewIfDue();
    }

    /**
     * Completes when it is certain that the next owner finds everything that was durable before this call. Any thread.
     */
    public CompletionStage<@Nullable Void> isKept() {
        CompletableFuture<@Nullable Void> kept = new CompletableFuture<>();
        asked.add(kept);
        Worker running = worker;
        if (running != null) {
            running.ring();
        }
        return kept;
    }

    private void answer() {
        List<CompletableFuture<@Nullable Void>> served = new ArrayList<>();
        for (CompletableFuture<@Nullable Void> each = asked.poll(); each != null; each = asked.poll()) {
            served.add(each);
        }
        if (served.isEmpty()) {
            return;
        }
        try {
            checkDurable();
            served.forEach(each -> each.complete(null));
        } catch (IOException e) {
            served.forEach(each -> each.completeExceptionally(e));
        }
    }

    synchronized long renewIfDue() {
        long now = clock.nanoTime();
        if (isLost.get()) {
            return Worker.UNTIL_RUNG;
        }
        if (now - nextAt < 0) {
            return nextAt - now;
        }
        try {
            LeaseFiles.write(file, record(true));
            checkDurable();
        } catch (IOException e) {
            LOG.warn("cannot renew the lease on the data directory: {}", Causes.describe(e));
            return RETRY_NANOS;
        }
        renewals++;
        endsAt = now + leaseNanos;
        nextAt = now + leaseNanos / RENEWALS_PER_LEASE;
        return nextAt - clock.nanoTime();
    }

    private LeaseRecord record(boolean isHeld) {
        return new LeaseRecord(isHeld, renewals, settings.lease().toMillis(), settings.owner());
    }

    private long watch() {
        long left = endsAt - clock.nanoTime();
        if (left <= 0) {
            lose("it expired before it could be renewed");
            return Worker.UNTIL_RUNG;
        }
        return left;
    }

    @Override
    public void checkWrite() throws IOException {
        if (isLost.get() || endsAt - clock.nanoTime() <= 0) {
            throw lose("it expired before it could be renewed");
        }
    }

    @Override
    public void checkDurable() throws IOException {
        checkWrite();
        if (files.isFollowed(epoch)) {
            throw lose("another process has taken it over");
        }
    }

    /** Halts the process. Only tests go on after this. */
    private IOException lose(String why) {
        IOException lost = new IOException("this process has lost its lease on the data directory: " + why);
        if (!isLost.getAndSet(true)) {
            faults.fatal("the storage lease of epoch " + epoch + " is lost", lost);
        }
        return lost;
    }

    /** Ends the lease. Nothing of this process may write after this, and the next one need not wait. */
    @Override
    public void close() throws IOException {
        stop(watch);
        stop(worker);
        synchronized (this) {
            try (file) {
                if (!isLost.getAndSet(true) && endsAt - clock.nanoTime() > 0) {
                    LeaseFiles.write(file, record(false));
                }
            }
        }
    }

    private static void stop(@Nullable Worker worker) {
        if (worker != null) {
            worker.close();
        }
    }
}

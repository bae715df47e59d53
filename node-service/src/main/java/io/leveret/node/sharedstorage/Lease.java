package io.leveret.node.sharedstorage;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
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
 * This process's lease on a shared data directory; each new owner starts a new epoch. The lease expires a fixed time
 * after the start of the last renewal, and the process then halts. Expiry is checked before every write, and by a
 * watchdog thread that never uses the disk.
 *
 * <p>The clock alone is not enough, because it can stop while a virtual machine is paused. Before fsynced data is
 * acknowledged, the lease therefore checks for the next epoch's lease file, which the next owner creates before it
 * reads any data.
 */
public final class Lease implements WriteLease, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    private static final int RENEWALS_PER_LEASE = 5;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LeaseFiles files;
    private final ConditionLog renewalFailure = new ConditionLog(LOG);
    private final FileChannel file;
    private final long epoch;
    private final StandbySettings settings;
    private final NodeClock clock;
    private final FaultHandler faultHandler;
    private final long leaseNanos;
    private final AtomicBoolean isLost = new AtomicBoolean();
    /** Pending {@link #confirmOwnership} calls. At most one per metadata change that is in progress. */
    private final Queue<CompletableFuture<@Nullable Void>> pendingChecks = new ConcurrentLinkedQueue<>();

    private volatile long expiresAtNanos;
    private volatile boolean isRenewedByWriter;
    private long renewals;
    private long nextRenewalNanos;
    private volatile @Nullable Worker worker;
    private @Nullable Worker watchdog;

    /** @param acquiredAt the monotonic time just before the file was created */
    private Lease(
            LeaseFiles files,
            FileChannel file,
            long epoch,
            StandbySettings settings,
            Environment env,
            long acquiredAt) {
        this.files = files;
        this.file = file;
        this.epoch = epoch;
        this.settings = settings;
        this.clock = env.clock();
        this.faultHandler = env.faultHandler();
        this.leaseNanos = settings.lease().toNanos();
        this.expiresAtNanos = acquiredAt + leaseNanos;
        this.nextRenewalNanos = acquiredAt;
    }

    record Environment(NodeClock clock, FaultHandler faultHandler) {}

    /** Acquires the lease, or returns null if another process was faster. Call {@link #start} to keep it renewed. */
    static @Nullable Lease tryAcquire(LeaseFiles files, long epoch, StandbySettings settings, Environment env)
            throws IOException {
        long acquiredAt = env.clock().nanoTime();
        FileChannel file = files.tryCreate(epoch);
        return file == null ? null : new Lease(files, file, epoch, settings, env, acquiredAt);
    }

    /** Starts the expiry watchdog, and a thread that renews the lease until the journal's writer takes that over. */
    void start() {
        worker = Worker.start("lease", this::step, faultHandler);
        watchdog = Worker.start("lease-watch", this::checkExpiry, faultHandler);
    }

    long epoch() {
        return epoch;
    }

    private long step() {
        completePendingChecks();
        return isRenewedByWriter ? Worker.UNTIL_WOKEN : renewIfDue();
    }

    @Override
    public long renew() {
        isRenewedByWriter = true;
        return renewIfDue();
    }

    /** Completes once any later lease holder is guaranteed to see all data fsynced before this call. Thread-safe. */
    public CompletionStage<@Nullable Void> confirmOwnership() {
        CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
        pendingChecks.add(result);
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.wakeUp();
        }
        return result;
    }

    private void completePendingChecks() {
        List<CompletableFuture<@Nullable Void>> batch = new ArrayList<>();
        for (CompletableFuture<@Nullable Void> check = pendingChecks.poll();
                check != null;
                check = pendingChecks.poll()) {
            batch.add(check);
        }
        if (batch.isEmpty()) {
            return;
        }
        try {
            checkDurable();
            batch.forEach(check -> check.complete(null));
        } catch (IOException e) {
            batch.forEach(check -> check.completeExceptionally(e));
        }
    }

    synchronized long renewIfDue() {
        long now = clock.nanoTime();
        if (isLost.get()) {
            return Worker.UNTIL_WOKEN;
        }
        if (now - nextRenewalNanos < 0) {
            return nextRenewalNanos - now;
        }
        try {
            LeaseFiles.write(file, toRecord(true));
            checkDurable();
        } catch (IOException e) {
            renewalFailure.report("cannot renew the lease on the data directory: {}", Causes.describe(e));
            return RETRY_NANOS;
        }
        renewalFailure.resolve("the lease on the data directory is renewed again");
        renewals++;
        expiresAtNanos = now + leaseNanos;
        nextRenewalNanos = now + leaseNanos / RENEWALS_PER_LEASE;
        return nextRenewalNanos - clock.nanoTime();
    }

    private LeaseRecord toRecord(boolean isHeld) {
        return new LeaseRecord(isHeld, renewals, settings.lease().toMillis(), settings.owner());
    }

    private long checkExpiry() {
        long remainingNanos = expiresAtNanos - clock.nanoTime();
        if (remainingNanos <= 0) {
            onLeaseLost("it expired before it could be renewed");
            return Worker.UNTIL_WOKEN;
        }
        return remainingNanos;
    }

    @Override
    public void checkWrite() throws IOException {
        if (isLost.get() || expiresAtNanos - clock.nanoTime() <= 0) {
            throw onLeaseLost("it expired before it could be renewed");
        }
    }

    @Override
    public void checkDurable() throws IOException {
        checkWrite();
        if (files.hasSuccessor(epoch)) {
            throw onLeaseLost("another process has taken it over");
        }
    }

    /** Reports the lost lease as a fatal error, which halts the process. Returns only in tests. */
    private IOException onLeaseLost(String reason) {
        IOException error = new IOException("this process has lost its lease on the data directory: " + reason);
        if (!isLost.getAndSet(true)) {
            faultHandler.onFatalError("the storage lease of epoch " + epoch + " is lost", error);
        }
        return error;
    }

    /** Releases the lease, so that the next process need not wait. This process must not write afterwards. */
    @Override
    public void close() throws IOException {
        stop(watchdog);
        stop(worker);
        synchronized (this) {
            try (file) {
                if (!isLost.getAndSet(true) && expiresAtNanos - clock.nanoTime() > 0) {
                    LeaseFiles.write(file, toRecord(false));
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

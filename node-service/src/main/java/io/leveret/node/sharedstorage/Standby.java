package io.leveret.node.sharedstorage;

import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until this process can take over a data directory that it shares with other processes. While waiting, it only
 * reads the lease files. Only a single node can have a standby: clusters have mirrors, and Raft votes would have to
 * survive being copied. One instance per broker start.
 */
public final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
    private static final long POLL_MILLIS = 250;

    /** The directory that this process may use while it holds the lease. Close the lease after the last write. */
    public record Ownership(Path directory, Lease lease) {}

    private final Path dataDir;
    private final StandbySettings settings;
    private final NodeClock clock;
    private final FaultHandler faultHandler;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param dataDir must already exist */
    public Standby(Path dataDir, StandbySettings settings, NodeClock clock, FaultHandler faultHandler) {
        this.dataDir = dataDir;
        this.settings = settings;
        this.clock = clock;
        this.faultHandler = faultHandler;
    }

    /** Whether the data directory is shared with a standby process. */
    public static boolean isSharedDirectory(Path dataDir) throws IOException {
        return FileTree.isDirectory(dataDir) && EpochDirectory.existsIn(dataDir);
    }

    /**
     * Acquires the directory, waiting for as long as another process keeps renewing its lease.
     *
     * @param warmUp runs once if this process has to wait; it may take a few seconds
     * @throws IOException if the directory is missing or cannot be taken over
     * @throws IllegalStateException if {@link #stop} was called
     */
    public Ownership awaitOwnership(Runnable warmUp) throws IOException, InterruptedException {
        if (!FileTree.isDirectory(dataDir)) {
            throw new IOException(
                    "the data directory " + dataDir + " does not exist. Check that the shared storage is mounted."
                            + " For a new node, create the directory there");
        }
        LeaseFiles files = new LeaseFiles(dataDir);
        LeaseExpiryDetector detector = new LeaseExpiryDetector(
                settings.lease().toNanos(), settings.margin().toNanos());
        long lastLoggedEpoch = -1;
        while (true) {
            long readStartNanos = clock.nanoTime();
            long epoch = files.newestEpoch();
            String content = files.read(epoch);
            if (epoch == 0 || detector.checkExpired(epoch, content, readStartNanos, clock.nanoTime())) {
                Lease lease = Lease.tryAcquire(files, epoch + 1, settings, new Lease.Environment(clock, faultHandler));
                if (lease != null) {
                    return takeOwnership(lease);
                }
            } else if (epoch != lastLoggedEpoch) {
                LOG.info("waiting for {}, which another process owns: {}", dataDir, content.strip());
                if (lastLoggedEpoch < 0) {
                    warmUp.run();
                }
                lastLoggedEpoch = epoch;
            }
            if (stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("stopped while it waited for " + dataDir);
            }
        }
    }

    private Ownership takeOwnership(Lease lease) throws IOException {
        @Nullable Ownership ownership = null;
        try {
            lease.start();
            LOG.info("this process owns {} in epoch {}", dataDir, lease.epoch());
            Path epochDir = new EpochDirectory(dataDir, lease).create();
            ownership = new Ownership(epochDir, lease);
            return ownership;
        } finally {
            if (ownership == null) {
                lease.close();
            }
        }
    }

    /** Aborts the wait. May be called from any thread. */
    public void stop() {
        stopped.countDown();
    }
}

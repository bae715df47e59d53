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
 * Waits until this process may own a data folder that others wait for, too. A waiting process only reads the lease
 * files, and changes nothing. One per start of the broker.
 */
public final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
    private static final long POLL_MILLIS = 250;

    /**
     * This process owns the data folder as long as it has the lease.
     *
     * @param folder the data of this epoch
     * @param lease to be closed when nothing writes any more
     */
    public record Ownership(Path folder, Lease lease) {}

    private final Path dataDirectory;
    private final StandbySettings settings;
    private final NodeClock clock;
    private final FaultHandler faultHandler;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param dataDirectory the folder, which must exist */
    public Standby(Path dataDirectory, StandbySettings settings, NodeClock clock, FaultHandler faultHandler) {
        this.dataDirectory = dataDirectory;
        this.settings = settings;
        this.clock = clock;
        this.faultHandler = faultHandler;
    }

    /** Whether the data in this folder belongs to processes that take turns. */
    public static boolean isSharedDirectory(Path dataDirectory) throws IOException {
        return FileTree.isDirectory(dataDirectory) && EpochDirectory.existsIn(dataDirectory);
    }

    /**
     * Waits for the turn of this process, for as long as another one renews its lease.
     *
     * @param warmUp runs once if this process has to wait; it may take some seconds
     * @throws IOException when the folder is missing or cannot be taken over
     * @throws IllegalStateException when {@link #stop} was called
     */
    public Ownership awaitOwnership(Runnable warmUp) throws IOException, InterruptedException {
        if (!FileTree.isDirectory(dataDirectory)) {
            throw new IOException(
                    "the data directory " + dataDirectory + " does not exist. Check that the shared storage is mounted."
                            + " For a new node, create the directory there");
        }
        LeaseFiles files = new LeaseFiles(dataDirectory);
        LeaseExpiryDetector expiryDetector = new LeaseExpiryDetector(
                settings.lease().toNanos(), settings.margin().toNanos());
        long lastLoggedEpoch = -1;
        while (true) {
            long readStartNanos = clock.nanoTime();
            long epoch = files.newestEpoch();
            String content = files.read(epoch);
            if (epoch == 0 || expiryDetector.checkExpired(epoch, content, readStartNanos, clock.nanoTime())) {
                Lease lease = Lease.tryAcquire(files, epoch + 1, settings, new Lease.Environment(clock, faultHandler));
                if (lease != null) {
                    return takeOwnership(lease);
                }
            } else if (epoch != lastLoggedEpoch) {
                LOG.info("waiting for {}, which another process owns: {}", dataDirectory, content.strip());
                if (lastLoggedEpoch < 0) {
                    warmUp.run();
                }
                lastLoggedEpoch = epoch;
            }
            if (stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("stopped while it waited for " + dataDirectory);
            }
        }
    }

    private Ownership takeOwnership(Lease lease) throws IOException {
        @Nullable Ownership ownership = null;
        try {
            lease.start();
            LOG.info("this process owns {} in epoch {}", dataDirectory, lease.epoch());
            Path directory = new EpochDirectory(dataDirectory, lease).create();
            ownership = new Ownership(directory, lease);
            return ownership;
        } finally {
            if (ownership == null) {
                lease.close();
            }
        }
    }

    /** Ends the wait. Any thread. */
    public void stop() {
        stopped.countDown();
    }
}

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
    private static final long LOOK_MILLIS = 250;

    /**
     * This process owns the data folder as long as it has the lease.
     *
     * @param folder the data of this epoch
     * @param lease to be closed when nothing writes any more
     */
    public record Ownership(Path folder, Lease lease) {}

    private final Path data;
    private final StandbySettings settings;
    private final NodeClock clock;
    private final FaultHandler faults;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param data the folder, which must exist */
    public Standby(Path data, StandbySettings settings, NodeClock clock, FaultHandler faults) {
        this.data = data;
        this.settings = settings;
        this.clock = clock;
        this.faults = faults;
    }

    /** Whether the data in this folder belongs to processes that take turns. */
    public static boolean isUsed(Path data) throws IOException {
        return FileTree.isFolder(data) && EpochDirectory.isIn(data);
    }

    /**
     * Waits for the turn of this process, for as long as another one renews its lease.
     *
     * @param rehearsal runs once if this process has to wait; it may take some seconds
     * @throws IOException when the folder is missing or cannot be taken over
     * @throws IllegalStateException when {@link #stop} was called
     */
    public Ownership await(Runnable rehearsal) throws IOException, InterruptedException {
        if (!FileTree.isFolder(data)) {
            throw new IOException(
                    "the data directory " + data + " does not exist. Check that the shared storage is mounted."
                            + " For a new node, create the directory there");
        }
        LeaseFiles files = new LeaseFiles(data);
        LeaseExpiryDetector judge = new LeaseExpiryDetector(
                settings.lease().toNanos(), settings.margin().toNanos());
        long seen = -1;
        while (true) {
            long before = clock.nanoTime();
            long epoch = files.newest();
            String content = files.read(epoch);
            if (epoch == 0 || judge.isOver(epoch, content, before, clock.nanoTime())) {
                Lease lease = Lease.begin(files, epoch + 1, settings, new Lease.Environment(clock, faults));
                if (lease != null) {
                    return turn(lease);
                }
            } else if (epoch != seen) {
                LOG.info("waiting for {}, which another process owns: {}", data, content.strip());
                if (seen < 0) {
                    rehearsal.run();
                }
                seen = epoch;
            }
            if (stopped.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("stopped while it waited for " + data);
            }
        }
    }

    private Ownership turn(Lease lease) throws IOException {
        @Nullable Ownership turn = null;
        try {
            lease.start();
            LOG.info("this process owns {} in epoch {}", data, lease.epoch());
            Path folder = new EpochDirectory(data, lease).make();
            turn = new Ownership(folder, lease);
            return turn;
        } finally {
            if (turn == null) {
                lease.close();
            }
        }
    }

    /** Ends the wait. Any thread. */
    public void stop() {
        stopped.countDown();
    }
}

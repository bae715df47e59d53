package io.leveret.node.server.lifecycle;

import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.raft.MemberFiles;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalSettings;
import io.leveret.node.runtime.DirectoryLock;
import io.leveret.node.runtime.DiskProbe;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.sharedstorage.Lease;
import io.leveret.node.sharedstorage.Standby;
import io.leveret.node.upgrade.StoredVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A broker's data directory. {@code lease} guards it on shared storage, and is null if the node has no standby. */
public record DataDirectory(Path path, @Nullable Lease lease) {
    private static final String JOURNAL_DIR = "journal";

    /** Locks the directory, or throws if another local process uses it. Closing the result also releases the lease. */
    public AutoCloseable lock() throws IOException {
        Lease currentLease = lease;
        if (currentLease == null) {
            return lockWithoutLease();
        }
        DirectoryLock lock = null;
        try {
            StoredVersions.requireCurrent(path);
            DirectoryLock acquiredLock = DirectoryLock.acquire(path);
            lock = acquiredLock;
            return () -> {
                acquiredLock.close();
                currentLease.close();
            };
        } finally {
            if (lock == null) {
                currentLease.close();
            }
        }
    }

    /** Like {@link #lock}, for a node without a standby. */
    DirectoryLock lockWithoutLease() throws IOException {
        if (Standby.isSharedDirectory(path)) {
            throw new IOException("the data in " + path + " belongs to a node with LEVERET_STANDBY=true");
        }
        return DirectoryLock.acquire(path);
    }

    @FunctionalInterface
    public interface IoCallable<T> {
        T run() throws IOException;
    }

    /** Runs the operation while holding the lock of {@link #lockWithoutLease}. */
    public <T> T callWithLock(IoCallable<T> operation) throws IOException {
        DirectoryLock lock = lockWithoutLease();
        try {
            return operation.run();
        } finally {
            lock.close();
        }
    }

    @FunctionalInterface
    public interface IoRunnable {
        void run() throws IOException;
    }

    /** Like {@link #callWithLock}, but without a result. */
    public void runWithLock(IoRunnable operation) throws IOException {
        callWithLock(() -> {
            operation.run();
            return true;
        });
    }

    MemberFiles files() {
        return MemberFiles.forDataDirectory(path);
    }

    boolean hasJournal() throws IOException {
        return FileTree.exists(path.resolve(JOURNAL_DIR));
    }

    /** Deletes messages and metadata, but keeps other files such as the secret. The caller must hold the lock. */
    void reset(Randomness randomness, NodeClock clock) throws IOException {
        files().startReset();
        finishReset(randomness, clock);
    }

    /** Completes an interrupted reset, if any. The caller must hold the lock. */
    public void finishReset(Randomness randomness, NodeClock clock) throws IOException {
        if (files().isResetting()) {
            FileTree.delete(MetadataDirectory.resolve(path));
            FileTree.delete(path.resolve(JOURNAL_DIR));
            NodeIdentity.renewStoreId(path, randomness, clock);
            files().finishReset();
        }
    }

    public FileJournal openJournal(NodeClock clock, FaultHandler faultHandler, DiskStallDetector detector)
            throws IOException {
        Path dir = path.resolve(JOURNAL_DIR);
        JournalSettings settings =
                JournalSettings.standard(Files.getFileStore(path).getTotalSpace(), HeapBudget.heapBytes());
        return lease == null
                ? FileJournal.open(dir, settings, clock, faultHandler, detector)
                : FileJournal.openLeased(dir, settings, clock, faultHandler, detector, lease);
    }

    /** Starts periodic writes to detect disk stalls. Not needed on shared storage, where lease renewals do that. */
    public AutoCloseable startProbe(DiskStallDetector detector, FaultHandler faultHandler) throws IOException {
        return lease == null ? DiskProbe.start(path.resolve("probe"), detector, faultHandler) : () -> {};
    }

    /**
     * Completes once any process that takes over the directory is guaranteed to find everything that was durable before
     * this call. Completes immediately if the directory is not on shared storage.
     */
    public CompletionStage<@Nullable Void> confirmOwnership() {
        return lease == null ? CompletableFuture.completedFuture(null) : lease.confirmOwnership();
    }
}

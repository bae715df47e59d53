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

/**
 * The data of a broker. It belongs to this node for good, or for as long as the node has a lease on it.
 *
 * @param lease null: no other process waits for the data
 */
public record DataDirectory(Path path, @Nullable Lease lease) {
    private static final String JOURNAL_DIRECTORY = "journal";

    /**
     * Locks the folder against other processes of this machine. Closing the result also ends the lease.
     *
     * @throws IOException when another process uses the folder
     */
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

    /** As {@link #lock}, for a node without a standby. */
    DirectoryLock lockWithoutLease() throws IOException {
        if (Standby.isSharedDirectory(path)) {
            throw new IOException("the data in " + path + " belongs to a node with LEVERET_STANDBY=true");
        }
        return DirectoryLock.acquire(path);
    }

    /** Work on the files of a broker that is closed. */
    @FunctionalInterface
    public interface IoCallable<T> {
        T run() throws IOException;
    }

    /** Does the work under {@link #lockWithoutLease}. */
    public <T> T callWithLock(IoCallable<T> operation) throws IOException {
        DirectoryLock lock = lockWithoutLease();
        try {
            return operation.run();
        } finally {
            lock.close();
        }
    }

    /** As {@link IoCallable}, without a result. */
    @FunctionalInterface
    public interface IoRunnable {
        void run() throws IOException;
    }

    /** As {@link #callWithLock}. */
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
        return FileTree.exists(path.resolve(JOURNAL_DIRECTORY));
    }

    /** Deletes messages and metadata. Other files stay, such as the secret. The caller holds the lock. */
    void reset(Randomness randomness, NodeClock clock) throws IOException {
        files().startReset();
        finishReset(randomness, clock);
    }

    /** Completes a reset that was interrupted, if there was one. The caller holds the lock. */
    public void finishReset(Randomness randomness, NodeClock clock) throws IOException {
        if (files().isResetting()) {
            FileTree.delete(MetadataDirectory.resolve(path));
            FileTree.delete(path.resolve(JOURNAL_DIRECTORY));
            NodeIdentity.renewStoreId(path, randomness, clock);
            files().finishReset();
        }
    }

    public FileJournal openJournal(NodeClock clock, FaultHandler faultHandler, DiskStallDetector stallDetector)
            throws IOException {
        Path directory = path.resolve(JOURNAL_DIRECTORY);
        JournalSettings settings =
                JournalSettings.standard(Files.getFileStore(path).getTotalSpace(), HeapBudget.heapBytes());
        return lease == null
                ? FileJournal.open(directory, settings, clock, faultHandler, stallDetector)
                : FileJournal.openLeased(directory, settings, clock, faultHandler, stallDetector, lease);
    }

    /** Starts to write to the disk regularly, so that the deadline hears when it hangs. A lease does the same. */
    public AutoCloseable startProbe(DiskStallDetector stallDetector, FaultHandler faultHandler) throws IOException {
        return lease == null ? DiskProbe.start(path.resolve("probe"), stallDetector, faultHandler) : () -> {};
    }

    /**
     * Completes at once, or when it is certain that the next owner of the folder finds everything that was durable
     * before this call.
     */
    public CompletionStage<@Nullable Void> confirmOwnership() {
        return lease == null ? CompletableFuture.completedFuture(null) : lease.confirmOwnership();
    }
}

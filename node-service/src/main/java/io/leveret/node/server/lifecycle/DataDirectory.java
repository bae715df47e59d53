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
    private static final String JOURNAL = "journal";

    /**
     * Locks the folder against other processes of this machine. Closing the result also ends the lease.
     *
     * @throws IOException when another process uses the folder
     */
    public AutoCloseable lock() throws IOException {
        Lease held = lease;
        if (held == null) {
            return lockWithoutLease();
        }
        DirectoryLock lock = null;
        try {
            StoredVersions.requireCurrent(path);
            DirectoryLock taken = DirectoryLock.take(path);
            lock = taken;
            return () -> {
                taken.close();
                held.close();
            };
        } finally {
            if (lock == null) {
                held.close();
            }
        }
    }

    /** As {@link #lock}, for a node without a standby. */
    DirectoryLock lockWithoutLease() throws IOException {
        if (Standby.isUsed(path)) {
            throw new IOException("the data in " + path + " belongs to a node with LEVERET_STANDBY=true");
        }
        return DirectoryLock.take(path);
    }

    /** Work on the files of a broker that is closed. */
    @FunctionalInterface
    public interface IoCallable<T> {
        T run() throws IOException;
    }

    /** Does the work under {@link #lockWithoutLease}. */
    public <T> T locked(IoCallable<T> work) throws IOException {
        DirectoryLock held = lockWithoutLease();
        try {
            return work.run();
        } finally {
            held.close();
        }
    }

    /** As {@link IoCallable}, without a result. */
    @FunctionalInterface
    public interface IoRunnable {
        void run() throws IOException;
    }

    /** As {@link #locked}. */
    public void change(IoRunnable change) throws IOException {
        locked(() -> {
            change.run();
            return true;
        });
    }

    MemberFiles files() {
        return MemberFiles.in(path);
    }

    boolean hasJournal() throws IOException {
        return FileTree.exists(path.resolve(JOURNAL));
    }

    /** Deletes messages and metadata. Other files stay, such as the secret. The caller holds the lock. */
    void reset(Randomness randomness, NodeClock clock) throws IOException {
        files().beginReset();
        finishReset(randomness, clock);
    }

    /** Completes a reset that was interrupted, if there was one. The caller holds the lock. */
    public void finishReset(Randomness randomness, NodeClock clock) throws IOException {
        if (files().isResetting()) {
            FileTree.delete(MetadataDirectory.in(path));
            FileTree.delete(path.resolve(JOURNAL));
            NodeIdentity.renew(path, randomness, clock);
            files().endReset();
        }
    }

    public FileJournal openJournal(NodeClock clock, FaultHandler faults, DiskStallDetector deadline)
            throws IOException {
        Path folder = path.resolve(JOURNAL);
        JournalSettings settings =
                JournalSettings.standard(Files.getFileStore(path).getTotalSpace(), HeapBudget.heapBytes());
        return lease == null
                ? FileJournal.open(folder, settings, clock, faults, deadline)
                : FileJournal.openLeased(folder, settings, clock, faults, deadline, lease);
    }

    /** Starts to write to the disk regularly, so that the deadline hears when it hangs. A lease does the same. */
    public AutoCloseable startProbe(DiskStallDetector deadline, FaultHandler faults) throws IOException {
        return lease == null ? DiskProbe.start(path.resolve("probe"), deadline, faults) : () -> {};
    }

    /**
     * Completes at once, or when it is certain that the next owner of the folder finds everything that was durable
     * before this call.
     */
    public CompletionStage<@Nullable Void> isKept() {
        return lease == null ? CompletableFuture.completedFuture(null) : lease.isKept();
    }
}

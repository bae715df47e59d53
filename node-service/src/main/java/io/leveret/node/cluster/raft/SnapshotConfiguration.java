package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Installs the voter configuration that the Raft leader sends with a snapshot. Ratis would adopt it from every request,
 * even from a deposed leader's, and write it to the temporary file that the apply thread uses at the same time.
 * Unnecessary once Ratis ignores the configuration of a rejected request, and orders these writes. Thread-safe.
 */
final class SnapshotConfiguration {
    private static final Comparator<Received> RECENCY = Comparator.comparingLong(Received::leaderTerm)
            .thenComparingLong(received -> received.entry().getIndex());

    /** The most recent of all requests, and therefore never older than a snapshot that Ratis accepts. */
    private @Nullable Received latest;

    private record Received(RaftServer.Division division, long leaderTerm, LogEntryProto entry) {}

    /** Retains the configuration of a request, and returns the request without it. */
    synchronized InstallSnapshotRequestProto extract(
            RaftServer.Division division, InstallSnapshotRequestProto request) {
        if (!request.hasLastRaftConfigurationLogEntryProto()) {
            return request;
        }
        Received received =
                new Received(division, request.getLeaderTerm(), request.getLastRaftConfigurationLogEntryProto());
        if (latest == null || RECENCY.compare(received, latest) > 0) {
            latest = received;
        }
        return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    /**
     * Adopts the configuration, and stores it next to the received snapshot, so that one rename publishes both. Must be
     * called under the division's lock. A declined snapshot needs no such call, as the log supplies the configuration.
     */
    synchronized void stage() throws IOException {
        if (latest == null) {
            return;
        }
        Path downloads =
                latest.division().getRaftStorage().getStorageDir().getTmpDir().toPath();
        // Ratis does not reveal which download is complete. The others are abandoned, and never published.
        for (Path download : StoredLog.list(downloads)) {
            if (FileTree.isDirectory(download)) {
                Files.write(
                        StoredLog.stagedConfigurationFile(download),
                        latest.entry().toByteArray());
            }
        }
        RatisInternals.setConfiguration(latest.division(), latest.entry());
    }

    /**
     * Moves the configuration of a published snapshot to where Ratis reads it, or deletes it if it is superseded. Must
     * be called on the apply thread, or while the group is closed. Idempotent.
     */
    static void completeInstall(Path groupDir) throws IOException {
        Path snapshotDir = StoredLog.snapshotDirectory(groupDir);
        Path staged = StoredLog.stagedConfigurationFile(snapshotDir);
        Path applied = StoredLog.configurationFile(groupDir);
        if (StagedConfiguration.isPending(staged, applied)) {
            Files.move(staged, applied, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncDirectory(StoredLog.segmentDirectory(groupDir));
            AtomicFile.fsyncDirectory(snapshotDir);
        } else {
            Files.deleteIfExists(staged);
        }
    }
}

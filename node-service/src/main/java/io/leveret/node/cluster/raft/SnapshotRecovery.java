package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;

/** Repairs the snapshot files of a node that died while it was writing or receiving a snapshot. */
final class SnapshotRecovery {
    private SnapshotRecovery() {}

    /** Must be called before Ratis reads the snapshots. Idempotent. */
    static void repair(RaftStorageDirectory storage) throws IOException {
        for (Path download : listByPrefix(storage.getTmpDir().toPath(), "snapshot-")) {
            FileTree.delete(download);
        }
        Path snapshotDir = storage.getStateMachineDir().toPath();
        restoreDirectory(storage.getRoot().toPath(), snapshotDir);
        restoreDigests(snapshotDir);
    }

    /**
     * Ratis renames the snapshot directory to a name with a timestamp, and then the download to take its place. Between
     * these steps it has neither acknowledged the new snapshot nor purged the log, so the old one is still valid.
     */
    private static void restoreDirectory(Path groupDir, Path snapshotDir) throws IOException {
        List<Path> renamed = listByPrefix(groupDir, snapshotDir.getFileName() + ".tmp");
        if (!renamed.isEmpty() && !FileTree.exists(snapshotDir)) {
            Files.move(renamed.get(renamed.size() - 1), snapshotDir);
        }
    }

    /**
     * Recreates missing snapshot digests. If a node stops between writing a snapshot and its digest, Ratis would use an
     * older snapshot, which the log may no longer reach back to. Recreating is safe, because a snapshot has its own
     * checksum.
     */
    private static void restoreDigests(Path snapshotDir) throws IOException {
        for (Path file : StoredLog.list(snapshotDir)) {
            if (isSnapshot(file)
                    && !FileTree.exists(
                            MD5FileUtil.getDigestFileForFile(file.toFile()).toPath())) {
                MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
            }
        }
    }

    /** Throws if snapshot files exist. Ratis ignores unreadable ones, and would start without the older entries. */
    static void requireNoSnapshots(Path snapshotDir) throws IOException {
        if (!FileTree.isDirectory(snapshotDir)
                || StoredLog.list(snapshotDir).stream().anyMatch(SnapshotRecovery::isSnapshot)) {
            throw new IOException("cannot read the metadata snapshots in " + snapshotDir);
        }
    }

    private static boolean isSnapshot(Path file) {
        return SimpleStateMachineStorage.SNAPSHOT_REGEX
                .matcher(file.getFileName().toString())
                .matches();
    }

    private static List<Path> listByPrefix(Path dir, String prefix) throws IOException {
        return StoredLog.list(dir).stream()
                .filter(path -> path.getFileName().toString().startsWith(prefix))
                .toList();
    }
}

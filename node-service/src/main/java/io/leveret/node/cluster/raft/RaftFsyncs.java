package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/**
 * Performs the fsyncs that Ratis omits, without which a power failure could undo acknowledged writes. It depends on the
 * storage layout, and is unnecessary once Ratis fsyncs recovered logs, received snapshots and the directories of
 * renamed files.
 */
final class RaftFsyncs {
    private RaftFsyncs() {}

    /** Fsyncs the Raft files before they are opened. Ratis assumes that all it reads is durable, even after a kill. */
    static void fsyncBeforeRecovery(RaftStorageDirectory storage) throws IOException {
        FileTree.fsync(storage.getCurrentDir().toPath());
        FileTree.fsync(storage.getStateMachineDir().toPath());
        fsyncDirectories(storage);
        AtomicFile.fsyncDirectory(
                storage.getRoot().getAbsoluteFile().getParentFile().toPath());
    }

    /** Fsyncs the directories, because Ratis stores votes and snapshots from the leader by renaming files. */
    static void fsyncAfterRename(RaftServer server, RaftGroupId group) {
        try {
            fsyncDirectories(server.getDivision(group).getRaftStorage().getStorageDir());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void fsyncDirectories(RaftStorageDirectory storage) throws IOException {
        AtomicFile.fsyncDirectory(storage.getCurrentDir().toPath());
        AtomicFile.fsyncDirectory(storage.getRoot().toPath());
    }

    /** Makes a snapshot from the leader durable before it replaces the previous snapshots and the log. */
    static void fsyncReceivedSnapshot(RaftStorageDirectory storage) throws IOException {
        FileTree.fsync(storage.getTmpDir().toPath());
    }
}

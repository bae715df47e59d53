package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/** The fsyncs that Ratis leaves out. Without them a power cut takes back what this node has told the others. */
final class RaftFsyncs {
    private RaftFsyncs() {}

    /** Before the log is opened. Ratis counts all entries that it reads as flushed, also those that a kill left unsynced. */
    static void fsyncBeforeRecovery(RaftStorageDirectory storage) throws IOException {
        FileTree.fsync(storage.getCurrentDir().toPath());
        FileTree.fsync(storage.getStateMachineDir().toPath());
        fsyncDirectories(storage);
        AtomicFile.fsyncDirectory(
                storage.getRoot().getAbsoluteFile().getParentFile().toPath());
    }

    /** Ratis stores a vote, and a snapshot from the leader, by a rename. */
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

    /** Makes a snapshot from the leader durable before it replaces the former snapshots and the log. */
    static void fsyncReceivedSnapshot(RaftStorageDirectory storage) throws IOException {
        FileTree.fsync(storage.getTmpDir().toPath());
    }
}

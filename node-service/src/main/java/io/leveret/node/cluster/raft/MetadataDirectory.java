package io.leveret.node.cluster.raft;

import io.leveret.model.Causes;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Helpers for the directory of a closed metadata store. */
public final class MetadataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataDirectory.class);

    private MetadataDirectory() {}

    /** Returns the metadata directory within a node's data directory. */
    public static Path resolve(Path dataDir) {
        return dataDir.resolve("metadata");
    }

    /** Whether the node has created a Raft log, in any cluster. */
    public static boolean hasLog(Path dir) throws IOException {
        return !listGroups(dir).isEmpty();
    }

    /** Whether a Raft group has neither a log entry nor a snapshot, as while its cluster is forming. */
    public static boolean isEmptyLog(Path groupDir) throws IOException {
        return StoredLog.lastEntry(groupDir) == null;
    }

    static List<Path> listGroups(Path dir) throws IOException {
        List<Path> groups = new ArrayList<>();
        for (Path path : StoredLog.list(dir)) {
            if (isGroup(path)) {
                groups.add(path);
            }
        }
        return groups;
    }

    private static boolean isGroup(Path path) throws IOException {
        return FileTree.isDirectory(path) && FileTree.isDirectory(StoredLog.segmentDirectory(path));
    }

    /** Throws if a Raft log or latest snapshot has an unsupported format version. Read-only; ignores corruption. */
    public static void checkVersions(Path dir) throws IOException {
        for (Path path : FileTree.list(dir)) {
            if (isGroup(path)) {
                checkImage(StoredLog.latestSnapshot(path));
                checkLog(path);
            } else if (path.toString().endsWith(".image")) {
                checkImage(path);
            }
        }
    }

    private static void checkImage(@Nullable Path file) throws IOException {
        try {
            if (file != null) {
                SnapshotCodec.decode(Files.readAllBytes(file));
            }
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(String.valueOf(file), e);
        }
    }

    private static void checkLog(Path group) throws UnknownFormatException {
        try {
            StoredLog.forEachWithCommands(group, CommandCodec::ungroup);
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat("the Raft log in " + group, e);
        } catch (IOException e) {
            LOG.debug("a part of the Raft log is corrupt, so its version is not known: {}", Causes.describe(e));
        }
    }

    /**
     * Rejects the log of another Raft group. The node would otherwise create an empty log next to it, and then drop all
     * messages, because that log lists no queues.
     */
    static void rejectForeignLog(MetadataSettings settings) throws IOException {
        if (settings.readState().stage() == MemberState.Stage.FOREIGN) {
            throw new IOException(
                    "the data in " + settings.dir() + " belongs to a cluster with another secret. Start the"
                            + " node with the secret or cookie that it had before, or with an empty data directory."
                            + " To replace the secret on all nodes, set LEVERET_SECRET_CHANGED=true");
        }
    }
}

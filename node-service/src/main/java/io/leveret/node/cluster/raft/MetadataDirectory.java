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

/** The folder of a metadata store that is closed. */
public final class MetadataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataDirectory.class);

    private MetadataDirectory() {}

    /** The folder in the data folder of a node. */
    public static Path in(Path data) {
        return data.resolve("metadata");
    }

    /** Whether the node has begun a Raft log, in any cluster. */
    public static boolean hasLog(Path folder) throws IOException {
        return !groups(folder).isEmpty();
    }

    /** The folders of Raft groups in a folder. */
    static List<Path> groups(Path folder) throws IOException {
        List<Path> groups = new ArrayList<>();
        for (Path each : StoredLog.list(folder)) {
            if (isGroup(each)) {
                groups.add(each);
            }
        }
        return groups;
    }

    private static boolean isGroup(Path path) throws IOException {
        return FileTree.isFolder(path) && FileTree.isFolder(path.resolve("current"));
    }

    /**
     * Decodes all logs and their newest snapshots. It changes nothing, and passes over damage.
     *
     * @throws UnknownFormatException when another release has written one
     */
    public static void checkVersions(Path folder) throws IOException {
        for (Path each : FileTree.list(folder)) {
            if (isGroup(each)) {
                checkImage(StoredLog.snapshot(each));
                checkLog(each);
            } else if (each.toString().endsWith(".image")) {
                checkImage(each);
            }
        }
    }

    private static void checkImage(@Nullable Path file) throws IOException {
        try {
            if (file != null) {
                SnapshotCodec.decode(Files.readAllBytes(file));
            }
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown(String.valueOf(file), e);
        }
    }

    private static void checkLog(Path group) throws UnknownFormatException {
        try {
            StoredLog.forEachWithCommands(group, CommandCodec::ungroup);
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown("the Raft log in " + group, e);
        } catch (IOException e) {
            LOG.debug("a part of the Raft log is corrupt, so its version is not known: {}", Causes.describe(e));
        }
    }

    /**
     * Refuses the log of another Raft group. The node would begin an empty log beside it, and then drop the messages of
     * all queues, because that log names none.
     */
    static void refuseForeign(MetadataSettings settings) throws IOException {
        if (settings.state().stage() == MemberState.Stage.FOREIGN) {
            throw new IOException(
                    "the data in " + settings.folder() + " belongs to a cluster with another secret. Start the"
                            + " node with the secret or cookie that it had before, or with an empty data directory."
                            + " To replace the secret on all nodes, set LEVERET_SECRET_CHANGED=true");
        }
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the log and the latest snapshot before Ratis opens them. If they are corrupt, the node sets them aside and
 * joins the group as if it had a new disk (see {@link GroupFormation}), so it never votes as though the lost entries
 * had not existed.
 */
final class MetadataCorruptionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCorruptionCheck.class);

    private MetadataCorruptionCheck() {}

    /**
     * Moves corrupt metadata to a separate directory, named after the boot number. Throws if this node is the only
     * voter, because no other node has the metadata.
     */
    static void setAsideIfCorrupt(MetadataSettings settings, long boot) throws IOException {
        Path groupDir = settings.groupDirectory(settings.readState().generation());
        String corruption = FileTree.isDirectory(groupDir) ? findCorruption(groupDir) : null;
        if (corruption == null) {
            return;
        }
        if (settings.voters().size() == 1) {
            throw new IOException("the metadata of this node is corrupt, and no other node has it: " + corruption
                    + ". Restore the directory " + settings.dir()
                    + " from a backup. Without it all definitions are lost, and the messages of all queues with them");
        }
        Path setAsideDir = settings.dir().resolveSibling("metadata-damaged-" + boot);
        settings.files().writeJoinState(MemberState.JoinState.LOST);
        Files.move(groupDir, setAsideDir, StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.fsyncDirectory(settings.dir());
        LOG.error(
                "the metadata of this node is corrupt: {}. It was moved to {}."
                        + " This node will fetch the metadata from the other nodes once a majority of them is"
                        + " running",
                corruption,
                setAsideDir);
    }

    /** Describes the corrupt file and its problem, or returns null if everything is readable. */
    private static @Nullable String findCorruption(Path groupDir) throws IOException {
        try {
            StoredLog.forEach(groupDir, entry -> {});
        } catch (IOException e) {
            return e.getMessage();
        }
        Path snapshot = StoredLog.latestSnapshot(groupDir);
        if (snapshot != null) {
            try {
                SnapshotCodec.decode(Files.readAllBytes(snapshot));
            } catch (CodecException e) {
                FormatVersionCheck.throwIfUnknownFormat(snapshot, e);
                return snapshot + ": " + e.getMessage();
            }
        }
        return null;
    }
}

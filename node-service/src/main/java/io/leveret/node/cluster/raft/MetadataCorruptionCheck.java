package io.leveret.node.cluster.raft;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log and the last snapshot before Ratis does. When they are damaged the node sets them aside, and joins the
 * group like one with a new disk: see {@link GroupFormation}. So it never votes as if the lost entries had not existed.
 */
final class MetadataCorruptionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCorruptionCheck.class);

    private MetadataCorruptionCheck() {}

    /**
     * Sets damaged metadata aside.
     *
     * @param boot tells the new folder from those of earlier times
     * @throws IOException when this node is the only voter, so that nobody else has the metadata
     */
    static void setAsideIfCorrupt(MetadataSettings settings, long boot) throws IOException {
        Path groupDirectory = settings.groupDirectory(settings.readState().generation());
        String corruption = Files.isDirectory(groupDirectory) ? findCorruption(groupDirectory) : null;
        if (corruption == null) {
            return;
        }
        if (settings.voters().size() == 1) {
            throw new IOException("the metadata of this node is corrupt, and no other node has it: " + corruption
                    + ". Restore the directory " + settings.folder()
                    + " from a backup. Without it all definitions are lost, and the messages of all queues with them");
        }
        Path setAsideDirectory = settings.folder().resolveSibling("metadata-damaged-" + boot);
        settings.files().writeEntry(MemberState.JoinState.LOST);
        Files.move(groupDirectory, setAsideDirectory, StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.fsyncDirectory(settings.folder());
        LOG.error(
                "the metadata of this node is corrupt: {}. It was moved to {}."
                        + " This node will fetch the metadata from the other nodes once a majority of them is"
                        + " running",
                corruption,
                setAsideDirectory);
    }

    /** The damaged file, and what is wrong with it; null when everything is readable. */
    private static @Nullable String findCorruption(Path groupDirectory) throws IOException {
        try {
            StoredLog.forEach(groupDirectory, entry -> {});
        } catch (IOException e) {
            return e.getMessage();
        }
        Path snapshot = StoredLog.latestSnapshot(groupDirectory);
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

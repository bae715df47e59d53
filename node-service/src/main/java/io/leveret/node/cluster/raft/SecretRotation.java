package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a closed store to a new cluster secret. The Raft group id is derived from the secret and is stored only as
 * the name of the group's directory. The migration is therefore a single atomic rename, and repeating it with the old
 * secret reverts it.
 */
public final class SecretRotation {
    private static final Logger LOG = LoggerFactory.getLogger(SecretRotation.class);

    private SecretRotation() {}

    /** Migrates the data to the configured secret, if it differs. The caller must hold the data directory lock. */
    public static void rotate(MetadataSettings settings) throws IOException {
        MemberState state = settings.readState();
        if (state.log() != MemberState.LogState.FOREIGN || state.isResetting()) {
            return;
        }
        Path dir = settings.dir();
        List<Path> groups = MetadataDirectory.listGroups(dir);
        if (groups.size() > 1 || state.forcedBootRemovals() != null) {
            throw new IOException("LEVERET_SECRET_CHANGED: the data in " + dir + " has an unfinished force_boot."
                    + " Start the node once with its former secret");
        }
        Files.move(groups.get(0), settings.groupDirectory(state.generation()), StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.fsyncDirectory(dir);
        LOG.warn("the data now belongs to the new cluster secret. Remove LEVERET_SECRET_CHANGED from the settings");
    }
}

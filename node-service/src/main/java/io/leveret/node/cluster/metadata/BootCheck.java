package io.leveret.node.cluster.metadata;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Path;

/** Compares a starting node with what the cluster has recorded of it, because a boot must never be used twice. */
final class BootCheck {
    /** Each start raises the boot. Without this file, a node that is restarted often enough would pass the check. */
    private static final String OUTDATED = "outdated";

    private BootCheck() {}

    /** @throws IOException when an earlier start has found that the data is an old copy */
    static void beforeStart(MetadataSettings settings) throws IOException {
        Path note = settings.folder().resolve(OUTDATED);
        if (FileTree.exists(note)) {
            throw new IOException(
                    "the data of this node is an old copy: " + settings.node() + " has run since the copy was made."
                            + " Delete the data folder, and the node gets its mirrored queues from the others. To use the copy with its old messages, delete the file "
                            + note);
        }
    }

    /**
     * Raises the stored boot above the recorded one if it is too low. That counts from the next start on.
     *
     * @throws IOException when this start must not go on
     */
    static void whenCaughtUp(MetadataSettings settings, NodeIdentity identity, ClusterImage image) throws IOException {
        ClusterNode known = image.node(Renaming.read(settings.folder())
                .map(Renaming::from)
                .filter(image::isMember)
                .orElse(settings.node()));
        if (known == null || known.boot() < identity.boot()) {
            return;
        }
        if (known.storeId().equals(identity.storeId())) {
            new AtomicFile(settings.folder().resolve(OUTDATED)).write(new byte[0]);
        }
        identity.raisedAbove(known.boot());
        beforeStart(settings);
        throw new IOException("this node has a new data directory and its clock is"
                + " behind, so its boot number is too low. Start it again: it then uses a higher number");
    }
}

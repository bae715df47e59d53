package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import java.io.IOException;

/** Compares a starting node with what the cluster has recorded of it, because a boot must never be used twice. */
public final class BootCheck {
    private BootCheck() {}

    /** This start cannot go on, but the next one can. */
    public static final class BootTooLowException extends IOException {
        BootTooLowException(String message) {
            super(message);
        }
    }

    /**
     * Raises the stored boot above the recorded one if it is too low. That counts from the next start on.
     *
     * @param hadLog whether the data folder belonged to this cluster before this start
     */
    static void verifyBoot(MetadataSettings settings, NodeIdentity identity, ClusterImage image, boolean hadLog)
            throws IOException {
        ClusterNode recorded = image.node(settings.files()
                .readRenameRequest()
                .map(MemberFiles.RenameRequest::from)
                .filter(image::isMember)
                .orElse(settings.node()));
        if (recorded == null || recorded.boot() < identity.boot()) {
            return;
        }
        boolean isStaleDirectory = hadLog || recorded.storeId().equals(identity.storeId());
        if (isStaleDirectory) {
            settings.files().markOutdated();
        }
        identity.raiseBootAbove(recorded.boot());
        throw new BootTooLowException(
                isStaleDirectory
                        ? settings.node() + " has a stale data directory: the node has run without it since."
                                + " The volume was unmounted, or restored from an old copy"
                        : "this node has a new data directory and its clock is behind, so its boot number was too low");
    }
}

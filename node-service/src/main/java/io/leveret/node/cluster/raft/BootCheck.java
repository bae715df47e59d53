package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import java.io.IOException;

/** Checks that a starting node's boot number is higher than the cluster has recorded, so that none is reused. */
public final class BootCheck {
    private BootCheck() {}

    /** Thrown if the boot number is too low. It has been raised on disk, so the next start will pass this check. */
    public static final class BootTooLowException extends IOException {
        BootTooLowException(String message) {
            super(message);
        }
    }

    /**
     * Throws if the boot number is not above the one in the metadata, after storing a higher one for the next start.
     * {@code hadLog} is whether the data directory belonged to this cluster before this start.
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
        boolean isStale = hadLog || recorded.storeId().equals(identity.storeId());
        if (isStale) {
            settings.files().markOutdated();
        }
        identity.raiseBootAbove(recorded.boot());
        throw new BootTooLowException(
                isStale
                        ? settings.node() + " has a stale data directory: the node has run without it since."
                                + " The volume was unmounted, or restored from an old copy"
                        : "this node has a new data directory and its clock is behind, so its boot number was too low");
    }
}

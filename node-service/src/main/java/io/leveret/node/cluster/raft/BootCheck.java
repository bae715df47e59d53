package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import java.io.IOException;

/** Checks a starting node's boot number against the cluster's record, because a boot must never be reused. */
public final class BootCheck {
    private BootCheck() {}

    /** Thrown when this start cannot continue, but the next one can. */
    public static final class BootTooLowException extends IOException {
        BootTooLowException(String message) {
            super(message);
        }
    }

    /**
     * Fails if the boot is too low, after raising the stored boot above the recorded one for the next start.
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

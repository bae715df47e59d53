package io.leveret.node.cluster.metadata;

import io.leveret.node.runtime.FaultIsolation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the fault of one listener from the thread that applies the metadata, and from the other listeners. All nodes
 * hear the same change, so that fault would stop them all. A listener that has failed has missed a change: it gets the
 * whole image at once, and again with each change until it accepts one. One thread.
 */
public final class IsolatingListener implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(IsolatingListener.class);

    private final MetadataListener listener;
    private boolean needsReload;

    public IsolatingListener(MetadataListener listener) {
        this.listener = listener;
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (!needsReload) {
            notifyListener(delta, image);
        }
        if (needsReload) {
            notifyListener(ClusterDelta.RELOAD, image);
        }
    }

    private void notifyListener(ClusterDelta delta, ClusterImage image) {
        Throwable error = FaultIsolation.runCatching(() -> listener.onMetadataChanged(delta, image));
        if (error != null && !needsReload) {
            LOG.error(
                    "a component of this node failed to apply metadata change {}, and reloads the metadata",
                    image.index(),
                    error);
        }
        needsReload = error != null;
    }
}

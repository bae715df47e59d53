package io.leveret.node.cluster.metadata;

import io.leveret.node.runtime.FaultIsolation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Isolates a listener's exceptions from the metadata apply thread and from other listeners. Every node applies the same
 * change, so an uncaught exception would stop them all. A listener that throws has missed a change, so it is
 * immediately called again with the full metadata. That reload is retried on each later change until it succeeds. Not
 * thread-safe.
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

package io.leveret.node.passive;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a vhost's definitions that this node has sent last, so that followers get only the changes. Any thread. Bound:
 * {@link #KEPT_MAX} snapshots.
 */
final class Snapshots {
    /** Enough for three followers. A further one may get a whole snapshot. */
    private static final int KEPT_MAX = 4;

    private final VhostName vhost;

    /** The least recently used first. */
    private final Map<Long, Snapshot> byDigest = new LinkedHashMap<>(KEPT_MAX, 1, true);

    private @Nullable DefinitionsImage lastImage;
    private @Nullable Snapshot last;

    Snapshots(VhostName vhost) {
        this.vhost = vhost;
    }

    synchronized Snapshot of(DefinitionsImage image) {
        if (last == null || image != lastImage) {
            last = new VhostDefinitions(image, vhost).snapshot();
            lastImage = image;
            byDigest.put(last.digest(), last);
            if (byDigest.size() > KEPT_MAX) {
                byDigest.remove(byDigest.keySet().iterator().next());
            }
        }
        return last;
    }

    synchronized @Nullable Snapshot withDigest(long digest) {
        return byDigest.get(digest);
    }
}

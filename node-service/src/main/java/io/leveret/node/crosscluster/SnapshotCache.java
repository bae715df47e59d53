package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a vhost's definitions that this node has sent last, so that followers get only the changes. Any thread. Bound:
 * {@link #KEPT_MAX} snapshots.
 */
final class SnapshotCache {
    /** Enough for three followers. A further one may get a whole snapshot. */
    private static final int KEPT_MAX = 4;

    private final VhostName vhost;

    /** The least recently used first. */
    private final Map<Long, DefinitionsSnapshot> byDigest = new LinkedHashMap<>(KEPT_MAX, 1, true);

    private @Nullable DefinitionsImage lastImage;
    private @Nullable DefinitionsSnapshot last;

    SnapshotCache(VhostName vhost) {
        this.vhost = vhost;
    }

    synchronized DefinitionsSnapshot of(DefinitionsImage image) {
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

    synchronized @Nullable DefinitionsSnapshot withDigest(long digest) {
        return byDigest.get(digest);
    }
}

package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Caches recent snapshots of a vhost's definitions, so that passive clusters can be sent a diff. Thread-safe. */
final class SnapshotCache {
    /** Enough snapshots to serve diffs to three passive clusters. Additional ones may receive full snapshots. */
    private static final int MAX_SNAPSHOTS = 4;

    private final VhostName vhost;

    /** Cached snapshots by digest, least recently used first. */
    private final Map<Long, DefinitionsSnapshot> byDigest = new LinkedHashMap<>(MAX_SNAPSHOTS, 1, true);

    private @Nullable DefinitionsImage lastImage;
    private @Nullable DefinitionsSnapshot lastSnapshot;

    SnapshotCache(VhostName vhost) {
        this.vhost = vhost;
    }

    synchronized DefinitionsSnapshot snapshotOf(DefinitionsImage image) {
        if (lastSnapshot == null || image != lastImage) {
            lastSnapshot = new VhostDefinitions(image, vhost).snapshot();
            lastImage = image;
            byDigest.put(lastSnapshot.digest(), lastSnapshot);
            if (byDigest.size() > MAX_SNAPSHOTS) {
                byDigest.remove(byDigest.keySet().iterator().next());
            }
        }
        return lastSnapshot;
    }

    synchronized @Nullable DefinitionsSnapshot findByDigest(long digest) {
        return byDigest.get(digest);
    }
}

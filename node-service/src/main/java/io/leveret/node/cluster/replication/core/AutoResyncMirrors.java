package io.leveret.node.cluster.replication.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mirrors that left the in-sync set while their nodes ran, and have not restarted since. The cluster chose not to wait for
 * them, so they get what they missed even with ha-sync-mode manual. Every replica notes them, because it may lead next. Owned
 * by the queue's executor.
 */
final class AutoResyncMirrors {

    private @Nullable ReplicaSet lastPlacement;
    private List<Integer> nodes = List.of();

    void update(ReplicaSet newPlacement) {
        ReplicaSet oldPlacement = lastPlacement;
        if (oldPlacement != null && oldPlacement.version() > newPlacement.version()) {
            return;
        }
        List<Integer> newNodes = new ArrayList<>();
        for (ReplicaSet.Replica current : newPlacement.replicas()) {
            ReplicaSet.Replica previous = oldPlacement == null ? null : oldPlacement.replica(current.node());
            if (previous != null
                    && previous.boot() == current.boot()
                    && previous.generation() == current.generation()
                    && !current.isInSync()
                    && (contains(current.node())
                            || (previous.isInSync() && current.isLive() && !current.isAbandoned()))) {
                newNodes.add(current.node());
            }
        }
        nodes = List.copyOf(newNodes);
        lastPlacement = newPlacement;
    }

    boolean contains(int node) {
        return nodes.contains(node);
    }

    /** An operator has cancelled the synchronisation. */
    void clear() {
        nodes = List.of();
    }
}

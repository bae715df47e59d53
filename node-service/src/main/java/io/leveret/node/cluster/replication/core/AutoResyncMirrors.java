package io.leveret.node.cluster.replication.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the mirrors that left the in-sync set while their node was up, and have not restarted since. The cluster chose
 * to stop waiting for them, so they are resynchronised even if ha-sync-mode is manual. Every replica tracks them,
 * because it may become the next leader. Owned by the queue's executor.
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

    /** Called when an operator cancels the synchronisation. */
    void clear() {
        nodes = List.of();
    }
}

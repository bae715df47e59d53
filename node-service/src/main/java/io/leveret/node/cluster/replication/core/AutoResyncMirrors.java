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

    private @Nullable ReplicaSet last;
    private List<Integer> nodes = List.of();

    void placement(ReplicaSet next) {
        ReplicaSet before = last;
        if (before != null && before.version() > next.version()) {
            return;
        }
        List<Integer> found = new ArrayList<>();
        for (ReplicaSet.Replica now : next.replicas()) {
            ReplicaSet.Replica was = before == null ? null : before.replica(now.node());
            if (was != null
                    && was.boot() == now.boot()
                    && was.generation() == now.generation()
                    && !now.isInSync()
                    && (has(now.node()) || (was.isInSync() && now.isLive() && !now.isAbandoned()))) {
                found.add(now.node());
            }
        }
        nodes = List.copyOf(found);
        last = next;
    }

    boolean has(int node) {
        return nodes.contains(node);
    }

    /** An operator has cancelled the synchronisation. */
    void forget() {
        nodes = List.of();
    }
}

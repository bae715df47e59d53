package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Counts the connections and channels on the other nodes, because limits of users and vhosts apply to the whole
 * cluster.
 */
@FunctionalInterface
public interface RemoteUsageProvider {
    /** For a cluster with one node. */
    RemoteUsageProvider NO_OTHER_NODES = (user, vhost) -> CompletableFuture.completedFuture(Usage.NONE);

    /**
     * Returns the sum over all other nodes that answer. It includes everything that was open before this call. Any
     * thread. The stage never fails, and completes within seconds.
     */
    CompletionStage<Usage> query(UserName user, VhostName vhost);
}

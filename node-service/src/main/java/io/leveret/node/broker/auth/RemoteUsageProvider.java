package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import java.util.concurrent.CompletionStage;

/** Counts the connections and channels on the other nodes, because user and vhost limits are cluster-wide. */
@FunctionalInterface
public interface RemoteUsageProvider {
    /**
     * Returns the total usage on all other nodes that respond, including all connections and channels opened before
     * this call. Thread-safe. The stage never fails, and completes within seconds.
     */
    CompletionStage<Usage> query(UserName user, VhostName vhost);
}

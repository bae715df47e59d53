package io.leveret.node.cluster.replication.context;

import java.util.concurrent.CompletionStage;

/** Tells a new leader when it can stop waiting for the claims of consumers. Thread-safe. */
@FunctionalInterface
public interface ClaimSource {
    /**
     * Completes when the subscriptions of all reachable nodes have a session in this epoch, or after a short timeout.
     * A later claim is still safe, but its messages may have been redelivered. Never fails.
     *
     * @param failedNode the number of a node that is not worth waiting for, or {@code ReplicaSet.NO_NODE}
     */
    CompletionStage<Void> whenClaimed(long incarnation, long epoch, int failedNode);
}

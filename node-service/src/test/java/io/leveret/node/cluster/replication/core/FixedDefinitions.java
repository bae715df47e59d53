package io.leveret.node.cluster.replication.core;

import io.leveret.node.cluster.replication.core.copy.VhostReplicator;
import java.util.Set;

/** Definitions that are always equal in both clusters. */
public record FixedDefinitions(Set<String> queues, Set<String> deadLettering)
        implements VhostReplicator.DefinitionState {
    @Override
    public boolean isBlocked(String queue) {
        return false;
    }

    @Override
    public boolean isDeadLettering(String queue) {
        return deadLettering.contains(queue);
    }

    @Override
    public long removalsReceivedAt(long now) {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isDeletingDeadLetterSource() {
        return false;
    }

    @Override
    public void applyRemovals() {
        throw new IllegalStateException("no removal waits");
    }

    @Override
    public long syncedUntilMillis(long now) {
        return now;
    }
}

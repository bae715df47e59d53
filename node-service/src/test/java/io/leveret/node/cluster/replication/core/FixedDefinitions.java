package io.leveret.node.cluster.replication.core;

import io.leveret.node.cluster.replication.core.copy.VhostReplicator;
import java.util.Set;

/** Definitions that are always equal in both clusters. */
public class FixedDefinitions implements VhostReplicator.DefinitionState {
    private final Set<String> queues;

    public FixedDefinitions(Set<String> queues) {
        this.queues = queues;
    }

    @Override
    public Set<String> queues() {
        return queues;
    }

    @Override
    public boolean isBlocked(String queue) {
        return false;
    }

    @Override
    public boolean isDeadLettering(String queue) {
        return false;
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

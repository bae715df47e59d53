package io.leveret.node.cluster.metadata;

/**
 * Counts the queue leaders and replicas on a node. Exclusive queues count as leaders, and leaders also count as
 * replicas.
 */
public record NodeLoad(int leaders, int replicas) {
    public static final NodeLoad NONE = new NodeLoad(0, 0);

    NodeLoad plus(int leaderDelta, int replicaDelta) {
        return new NodeLoad(leaders + leaderDelta, replicas + replicaDelta);
    }
}

package io.leveret.node.cluster.metadata;

/**
 * The number of queues that a node leads, and that it holds. Leaders include exclusive queues, and replicas include
 * leaders. Maintained incrementally, so that placing a queue does not scan all queues.
 */
public record NodeLoad(int leaders, int replicas) {
    public static final NodeLoad NONE = new NodeLoad(0, 0);

    NodeLoad plus(int leaderDelta, int replicaDelta) {
        return new NodeLoad(leaders + leaderDelta, replicas + replicaDelta);
    }
}

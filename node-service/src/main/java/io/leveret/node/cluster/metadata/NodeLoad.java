package io.leveret.node.cluster.metadata;

/**
 * The number of queues on a node. Maintained incrementally, so that placing a queue does not require a scan of all
 * queues.
 *
 * @param leaders queues that the node leads, including exclusive ones
 * @param replicas queues that the node holds, including those that it leads
 */
public record NodeLoad(int leaders, int replicas) {
    public static final NodeLoad NONE = new NodeLoad(0, 0);

    NodeLoad plus(int leaderDelta, int replicaDelta) {
        return new NodeLoad(leaders + leaderDelta, replicas + replicaDelta);
    }
}

package io.leveret.node.cluster.metadata;

/**
 * The number of queues on a node. It is updated with the placements, so placing a queue does not need to look at all
 * others.
 *
 * @param leaders queues that the node leads, including exclusive ones
 * @param replicas queues that the node holds, including those that it leads
 */
public record NodeLoad(int leaders, int replicas) {
    /** Nothing. */
    public static final NodeLoad NONE = new NodeLoad(0, 0);

    NodeLoad plus(int leaderDelta, int replicaDelta) {
        return new NodeLoad(leaders + leaderDelta, replicas + replicaDelta);
    }
}

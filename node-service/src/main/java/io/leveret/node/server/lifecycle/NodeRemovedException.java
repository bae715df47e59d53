package io.leveret.node.server.lifecycle;

/** The node cannot start, but its process must go on, so that an operator can reset it or let it join. */
public final class NodeRemovedException extends IllegalStateException {

    NodeRemovedException(String reportingNode) {
        super("the cluster has forgotten this node, says " + reportingNode
                + ". It keeps its data, and stays stopped. Use join_cluster"
                + " or reset, which set its messages aside, and then start_app");
    }
}

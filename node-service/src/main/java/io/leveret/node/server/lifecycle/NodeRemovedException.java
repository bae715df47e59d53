package io.leveret.node.server.lifecycle;

/** Thrown at startup if the cluster has removed this node. The process stays up for a reset or a join. */
public final class NodeRemovedException extends IllegalStateException {

    NodeRemovedException(String reportingNode) {
        super("the cluster has forgotten this node, says " + reportingNode
                + ". It keeps its data, and stays stopped. Use join_cluster"
                + " or reset, which set its messages aside, and then start_app");
    }
}

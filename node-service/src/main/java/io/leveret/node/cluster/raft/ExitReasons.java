package io.leveret.node.cluster.raft;

/** The messages with which a process exits when the cluster continues without it. */
public final class ExitReasons {
    static final String REMOVED =
            "the cluster has forgotten this node. It keeps its data: start it again, and use join_cluster or reset, which set its messages aside";

    private ExitReasons() {}

    /** Returns the message for a process whose node has since started at the given address. */
    public static String replacedBy(String address) {
        return "a newer process of this node, at " + address + ", has replaced this one. Keep this host off, or give"
                + " its node another name and an empty data directory";
    }
}

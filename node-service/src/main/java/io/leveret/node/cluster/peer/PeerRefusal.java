package io.leveret.node.cluster.peer;

/** The reason why a node refuses a connection with another node. */
public enum PeerRefusal {
    WRONG_SECRET("it belongs to another cluster, or its cluster secret is different"),
    WRONG_VERSION("it uses an incompatible version of the inter-node protocol"),
    WRONG_NAME("a node with another name is listening at its address"),
    SAME_NAME("it has the same node name");

    private final String text;

    PeerRefusal(String text) {
        this.text = text;
    }

    /** The reason as a clause about the other node, as in "it has the same node name". */
    public String text() {
        return text;
    }
}

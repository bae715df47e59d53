package io.leveret.node.cluster.peer;

/** Why a node refuses a connection with another node. */
public enum PeerRefusal {
    WRONG_SECRET("it belongs to another cluster, or its cluster secret is different"),
    WRONG_VERSION("it uses another version of the link format"),
    WRONG_NAME("it is not the node that was called"),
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

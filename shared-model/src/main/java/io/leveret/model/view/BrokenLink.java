package io.leveret.model.view;

/** Two running nodes that cannot reach each other, in one or both directions. The pair is unordered. */
public record BrokenLink(String node, String peer, String cause) {
    /** The generic cause, reported when no port probe has identified a more specific one. */
    public static final String LINK_DOWN = "their link is down, or keeps breaking";

    public static final String ADVICE =
            "Repair the network between them, or stop one of the two if queues stay blocked. Until then, stop no other node.";

    /** Creates a link with the node names sorted, so that both nodes report the same value. */
    public static BrokenLink between(String first, String second, String cause) {
        return first.compareTo(second) < 0
                ? new BrokenLink(first, second, cause)
                : new BrokenLink(second, first, cause);
    }

    public boolean involves(String name) {
        return node.equals(name) || peer.equals(name);
    }

    /** Returns a message with the nodes, the cause and the recommended action. */
    public String describe() {
        return node + " and " + peer + " are running, but cannot reach each other: " + cause + ". " + ADVICE;
    }
}

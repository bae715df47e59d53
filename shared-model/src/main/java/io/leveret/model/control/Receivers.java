package io.leveret.model.control;

/**
 * Binds each request to its target node and to one minute of that node's time, so that it cannot be replayed against
 * another node, or later. No clocks of two machines are compared.
 *
 * <p>Each node process issues random names that expire. The signed nonce of a request starts with such a name and a dot.
 * A node rejects a nonce with any other name and returns a valid one, and {@link SignedClient} then retries with a new
 * nonce. A nonce without a dot comes from an older client.
 */
public final class Receivers {
    /** Response header with a currently valid name of the node process. Present in every response. */
    public static final String HEADER = "Leveret-Receiver";

    /**
     * Header that a node with TLS adds when it rejects a request. It proves that its certificates belong to the
     * cluster, with a comma-separated {@link ControlSignature#vouch} HMAC for each.
     */
    public static final String TLS_HEADER = "Leveret-Tls";

    /** HTTP status for a request that was signed with an unknown or expired name. The request was not executed. */
    public static final int MISDIRECTED = 421;

    private Receivers() {}

    /** Returns whether the nonce names a receiver. */
    public static boolean isAddressed(String nonce) {
        return nonce.indexOf('.') >= 0;
    }

    /** Returns whether the nonce is addressed to the node process with the given name, or to no specific one. */
    public static boolean isFor(String name, String nonce) {
        int dot = nonce.indexOf('.');
        return dot < 0 || nonce.substring(0, dot).equals(name);
    }
}

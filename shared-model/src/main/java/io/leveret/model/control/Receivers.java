package io.leveret.model.control;

/**
 * Binds each request to its target node, so that it cannot be replayed against another node.
 *
 * <p>Each node process chooses a random name at startup. The signed nonce of a request starts with this name and a dot.
 * A node rejects a nonce with a different name and returns the correct name, and {@link SignedClient} then retries with
 * a new nonce. A nonce without a dot comes from an older client.
 */
public final class Receivers {
    /** Header with the name of the node process, present in every response. */
    public static final String HEADER = "Leveret-Receiver";

    /** Header in a TLS node's rejections: comma-separated {@link ControlSignature#vouch} values of its certificates. */
    public static final String TLS_HEADER = "Leveret-Tls";

    /** HTTP status for a request that is bound to another process. The request was not executed. */
    public static final int MISDIRECTED = 421;

    private Receivers() {}

    /** Returns whether the process with the given name may accept the nonce. */
    public static boolean isFor(String name, String nonce) {
        int dot = nonce.indexOf('.');
        return dot < 0 || nonce.substring(0, dot).equals(name);
    }
}

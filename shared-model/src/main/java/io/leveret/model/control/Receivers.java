package io.leveret.model.control;

/**
 * Binds requests to the node that they are for, so that a recorded one cannot be sent to another.
 *
 * <p>Each process of a node chooses a random name when it starts. The signed nonce of a request begins with this name
 * and a dot. A node refuses a nonce with another name, and its answer has the right one: then {@link SignedClient} sends
 * the request again with a new nonce. A nonce without a dot comes from a client of an earlier version.
 */
public final class Receivers {
    /** In every answer: the name of the process. */
    public static final String HEADER = "Leveret-Receiver";

    /** In a refusal of a node that speaks TLS: {@link ControlSignature#vouch} for each certificate, with commas between. */
    public static final String TLS_HEADER = "Leveret-Tls";

    /** The status for a request that is bound to another process. Nothing was done. */
    public static final int MISDIRECTED = 421;

    private Receivers() {}

    /** Whether a node of this name may accept the nonce. */
    public static boolean isFor(String name, String nonce) {
        int dot = nonce.indexOf('.');
        return dot < 0 || nonce.substring(0, dot).equals(name);
    }
}

package io.leveret.model.control;

import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Binds requests to the node that they are for, so that a recorded one cannot be sent to another.
 *
 * <p>Each process of a node chooses a random name when it starts. The signed nonce of a request begins with this name
 * and a dot. A node refuses a nonce with another name, and its answer has the right one: then the client sends the
 * request again with a new nonce. So the first request to a node is sent twice. A nonce without a dot comes from a client
 * of an earlier version.
 *
 * <p>An instance is the client's part, in {@link SignedClient}. Any thread. Bound: one name for each address that the client uses.
 */
public final class Receivers {
    /** In every answer: the name of the process. */
    public static final String HEADER = "Leveret-Receiver";

    /** The status for a request that is bound to another process. Nothing was done. */
    public static final int MISDIRECTED = 421;

    private final Map<String, String> names = new ConcurrentHashMap<>();

    /** The nonce of a request to this address. */
    String nonce(String address, byte[] random) {
        return names.getOrDefault(address, "") + "."
                + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /**
     * Reads an answer, and tells whether the request must be sent again, which is worth one attempt. Another request may
     * have learnt the same name meanwhile.
     *
     * @param name the value of the header, if there was one
     */
    boolean isMisdirected(String address, int status, @Nullable String name) {
        if (status != MISDIRECTED || name == null) {
            return false;
        }
        names.put(address, name);
        return true;
    }

    /** Whether a node of this name may accept the nonce. */
    public static boolean isFor(String name, String nonce) {
        int dot = nonce.indexOf('.');
        return dot < 0 || nonce.substring(0, dot).equals(name);
    }
}

package io.leveret.model.control;

import io.leveret.model.Digests;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/**
 * Signs requests to the control API with the cluster's secret, and checks such signatures. The secret itself is never
 * sent.
 *
 * <p>The signature is HMAC-SHA256 with the secret as its key. It covers these lines, joined by line feeds: the word
 * {@code leveret-control-1}, the method, the request target exactly as in the request line (path and query, encoded),
 * the headers with the user, the time and the nonce, and the SHA-256 of the body in base64url. The signature is sent in
 * base64url without padding.
 *
 * <p>To prevent replays, the receiver rejects a request that is older than {@link #SKEW_MILLIS_MAX}, and a nonce that
 * was already used within twice that time. It takes the age from the nonce ({@link Receivers}). The timestamp counts
 * only for a nonce without a receiver, and on nodes before release 1.3.0.
 */
public final class ControlSignature {
    /** Header with the request time in milliseconds since the epoch, in decimal. */
    public static final String TIME_HEADER = "Leveret-Time";

    /** Header with a single-use nonce of at least 16 random characters. */
    public static final String NONCE_HEADER = "Leveret-Nonce";

    /** Header with the percent-encoded UTF-8 user name. A request without it signs "" and has full permissions. */
    public static final String USER_HEADER = "Leveret-User";

    /** Header with the body's SHA-256 in base64url. Lets the receiver verify the signature before reading the body. */
    public static final String BODY_HEADER = "Leveret-Body";

    public static final String SIGNATURE_HEADER = "Leveret-Signature";

    /** Error code in a 401 response for a bad or missing signature. Missing permissions use "not_authorised". */
    public static final String REFUSED = "wrong_signature";

    /** Maximum age of a request, and maximum clock skew where its timestamp counts. */
    public static final long SKEW_MILLIS_MAX = 60_000;

    private static final String SCHEME = "leveret-control-1";

    private final byte[] key;

    /** Creates a signer for the cluster secret. Throws {@link IllegalArgumentException} if the secret is blank. */
    public ControlSignature(String secret) {
        if (secret.isBlank()) {
            throw new IllegalArgumentException("the cluster's secret is empty");
        }
        this.key = secret.strip().getBytes(StandardCharsets.UTF_8);
    }

    /** The signed fields besides the body. User (possibly empty), time and nonce are the raw header values. */
    public record Request(String method, String target, String user, String millis, String nonce) {}

    /** Returns the digest of a body, as sent in {@link #BODY_HEADER}. */
    public static String digest(byte[] body) {
        return base64(Digests.sha256().digest(body));
    }

    /** Returns the signature of a request, as sent in {@link #SIGNATURE_HEADER}. */
    public String sign(Request request, byte[] body) {
        return sign(request, digest(body));
    }

    String sign(Request request, String digest) {
        String text = String.join(
                "\n",
                SCHEME,
                request.method(),
                request.target(),
                request.user(),
                request.millis(),
                request.nonce(),
                digest);
        return base64(Digests.hmacSha256(key).doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns whether the signature is valid, using a constant-time comparison. */
    public boolean matches(Request request, byte[] body, String signature) {
        return matches(request, digest(body), signature);
    }

    /** Verifies the signature using a precomputed body digest. The caller must check the digest against the body. */
    public boolean matches(Request request, String digest, String signature) {
        return MessageDigest.isEqual(
                sign(request, digest).getBytes(StandardCharsets.US_ASCII), signature.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns an HMAC which proves that a DER-encoded certificate belongs to a node of this cluster. It covers the
     * request's nonce, so that the response cannot be replayed.
     */
    public String vouch(String nonce, byte[] certificate) {
        String text = String.join("\n", "leveret-certificate-1", nonce, digest(certificate));
        return base64(Digests.hmacSha256(key).doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}

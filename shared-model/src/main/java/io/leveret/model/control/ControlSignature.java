package io.leveret.model.control;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs requests to the control API with the cluster's secret, and checks such signatures. The secret itself is never
 * sent.
 *
 * <p>The signature is HMAC-SHA256 with the secret as its key. It covers these lines, joined by line feeds: the word
 * {@code leveret-control-1}, the method, the request target exactly as in the request line (path and query, encoded),
 * the headers with the user, the time and the nonce, and the SHA-256 of the body in base64url. The signature is sent in
 * base64url without padding.
 *
 * <p>The receiver refuses a time that differs from its own by more than {@link #SKEW_MILLIS_MAX}, and a nonce that it
 * has seen within twice that time. A recorded request can therefore not be sent again.
 */
public final class ControlSignature {
    /** Milliseconds since 1970, in decimal. */
    public static final String TIME_HEADER = "Leveret-Time";

    /** At least 16 random characters, used for one request only. */
    public static final String NONCE_HEADER = "Leveret-Nonce";

    /** The user's name in percent-encoded UTF-8. Without it (empty in the signature) the request has all rights. */
    public static final String USER_HEADER = "Leveret-User";

    /** The SHA-256 of the body in base64url. With it, the receiver checks the signature before it reads the body. */
    public static final String BODY_HEADER = "Leveret-Body";

    public static final String SIGNATURE_HEADER = "Leveret-Signature";

    /**
     * The {@code error} of a 401 for a wrong or missing signature. A user without permission gets "not_authorised"
     * instead.
     */
    public static final String REFUSED = "wrong_signature";

    /** The greatest difference of two clocks. A greater one is a wrong clock or a recorded request. */
    public static final long SKEW_MILLIS_MAX = 60_000;

    private static final String SCHEME = "leveret-control-1";
    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /** @throws IllegalArgumentException when the secret is empty */
    public ControlSignature(String secret) {
        if (secret.isBlank()) {
            throw new IllegalArgumentException("the cluster's secret is empty");
        }
        this.key = new SecretKeySpec(secret.strip().getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /**
     * The signed parts of a request besides the body. {@code user}, {@code millis} and {@code nonce} are the values of
     * their headers; {@code user} is empty when there is no such header.
     */
    public record Request(String method, String target, String user, String millis, String nonce) {}

    /** The value of the header with the digest of the body. */
    public static String digest(byte[] body) {
        return base64(sha256(body));
    }

    /** The value of the signature header. */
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
        return base64(hmac(text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Whether the signature is correct. The time of the comparison does not depend on where a wrong signature differs.
     */
    public boolean matches(Request request, byte[] body, String signature) {
        return matches(request, digest(body), signature);
    }

    /** @param digest of the body, which is not checked here */
    public boolean matches(Request request, String digest, String signature) {
        return MessageDigest.isEqual(
                sign(request, digest).getBytes(StandardCharsets.US_ASCII), signature.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Says that a certificate is a node's own.
     *
     * @param nonce of the request that is answered, so that a recorded answer is worthless
     * @param certificate in DER
     */
    public String vouch(String nonce, byte[] certificate) {
        String text = String.join("\n", "leveret-certificate-1", nonce, digest(certificate));
        return base64(hmac(text.getBytes(StandardCharsets.UTF_8)));
    }

    private byte[] hmac(byte[] text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
        }
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.SaltedHash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/**
 * Stored passwords: base64 of four bytes of salt and the digest of salt and password. This is the form in which
 * definition files carry them, so that users can be imported with their passwords.
 */
public final class PasswordHash {
    /** The names of algorithms in definition files; this one is used for new passwords. */
    public static final String SHA_256 = "rabbit_password_hashing_sha256";

    /** The algorithm of RabbitMQ up to 3.5. */
    public static final String MD5 = "rabbit_password_hashing_md5";

    private static final Map<String, String> DIGESTS =
            Map.of(SHA_256, "SHA-256", "rabbit_password_hashing_sha512", "SHA-512", MD5, "MD5");

    private PasswordHash() {}

    public static boolean isKnownAlgorithm(String algorithm) {
        return DIGESTS.containsKey(algorithm);
    }

    /**
     * The hash of a password with SHA-256.
     *
     * @param salt four random bytes
     */
    public static String of(byte[] password, byte[] salt) {
        return SaltedHash.of(password, salt);
    }

    /** As {@link #of(byte[], byte[])}, the password in UTF-8. */
    public static String of(String password, byte[] salt) {
        return of(password.getBytes(StandardCharsets.UTF_8), salt);
    }

    /** Whether the password is the one of the hash. False for an empty hash or an unknown algorithm. */
    public static boolean matches(String hash, String algorithm, byte[] password) {
        String digestName = DIGESTS.get(algorithm);
        // RabbitMQ refuses blank passwords, whatever was stored.
        if (hash.isEmpty() || digestName == null || password.length == 0) {
            return false;
        }
        byte[] saltAndDigest;
        try {
            saltAndDigest = Base64.getDecoder().decode(hash);
        } catch (IllegalArgumentException e) {
            return false;
        }
        if (saltAndDigest.length <= SaltedHash.SALT_BYTES) {
            return false;
        }
        byte[] salt = Arrays.copyOf(saltAndDigest, SaltedHash.SALT_BYTES);
        byte[] expected = Arrays.copyOfRange(saltAndDigest, SaltedHash.SALT_BYTES, saltAndDigest.length);
        return MessageDigest.isEqual(expected, SaltedHash.digest(digestName, salt, password));
    }

    /** Whether a hash in base64 is as long as those of this algorithm are. If not, no password matches it. */
    public static boolean hasValidLength(String algorithm, String hash) {
        String name = DIGESTS.get(algorithm);
        return name != null
                && Base64.getDecoder().decode(hash).length
                        == SaltedHash.SALT_BYTES + SaltedHash.digest(name, new byte[0], new byte[0]).length;
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.SaltedHash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/**
 * Hashes and verifies passwords. A hash is the base64 encoding of a four-byte salt, followed by the digest of salt and
 * password. Definitions files use the same format, so users can be imported with their passwords.
 */
public final class PasswordHash {
    /** The algorithm for new passwords, as named in definitions files. */
    public static final String SHA_256 = "rabbit_password_hashing_sha256";

    /** The algorithm of RabbitMQ up to 3.5. */
    public static final String MD5 = "rabbit_password_hashing_md5";

    private static final Map<String, String> DIGESTS =
            Map.of(SHA_256, "SHA-256", "rabbit_password_hashing_sha512", "SHA-512", MD5, "MD5");

    private PasswordHash() {}

    public static boolean isKnownAlgorithm(String algorithm) {
        return DIGESTS.containsKey(algorithm);
    }

    /** Hashes a password with SHA-256 and a salt of four random bytes. */
    public static String of(byte[] password, byte[] salt) {
        return SaltedHash.of(password, salt);
    }

    /** Like {@link #of(byte[], byte[])}, with the password encoded as UTF-8. */
    public static String of(String password, byte[] salt) {
        return of(password.getBytes(StandardCharsets.UTF_8), salt);
    }

    /** Returns whether the password matches the hash. False for an empty hash or an unknown algorithm. */
    public static boolean matches(String hash, String algorithm, byte[] password) {
        String digestName = DIGESTS.get(algorithm);
        // RabbitMQ refuses blank passwords, regardless of the stored hash.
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

    /** Returns whether a base64 hash has the correct length for the algorithm. If not, no password can match it. */
    public static boolean hasValidLength(String algorithm, String hash) {
        String name = DIGESTS.get(algorithm);
        return name != null
                && Base64.getDecoder().decode(hash).length
                        == SaltedHash.SALT_BYTES + SaltedHash.digest(name, new byte[0], new byte[0]).length;
    }
}

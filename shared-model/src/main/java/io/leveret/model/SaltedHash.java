package io.leveret.model;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.random.RandomGenerator;

/** Hashes passwords in the stored format: {@code base64(salt + digest(salt + password))}. Deterministic. */
public final class SaltedHash {
    public static final int SALT_BYTES = 4;

    private SaltedHash() {}

    /** Hashes a password with SHA-256 and a random salt from the given generator. */
    public static String of(String password, RandomGenerator random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return of(password.getBytes(StandardCharsets.UTF_8), salt);
    }

    /** Hashes a password with SHA-256 and the given salt. */
    public static String of(byte[] password, byte[] salt) {
        byte[] digest = digest("SHA-256", salt, password);
        byte[] saltAndDigest = Arrays.copyOf(salt, salt.length + digest.length);
        System.arraycopy(digest, 0, saltAndDigest, salt.length, digest.length);
        return Base64.getEncoder().encodeToString(saltAndDigest);
    }

    /** Digests the salt followed by the password, using the named {@link MessageDigest} algorithm. */
    public static byte[] digest(String algorithm, byte[] salt, byte[] password) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            digest.update(salt);
            return digest.digest(password);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has " + algorithm, e);
        }
    }
}

package io.leveret.model;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.random.RandomGenerator;

/** The form of stored passwords: base64 of the salt and of the digest of salt and password. Pure. */
public final class SaltedHash {
    public static final int SALT_BYTES = 4;

    private SaltedHash() {}

    /** The hash with SHA-256, and with a salt from this source. */
    public static String of(String password, RandomGenerator random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return of(password.getBytes(StandardCharsets.UTF_8), salt);
    }

    /** The hash with SHA-256. */
    public static String of(byte[] password, byte[] salt) {
        byte[] digest = digest("SHA-256", salt, password);
        byte[] saltAndDigest = Arrays.copyOf(salt, salt.length + digest.length);
        System.arraycopy(digest, 0, saltAndDigest, salt.length, digest.length);
        return Base64.getEncoder().encodeToString(saltAndDigest);
    }

    /** @param algorithm of an algorithm of Java */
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

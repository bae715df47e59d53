package io.leveret.model.server;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-GCM encryption for cookies and login tickets. The output is URL-safe Base64 of a random prefix, the ciphertext
 * and the tag. The prefix is a nonce or a key salt, so that no key and nonce pair is reused. Thread-safe.
 */
public final class AesGcm {
    private static final int NONCE_BYTES = 12;
    private static final int SALT_BYTES = 24;
    private static final int TAG_BITS = 128;

    private final int prefixBytes;
    private final UnaryOperator<byte[]> keyForPrefix;
    private final UnaryOperator<byte[]> nonceForPrefix;
    private final Consumer<byte[]> random;

    private AesGcm(
            int prefixBytes,
            UnaryOperator<byte[]> keyForPrefix,
            UnaryOperator<byte[]> nonceForPrefix,
            Consumer<byte[]> random) {
        this.prefixBytes = prefixBytes;
        this.keyForPrefix = keyForPrefix;
        this.nonceForPrefix = nonceForPrefix;
        this.random = random;
    }

    /** Creates an instance that uses a fixed key and a random nonce for each value. */
    public static AesGcm withRandomNonces(byte[] key, Consumer<byte[]> random) {
        return new AesGcm(NONCE_BYTES, nonce -> key, nonce -> nonce, random);
    }

    /** Creates an instance that derives each value's key from a random salt, which makes a constant nonce safe. */
    public static AesGcm withDerivedKeys(UnaryOperator<byte[]> keyForSalt, Consumer<byte[]> random) {
        return new AesGcm(SALT_BYTES, keyForSalt, salt -> new byte[NONCE_BYTES], random);
    }

    public String encrypt(byte[] plaintext, byte[] associatedData) {
        byte[] prefix = new byte[prefixBytes];
        random.accept(prefix);
        try {
            byte[] ciphertext =
                    newCipher(Cipher.ENCRYPT_MODE, prefix, associatedData).doFinal(plaintext);
            ByteBuffer value = ByteBuffer.allocate(prefixBytes + ciphertext.length)
                    .put(prefix)
                    .put(ciphertext);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(value.array());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES-GCM", e);
        }
    }

    /** Decrypts a value. Returns empty unless it was encrypted with the same key and associated data. */
    public Optional<byte[]> decrypt(String encoded, byte[] associatedData) {
        try {
            byte[] value = Base64.getUrlDecoder().decode(encoded);
            if (value.length < prefixBytes + TAG_BITS / Byte.SIZE) {
                return Optional.empty();
            }
            Cipher cipher = newCipher(Cipher.DECRYPT_MODE, Arrays.copyOf(value, prefixBytes), associatedData);
            return Optional.of(cipher.doFinal(value, prefixBytes, value.length - prefixBytes));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private Cipher newCipher(int mode, byte[] prefix, byte[] associatedData) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(keyForPrefix.apply(prefix), "AES"),
                new GCMParameterSpec(TAG_BITS, nonceForPrefix.apply(prefix)));
        cipher.updateAAD(associatedData);
        return cipher;
    }
}

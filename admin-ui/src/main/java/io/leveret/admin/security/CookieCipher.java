package io.leveret.admin.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Compresses and encrypts a string, bound to an owner, so that only an admin with the cluster secret can read or forge
 * it. Thread-safe.
 */
public final class CookieCipher {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final SecureRandom random = new SecureRandom();
    private final SecretKeySpec key;

    /** @param purpose a label from which, together with the secret, a separate key is derived */
    public CookieCipher(String purpose, String secret) {
        try {
            key = new SecretKeySpec(
                    MessageDigest.getInstance("SHA-256").digest(utf8("leveret " + purpose + "\n" + secret)), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    public String encrypt(String text, String owner) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        try (InputStream compressed = new DeflaterInputStream(new ByteArrayInputStream(utf8(text)))) {
            byte[] ciphertext = newCipher(Cipher.ENCRYPT_MODE, nonce, owner).doFinal(compressed.readAllBytes());
            ByteBuffer payload = ByteBuffer.allocate(NONCE_BYTES + ciphertext.length)
                    .put(nonce)
                    .put(ciphertext);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(payload.array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has AES-GCM", e);
        }
    }

    /** Decrypts a value. Returns empty unless it was encrypted with this key for this owner. */
    public Optional<String> decrypt(String ciphertext, String owner) {
        try {
            byte[] payload = Base64.getUrlDecoder().decode(ciphertext);
            if (payload.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
                return Optional.empty();
            }
            byte[] compressed = newCipher(Cipher.DECRYPT_MODE, payload, owner)
                    .doFinal(payload, NONCE_BYTES, payload.length - NONCE_BYTES);
            try (InputStream text = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
                return Optional.of(new String(text.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IllegalArgumentException | GeneralSecurityException | IOException e) {
            return Optional.empty();
        }
    }

    /** @param nonce an array that starts with the nonce */
    private Cipher newCipher(int mode, byte[] nonce, String owner) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(utf8(owner));
        return cipher;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

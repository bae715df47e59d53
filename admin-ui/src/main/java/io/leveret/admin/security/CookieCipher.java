package io.leveret.admin.security;

import io.leveret.model.Digests;
import io.leveret.model.server.AesGcm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** Compresses and encrypts strings with the cluster secret. {@code owner} is AES-GCM associated data. Thread-safe. */
public final class CookieCipher {
    private final AesGcm cipher;

    /** Derives a key from the secret and a {@code purpose} label, so that each use has its own key. */
    public CookieCipher(String purpose, String secret) {
        byte[] key = Digests.sha256().digest(utf8("leveret " + purpose + "\n" + secret));
        cipher = AesGcm.withRandomNonces(key, new SecureRandom()::nextBytes);
    }

    public String encrypt(String text, String owner) {

        try (InputStream compressed = new DeflaterInputStream(new ByteArrayInputStream(utf8(text)))) {
            return cipher.encrypt(compressed.readAllBytes(), utf8(owner));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Decrypts a value. Returns empty unless it was encrypted with this key for this owner. */
    public Optional<String> decrypt(String ciphertext, String owner) {
        return cipher.decrypt(ciphertext, utf8(owner)).flatMap(CookieCipher::inflate);
    }

    private static Optional<String> inflate(byte[] compressed) {
        try (InputStream text = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            return Optional.of(new String(text.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

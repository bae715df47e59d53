package io.leveret.node.tls;

import io.leveret.model.Causes;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.server.PemKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The paths of this node's certificates and keys.
 *
 * @param certificate a PEM file with the certificate chain, or a PKCS12 store with chain and key if {@code key} is null
 * @param key a PEM file with the private key
 * @param password the password of the private key or the store; null if there is none
 * @param authorities a PEM file with the CA certificates for verifying clients and nodes; null if none are verified
 */
public record TlsFiles(
        Path certificate,
        @Nullable Path key,
        @Nullable String password,
        @Nullable Path authorities) {

    /** Returns a digest of each file, for detecting changes. */
    List<String> digests() {
        return Stream.of(certificate, key, authorities)
                .filter(Objects::nonNull)
                .map(TlsFiles::digest)
                .toList();
    }

    private static String digest(Path file) {
        try {
            return ControlSignature.digest(Files.readAllBytes(file));
        } catch (IOException e) {
            return Causes.describe(e);
        }
    }

    /** The private key, or null if a PKCS12 store is used. */
    public @Nullable PemKey pemKey() {
        return key == null ? null : new PemKey(key.toUri().toString(), password);
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "TlsFiles[" + certificate + "]";
    }
}

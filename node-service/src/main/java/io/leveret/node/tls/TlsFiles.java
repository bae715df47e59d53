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
 * The files with this node's certificates and keys.
 *
 * @param certificate a PEM file with the certificate chain; a PKCS12 store with chain and key when {@code key} is null
 * @param key a PEM file with the private key
 * @param password of the private key, or of the store; null when it has none
 * @param authorities a PEM file with the authorities that sign the certificates of clients and nodes; null when none
 *     are verified
 */
public record TlsFiles(
        Path certificate,
        @Nullable Path key,
        @Nullable String password,
        @Nullable Path authorities) {

    /** A value for each file that changes with its content. */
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

    /** Null for a PKCS12 store. */
    public @Nullable PemKey pemKey() {
        return key == null ? null : new PemKey(key.toUri().toString(), password);
    }

    /** Leaves the password out. */
    @Override
    public String toString() {
        return "TlsFiles[" + certificate + "]";
    }
}

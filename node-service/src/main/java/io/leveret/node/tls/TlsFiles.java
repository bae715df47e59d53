package io.leveret.node.tls;

import io.leveret.model.server.PemKey;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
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

    /** The name of the SSL bundle with this node's certificate and key. */
    static final String KEY_BUNDLE = "leveret";

    /** The name of the SSL bundle with the authorities. */
    static final String AUTHORITIES_BUNDLE = "leveret-authorities";

    /** Certificate and key are two files: they are read again when neither has changed for this long. */
    private static final String QUIET_PERIOD = "2s";

    /**
     * The Spring Boot properties that make SSL bundles of these files. The bundles are reloaded when a file changes.
     */
    public Map<String, Object> bundles() {
        Map<String, Object> properties = new HashMap<>();
        properties.put("spring.ssl.bundle.watch.file.quiet-period", QUIET_PERIOD);
        if (key != null) {
            String bundle = "spring.ssl.bundle.pem." + KEY_BUNDLE;
            properties.put(bundle + ".reload-on-update", true);
            properties.put(bundle + ".keystore.certificate", certificate.toUri().toString());
            properties.put(bundle + ".keystore.private-key", key.toUri().toString());
            properties.put(bundle + ".keystore.verify-keys", true);
        } else {
            String bundle = "spring.ssl.bundle.jks." + KEY_BUNDLE;
            properties.put(bundle + ".reload-on-update", true);
            properties.put(bundle + ".keystore.location", certificate.toUri().toString());
            properties.put(bundle + ".keystore.type", "PKCS12");
            properties.put(bundle + ".keystore.password", password == null ? "" : password);
        }
        if (authorities != null) {
            String bundle = "spring.ssl.bundle.pem." + AUTHORITIES_BUNDLE;
            properties.put(bundle + ".reload-on-update", true);
            properties.put(
                    bundle + ".truststore.certificate", authorities.toUri().toString());
        }
        return properties;
    }

    /** Null for a PKCS12 store. The bundles need it as a resolver of their context. */
    public @Nullable PemKey pemKey() {
        return key == null ? null : new PemKey(key.toUri().toString(), password);
    }

    /** Leaves the password out. */
    @Override
    public String toString() {
        return "TlsFiles[" + certificate + "]";
    }
}

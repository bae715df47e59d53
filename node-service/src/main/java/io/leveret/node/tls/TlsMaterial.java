package io.leveret.node.tls;

import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * This node's certificates and keys, for AMQP and all inter-node ports. The returned objects may be cached: each new
 * connection uses the files that {@link TlsFileWatcher} loaded last. TLS uses the JDK engine, so it needs no native
 * library; netty-tcnative is the option if throughput matters. Thread-safe.
 */
public final class TlsMaterial {
    private volatile LoadedTlsFiles current;
    private final SSLContext context;
    private final X509ExtendedKeyManager keyManager =
            new ReloadableKeyManager(() -> current().keyManager());
    private final X509ExtendedTrustManager trustManager = new ReloadableTrustManager(
            () -> Objects.requireNonNull(current().trustManager(), "no CA certificates are configured"));

    TlsMaterial(LoadedTlsFiles initial) {
        current = initial;
        context = ReloadableContext.of(() -> current().context());
    }

    void replace(LoadedTlsFiles next) {
        current = next;
    }

    LoadedTlsFiles current() {
        return current;
    }

    public SSLContext context() {
        return context;
    }

    /** The key manager, for client libraries that do not accept a {@link #context}. */
    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    /** The trust manager, for TLS clients only. A server that used it would keep advertising the initial CAs. */
    public X509ExtendedTrustManager trustManager() {
        return trustManager;
    }

    /** The certificates whose expiry would make new connections fail. Reads no file. */
    public List<CertificateInUse> certificatesInUse() {
        return current.inUse();
    }

    /** The DER-encoded leaf certificates that this node may currently present. */
    public List<byte[]> certificates() {
        List<byte[]> encoded = new ArrayList<>();
        for (X509Certificate certificate : current.certificates()) {
            try {
                encoded.add(certificate.getEncoded());
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a certificate that was loaded cannot be encoded", e);
            }
        }
        return encoded;
    }
}

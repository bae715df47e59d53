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
 * The certificates and keys of this node, for AMQP and all inter-node ports. What its methods return may be kept, and uses
 * for each new connection what {@link TlsFileWatcher} has loaded last. Any thread.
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

    /** For clients that accept no {@link #context}. */
    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    /** For clients that accept no {@link #context}. A server would ask for certificates of the CAs that it saw at its start. */
    public X509ExtendedTrustManager trustManager() {
        return trustManager;
    }

    /** The certificates that this node may show now, in DER, without their chains. */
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

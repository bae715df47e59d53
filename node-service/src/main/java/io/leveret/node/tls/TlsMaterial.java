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
    private final X509ExtendedKeyManager keys =
            new ReloadableKeyManager(() -> current().keys());
    private final X509ExtendedTrustManager authorities = new ReloadableTrustManager(
            () -> Objects.requireNonNull(current().authorities(), "no CA certificates are configured"));

    TlsMaterial(LoadedTlsFiles first) {
        current = first;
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
    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /** For clients that accept no {@link #context}. A server would ask for certificates of the CAs that it saw at its start. */
    public X509ExtendedTrustManager authorities() {
        return authorities;
    }

    /** The certificates that this node may show now, in DER, without their chains. */
    public List<byte[]> certificates() {
        List<byte[]> all = new ArrayList<>();
        for (X509Certificate each : current.certificates()) {
            try {
                all.add(each.getEncoded());
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a certificate that was loaded cannot be encoded", e);
            }
        }
        return all;
    }
}

package io.leveret.model.control;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts only certificates that a node has authenticated with an HMAC of the cluster secret. A client therefore needs
 * no CA file, may reach a node at any address, and cannot mistake the holder of a client certificate for a node.
 * Thread-safe.
 */
final class VouchedTrustManager extends X509ExtendedTrustManager {
    private final Predicate<byte[]> isVouchedFor;

    private VouchedTrustManager(Predicate<byte[]> isVouchedFor) {
        this.isVouchedFor = isVouchedFor;
    }

    /** Creates a TLS context that trusts the DER-encoded certificates accepted by the predicate. */
    static SSLContext createContext(Predicate<byte[]> isVouchedFor) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new VouchedTrustManager(isVouchedFor)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        if (chain.length == 0 || !isVouchedFor.test(chain[0].getEncoded())) {
            throw new CertificateException("untrusted certificate: no node with the cluster secret has vouched for it");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("only for the client's end");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}

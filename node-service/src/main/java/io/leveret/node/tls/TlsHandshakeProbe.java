package io.leveret.node.tls;

import io.leveret.model.Causes;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/** One mutual TLS handshake with a port of another node, which tells why it fails. One thread, which it blocks. */
public final class TlsHandshakeProbe {
    /** With TLS 1.3 a client's handshake succeeds before the server has checked its certificate. */
    private static final String VERSION = "TLSv1.2";

    private final TlsMaterial tls;
    private final String self;
    private final String peer;
    private final String host;
    private @Nullable String distrust;
    private boolean isPeerTrusted;

    /** @param host the name or address that the peer's certificate must have */
    public TlsHandshakeProbe(TlsMaterial tls, String self, String peer, String host) {
        this.tls = tls;
        this.self = self;
        this.peer = peer;
        this.host = host;
    }

    /**
     * Closes the socket.
     *
     * @return what is wrong with a certificate; empty when both sides accept each other
     * @throws IOException when the peer shows no certificate, or stops responding
     */
    public Optional<String> run(Socket connected) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) context().getSocketFactory().createSocket(connected, host, connected.getPort(), true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            parameters.setApplicationProtocols(new String[] {"h2"});
            if (List.of(parameters.getProtocols()).contains(VERSION)) {
                parameters.setProtocols(new String[] {VERSION});
            }
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return Optional.empty();
        } catch (IOException e) {
            if (distrust == null && (!isPeerTrusted || e instanceof SocketTimeoutException)) {
                throw e;
            }
            return Optional.of(distrust == null ? whyRefused() : distrust);
        }
    }

    /** A new one, because a resumed session would check no certificate. */
    private SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {tls.keys()}, new TrustManager[] {new DiagnosingTrustManager()}, null);
            return context;
        } catch (GeneralSecurityException every) {
            throw new IllegalStateException("every Java platform has TLS", every);
        }
    }

    private final class DiagnosingTrustManager extends ReloadableTrustManager {
        DiagnosingTrustManager() {
            super(tls::authorities);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            try {
                super.checkServerTrusted(chain, authType, socket);
                isPeerTrusted = true;
            } catch (CertificateException e) {
                distrust = outOfDate(peer, List.of(chain)).orElseGet(() -> whyUntrusted(chain, authType));
                throw e;
            }
        }
    }

    private String whyUntrusted(X509Certificate[] chain, String authType) {
        try {
            // Without a socket this checks no host name.
            tls.authorities().checkServerTrusted(chain, authType);
            return "the TLS certificate of " + peer + " does not name the host " + host;
        } catch (CertificateException e) {
            String why = Causes.describe(NestedExceptionUtils.getMostSpecificCause(e));
            return untrusted(self, peer, chain[0]) + (why.contains("certification path") ? "" : ": " + why);
        }
    }

    private String whyRefused() {
        List<X509Certificate> own = tls.current().certificates();
        return outOfDate(self, own)
                .orElseGet(() -> own.isEmpty() ? self + " has no TLS certificate" : untrusted(peer, self, own.get(0)));
    }

    private static String untrusted(String checking, String owner, X509Certificate certificate) {
        return checking + " does not trust the TLS certificate of " + owner + ", issued by '"
                + certificate.getIssuerX500Principal() + "'";
    }

    private static Optional<String> outOfDate(String owner, List<X509Certificate> chain) {
        for (X509Certificate each : chain) {
            String named = "the TLS certificate '" + each.getSubjectX500Principal() + "' of " + owner;
            try {
                each.checkValidity();
            } catch (CertificateExpiredException e) {
                return Optional.of(named + " expired at " + each.getNotAfter().toInstant());
            } catch (CertificateNotYetValidException e) {
                return Optional.of(
                        named + " is not valid before " + each.getNotBefore().toInstant());
            }
        }
        return Optional.empty();
    }
}

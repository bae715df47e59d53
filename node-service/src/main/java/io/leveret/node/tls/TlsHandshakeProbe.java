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

/** Diagnoses the failure of a mutual TLS handshake with another node. Blocking, and not thread-safe. */
public final class TlsHandshakeProbe {
    /** Not TLS 1.3, in which a client's handshake succeeds before the server has checked its certificate. */
    private static final String PROBE_TLS_VERSION = "TLSv1.2";

    private final TlsMaterial tls;
    private final String self;
    private final String peer;
    private final String host;
    private @Nullable String trustError;
    private boolean isPeerTrusted;

    /** @param host the name or address that the peer's certificate must match */
    public TlsHandshakeProbe(TlsMaterial tls, String self, String peer, String host) {
        this.tls = tls;
        this.self = self;
        this.peer = peer;
        this.host = host;
    }

    /**
     * Performs the handshake, and closes the socket.
     *
     * @return a description of the certificate problem, or empty if both sides accept each other
     * @throws IOException if the peer presents no certificate, or stops responding
     */
    public Optional<String> run(Socket connectedSocket) throws IOException {
        try (SSLSocket socket = (SSLSocket) createContext()
                .getSocketFactory()
                .createSocket(connectedSocket, host, connectedSocket.getPort(), true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            parameters.setApplicationProtocols(new String[] {"h2"});
            if (List.of(parameters.getProtocols()).contains(PROBE_TLS_VERSION)) {
                parameters.setProtocols(new String[] {PROBE_TLS_VERSION});
            }
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return Optional.empty();
        } catch (IOException e) {
            if (trustError == null && (!isPeerTrusted || e instanceof SocketTimeoutException)) {
                throw e;
            }
            return Optional.of(trustError == null ? explainRejection() : trustError);
        }
    }

    /** Creates a new context each time, because a resumed session would skip the certificate checks. */
    private SSLContext createContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {tls.keyManager()}, new TrustManager[] {new DiagnosingTrustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    private final class DiagnosingTrustManager extends ReloadableTrustManager {
        DiagnosingTrustManager() {
            super(tls::trustManager);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            try {
                super.checkServerTrusted(chain, authType, socket);
                isPeerTrusted = true;
            } catch (CertificateException e) {
                trustError =
                        findValidityError(peer, List.of(chain)).orElseGet(() -> explainUntrustedPeer(chain, authType));
                throw e;
            }
        }
    }

    private String explainUntrustedPeer(X509Certificate[] chain, String authType) {
        try {
            // The overload without a socket does not verify the host name.
            tls.trustManager().checkServerTrusted(chain, authType);
            return "the TLS certificate of " + peer + " does not name the host " + host;
        } catch (CertificateException e) {
            String reason = Causes.describe(NestedExceptionUtils.getMostSpecificCause(e));
            return untrustedMessage(self, peer, chain[0])
                    + (reason.contains("certification path") ? "" : ": " + reason);
        }
    }

    private String explainRejection() {
        List<X509Certificate> localCertificates = tls.current().certificates();
        return findValidityError(self, localCertificates)
                .orElseGet(() -> localCertificates.isEmpty()
                        ? self + " has no TLS certificate"
                        : untrustedMessage(peer, self, localCertificates.get(0)));
    }

    private static String untrustedMessage(String verifyingNode, String owner, X509Certificate certificate) {
        return verifyingNode + " does not trust the TLS certificate of " + owner + ", issued by '"
                + certificate.getIssuerX500Principal() + "'";
    }

    private static Optional<String> findValidityError(String owner, List<X509Certificate> chain) {
        for (X509Certificate certificate : chain) {
            String description = "the TLS certificate '" + certificate.getSubjectX500Principal() + "' of " + owner;
            try {
                certificate.checkValidity();
            } catch (CertificateExpiredException e) {
                return Optional.of(
                        description + " expired at " + certificate.getNotAfter().toInstant());
            } catch (CertificateNotYetValidException e) {
                return Optional.of(description + " is not valid before "
                        + certificate.getNotBefore().toInstant());
            }
        }
        return Optional.empty();
    }
}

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
    /** The probe avoids TLS 1.3, where a client's handshake succeeds before the server has checked its certificate. */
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
     * Performs the handshake, and closes the socket. Returns the certificate problem, or empty if both sides accept
     * each other. Throws if the peer presents no certificate, or stops responding.
     */
    public Optional<String> run(Socket plain) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) createContext().getSocketFactory().createSocket(plain, host, plain.getPort(), true)) {
            SSLParameters params = socket.getSSLParameters();
            params.setEndpointIdentificationAlgorithm("HTTPS");
            params.setApplicationProtocols(new String[] {"h2"});
            if (List.of(params.getProtocols()).contains(PROBE_TLS_VERSION)) {
                params.setProtocols(new String[] {PROBE_TLS_VERSION});
            }
            socket.setSSLParameters(params);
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
                trustError = findValidityError(peer, List.of(chain)).orElseGet(() -> explainDistrust(chain, authType));
                throw e;
            }
        }
    }

    private String explainDistrust(X509Certificate[] chain, String authType) {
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
        List<X509Certificate> localCerts = tls.current().certificates();
        return findValidityError(self, localCerts)
                .orElseGet(() -> localCerts.isEmpty()
                        ? self + " has no TLS certificate"
                        : untrustedMessage(peer, self, localCerts.get(0)));
    }

    private static String untrustedMessage(String verifier, String owner, X509Certificate cert) {
        return verifier + " does not trust the TLS certificate of " + owner + ", issued by '"
                + cert.getIssuerX500Principal() + "'";
    }

    private static Optional<String> findValidityError(String owner, List<X509Certificate> chain) {
        for (X509Certificate cert : chain) {
            String subject = "the TLS certificate '" + cert.getSubjectX500Principal() + "' of " + owner;
            try {
                cert.checkValidity();
            } catch (CertificateExpiredException e) {
                return Optional.of(subject + " expired at " + cert.getNotAfter().toInstant());
            } catch (CertificateNotYetValidException e) {
                return Optional.of(
                        subject + " is not valid before " + cert.getNotBefore().toInstant());
            }
        }
        return Optional.empty();
    }
}

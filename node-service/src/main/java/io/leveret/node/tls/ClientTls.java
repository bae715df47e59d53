package io.leveret.node.tls;

import io.leveret.model.ServerTrust;
import io.leveret.model.server.PemFile;
import io.leveret.model.server.PemKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/**
 * TLS settings for an outgoing connection, parsed from URI query parameters with RabbitMQ's names. The files are read
 * for each connection, so this class must not be used on an event loop.
 *
 * @param authorities a PEM file with the trusted CA certificates; null for the JVM's default trust store
 * @param certificate a PEM file with the client certificate; null if there is none
 * @param serverName the name to send as SNI and to verify; null for the host name, or {@value #SNI_DISABLED} for none
 * @param depth the maximum number of intermediate certificates
 */
public record ClientTls(
        boolean isVerifying,
        @Nullable String authorities,
        @Nullable String certificate,
        @Nullable String key,
        @Nullable String keyPassword,
        @Nullable String serverName,
        int depth) {
    private static final String SNI_DISABLED = "disable";
    private static final String VERIFY_PEER = "verify_peer";
    private static final String VERIFY_NONE = "verify_none";
    private static final String DEFAULT_DEPTH = "10";

    /**
     * Parses the options. {@code verifyByDefault} applies if there is no {@code verify} or {@code cacertfile}.
     *
     * @throws IllegalArgumentException for an invalid value; the caller must prefix the message with the name of the
     *     setting
     */
    public static ClientTls of(Map<String, String> options, boolean verifyByDefault) {
        String authorities = options.get("cacertfile");
        String verify =
                options.getOrDefault("verify", verifyByDefault || authorities != null ? VERIFY_PEER : VERIFY_NONE);
        if (!verify.equals(VERIFY_PEER) && !verify.equals(VERIFY_NONE)) {
            throw new IllegalArgumentException("has an unknown value for verify; use verify_peer or verify_none");
        }
        String depth = options.getOrDefault("depth", DEFAULT_DEPTH);
        if (!depth.matches("[0-9]{1,3}")) {
            throw new IllegalArgumentException("has a depth that is not a number of certificates");
        }
        String certificate = options.get("certfile");
        return new ClientTls(
                verify.equals(VERIFY_PEER),
                authorities,
                certificate,
                options.containsKey("keyfile") ? options.get("keyfile") : certificate,
                options.get("password"),
                options.get("server_name_indication"),
                Integer.parseInt(depth));
    }

    /** Performs the handshake on a connected socket. */
    public SSLSocket connect(Socket plain, String host, int port) throws IOException {
        return handshake(wrapSocket(plain, host, port));
    }

    private SSLSocket handshake(SSLSocket socket) throws IOException {
        socket.startHandshake();
        checkDepth(socket.getSession());
        return socket;
    }

    /** A socket factory for a library that performs the handshake itself. Call {@link #checkDepth} afterwards. */
    public SSLSocketFactory socketFactory(List<String> versions) {
        return new LayeredSocketFactory((plain, host, port) -> wrapSocket(plain, host, port, versions));
    }

    /** The name that the host's certificate must match, or null if names are not verified. */
    public @Nullable String verifiedName(String host) {
        return !isVerifying || SNI_DISABLED.equals(serverName) ? null : serverName == null ? host : serverName;
    }

    private SSLSocket wrapSocket(Socket plain, String host, int port, List<String> versions) throws IOException {
        SSLSocket socket = wrapSocket(plain, host, port);
        socket.setEnabledProtocols(versions.toArray(String[]::new));
        return socket;
    }

    private SSLSocket wrapSocket(Socket plain, String host, int port) throws IOException {
        boolean usesServerName = !SNI_DISABLED.equals(serverName);
        String name = usesServerName && serverName != null ? serverName : host;
        SSLSocket socket = (SSLSocket) createContext().getSocketFactory().createSocket(plain, name, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        if (!usesServerName) {
            parameters.setServerNames(List.of());
        } else if (serverName != null) {
            parameters.setServerNames(List.of(serverName(serverName)));
        }
        parameters.setEndpointIdentificationAlgorithm(isVerifying && usesServerName ? "HTTPS" : null);
        socket.setSSLParameters(parameters);
        return socket;
    }

    public void checkDepth(SSLSession session) throws SSLException {
        if (isVerifying && countIntermediates(session.getPeerCertificates()) > depth) {
            throw new SSLException("the certificate chain is longer than depth=" + depth + " allows");
        }
    }

    private static SNIHostName serverName(String name) throws SSLException {
        try {
            return new SNIHostName(name);
        } catch (IllegalArgumentException e) {
            throw new SSLException("server_name_indication is not a host name", e);
        }
    }

    private static long countIntermediates(Certificate[] chain) {
        return Arrays.stream(chain)
                .skip(1)
                .map(X509Certificate.class::cast)
                .filter(certificate ->
                        !certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
                .count();
    }

    public void applyTo(HttpsURLConnection request) {
        requestConfigurer(TlsProtocols.VERSIONS).accept(request);
    }

    /** Returns a reusable equivalent of {@link #applyTo}. Requests that use it share keep-alive connections. */
    public Consumer<HttpsURLConnection> requestConfigurer(List<String> versions) {
        LayeredSocketFactory socketFactory =
                new LayeredSocketFactory((plain, host, port) -> handshake(wrapSocket(plain, host, port, versions)));
        return request -> {
            request.setSSLSocketFactory(socketFactory);
            // The handshake has already verified the host name, if required.
            request.setHostnameVerifier((host, session) -> true);
        };
    }

    /** Creates a context from the files. The context itself does not verify host names or chain depth. */
    public SSLContext createContext() throws SSLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    loadKeyManagers(),
                    new TrustManager[] {isVerifying ? loadTrustManager() : new InsecureTrustManager()},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new SSLException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private KeyManager @Nullable [] loadKeyManagers() throws GeneralSecurityException, SSLException {
        if (certificate == null || key == null) {
            return null;
        }
        try {
            PemSslStore store = PemSslStore.load(PemSslStoreDetails.forCertificate(PemFile.read(Path.of(certificate)))
                    .withPrivateKey(new PemKey(Path.of(key).toUri().toString(), keyPassword).read()));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(new PemSslStoreBundle(store, null).getKeyStore(), new char[0]);
            return factory.getKeyManagers();
        } catch (IllegalStateException | IllegalArgumentException | IOException | UncheckedIOException e) {
            throw new SSLException(
                    "certfile " + certificate + " or keyfile " + key + " cannot be read. They must be PEM files on this"
                            + " node, and an encrypted key needs its password",
                    e);
        }
    }

    private TrustManager loadTrustManager() throws GeneralSecurityException, SSLException {
        try {
            return ServerTrust.ofCas(authorities == null ? null : PemFile.readCertificates(Path.of(authorities)));
        } catch (IOException | InvalidPathException e) {
            throw new SSLException("cacertfile " + authorities + " cannot be read on this node", e);
        }
    }

    /** Omits the password, because this text may be logged. */
    @Override
    public String toString() {
        return "ClientTls[verifying=" + isVerifying + "]";
    }
}

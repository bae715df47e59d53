package io.leveret.node.broker.auth.ldap;

import com.unboundid.ldap.sdk.ExtendedResult;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import io.leveret.model.Causes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** Opens LDAP connections, with TLS if it is configured. Blocking. Thread-safe. */
final class Connector {
    /** Maximum size of an LDAP message, large enough for an entry that lists ten thousand groups. */
    private static final int MAX_MESSAGE_BYTES = 2 << 20;

    private final ServerSettings settings;
    private final int timeoutMillis;
    private final AddressSelector selector = new AddressSelector();

    Connector(ServerSettings settings) {
        this.settings = settings;
        this.timeoutMillis = Math.toIntExact(settings.timeout().toMillis());
    }

    /** @throws ServerFailedException if the connection fails or the server's certificate is rejected */
    Connection open(ServerSettings.Endpoint endpoint) {
        String host = endpoint.host();
        int port = endpoint.port();
        Socket rawSocket;
        try {
            rawSocket = connect(selector.candidates(List.of(InetAddress.getAllByName(host))), port);
        } catch (IOException e) {
            throw new ServerFailedException(Causes.describe(e), false);
        }
        ServerSettings.Tls tls = settings.tls();
        LDAPConnection ldap = new LDAPConnection(options());
        Connection connection = new Connection(ldap, rawSocket, settings.timeout());
        try {
            rawSocket.setSoTimeout(timeoutMillis);
            ldap.setSocketFactory(new ConnectedSocketFactory(
                    tls == null || tls.isStartTls()
                            ? rawSocket
                            : tls.client().socketFactory(tls.versions()).createSocket(rawSocket, host, port, true)));
            ldap.connect(host, rawSocket.getInetAddress(), port, timeoutMillis);
            if (tls != null) {
                establishTls(ldap, host, tls);
            }
            return connection;
        } catch (IOException | LDAPException e) {
            markFailed(connection.address());
            connection.close();
            throw connection.toServerFailure(e);
        }
    }

    /** Records a failure, so that new connections prefer the host's other addresses. */
    void markFailed(InetAddress address) {
        selector.markFailed(address);
    }

    private Socket connect(List<InetAddress> addresses, int port) throws IOException {
        for (int i = 0; ; i++) {
            Socket socket = new Socket();
            try {
                socket.connect(
                        new InetSocketAddress(addresses.get(i), port), Math.max(1, timeoutMillis / addresses.size()));
                return socket;
            } catch (IOException e) {
                socket.close();
                markFailed(addresses.get(i));
                if (i == addresses.size() - 1) {
                    throw e;
                }
            }
        }
    }

    private LDAPConnectionOptions options() {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        // With one request at a time, no reader thread is needed.
        options.setUseSynchronousMode(true);
        // Following a referral would send the password to a server that is not configured.
        options.setFollowReferrals(false);
        options.setConnectTimeoutMillis(timeoutMillis);
        options.setResponseTimeoutMillis(timeoutMillis);
        options.setMaxMessageSize(MAX_MESSAGE_BYTES);
        options.setUseLinger(false, 0);
        return options;
    }

    private static void establishTls(LDAPConnection ldap, String host, ServerSettings.Tls tls)
            throws IOException, LDAPException {
        if (tls.isStartTls()) {
            ExtendedResult result = ldap.processExtendedOperation(
                    new StartTLSExtendedRequest(tls.client().socketFactory(tls.versions())));
            if (!result.getResultCode().equals(ResultCode.SUCCESS)) {
                throw new LDAPException(result);
            }
        }
        SSLSession session = ldap.getSSLSession();
        if (session == null || session.getProtocol().equals("NONE")) {
            throw new SSLException("the TLS handshake did not complete");
        }
        tls.client().checkDepth(session);
        String name = tls.client().verifiedName(host);
        if (name != null && !tls.allowsWildcards() && matchesOnlyByWildcard(session, name)) {
            throw new SSLException("its certificate matches " + name
                    + " only by a wildcard. Set auth_ldap.ssl_options.hostname_verification = wildcard");
        }
    }

    /**
     * Returns whether the certificate matches the host name only through a wildcard. Java always accepts such a match,
     * whereas RabbitMQ accepts a wildcard in a subject alternative name only if configured to.
     */
    private static boolean matchesOnlyByWildcard(SSLSession session, String name) throws SSLException {
        Collection<List<?>> altNames;
        try {
            altNames = ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
        } catch (CertificateParsingException e) {
            throw new SSLException(e);
        }
        List<String> names = Objects.requireNonNullElse(altNames, List.<List<?>>of()).stream()
                .map(altName -> String.valueOf(altName.get(1)))
                .toList();
        return names.stream().anyMatch(altName -> altName.contains("*"))
                && names.stream().noneMatch(name::equalsIgnoreCase);
    }

    /** Supplies the LDAP library with an already connected socket. */
    private static final class ConnectedSocketFactory extends SocketFactory {
        private final Socket socket;

        ConnectedSocketFactory(Socket socket) {
            this.socket = socket;
        }

        @Override
        public Socket createSocket(String host, int port) {
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            return socket;
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            return socket;
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            return socket;
        }
    }
}

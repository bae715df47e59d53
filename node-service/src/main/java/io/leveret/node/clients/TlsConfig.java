package io.leveret.node.clients;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The settings of a protocol's listeners with TLS.
 *
 * @param addresses where to listen; port 0 takes a free one
 * @param contextSupplier returns the SSL context for a new connection, so that reloaded certificates are used from then on.
 *     Called by any thread; must not block
 * @param handshakeExecutor runs the computations of handshakes, which take too long for an event loop; rejects tasks when it
 *     has too many
 */
public record TlsConfig(
        List<InetSocketAddress> addresses,
        Supplier<SSLContext> contextSupplier,
        ClientCertificates clientCertificates,
        UserNameSource userNameSource,
        List<String> versions,
        Executor handshakeExecutor) {

    /** Whether clients are asked for a certificate. A certificate must be signed by a configured authority. */
    public enum ClientCertificates {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /** The part of a client's certificate that is the user name in a login by EXTERNAL. */
    public enum UserNameSource {
        DISTINGUISHED_NAME,
        COMMON_NAME
    }
}

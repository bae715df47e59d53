package io.leveret.node.clients;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Settings of a protocol's TLS listeners.
 *
 * @param addresses the addresses to listen on; port 0 selects a free port
 * @param contextSupplier supplies the SSL context for each new connection, so that reloaded certificates take effect.
 *     May be called from any thread, and must not block.
 * @param handshakeExecutor runs the handshake computations, which are too slow for an event loop; rejects tasks when
 *     overloaded
 */
public record TlsConfig(
        List<InetSocketAddress> addresses,
        Supplier<SSLContext> contextSupplier,
        ClientCertificates clientCertificates,
        UserNameSource userNameSource,
        List<String> versions,
        Executor handshakeExecutor) {

    /** Whether a client certificate is requested or required. It must be signed by a configured authority. */
    public enum ClientCertificates {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /** The certificate field that provides the user name for an EXTERNAL login. */
    public enum UserNameSource {
        DISTINGUISHED_NAME,
        COMMON_NAME
    }
}

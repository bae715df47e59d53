package io.leveret.node.control.ports;

import io.leveret.model.Causes;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.PeerHosts;
import io.leveret.node.tls.TlsHandshakeProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The result of a test connection to a port. {@code reason} is empty unless {@code kind} is {@code FAILED}. */
record PortProbe(Kind kind, String reason) {
    private static final int TIMEOUT_MILLIS = 2_000;

    static final PortProbe TIMED_OUT = failed("connection timed out");

    enum Kind {
        OPEN,
        REFUSED,
        /** The port accepts connections, but presents no certificate in a TLS handshake. */
        NO_TLS,
        FAILED
    }

    private static PortProbe failed(String reason) {
        return new PortProbe(Kind.FAILED, reason);
    }

    /** Probes a port on a new thread, so that a hung port delays no other probe. Skips TLS if handshake is null. */
    static CompletableFuture<PortProbe> start(String host, int port, @Nullable TlsHandshakeProbe handshake) {
        CompletableFuture<PortProbe> result = new CompletableFuture<>();
        try (BlockingThread thread = new BlockingThread("port-probe", result::completeExceptionally)) {
            thread.execute(() -> result.complete(connect(PeerHosts.resolve(host, port), handshake)));
        }
        return result;
    }

    private static PortProbe connect(InetSocketAddress address, @Nullable TlsHandshakeProbe handshake) {
        if (address.isUnresolved()) {
            return failed("cannot resolve the host name");
        }
        try (Socket socket = new Socket()) {
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return handshake == null ? new PortProbe(Kind.OPEN, "") : probeTls(socket, handshake);
        } catch (SocketTimeoutException e) {
            return TIMED_OUT;
        } catch (IOException e) {
            String reason = Causes.describe(e).toLowerCase(Locale.ROOT);
            return reason.startsWith("connection refused") ? new PortProbe(Kind.REFUSED, "") : failed(reason);
        }
    }

    private static PortProbe probeTls(Socket socket, TlsHandshakeProbe handshake) {
        try {
            return handshake.run(socket).map(PortProbe::failed).orElse(new PortProbe(Kind.OPEN, ""));
        } catch (SocketTimeoutException e) {
            return failed("the TLS handshake timed out");
        } catch (IOException e) {
            return new PortProbe(Kind.NO_TLS, "");
        }
    }
}

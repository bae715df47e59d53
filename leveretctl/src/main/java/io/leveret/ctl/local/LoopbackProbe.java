package io.leveret.ctl.local;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;

/** Probes ports on the loopback address. Thread-safe. */
final class LoopbackProbe {
    private static final int TIMEOUT_MILLIS = 3_000;

    private LoopbackProbe() {}

    static boolean isOpen(int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    static boolean isReady(int port) {
        return readinessStatus(port) == HttpURLConnection.HTTP_OK;
    }

    /** Like {@link #isReady}, but tolerates a server that rejects the request because it uses TLS or a path prefix. */
    static boolean isResponding(int port) {
        int status = readinessStatus(port);
        return status > 0 && status != HttpURLConnection.HTTP_UNAVAILABLE;
    }

    /** Returns the HTTP status of the readiness check, or 0 if there is no response. */
    private static int readinessStatus(int port) {
        try {
            URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/health/readiness");
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return 0;
        }
    }
}

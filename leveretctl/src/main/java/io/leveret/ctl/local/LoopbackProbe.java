package io.leveret.ctl.local;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;

/** Asks a port of the loopback address what is behind it. Any thread. */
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

    /** As {@link #isReady}, for a server that may have TLS or a path prefix, and then refuses the request. */
    static boolean isResponding(int port) {
        int status = readinessStatus(port);
        return status > 0 && status != HttpURLConnection.HTTP_UNAVAILABLE;
    }

    /** @return the status of the health check, or 0 without an answer */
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

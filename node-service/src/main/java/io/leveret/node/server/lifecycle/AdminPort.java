package io.leveret.node.server.lifecycle;

import io.leveret.model.Values;
import io.leveret.node.runtime.Pause;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Map;

/** Probes the port of the management UI that shares this node's container, to detect its start. Thread-safe. */
public final class AdminPort {
    private static final int POLL_MILLIS = 200;

    private final InetSocketAddress address;

    /** @throws IllegalArgumentException if the port is invalid */
    public AdminPort(Map<String, String> settings) {
        String host = settings.getOrDefault("LEVERET_ADMIN_BIND", "");
        String port = settings.getOrDefault("LEVERET_ADMIN_PORT", "");
        address =
                new InetSocketAddress(host.isEmpty() ? "127.0.0.1" : host, port.isEmpty() ? 15672 : Values.port(port));
    }

    /** Waits for the port to open. Returns false after roughly the given timeout. */
    public boolean awaitOpen(int timeoutSeconds) throws InterruptedException {
        for (int waitedMillis = 0; !isOpen(); waitedMillis += POLL_MILLIS) {
            if (waitedMillis >= timeoutSeconds * 1000) {
                return false;
            }
            Pause.sleepMillis(POLL_MILLIS);
        }
        return true;
    }

    private boolean isOpen() {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, POLL_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

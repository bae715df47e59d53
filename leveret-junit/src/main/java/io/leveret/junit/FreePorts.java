package io.leveret.junit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free ports on the loopback interface. Thread-safe. */
final class FreePorts {
    /** Start of the range. It is below the ephemeral ports, so no outgoing connection takes a killed node's port. */
    private static final int FIRST_PORT = 26_000;

    private static final int PORT_COUNT = 6_000;

    /** Offset of the last port tried. Starts at random to avoid other JVMs, and wraps around to delay reuse. */
    private static int lastOffset = ThreadLocalRandom.current().nextInt(PORT_COUNT);

    private FreePorts() {}

    static synchronized int next() {
        for (int attempt = 0; attempt < PORT_COUNT; attempt++) {
            lastOffset = (lastOffset + 1) % PORT_COUNT;
            if (isFree(FIRST_PORT + lastOffset)) {
                return FIRST_PORT + lastOffset;
            }
        }
        throw new IllegalStateException("no free port from " + FIRST_PORT + " to " + (FIRST_PORT + PORT_COUNT));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}

package io.leveret.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that need a fixed port before they start. They are below the range that operating systems use for
 * outgoing connections, so no other connection takes one before the server starts, or while it is stopped. Each
 * process claims a range by listening on its first port, so no other fork or build takes one either. Any thread.
 */
public final class FreePorts implements AutoCloseable {
    /** Below the ports of the system tests and of the management UI. */
    private static final int FROM = 8_100;

    private static final int UNTIL = 15_600;
    static final int PER_RANGE = 750;
    private static final FreePorts OWN = new FreePorts();

    private final ServerSocket claim = claimRange();
    private int given;

    FreePorts() {}

    /** Returns different ports of the loopback address on which no server listens. */
    public static List<Integer> choose(int count) {
        return OWN.next(count);
    }

    synchronized List<Integer> next(int count) {
        List<Integer> chosen = new ArrayList<>();
        for (int tries = 1; chosen.size() < count; tries++) {
            if (tries == PER_RANGE) {
                throw new IllegalStateException("too few ports after " + claim.getLocalPort() + " are free");
            }
            int port = claim.getLocalPort() + 1 + given++ % (PER_RANGE - 1);
            if (isFree(port)) {
                chosen.add(port);
            }
        }
        return chosen;
    }

    @Override
    public void close() throws IOException {
        claim.close();
    }

    private static ServerSocket claimRange() {
        IOException last = null;
        for (int first = FROM; first < UNTIL; first += PER_RANGE) {
            try {
                return listen(first);
            } catch (IOException claimed) {
                last = claimed;
            }
        }
        throw new IllegalStateException("other processes have all port ranges from " + FROM + " to " + UNTIL, last);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}

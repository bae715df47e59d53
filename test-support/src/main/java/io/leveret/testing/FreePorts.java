package io.leveret.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that need a fixed port before they start. They are below the ephemeral range, so no outgoing connection
 * takes one while its server is stopped. A process claims ranges by listening on their first ports, so no other fork or build
 * takes one either. Any thread.
 */
public final class FreePorts implements AutoCloseable {
    static final int PER_RANGE = 250;
    private static final int FROM = 8_250;
    /** Below the default inter-node ports, and those of the JUnit extension. */
    private static final int UNTIL = 25_000;
    /** This range has the default ports of the management UI and of the metrics. */
    private static final int RESERVED = 15_500;
    /** After these, ports are reused. A run of all system tests, in which killed nodes keep their ports, needs fewer. */
    private static final int RANGES_MAX = 10;

    private static final FreePorts OWN = new FreePorts();

    private final List<ServerSocket> claims = new ArrayList<>();
    private int position;

    FreePorts() {}

    /** Returns different ports of the loopback address on which no server listens. */
    public static List<Integer> choose(int count) {
        return OWN.next(count);
    }

    synchronized List<Integer> next(int count) {
        List<Integer> chosen = new ArrayList<>();
        for (int tries = 0; chosen.size() < count; tries++) {
            if (tries == RANGES_MAX * PER_RANGE) {
                throw new IllegalStateException("fewer than " + count + " of the claimed ports are free");
            }
            if (position / PER_RANGE == claims.size()) {
                claims.add(claimRange());
            }
            int port = claims.get(position / PER_RANGE).getLocalPort() + position % PER_RANGE;
            position = (position + 1) % (RANGES_MAX * PER_RANGE);
            if (isFree(port)) {
                chosen.add(port);
            }
        }
        return chosen;
    }

    @Override
    public synchronized void close() throws IOException {
        for (ServerSocket claim : claims) {
            claim.close();
        }
    }

    private static ServerSocket claimRange() {
        IOException last = null;
        for (int first = FROM; first < UNTIL; first += PER_RANGE) {
            try {
                if (first != RESERVED) {
                    return listen(first);
                }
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

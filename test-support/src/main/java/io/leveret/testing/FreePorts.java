package io.leveret.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Allocates ports for servers that need a fixed port before they start. The ports are below the ephemeral range, so no
 * outgoing connection can take one while its server is stopped. A process claims a range by listening on its first
 * port, which keeps other forks and builds out of it. Thread-safe.
 */
public final class FreePorts implements AutoCloseable {
    static final int PORTS_PER_RANGE = 250;
    private static final int FIRST_PORT = 8_250;
    /** Upper end of the port range. Stays below the default inter-node ports and those of the JUnit extension. */
    private static final int PORT_LIMIT = 25_000;
    /** Skipped, because this range contains the default ports of the management UI and the metrics. */
    private static final int RESERVED_RANGE_START = 15_500;
    /** A process claims at most this many port ranges, and then reuses ports. A full system test run needs fewer. */
    private static final int MAX_RANGES = 10;

    private static final FreePorts INSTANCE = new FreePorts();

    private final List<ServerSocket> claims = new ArrayList<>();
    private int position;

    FreePorts() {}

    /** Returns distinct loopback ports on which no server is listening. */
    public static List<Integer> choose(int count) {
        return INSTANCE.next(count);
    }

    synchronized List<Integer> next(int count) {
        List<Integer> chosen = new ArrayList<>();
        for (int attempts = 0; chosen.size() < count; attempts++) {
            if (attempts == MAX_RANGES * PORTS_PER_RANGE) {
                throw new IllegalStateException("fewer than " + count + " of the claimed ports are free");
            }
            if (position / PORTS_PER_RANGE == claims.size()) {
                claims.add(claimRange());
            }
            int port = claims.get(position / PORTS_PER_RANGE).getLocalPort() + position % PORTS_PER_RANGE;
            position = (position + 1) % (MAX_RANGES * PORTS_PER_RANGE);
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
        IOException lastFailure = null;
        for (int firstPort = FIRST_PORT; firstPort < PORT_LIMIT; firstPort += PORTS_PER_RANGE) {
            try {
                if (firstPort != RESERVED_RANGE_START) {
                    return listen(firstPort);
                }
            } catch (IOException e) {
                lastFailure = e;
            }
        }
        throw new IllegalStateException(
                "other processes have all port ranges from " + FIRST_PORT + " to " + PORT_LIMIT, lastFailure);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}

package io.leveret.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Reserves loopback ports for one cluster. A node's ports look free while it is starting or killed, so the cluster
 * claims each block of ports by listening on the first, which keeps clusters in other JVMs out. Not thread-safe.
 */
final class FreePorts implements AutoCloseable {
    static final int PORT_COUNT = 6_000;

    /** Start of the range. It is below the ephemeral ports, so no outgoing connection takes a killed node's port. */
    private static final int FIRST_PORT = 26_000;

    private static final int BLOCK_SIZE = 20;
    private static final int BLOCK_COUNT = PORT_COUNT / BLOCK_SIZE;

    /** Starts at random and wraps around to delay reuse, because clients of a stopped cluster may still reconnect. */
    private static final AtomicInteger NEXT_BLOCK =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(BLOCK_COUNT));

    private final List<ServerSocket> claims = new ArrayList<>();
    private final Queue<Integer> available = new ArrayDeque<>();

    /** Returns a port that stays reserved until {@link #close}. */
    int next() {
        for (int attempt = 0; available.isEmpty(); attempt++) {
            if (attempt == BLOCK_COUNT) {
                throw new IllegalStateException("no free port from " + FIRST_PORT + " to " + (FIRST_PORT + PORT_COUNT));
            }
            tryClaim(FIRST_PORT + BLOCK_SIZE * Math.floorMod(NEXT_BLOCK.getAndIncrement(), BLOCK_COUNT));
        }
        return available.remove();
    }

    @Override
    public void close() {
        try {
            for (ServerSocket claim : claims) {
                claim.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void tryClaim(int firstPort) {
        try {
            claims.add(listen(firstPort));
        } catch (IOException e) {
            return;
        }
        IntStream.range(firstPort + 1, firstPort + BLOCK_SIZE)
                .filter(FreePorts::isFree)
                .forEach(available::add);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName(Node.HOST));
    }
}

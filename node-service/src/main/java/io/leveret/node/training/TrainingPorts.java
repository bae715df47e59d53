package io.leveret.node.training;

import io.leveret.node.runtime.CloseStack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves a block of loopback ports by listening on the first, which keeps other processes out until the nodes have
 * bound the rest. The blocks must match those of {@code FreePorts} in leveret-junit, which can have no dependencies.
 */
public final class TrainingPorts {
    public static final String HOST = "127.0.0.1";

    /** Below the ephemeral ports, which a connection between the nodes could take before its listener binds it. */
    private static final int FIRST_PORT = 26_000;

    private static final int BLOCK_SIZE = 20;
    private static final int BLOCK_COUNT = 300;

    private TrainingPorts() {}

    /** Returns the 19 usable ports of a block, which stays reserved until {@code resources} is closed. */
    public static List<Integer> reserve(int seed, CloseStack resources) throws IOException {
        IOException lastFailure = null;
        for (long attempt = 0; attempt < BLOCK_COUNT; attempt++) {
            try {
                return claim(FIRST_PORT + BLOCK_SIZE * Math.floorMod(seed + attempt, BLOCK_COUNT), resources);
            } catch (IOException e) {
                lastFailure = e;
            }
        }
        throw new IOException(
                "no free block of ports from " + FIRST_PORT + " to " + (FIRST_PORT + BLOCK_SIZE * BLOCK_COUNT),
                lastFailure);
    }

    private static List<Integer> claim(int firstPort, CloseStack resources) throws IOException {
        resources.add(listen(firstPort));
        List<Integer> ports =
                IntStream.range(firstPort + 1, firstPort + BLOCK_SIZE).boxed().toList();
        for (int port : ports) {
            listen(port).close();
        }
        return ports;
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName(HOST));
    }
}

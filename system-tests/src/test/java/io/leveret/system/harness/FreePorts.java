package io.leveret.system.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Free ports of this machine. */
public final class FreePorts {
    /** The range lies between the default ports of Leveret, which {@code bin/leveret} takes. */
    private static final int PORTS_FROM = 16_000;

    private static final int PORTS_UNTIL = 25_000;
    /** The port of a killed node is free, but its test still needs it. */
    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    /**
     * Finds free ports below the range that the kernel uses for outgoing connections, so that a killed node can use its
     * ports again.
     */
    public static int[] find(int count) {
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(PORTS_FROM, PORTS_UNTIL);
            if (GIVEN.add(port) && isFree(port)) {
                ports.add(port);
            }
        }
        return ports.stream().mapToInt(Integer::intValue).toArray();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}

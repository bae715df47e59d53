package io.leveret.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers that need a fixed port before they start. They are below the range that operating systems use for
 * outgoing connections, so no other connection takes one before the server starts, or while it is stopped. Each
 * fork of Surefire counts through a range of its own, so no other test takes one either.
 */
public final class FreePorts {
    private static final int PER_FORK = 4_000;
    private static final int FIRST = 15_000 + Integer.getInteger("fork", 0) % 4 * PER_FORK;
    private static final int TRIES_MAX = 1_000;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PER_FORK));

    private FreePorts() {}

    /** Returns different ports of the loopback address on which no server listens. */
    public static List<Integer> choose(int count) {
        List<Integer> chosen = new ArrayList<>();
        for (int tries = 0; chosen.size() < count; tries++) {
            int port = FIRST + NEXT.getAndIncrement() % PER_FORK;
            if (isFree(port)) {
                chosen.add(port);
            } else if (tries > TRIES_MAX) {
                throw new IllegalStateException("no free ports");
            }
        }
        return chosen;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}

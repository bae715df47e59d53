package io.leveret.junit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free ports of the loopback address. Any thread. */
final class FreePorts {
    /** Below the range for outgoing connections, one of which could take the port of a killed node. */
    private static final int FROM = 26_000;

    private static final int COUNT = 6_000;

    /** Other JVMs on this machine begin elsewhere. This one returns to a port only after all others. */
    private static int last = ThreadLocalRandom.current().nextInt(COUNT);

    private FreePorts() {}

    static synchronized int next() {
        for (int tried = 0; tried < COUNT; tried++) {
            last = (last + 1) % COUNT;
            if (isFree(FROM + last)) {
                return FROM + last;
            }
        }
        throw new IllegalStateException("no free port from " + FROM + " to " + (FROM + COUNT));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}

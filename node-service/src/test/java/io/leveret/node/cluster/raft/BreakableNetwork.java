package io.leveret.node.cluster.raft;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Carries connections from 127.0.0.2 to the same ports of 127.0.0.1. After a partition the connections that existed
 * before it are as useless as those of TCP: they stay open and carry nothing.
 */
final class BreakableNetwork implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 << 10;

    static final String ADDRESS = "127.0.0.2";

    private final List<ServerSocket> doors = new ArrayList<>();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicInteger partitions = new AtomicInteger();

    BreakableNetwork(List<Integer> ports) throws IOException {
        for (int port : ports) {
            ServerSocket door = new ServerSocket(port, 0, InetAddress.getByName(ADDRESS));
            doors.add(door);
            inBackground(() -> accept(door));
        }
    }

    /** A partition between all nodes begins and ends. */
    void breakAll() {
        partitions.incrementAndGet();
    }

    private void accept(ServerSocket door) throws IOException {
        while (true) {
            Socket from = door.accept();
            Socket to = new Socket();
            sockets.add(from);
            sockets.add(to);
            try {
                to.connect(new InetSocketAddress("127.0.0.1", door.getLocalPort()));
            } catch (IOException e) {
                from.close();
                continue;
            }
            int made = partitions.get();
            inBackground(() -> carry(from, to, made));
            inBackground(() -> carry(to, from, made));
        }
    }

    private void carry(Socket from, Socket to, int made) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                if (made == partitions.get()) {
                    out.write(buffer, 0, count);
                }
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException e) {
                // The socket was closed, by one of its ends or at the end of the test.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket each : doors) {
            each.close();
        }
        for (Socket each : sockets) {
            each.close();
        }
    }
}

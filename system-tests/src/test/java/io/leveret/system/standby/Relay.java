package io.leveret.system.standby;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** The network between two sites: it passes TCP connections on to some ports, and can be slow or fall silent. */
public final class Relay implements AutoCloseable {
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean isCut;
    private volatile int bytesPerSecond;

    public Relay(List<Integer> targets) throws IOException {
        for (int target : targets) {
            ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            threads.submit(() -> accept(listener, target));
        }
    }

    public List<Integer> ports() {
        return listeners.stream().map(ServerSocket::getLocalPort).toList();
    }

    /** How many bytes have passed, in both directions. */
    long bytes() {
        return bytes.get();
    }

    /** Limits each direction of each connection to this rate. 0 removes the limit. */
    public void throttle(int rate) {
        bytesPerSecond = rate;
    }

    /** Drops all bytes from now on, and tells nobody. */
    void cut() {
        isCut = true;
    }

    void mend() throws IOException {
        closeSockets();
        isCut = false;
    }

    private Void accept(ServerSocket listener, int target) throws IOException {
        while (true) {
            Socket near = listener.accept();
            threads.submit(() -> {
                try (near;
                        Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
                    threads.submit(() -> pass(far, near));
                    return pass(near, far);
                }
            });
        }
    }

    private Void pass(Socket from, Socket to) throws IOException {
        sockets.add(from);
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[1 << 16];
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                if (!isCut) {
                    to.getOutputStream().write(buffer, 0, count);
                    bytes.addAndGet(count);
                }
                int rate = bytesPerSecond;
                if (rate > 0) {
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / rate);
                }
            }
            return null;
        } finally {
            sockets.remove(from);
        }
    }

    private void closeSockets() throws IOException {
        for (Socket each : sockets) {
            each.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket each : listeners) {
            each.close();
        }
        closeSockets();
        threads.shutdownNow();
    }
}

package io.leveret.system.devices;

import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.net.Socket;
import java.time.LocalTime;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.core.ThrowingRunnable;

/** What the clients of a {@link Fleet} share. Closing it ends their threads and sockets. Thread-safe. */
final class FleetContext implements AutoCloseable {
    final FleetHistory history = new FleetHistory();
    final Cluster cluster;
    final int nodes;
    /** Starts each topic, and separates it from the retained messages of earlier fleets. */
    final String prefix = UUID.randomUUID() + "/";
    /** The client ids of all {@link Connector}s with persistent sessions. */
    final Queue<String> persistentIds = new ConcurrentLinkedQueue<>();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();

    FleetContext(Cluster cluster, int nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
    }

    Socket newSocket() {
        Socket socket = new Socket();
        sockets.removeIf(Socket::isClosed);
        sockets.add(socket);
        return socket;
    }

    Future<?> start(ThrowingRunnable task) {
        return threads.submit(() -> {
            try {
                task.run();
            } catch (Throwable e) {
                errors.add("a client failed: " + e);
            }
        });
    }

    void log(String clientId, String event) {
        log.add(LocalTime.now() + " " + clientId + " " + event);
    }

    List<String> logLines() {
        return List.copyOf(log);
    }

    List<String> errors() {
        return List.copyOf(errors);
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

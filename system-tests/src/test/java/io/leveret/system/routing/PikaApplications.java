package io.leveret.system.routing;

import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.routing.RoutingHistory.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code pika_routing.py}, and copies the events that it prints into the history. */
final class PikaApplications implements AutoCloseable {
    private static final String SCRIPT = "system-tests/src/test/clients/python/pika_routing.py";

    private final RoutingHistory history;
    private final Process process;
    /** Each client has one request in flight. Owned by the reader thread. */
    private final Map<String, Request<?>> inFlight = new HashMap<>();

    private volatile boolean isStopped;

    PikaApplications(BrokerCluster cluster, int nodes, QueueOptions options, RoutingHistory history)
            throws IOException {
        this.history = history;
        List<String> command = new ArrayList<>(List.of(
                RoutingWorkload.PYTHON,
                BrokerCluster.HOME.resolve(SCRIPT).toString(),
                new JsonMapper().writeValueAsString(options.expiring())));
        for (int node = 1; node <= nodes; node++) {
            command.add(cluster.host(node) + ":" + cluster.amqpPort(node));
        }
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        new Thread(() -> process.inputReader().lines().forEach(this::record), "pika events").start();
    }

    private void record(String line) {
        String[] fields = line.split("\t", -1);
        switch (fields[0]) {
            case "bind" -> {
                Binding binding = new Binding(Exchange.named(fields[3]), fields[4], fields[5]);
                inFlight.put(fields[1], history.onBind(binding, fields[1], Long.parseLong(fields[2])));
            }
            case "publish" -> {
                Route route = new Route(Exchange.named(fields[3]), fields[4]);
                inFlight.put(fields[1], history.onPublish(fields[5], route, fields[1], Long.parseLong(fields[2])));
            }
            case "ok" -> inFlight.remove(fields[1]).acknowledge(Long.parseLong(fields[2]));
            case "delivery" -> history.onDelivery(fields[4], fields[3]);
            case "stopped" -> isStopped = true;
            default -> System.out.println(line);
        }
    }

    /** Returns once the history has every publish. Until then, it may have a delivery without its publish. */
    void stopPublishing() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        await("the pika publishers have stopped").until(() -> isStopped);
    }

    /** The script exits at the end of its input. */
    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}

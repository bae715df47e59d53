package io.leveret.system.effects;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import io.leveret.system.effects.Observation.QueueBehaviour;
import io.leveret.system.effects.Observation.Route;
import io.leveret.system.effects.QueueProbe.Arrival;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Observes a vhost by sending messages through all its exchanges and queues. It reads no policy or argument. */
final class VhostProbe {
    /** A routing key that no binding has. */
    static final String UNBOUND_KEY = "unbound";

    private static final long CONFIRM_TIMEOUT_MILLIS = 60_000;

    private final Vhost vhost;

    VhostProbe(Vhost vhost) {
        this.vhost = vhost;
    }

    /** The queues must be empty and have no consumers, and are so again afterwards. */
    Observation observe() throws Exception {
        List<String> queues = vhost.listNames("queues");
        List<String> exchanges = vhost.listNames("exchanges");
        return new Observation(probeSubjects(queues), probeRoutes(exchanges, queues), Set.copyOf(exchanges));
    }

    /** Returns the number of nodes that run a replica of each subject. */
    Map<String, Integer> countReplicas() throws Exception {
        Map<String, Integer> counts = new TreeMap<>();
        for (JsonNode queue : vhost.get(vhost.path("queues"))) {
            if (TopologyGenerator.SUBJECTS.contains(queue.path("name").asString())) {
                counts.put(
                        queue.path("name").asString(),
                        queue.has("online")
                                ? queue.path("online").size()
                                : 1 + queue.path("slave_nodes").size());
            }
        }
        return counts;
    }

    private Map<String, QueueBehaviour> probeSubjects(List<String> queues) throws Exception {
        Map<String, QueueProbe> probes = new TreeMap<>();
        for (String queue : queues) {
            if (TopologyGenerator.SUBJECTS.contains(queue)) {
                probes.put(queue, new QueueProbe(vhost, queue));
            }
        }
        runConcurrently(List.copyOf(probes.values()));
        List<Arrival> arrivals = new ArrayList<>();
        try (Channel channel = vhost.openChannel()) {
            for (String queue : queues) {
                for (GetResponse next = channel.basicGet(queue, true);
                        next != null;
                        next = channel.basicGet(queue, true)) {
                    arrivals.add(new Arrival(queue, next));
                }
            }
        }
        Map<String, QueueBehaviour> behaviours = new TreeMap<>();
        probes.forEach((queue, probe) -> behaviours.put(queue, probe.toBehaviour(arrivals)));
        return behaviours;
    }

    private static void runConcurrently(List<QueueProbe> probes) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Callable<QueueProbe>> tasks = new ArrayList<>();
            probes.forEach(probe -> tasks.add(() -> {
                probe.run();
                return probe;
            }));
            for (Future<QueueProbe> result : threads.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A consumer with credit gets a message whatever the queue's limits. A last message marks the end of each queue. */
    private Map<String, Set<Route>> probeRoutes(List<String> exchanges, List<String> queues) throws Exception {
        Map<String, Set<Route>> routes = new TreeMap<>();
        Set<String> complete = ConcurrentHashMap.newKeySet();
        try (Channel channel = vhost.openChannel()) {
            for (String queue : queues) {
                Set<Route> received = ConcurrentHashMap.newKeySet();
                routes.put(queue, received);
                channel.basicConsume(
                        queue,
                        true,
                        (tag, message) -> {
                            String exchange = message.getEnvelope().getExchange();
                            if (exchange.isEmpty()) {
                                complete.add(queue);
                            } else {
                                received.add(new Route(
                                        exchange, message.getEnvelope().getRoutingKey()));
                            }
                        },
                        tag -> {});
            }
            List<String> keys = Stream.concat(TopologyGenerator.BINDING_KEYS.stream(), Stream.of(UNBOUND_KEY))
                    .toList();
            for (String exchange : exchanges) {
                for (String key : keys) {
                    channel.basicPublish(exchange, key, new AMQP.BasicProperties(), new byte[0]);
                }
            }
            channel.waitForConfirmsOrDie(CONFIRM_TIMEOUT_MILLIS);
            for (String queue : queues) {
                channel.basicPublish("", queue, new AMQP.BasicProperties(), new byte[0]);
            }
            Vhost.await("every consumer has its last message").until(() -> complete.containsAll(queues));
        }
        return routes;
    }
}

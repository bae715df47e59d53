package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies a file under confirmed traffic, and kills the node that leads its queues as soon as the command returns. The
 * old policy would expire the messages of a new queue, and the new one makes an existing queue overflow into a new one.
 * Synchronisation is manual, so a mirror that is added late stays behind.
 */
@OnSharedCluster
class ApplyUnderTrafficIT {
    private static final int RUNS = Integer.getInteger("apply.runs", 2);
    private static final String OLD_POLICIES = """
            {"policies": [
              {"vhost": "/", "name": "short-lived", "pattern": ".*", "definition": {"message-ttl": 1}},
              {"vhost": "/", "name": "jobs", "pattern": "^jobs$", "priority": 2, "definition": {"ha-mode": "all"}}]}
            """;
    private static final String FILE = """
            {"policies": [
              {"vhost": "/", "name": "ha", "pattern": "^(orders|invoices|overflow)", "priority": 1, "definition": {"ha-mode": "all"}},
              {"vhost": "/", "name": "jobs", "pattern": "^jobs$", "priority": 2,
               "definition": {"ha-mode": "all", "max-length": 5, "dead-letter-exchange": "overflow"}}],
             "queues": [
              {"vhost": "/", "name": "orders", "durable": true},
              {"vhost": "/", "name": "invoices", "durable": true},
              {"vhost": "/", "name": "overflow", "durable": true}],
             "exchanges": [{"vhost": "/", "name": "overflow", "type": "fanout", "durable": true}],
             "bindings": [
              {"vhost": "/", "source": "amq.fanout", "destination": "orders", "destination_type": "queue"},
              {"vhost": "/", "source": "overflow", "destination": "overflow", "destination_type": "queue"}]}
            """;

    /** The bodies that were confirmed, and those that were returned as unroutable before their confirm. */
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    private final Set<String> returned = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isPublishing = new AtomicBoolean(true);

    static IntStream runs() {
        return IntStream.range(0, RUNS);
    }

    @ParameterizedTest
    @MethodSource("runs")
    void aKillRightAfterwardsLosesNoConfirmedMessage(int run, @TempDir Path directory) throws Exception {
        Cluster cluster = Cluster.shared();
        int victim = run % 3 + 1;
        int survivor = victim % 3 + 1;
        assertThat(cluster.api("POST", "/api/definitions", OLD_POLICIES).status())
                .isEqualTo(204);
        try (Connection connection = cluster.connect(victim)) {
            connection.createChannel().queueDeclare("jobs", true, false, false, Map.of());
        }
        cluster.awaitInSync("jobs", 2);
        String file =
                Files.writeString(directory.resolve("definitions.json"), FILE).toString();
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (Connection connection = cluster.connect(survivor)) {
            Channel channel = connection.createChannel();
            Future<?> traffic = executor.submit(() -> publish(channel));
            await().until(() -> confirmed.size() > 30 || traffic.isDone());

            cluster.ctlOrFail(victim, "apply", "--yes", file);
            cluster.kill(victim);

            int atKill = confirmed.size();
            await().until(() -> confirmed.size() > atKill + 30 || traffic.isDone());
            isPublishing.set(false);
            traffic.get();
            expectAllRouted(channel);
        } finally {
            executor.shutdownNow();
        }
    }

    /** Publishes through a new binding, directly to a new queue, and to the existing queue. Returns the rounds. */
    private int publish(Channel channel) throws Exception {
        channel.confirmSelect();
        channel.addReturnListener(message -> returned.add(new String(message.getBody(), StandardCharsets.UTF_8)));
        int round = 0;
        while (isPublishing.get()) {
            round++;
            List<String> bodies = List.of("order " + round, "invoice " + round, "job " + round);
            publish(channel, "amq.fanout", "", bodies.get(0));
            publish(channel, "", "invoices", bodies.get(1));
            publish(channel, "", "jobs", bodies.get(2));
            channel.waitForConfirmsOrDie(60_000);
            confirmed.addAll(bodies);
        }
        return round;
    }

    private static void publish(Channel channel, String exchange, String key, String body) throws IOException {
        channel.basicPublish(
                exchange, key, true, MessageProperties.PERSISTENT_BASIC, body.getBytes(StandardCharsets.UTF_8));
    }

    private void expectAllRouted(Channel channel) {
        Set<String> missing = new HashSet<>(confirmed);
        missing.removeAll(returned);
        assertThat(missing).anyMatch(body -> body.startsWith("order")).anyMatch(body -> body.startsWith("invoice"));
        int routed = missing.size();
        await().untilAsserted(() -> {
            for (String queue : List.of("orders", "invoices", "jobs", "overflow")) {
                for (GetResponse message = channel.basicGet(queue, true);
                        message != null;
                        message = channel.basicGet(queue, true)) {
                    missing.remove(new String(message.getBody(), StandardCharsets.UTF_8));
                }
            }
            assertThat(missing.stream().sorted().limit(10))
                    .as("%d lost of %d", missing.size(), routed)
                    .isEmpty();
        });
        System.out.printf("%d confirmed and routed, none lost%n", routed);
    }
}

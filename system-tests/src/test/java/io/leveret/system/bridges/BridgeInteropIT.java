package io.leveret.system.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.bridges.Passage.End;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Messages go from RabbitMQ to Leveret and back, on eight ways at a time: by a shovel in each direction, by the federation
 * of an exchange and of a queue, and by the same of RabbitMQ. Nodes of both are killed meanwhile. {@code
 * -Dbridge.messages=100000} sends so many on each way.
 */
@Tag("rabbitmq")
@OnSharedCluster
class BridgeInteropIT {
    private static final int MESSAGES = Integer.getInteger("bridge.messages", 5_000);
    private static final Duration PATIENCE = Duration.ofMinutes(2).plusMillis(10L * MESSAGES);
    private static final String MIRRORED = "'ha-mode':'all','ha-sync-mode':'automatic'";

    private static Cluster leveret;
    private static RabbitMqCluster rabbit;

    private final List<Passage> passages = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        leveret = Cluster.shared();
        rabbit = RabbitMqCluster.startHere();
    }

    @AfterAll
    static void stop() throws Exception {
        if (rabbit != null) {
            for (String each : List.of("shovel/%2F/in", "shovel/%2F/out", "federation-upstream/%2F/rabbit")) {
                leveret.api("DELETE", "/api/parameters/" + each, "");
            }
            rabbit.close();
        }
    }

    /** Single quotes in the JSON stand for double ones. */
    private static void put(BrokerCluster cluster, String path, String json) throws Exception {
        BrokerCluster.Answer answer = cluster.api("PUT", path, json.replace('\'', '"'));
        assertThat(answer.status()).as("%s: %s", path, answer.body()).isIn(201, 204);
    }

    private static void declare(BrokerCluster cluster, List<String> queues, List<String> exchanges) throws Exception {
        try (Connection connection = cluster.connect(1);
                Channel channel = connection.createChannel()) {
            for (String each : exchanges) {
                channel.exchangeDeclare(each, "topic", true);
            }
            for (String each : queues) {
                channel.queueDeclare(each, true, false, false, Map.of());
                if (exchanges.contains(each)) {
                    channel.queueBind(each, each, "exchange.#");
                }
            }
        }
    }

    private static String addresses(BrokerCluster cluster, int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> "'amqp://guest:guest@127.0.0.1:" + cluster.amqpPort(node) + "'")
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static void shovel(BrokerCluster runner, String name, String queue, String from, String to)
            throws Exception {
        put(
                runner,
                "/api/parameters/shovel/%2F/" + name,
                "{'value':{'src-uri':" + from + ",'src-queue':'" + queue + "','dest-uri':" + to + ",'dest-queue':'"
                        + queue + "','dest-add-forward-headers':true,'reconnect-delay':1}}");
    }

    /** Links the exchange and the queue of this name with those of the other cluster. */
    private static void federate(BrokerCluster here, String upstream, String addresses, String suffix)
            throws Exception {
        put(
                here,
                "/api/parameters/federation-upstream/%2F/" + upstream,
                "{'value':{'uri':" + addresses + ",'reconnect-delay':1}}");
        String link = "'federation-upstream':'" + upstream + "'";
        String mirrored = here == leveret || rabbit.canMirror() ? "," + MIRRORED : "";
        put(
                here,
                "/api/policies/%2F/exchange-" + suffix,
                "{'pattern':'^exchange." + suffix + "','apply-to':'exchanges','definition':{" + link + "}}");
        put(
                here,
                "/api/policies/%2F/queue-" + suffix,
                "{'pattern':'^queue." + suffix + "','apply-to':'queues','priority':1,'definition':{" + link + mirrored
                        + "}}");
    }

    private static void awaitRunning(BrokerCluster cluster, String list, String state, int count) {
        await(list).atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            JsonNode all = cluster.get(list);
            assertThat(all.findValuesAsString(state))
                    .as("%s", all)
                    .hasSize(count)
                    .containsOnly("running");
        });
    }

    private void awaitPublished(long count) {
        await().atMost(PATIENCE).until(() -> passages.stream().allMatch(each -> each.published() >= count));
    }

    /** Publishes the next third of the messages on each way, and kills a node when half of them are published. */
    private void third(int number, Callable<Integer> victim, BrokerCluster cluster) throws Exception {
        passages.forEach(each -> each.publishUntil(number * MESSAGES / 3));
        awaitPublished((2 * number - 1) * MESSAGES / 6);
        int node = victim.call();
        cluster.kill(node);
        cluster.launch(node);
        await().atMost(PATIENCE).until(() -> cluster.isUsable(node));
        awaitPublished(number * MESSAGES / 3);
    }

    @Test
    void everyMessageArrivesWhileNodesOnBothSidesAreKilled() throws Exception {
        leveret.policy("mirrored", "", "{" + MIRRORED.replace('\'', '"') + "}");
        declare(leveret, List.of("exchange.in", "queue.in"), List.of("exchange.in", "exchange.back"));
        declare(rabbit, List.of("exchange.back", "queue.back"), List.of("exchange.in", "exchange.back"));
        String here = addresses(leveret, 3);
        String there = addresses(rabbit, 1);
        shovel(leveret, "in", "shovel.in", there, "'amqp://'");
        shovel(leveret, "out", "shovel.out", "'amqp://'", there);
        shovel(rabbit, "in", "theirs.in", "'amqp://'", here);
        shovel(rabbit, "out", "theirs.out", here, "'amqp://'");
        federate(leveret, "rabbit", there, "in");
        federate(rabbit, "leveret", here, "back");
        for (BrokerCluster each : List.of(leveret, rabbit)) {
            awaitRunning(each, "/api/shovels", "state", 2);
            awaitRunning(each, "/api/federation-links", "status", 2);
        }

        End other = new End(rabbit, 1);
        passages.add(new Passage("shovel.in", other, "", new End(leveret, 1), true));
        passages.add(new Passage("shovel.out", new End(leveret, 2), "", other, true));
        passages.add(new Passage("exchange.in", other, "exchange.in", new End(leveret, 3), true));
        passages.add(new Passage("queue.in", other, "", new End(leveret, 1), true));
        // RabbitMQ's shovels do not mark what they repeat.
        passages.add(new Passage("theirs.in", other, "", new End(leveret, 2), false));
        passages.add(new Passage("theirs.out", new End(leveret, 3), "", other, false));
        passages.add(new Passage("exchange.back", new End(leveret, 1), "exchange.back", other, true));
        passages.add(new Passage("queue.back", new End(leveret, 2), "", other, true));
        try {
            long begin = System.nanoTime();
            passages.forEach(Passage::start);
            third(1, BridgeInteropIT::runner, leveret);
            third(2, () -> 1, rabbit);
            third(3, () -> leveret.leader("queue.in"), leveret);
            await("all have arrived")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(passages).allMatch(Passage::isComplete));
            System.out.printf(
                    "%d seconds%n", Duration.ofNanos(System.nanoTime() - begin).toSeconds());
            assertThat(passages).allMatch(each -> each.confirmed() > MESSAGES / 2);
            assertThat(passages).flatExtracting(Passage::problems).isEmpty();
        } finally {
            passages.forEach(System.out::println);
            passages.forEach(Passage::close);
        }
    }

    /** The node that runs a shovel. */
    private static int runner() throws Exception {
        return Cluster.number(leveret.get("/api/shovels").path(0).path("node").asString());
    }
}

package io.leveret.node.bridge.shovel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Shovels from the configuration of nodes. */
@Timeout(120)
class StaticShovelTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final RecordedFaults faults = new RecordedFaults();
    private final EventLoops loops = new EventLoops(2, faults);
    private final SharedMetadata metadata = new SharedMetadata();
    private final Map<String, BridgeManager> nodes = new TreeMap<>();
    private final List<SharedMetadata.Node> stores = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.values().forEach(BridgeManager::close);
        stores.forEach(SharedMetadata.Node::close);
        loops.close();
        faults.assertNone();
    }

    private static Path file(Path directory, String uri, String... names) throws Exception {
        List<String> shovels = Stream.of(names)
                .map(name -> "\"" + name + "\":{\"src-uri\":\"" + uri + "\",\"src-queue\":\"from\",\"dest-uri\":\""
                        + uri + "\",\"dest-queue\":\"to\"}")
                .toList();
        return Files.writeString(
                Files.createTempFile(directory, "shovels", ".json"), "{" + String.join(",", shovels) + "}");
    }

    /** The other brokers of these shovels do not answer. That does not matter for the choice of the node. */
    private void start(Path directory, String node, String... shovels) throws Exception {
        Path file = file(directory, "amqp://127.0.0.1:1", shovels);
        SharedMetadata.Node store = metadata.node(new NodeName(node), 1, UUID.randomUUID());
        stores.add(store);
        metadata.apply(new ClusterCommand.NodeUp(store.localNode(), 1, store.storeId(), NodeRole.BROKER, Set.of()));
        BridgeManager bridges = new BridgeManager(
                new BridgeManager.Dependencies(
                        store,
                        null,
                        null,
                        Integer.MAX_VALUE,
                        new MessagePool(() -> 2 << 20),
                        directory,
                        loops.next(),
                        new SystemClock(),
                        new SecureRandomness()),
                List.of(new StaticShovelPlanner(ShovelFile.read(file))));
        nodes.put(node, bridges);
        bridges.start();
    }

    private List<String> runners(String shovel) {
        return nodes.keySet().stream()
                .filter(node -> nodes.get(node).localBridges().stream()
                        .anyMatch(each -> each.task().endsWith("\0" + shovel)))
                .toList();
    }

    private void lose(String node) {
        nodes.remove(node).close();
        metadata.apply(new ClusterCommand.NodeDown(new NodeName(node), 1));
    }

    @Test
    void oneOfTheNodesThatKnowAShovelRunsIt(@TempDir Path directory) throws Exception {
        start(directory, "a@h", "everywhere");
        start(directory, "b@h", "everywhere", "only-b");
        start(directory, "c@h");
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(runners("everywhere")).hasSize(1);
            assertThat(runners("only-b")).containsExactly("b@h");
        });

        String first = runners("everywhere").get(0);
        lose(first);
        String second = first.equals("a@h") ? "b@h" : "a@h";
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(runners("everywhere")).containsExactly(second));

        lose(second);
        assertThat(metadata.image().tasks()).isEmpty();
    }

    @Test
    void theApiShowsAStaticShovelAndDoesNotChangeIt(@TempDir Path directory) throws Exception {
        Path file = file(directory, "amqp://", "fixed");
        String path = "/parameters/shovel/%2F/fixed";
        try (ControlFixture node = new ControlFixture(directory, Map.of("LEVERET_SHOVELS", file.toString()))) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(node.get("/shovels").body())
                            .contains("\"type\":\"static\"", "\"state\":\"running\"", file + " on rabbit1@localhost")
                            .containsOnlyOnce("\"name\":\"fixed\""));
            String definition = Files.readString(file).replace("{\"fixed\":", "{\"value\":");
            ControlFixture.expect(400, "It is defined in " + file, node.ask("PUT", path, definition));
            ControlFixture.expect(400, "It is defined in " + file, node.ask("DELETE", path, ""));
            ControlFixture.expect(204, node.ask("POST", "/shovels/%2F/fixed/restart", ""));
        }
    }

    @Test
    void aShovelOfAdvancedConfigDeclaresWhatItNeedsAtBothEnds(@TempDir Path directory) throws Exception {
        try (ControlFixture other = new ControlFixture(Files.createDirectory(directory.resolve("other")))) {
            Files.writeString(directory.resolve("advanced.config"), """
                    [{rabbitmq_shovel, [{shovels, [{copy, [
                      {source, [{protocol, amqp091}, {uris, ["amqp://guest:guest@127.0.0.1:%d"]}, {queue, <<>>},
                                {declarations, [{'exchange.declare', [{exchange, <<"in">>}, {type, <<"topic">>}, durable]},
                                                'queue.declare',
                                                {'queue.bind', [{exchange, <<"in">>}, {routing_key, <<"#">>}]}]}]},
                      {destination, [{uris, ["amqp://"]}, {publish_properties, [{delivery_mode, 2}]},
                                     {declarations, [{'exchange.declare', [{exchange, <<"out">>}]},
                                                     {'queue.declare', [{queue, <<"kept">>},
                                                                        {arguments, [{<<"x-max-length">>, long, 7}]}]},
                                                     {'queue.bind', [{exchange, <<"out">>}, {routing_key, <<"k">>}]}]},
                                     {publish_fields, [{exchange, <<"out">>}, {routing_key, <<"k">>}]}]},
                      {ack_mode, on_confirm}, {reconnect_delay, 0.5}]}]}]}].
                    """.formatted(other.amqpPort));
            String shovels = RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "localhost")
                    .environment()
                    .get("LEVERET_SHOVELS");
            try (ControlFixture node = new ControlFixture(directory, Map.of("LEVERET_SHOVELS", shovels))) {
                String message =
                        "{\"routing_key\":\"a.b\",\"payload\":\"hare\",\"payload_encoding\":\"string\",\"properties\":{}}";
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(other.ask("POST", "/exchanges/%2F/in/publish", message)
                                        .body())
                                .contains("\"routed\":true"));
                String fetch = "{\"count\":1,\"ackmode\":\"ack_requeue_false\",\"encoding\":\"auto\"}";
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(node.ask("POST", "/queues/%2F/kept/get", fetch)
                                        .body())
                                .contains("hare", "\"delivery_mode\":2"));
                assertThat(node.get("/queues/%2F/kept").body()).contains("\"x-max-length\":7");

                ControlFixture.expect(204, node.ask("DELETE", "/exchanges/%2F/out", ""));
                await().atMost(SOON).untilAsserted(() -> {
                    other.ask("POST", "/exchanges/%2F/in/publish", message.replace("hare", "leveret"));
                    assertThat(node.ask("POST", "/queues/%2F/kept/get", fetch.replace(":1,", ":100,"))
                                    .body())
                            .as("the deleted exchange is declared again")
                            .contains("\"payload\":\"leveret\"");
                });
                node.broker().bridges().close();
            }
        }
    }
}

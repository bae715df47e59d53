package io.leveret.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.LoggedErrors;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeProcessTest {
    @Test
    void aNodeThatIsStoppedDuringItsStartDoesNotWaitForTheOthers(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.choose(5);
        String own = "a=127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2) + ":" + ports.get(3);
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET",
                "a secret of enough letters",
                "LEVERET_NODE_NAME",
                "a",
                "LEVERET_INITIAL_MEMBERS",
                own + ",absent=127.0.0.1:1:1:1:1",
                "LEVERET_AMQP_PORT",
                ports.get(4).toString(),
                "LEVERET_DATA",
                directory.toString()));
        Queue<String> fatal = new ConcurrentLinkedQueue<>();
        NodeProcess process =
                new NodeProcess(config, (what, cause) -> fatal.add(what + ": " + cause), "1", null, isReady -> {});

        CompletableFuture<Void> start = CompletableFuture.runAsync(process::startBroker);
        await().until(() -> process.state().equals("starting"));
        CompletableFuture.runAsync(process::stopBroker).get(60, TimeUnit.SECONDS);

        assertThat(process.state()).isEqualTo("stopped");
        assertThat(start).failsWithin(Duration.ofSeconds(60));
        assertThat(fatal).isEmpty();
    }

    private static NodeConfig alone(Path data, Map<String, String> further) {
        List<Integer> ports = FreePorts.choose(4);
        Map<String, String> environment = new HashMap<>(further);
        environment.put("LEVERET_SECRET", "a secret of enough letters");
        environment.put("LEVERET_NODE_NAME", "a");
        environment.put(
                "LEVERET_INITIAL_MEMBERS",
                "a=127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2) + ":" + ports.get(3));
        environment.put("LEVERET_AMQP_PORT", "none");
        environment.put("LEVERET_DATA", data.toString());
        return NodeConfig.fromEnvironment(environment);
    }

    private static NodeConfig standby(Path data) {
        return alone(data, Map.of("LEVERET_STANDBY", "true", "LEVERET_STANDBY_LEASE_SECONDS", "60"));
    }

    @BeforeEach
    void watchErrors() {
        LoggedErrors.watch();
    }

    @Test
    void aNodeLoadsItsDefinitionsBeforeItServes(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("definitions.json");
        Files.writeString(
                file,
                "{\"users\": [{\"name\": \"shop\", \"password\": \"tea\", \"tags\": \"\"}], \"queues\": ["
                        + "{\"name\": \"orders\", \"vhost\": \"/\", \"durable\": true, \"auto_delete\": false, \"arguments\": {}}]}");
        Queue<String> fatal = new ConcurrentLinkedQueue<>();
        NodeConfig config = alone(directory.resolve("data"), Map.of("LEVERET_LOAD_DEFINITIONS", file.toString()));
        NodeProcess process =
                new NodeProcess(config, (what, cause) -> fatal.add(what + ": " + cause), "1", null, isReady -> {});

        process.startBroker();
        DefinitionsImage image = BrokerProbe.of(process).store().image();
        assertThat(image.users()).containsOnlyKeys(new UserName("shop"));
        assertThat(image.queue(new QueueName(new VhostName("/"), "orders"))).isNotNull();
        process.stopBroker();

        Files.writeString(file, "{\"vhosts\": [{\"name\": \"late\"}], \"permissions\": [{\"user\": \"shop\"}]}");
        assertThatThrownBy(process::startBroker)
                .hasMessageContaining("definitions.json")
                .hasMessageContaining("vhost");
        assertThat(process.state()).isEqualTo("stopped");
        assertThat(fatal).isEmpty();
    }

    @Test
    void theFirstStartEnablesTheFeatureFlagsThatItsDefinitionsNeed(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("definitions.json"),
                "{\"vhosts\": [{\"name\": \"ledger\", \"metadata\": {\"protected_from_deletion\": true}}]}");
        NodeConfig config = alone(directory.resolve("data"), Map.of("LEVERET_LOAD_DEFINITIONS", file.toString()));
        NodeProcess process = new NodeProcess(config, (what, cause) -> {}, "1", null, isReady -> {});
        for (int start = 1; start <= 2; start++) {
            process.startBroker();
            DefinitionsImage image = BrokerProbe.of(process).store().image();
            process.stopBroker();
            assertThat(image.vhostSettings(new VhostName("ledger")).isProtected())
                    .as("start %d", start)
                    .isTrue();
            Files.writeString(file, "{}");
        }
    }

    @Test
    void aStandbyStartsWithTheSameDefinitionsWhenTheOwnerStops(@TempDir Path directory) throws Exception {
        Queue<String> fatal = new ConcurrentLinkedQueue<>();
        Queue<Boolean> readiness = new ConcurrentLinkedQueue<>();
        FaultHandler faults = (what, cause) -> fatal.add(what + ": " + cause);
        NodeProcess owner = new NodeProcess(standby(directory), faults, "1", null, isReady -> {});
        NodeProcess waiting = new NodeProcess(standby(directory), faults, "1", null, readiness::add);
        owner.startBroker();
        DefinitionChange change =
                new DefinitionChange.PutVhost(new VhostDefinition(new VhostName("kept"), "", List.of()));
        BrokerProbe.of(owner).store().submit(change).toCompletableFuture().get(60, TimeUnit.SECONDS);

        CompletableFuture<Void> start = CompletableFuture.runAsync(waiting::startBroker);
        await().until(() -> waiting.state().equals("waiting"));
        assertThat(waiting.components()).isNull();
        owner.stopBroker();
        start.get(60, TimeUnit.SECONDS);

        assertThat(readiness).containsExactly(true);
        assertThat(BrokerProbe.of(waiting).store().image().vhosts()).containsKey(new VhostName("kept"));
        waiting.stopBroker();
        assertThat(fatal).isEmpty();
    }
}

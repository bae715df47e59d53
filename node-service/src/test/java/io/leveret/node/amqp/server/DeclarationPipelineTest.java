package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class DeclarationPipelineTest {
    private static final VhostName ROOT = new VhostName("/");

    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private final List<DefinitionsDelta> deltas = new CopyOnWriteArrayList<>();
    private ClusterBroker broker;
    private RawClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker = new ClusterBroker(directory);
        broker.other.store.addListener((DefinitionsListener) (delta, image) -> deltas.add(delta));
        client = RawClient.withChannel(broker.other.port, "guest");
    }

    @AfterEach
    void stop() throws Exception {
        gate.complete(true);
        client.close();
        broker.close();
    }

    private void define(DefinitionChange change) {
        broker.other.store.submit(change).toCompletableFuture().join();
    }

    private void enableBatches() {
        define(FeatureFlags.changeToEnable(Feature.DECLARATION_BATCHES.flag()));
    }

    private DefinitionsImage definitions() {
        return broker.metadata.image().definitions();
    }

    /** Queues the commands behind a declaration that the caller keeps from being applied. */
    private static void enqueue(RawClient target, List<String> commands) throws IOException {
        Commands.send(target, 1, "exchange.declare gate" + UUID.randomUUID() + " direct nowait");
        for (String command : commands) {
            Commands.send(target, 1, command);
        }
        Commands.send(target, 2, "channel.open");
        assertThat(target.next()).startsWith("OpenOk");
    }

    private String run(RawClient target, List<String> commands) throws IOException {
        CompletableFuture<Boolean> queued = new CompletableFuture<>();
        broker.other.store.hearNothingUntil(queued);
        try {
            enqueue(target, commands);
        } finally {
            queued.complete(true);
        }
        return target.next();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void publishIsRoutedByEarlierBindingsOnly(boolean isFlagEnabled) throws Exception {
        if (isFlagEnabled) {
            enableBatches();
        }
        List<String> commands = new ArrayList<>(List.of(
                "exchange.declare x direct nowait",
                "exchange.bind x amq.fanout nowait",
                "queue.declare a nowait",
                "queue.declare b nowait"));
        for (int i = 0; i < 200; i++) {
            commands.add("queue.bind \"\" x k" + i + " nowait");
        }
        commands.addAll(List.of(
                "publish amq.fanout k0",
                "publish amq.fanout k199",
                "publish x late",
                "queue.bind b x late nowait",
                "queue.purge"));

        assertThat(run(client, commands)).isEqualTo(new QueueMethod.PurgeOk(2).toString());

        assertThat(deltas.stream()
                        .map(delta -> delta.bindingsAdded().size())
                        .filter(count -> count > 0)
                        .toList())
                .isEqualTo(isFlagEnabled ? List.of(125, 76, 1) : Collections.nCopies(202, 1));
        assertThat(broker.metadata.image().placements().values())
                .extracting(QueuePlacement::incarnation)
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void errorIsSameAsWithoutBatchAndStopsLaterDeclarations() throws Exception {
        enableBatches();
        UserName guest = new UserName("guest");
        define(new DefinitionChange.PutPermission(new PermissionDefinition(guest, ROOT, "^[^z]", "^[^z]", "^[^z]")));
        define(new DefinitionChange.PutTopicPermission(new TopicPermissionDefinition(guest, ROOT, "t", "^a", "^a")));
        Commands.send(client, 1, "queue.declare locked exclusive");
        assertThat(client.next()).startsWith("DeclareOk");
        List<String> failing = List.of(
                "queue.bind q t denied nowait",
                "queue.bind q missing k nowait",
                "queue.bind missing t a nowait",
                "queue.bind locked t a nowait",
                "queue.bind q \"\" k nowait",
                "queue.bind q amq.headers k nowait {\"x-match\": \"some\"}",
                "exchange.bind amq.direct t denied nowait",
                "queue.declare q durable nowait",
                "queue.declare amq.q nowait",
                "queue.declare z nowait",
                "queue.declare n nowait {\"x-expires\": -1}",
                "queue.declare n nowait {\"x-dead-letter-exchange\": \"z\"}",
                "exchange.declare t direct nowait",
                "exchange.declare z direct nowait",
                "exchange.declare amq.x direct nowait",
                "exchange.declare n unknown nowait",
                "exchange.declare n direct nowait {\"alternate-exchange\": 1}",
                "exchange.declare n direct nowait {\"alternate-exchange\": \"z\"}");

        for (String command : failing) {
            try (RawClient batched = RawClient.withChannel(broker.other.port, "guest");
                    RawClient alone = RawClient.withChannel(broker.other.port, "guest")) {
                String error = run(
                        batched,
                        List.of(
                                "exchange.declare t topic nowait",
                                "queue.declare q nowait",
                                command,
                                "queue.declare later nowait"));

                Commands.send(alone, 1, command);
                assertThat(error).as(command).startsWith("channel.close").isEqualTo(alone.next());
                assertThat(definitions().queues(ROOT)).as(command).containsOnlyKeys("locked", "q");
            }
            define(new DefinitionChange.DeleteQueue(new QueueName(ROOT, "q")));
            define(new DefinitionChange.DeleteExchange(new ExchangeName(ROOT, "t"), false));
        }
    }

    @Test
    void batchThatLosesRaceTakesEffectUpToFailingMethod() throws Exception {
        enableBatches();
        Commands.send(client, 1, "exchange.declare x direct");
        assertThat(client.next()).startsWith("DeclareOk");
        CompletableFuture<Boolean> queued = new CompletableFuture<>();
        broker.other.store.hearNothingUntil(queued);
        enqueue(
                client,
                List.of(
                        "queue.declare a nowait",
                        "queue.declare b nowait",
                        "queue.bind a x k nowait",
                        "queue.declare c nowait"));
        broker.other.store.hearNothingUntil(gate);
        broker.metadata.apply(
                new ClusterCommand.Define(new DefinitionChange.DeleteExchange(new ExchangeName(ROOT, "x"), false)));
        long index = broker.metadata.image().index();

        queued.complete(true);
        await().until(() -> broker.metadata.image().index() > index);
        assertThat(definitions().queues(ROOT)).isEmpty();
        gate.complete(true);

        assertThat(client.next()).startsWith("channel.close 404").contains("no exchange 'x'", "(50,20)");
        assertThat(definitions().queues(ROOT)).containsOnlyKeys("a", "b");
    }

    @Test
    void batchedExclusiveQueuesAreDeletedWithConnection() throws Exception {
        enableBatches();
        run(client, List.of("queue.declare exclusive nowait", "queue.declare b exclusive nowait", "basic.qos"));
        assertThat(deltas).anyMatch(delta -> delta.queuesDeclared().size() == 2);

        client.reset();

        await().until(() -> definitions().queues(ROOT).isEmpty());
    }

    @Test
    void largeArgumentsEndBatch() throws Exception {
        enableBatches();
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            commands.add("queue.declare q" + i + " nowait {\"note\": \"" + "x".repeat(50_000) + "\"}");
        }
        commands.add("basic.qos");

        assertThat(run(client, commands)).startsWith("QosOk");
        assertThat(deltas)
                .filteredOn(delta -> delta.queuesDeclared().size() == 2)
                .hasSize(2);
    }
}

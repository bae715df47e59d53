package io.leveret.node.cluster.origin;

import static io.leveret.node.cluster.origin.ClusterFixture.VHOST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.ClientSession.CloseReason;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader;
import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.node.broker.mqtt.RetainedStore;
import io.leveret.node.broker.mqtt.SessionStore;
import io.leveret.node.broker.mqtt.SessionStore.Eviction;
import io.leveret.node.broker.mqtt.Will;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.QueuePage;
import io.leveret.node.cluster.replication.QueueRestore;
import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.cluster.replication.leader.RestorePage;
import io.leveret.node.runtime.SerialExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client ids, wills and retained messages through failures. Node a leads both compacted queues. */
class MqttStoreClusterTest {
    private static final String SESSIONS = QueueKind.MQTT_SESSIONS_NAME;
    private static final String RETAINED = QueueKind.MQTT_RETAINED_NAME;
    private static final String MONITOR = "monitor";
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    Path directory;

    private ClusterFixture cluster;

    private void start(Duration willGrace) throws IOException {
        start(willGrace, Feature.values());
    }

    private void start(Duration willGrace, Feature... features) throws IOException {
        cluster = new ClusterFixture(directory, fixture -> fixture.willGrace = willGrace, "a", "b", "c");
        for (QueueName name : List.of(MqttQueues.sessions(VHOST), MqttQueues.retained(VHOST))) {
            cluster.declare(
                    ((DefinitionChange.DeclareQueue) MqttQueues.declaration(name)).queue(),
                    Stream.of("a", "b", "c").map(NodeName::new).toList());
        }
        subscribe(MONITOR, "b");
        cluster.enable(features);
    }

    private void subscribe(String queue, String node) {
        cluster.declare(queue, node);
        cluster.metadata.apply(new ClusterCommand.Define(new DefinitionChange.Bind(new BindingDefinition(
                new ExchangeName(VHOST, "amq.topic"),
                new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, queue),
                "status.#",
                Map.of()))));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void retainedValuesSurviveFailoverAndRestart() throws IOException {
        start(NEVER);
        Client client = new Client("b", "sensor").opened();
        Map<String, String> expected = new TreeMap<>();
        List<CompletableFuture<Boolean>> results = new ArrayList<>();
        Random random = new Random(1);
        for (int i = 0; i < 6_000; i++) {
            String key = "t." + random.nextInt(2_500);
            String value = random.nextInt(5) == 0 ? "" : "v" + i;
            expected.compute(key, (ignored, old) -> value.isEmpty() ? null : value);
            results.add(client.retain(key, value));
            if (i == 4_000) {
                results.get(2_000).join();
                cluster.kill("a");
            }
        }
        assertThat(results).allMatch(CompletableFuture::join);
        assertThat(client.read("t.*")).isEqualTo(expected);
        cluster.awaitHeld(expected.size(), RETAINED, "b", "c");

        cluster.kill("b");
        cluster.kill("c");
        for (String node : List.of("a", "b", "c")) {
            cluster.start(node);
        }
        assertThat(new Client("a", "reader").opened().read("t.#")).isEqualTo(expected);
    }

    @Test
    void readsRetainedValuesWithoutSnapshots() throws IOException {
        start(NEVER, EnumSet.complementOf(EnumSet.of(Feature.MQTT_SESSIONS)).toArray(Feature[]::new));
        Client client = new Client("b", "sensor").opened();
        Map<String, String> values = new TreeMap<>();
        IntStream.range(0, 300).forEach(i -> values.put("t." + i, "v" + i));
        values.forEach(client::retain);

        assertThat(client.session.newRetainedReader().isSnapshot()).isFalse();
        assertThat(client.read("t.*")).isEqualTo(values);
    }

    @Test
    void keepsDeletionWhileSnapshotHasOlderValue() throws IOException {
        start(NEVER);
        Client client = new Client("b", "sensor").opened();
        client.retain("t.1", "old").join();
        RetainedReader reader = client.session.newRetainedReader();
        client.call(() -> reader.open(List.of(new Range("t.*", Range.START)), 0))
                .join();
        client.retain("t.1", "").join();
        client.retain("t.2", "new").join();

        cluster.kill("a");

        assertThat(client.read("t.*")).isEqualTo(Map.of("t.2", "new"));
    }

    @Test
    void readsMessagesLargerThanAPage() throws IOException {
        start(NEVER);
        Client client = new Client("b", "camera").opened();
        Map<String, String> values = Map.of("t.1", "small", "t.2", "x".repeat(3 << 20), "t.3", "y".repeat(70_000));
        values.forEach(client::retain);

        assertThat(client.read("#")).isEqualTo(values);
        RetainedPage.Entry preview = cluster.node("c")
                .mqtt
                .list(VHOST, "t.2", null, 10)
                .toCompletableFuture()
                .join()
                .entries()
                .get(0);
        assertThat(preview.bodyBytes()).isEqualTo(3 << 20);
        assertThat(preview.message().body()).hasSize(RetainedStore.MAX_PREVIEW_BYTES);
    }

    @Test
    void expiredValueLeavesFromTheMiddleOfTheQueue() throws IOException {
        start(NEVER);
        Client client = new Client("b", "sensor").opened();
        client.retain("t.1", "kept");
        client.retain("t.2", "old");
        byte[] header = MessageProperties.builder().expiration("1").toBytes();
        client.call(() -> client.session.retain(new Message("", "t.2", header, new byte[1], true)))
                .join();

        cluster.awaitHeld(1, RETAINED, "a", "c");
        assertThat(client.read("#")).containsOnlyKeys("t.1");
    }

    @Test
    void backupIncludesTopicsThatChangeWhileItRuns() throws IOException {
        start(NEVER);
        Client client = new Client("b", "sensor").opened();
        Runnable updateAll = () -> IntStream.range(0, 600)
                .mapToObj(i -> client.retain("t." + i, "v"))
                .toList()
                .forEach(CompletableFuture::join);
        updateAll.run();

        Set<String> saved = new HashSet<>();
        QueuePage.Cursor cursor = QueuePage.Cursor.first(cluster.placement(RETAINED));
        while (cursor != null) {
            QueuePage page = QueuePage.read(cluster.node("a").replicas.replica(cursor.incarnation()), cursor)
                    .toCompletableFuture()
                    .join();
            page.messages().forEach(message -> saved.add(message.message().routingKey()));
            cursor = page.next();
            updateAll.run();
        }
        assertThat(saved).hasSize(600);
        cluster.awaitHeld(2 * 600, RETAINED, "a", "c");
    }

    @Test
    void restoreDoesNotReplaceNewerValues() throws IOException {
        start(NEVER);
        Client client = new Client("b", "sensor").opened();
        client.retain("t.1", "live").join();
        restore(Stream.of(
                Client.message("t.1", "saved"), Client.message("t.2", "superseded"), Client.message("t.2", "saved")));
        cluster.kill("a");

        assertThat(client.read("#")).isEqualTo(Map.of("t.1", "live", "t.2", "saved"));
    }

    @Test
    void fullStoreRefusesNewTopicsAndRestoreResumesLater() throws IOException {
        start(NEVER);
        Client client = new Client("b", "sensor").opened();
        client.retain("live", "1").join();
        IndexMemory memory = cluster.node("a").replicas.context().indexMemory;
        memory.shareHeapWith(() -> Long.MAX_VALUE);
        List<Message> saved = IntStream.range(0, 8_000)
                .mapToObj(i -> Client.message("t." + i, "saved"))
                .toList();

        assertThatThrownBy(() -> restore(saved.stream())).hasMessageContaining("larger heap");
        assertThat(client.retain("new", "1").join()).isFalse();
        assertThat(client.retain("live", "2").join()).isTrue();

        memory.shareHeapWith(() -> 0);
        restore(saved.stream());
        assertThat(client.read("#")).hasSize(8_001).containsEntry("live", "2");
    }

    private void restore(Stream<Message> messages) {
        List<SavedMessage> saved = messages.map(message -> new SavedMessage(message, null, RequeueState.NONE))
                .toList();
        QueuePlacement queue = cluster.placement(RETAINED);
        LocalReplica leader = cluster.node("a").replicas.replica(queue.incarnation());
        QueueRestore.put(leader, queue.epoch(), new RestorePage(1, 1, saved))
                .toCompletableFuture()
                .join();
    }

    @Test
    void deletingTheSessionQueueClosesItsClients() throws IOException {
        start(NEVER);
        Client client = new Client("b", "device").opened();

        cluster.metadata.apply(new ClusterCommand.Define(new DefinitionChange.DeleteQueue(MqttQueues.sessions(VHOST))));

        assertThat(client.call(() -> client.eviction).join()).isEqualTo(Eviction.FENCED);
    }

    @Test
    void onlyLossyPromotionChangesTheHistory() throws IOException {
        start(NEVER);
        cluster.kill("a");
        assertThat(new Client("b", "first").opened().session.history()).isZero();

        cluster.kill("b");
        cluster.kill("c");
        cluster.start("a");
        for (String queue : List.of(SESSIONS, RETAINED)) {
            cluster.metadata.apply(
                    new ClusterCommand.ForceLeader(cluster.placement(queue).incarnation()));
        }
        cluster.start("b");
        assertThat(new Client("a", "second").opened().session.history()).isPositive();
    }

    @Test
    void takeoverPublishesTheWillBeforeItCompletes() throws IOException {
        start(NEVER);
        for (int round = 0; round < 12; round++) {
            Client client = new Client(List.of("a", "b", "c").get(round % 3), "device").opened();
            assertThat(cluster.held("b", MONITOR)).isEqualTo(round);
            assertThat(client.read("#").get("status.device")).isEqualTo(round == 0 ? null : "offline");
            client.retain("status.device", "online").join();
        }
    }

    @Test
    void concurrentConnectionsLeaveOneOwner() throws IOException {
        start(NEVER);
        List<Client> clients = IntStream.range(0, 15)
                .mapToObj(i -> new Client(List.of("a", "b", "c").get(i % 3), "device"))
                .toList();

        clients.forEach(client -> CompletableFuture.anyOf(client.eviction, client.call(client.session::opened))
                .join());

        await().until(() ->
                clients.stream().filter(client -> !client.eviction.isDone()).count() == 1);
    }

    @Test
    void normalCloseDiscardsTheWillEvenIfTheNextConnectionOvertakesIt() throws IOException {
        start(NEVER);
        for (int round = 0; round < 20; round++) {
            new Client(round % 2 == 0 ? "c" : "a", "device").opened().close(CloseReason.NORMAL, Duration.ZERO);
        }
        cluster.awaitHeld(0, SESSIONS, "a", "b", "c");
        assertThat(cluster.held("b", MONITOR)).isZero();
    }

    @Test
    void survivorPublishesEachWillOfTheFailedLeaderOnce() throws IOException {
        start(SHORT);
        IntStream.range(0, 300)
                .mapToObj(i -> new Client("a", "device" + i))
                .toList()
                .forEach(Client::opened);
        Client survivor = new Client("c", "survivor").opened();

        cluster.kill("a");

        cluster.awaitHeld(1, SESSIONS, "b", "c");
        assertThat(cluster.held("b", MONITOR)).isEqualTo(300);
        assertThat(survivor.read("status.*")).hasSize(300).doesNotContainKey("status.survivor");
    }

    @Test
    void clientThatReturnsInTimeHasNoWill() throws IOException {
        start(NEVER);
        new Client("a", "device").opened();
        cluster.kill("a");

        new Client("c", "device").opened().close(CloseReason.NORMAL, Duration.ZERO);

        cluster.awaitHeld(0, SESSIONS, "b", "c");
        assertThat(cluster.held("b", MONITOR)).isZero();
    }

    @Test
    void delayedWillSurvivesFailoverAndIsCancelledOnlyByResuming() throws IOException {
        start(NEVER);
        new Client("c", "resumed").opened().close(CloseReason.ABNORMAL, NEVER);
        new Client("c", "restarted").opened().close(CloseReason.ABNORMAL, NEVER);
        new Client("c", "gone").opened().close(CloseReason.ABNORMAL, Duration.ofMillis(500));
        Client reader = new Client("c", "reader").opened();
        cluster.kill("a");

        new Client("b", "resumed", false).opened();
        new Client("b", "restarted", true).opened();

        await().untilAsserted(() -> assertThat(reader.read("#")).containsOnlyKeys("status.restarted", "status.gone"));
    }

    @Test
    void frozenNodeIsFencedAndCannotOverwriteNewerValues() throws IOException {
        start(NEVER);
        Client stale = new Client("c", "device").opened();
        Client bystander = new Client("c", "bystander").opened();
        cluster.node("c").freeze();
        CompletableFuture<Boolean> late = stale.retain("status.device", "stale");

        Client current = new Client("b", "device").opened();
        assertThat(current.retain("status.device", "online").join()).isTrue();
        cluster.node("c").thaw();

        assertThat(late.join()).isFalse();
        assertThat(bystander.call(() -> bystander.eviction).join()).isEqualTo(Eviction.FENCED);
        assertThat(new Client("c", "reader").opened().read("#")).isEqualTo(Map.of("status.device", "online"));
    }

    @Test
    void subscriberWithoutLeaderNeitherBlocksTheClientNorGetsItsObsoleteWill() throws IOException {
        start(NEVER);
        subscribe("unmirrored", "c");
        cluster.kill("c");
        new Client("b", "gone").opened().close(CloseReason.ABNORMAL, Duration.ZERO);
        new Client("b", "back").opened().close(CloseReason.ABNORMAL, Duration.ZERO);

        new Client("b", "back").opened();
        cluster.start("c");

        cluster.awaitHeld(1, SESSIONS, "a");
        assertThat(cluster.held("b", MONITOR)).isEqualTo(2);
        assertThat(cluster.held("c", "unmirrored")).isEqualTo(1);
    }

    /** A connection with a retained will, which closes when it is evicted. */
    private final class Client {
        final CompletableFuture<Eviction> eviction = new CompletableFuture<>();
        final SerialExecutor executor;
        final ClientSession session;

        Client(String node, String id) {
            this(node, id, true);
        }

        Client(String node, String id, boolean isCleanStart) {
            executor = cluster.node(node).loop(id.hashCode() & 1);
            SessionStore.Request request = new SessionStore.Request(
                    VHOST, id, isCleanStart, new Will(message("status." + id, "offline"), true, 0), "user", 0);
            session = CompletableFuture.supplyAsync(
                            () -> cluster.node(node).mqtt.open(request, executor, eviction::complete), executor)
                    .join();
            eviction.thenAcceptAsync(
                    cause -> session.close(
                            cause == Eviction.FENCED ? CloseReason.NODE_UNAVAILABLE : CloseReason.ABNORMAL, 0, 0),
                    executor);
        }

        Client opened() {
            call(session::opened).join();
            call(() -> session.lifetime().accept()).join();
            return this;
        }

        void close(CloseReason reason, Duration willDelay) {
            CompletableFuture.runAsync(() -> session.close(reason, willDelay.toMillis(), 0), executor)
                    .join();
        }

        CompletableFuture<Boolean> retain(String key, String value) {
            return call(() -> session.retain(message(key, value)));
        }

        Map<String, String> read(String bindingKey) {
            Map<String, String> values = new TreeMap<>();
            RetainedReader reader = session.newRetainedReader();
            String next = Range.START;
            boolean isOpen = false;
            do {
                List<Range> ranges = List.of(new Range(bindingKey, next));
                RetainedPage page = call(isOpen ? () -> reader.read(ranges, 100) : () -> reader.open(ranges, 100))
                        .join()
                        .get(0);
                isOpen = true;
                page.entries()
                        .forEach(entry -> assertThat(values.put(
                                        entry.message().routingKey(),
                                        new String(entry.message().body(), UTF_8)))
                                .isNull());
                next = page.next();
            } while (next != null);
            executor.execute(reader::close);
            return values;
        }

        <T> CompletableFuture<T> call(Supplier<CompletionStage<T>> request) {
            return CompletableFuture.completedFuture(request)
                    .thenComposeAsync(Supplier::get, executor)
                    .orTimeout(40, TimeUnit.SECONDS);
        }

        private static Message message(String key, String value) {
            return new Message(
                    "amq.topic",
                    key,
                    MessageProperties.builder().deliveryMode(2).toBytes(),
                    value.getBytes(UTF_8),
                    true);
        }
    }
}

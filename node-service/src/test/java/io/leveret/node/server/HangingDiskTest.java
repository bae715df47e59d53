package io.leveret.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.LoggedErrors;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.testing.ErrorLines;
import io.leveret.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three whole brokers in one process. The disk of the one that leads everything does not answer for a while. */
@Timeout(120)
class HangingDiskTest {
    private static final int NODES = 3;
    private static final int PORTS = 5;
    private static final QueueName QUEUE = new QueueName(new VhostName("/"), "q");

    @TempDir
    private Path directory;

    private final List<Broker> brokers = new ArrayList<>();
    private final Queue<String> fatal = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void watchErrors() {
        LoggedErrors.watch();
    }

    @AfterEach
    void closeAll() {
        brokers.forEach(Broker::abandon);
        assertThat(fatal).isEmpty();
    }

    private void startAll() throws Exception {
        List<Integer> ports = FreePorts.choose(NODES * PORTS);
        String members = IntStream.range(0, NODES)
                .mapToObj(node -> "n" + node + "=127.0.0.1:"
                        + ports.subList(node * PORTS, node * PORTS + PORTS - 1).stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(":")))
                .collect(Collectors.joining(","));
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                    "LEVERET_SECRET",
                    "a secret of enough letters",
                    "LEVERET_NODE_NAME",
                    "n" + node,
                    "LEVERET_INITIAL_MEMBERS",
                    members,
                    "LEVERET_DISK_DEADLINE_SECONDS",
                    "2",
                    "LEVERET_AMQP_PORT",
                    ports.get(node * PORTS + PORTS - 1).toString(),
                    "LEVERET_DATA",
                    directory.resolve("n" + node).toString()));
            Broker broker = new Broker(
                    config,
                    new DataDirectory(config.dataDirectory(), null),
                    new SetAsideStore(config.dataDirectory(), new SystemClock()),
                    (what, cause) -> fatal.add(what + ": " + cause),
                    "1",
                    null,
                    isPaused -> {});
            brokers.add(broker);
            starts.add(CompletableFuture.runAsync(() -> start(broker)));
        }
        for (CompletableFuture<Void> each : starts) {
            each.get(60, TimeUnit.SECONDS);
        }
    }

    private static void start(Broker broker) {
        try {
            broker.start();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static MetadataStore store(Broker broker) {
        return broker.store();
    }

    private static void change(Broker broker, DefinitionChange change) throws Exception {
        Outcome outcome = store(broker).submit(change).toCompletableFuture().get(30, TimeUnit.SECONDS);
        assertThat(outcome.isRefused()).as("%s", outcome).isFalse();
    }

    private static NodeName leader(Broker seenBy) {
        QueuePlacement placement = store(seenBy).cluster().placement(QUEUE);
        return placement == null ? null : placement.leader();
    }

    @Test
    void theQueuesMoveAndTheNodeComesBackByItself() throws Exception {
        ErrorLines.expect("disk is not responding");
        startAll();
        await().until(() -> brokers.stream().anyMatch(each -> store(each).isRaftLeader()));
        Broker hanging = brokers.stream()
                .filter(each -> store(each).isRaftLeader())
                .findFirst()
                .orElseThrow();
        Broker other = brokers.get(brokers.indexOf(hanging) == 0 ? 1 : 0);
        NodeName name = store(hanging).localNode();
        change(
                hanging,
                new DefinitionChange.PutPolicy(
                        new PolicyDefinition(QUEUE.vhost(), "all", ".*", ApplyTo.QUEUES, 0, Map.of("ha-mode", "all"))));
        change(
                hanging,
                new DefinitionChange.DeclareQueue(new QueueDefinition(QUEUE, true, false, false, Map.of()), null));
        await().until(() -> {
            QueuePlacement placement = store(other).cluster().placement(QUEUE);
            return placement != null && placement.inSync().size() == NODES;
        });
        assertThat(leader(other)).isEqualTo(name);

        DiskStallDetector.Operation fsync = hanging.stallDetector.startOperation("an fsync", "a file");
        await().atMost(Duration.ofSeconds(30)).until(() -> !name.equals(leader(other)));
        assertThat(store(hanging).hasMajority()).isFalse();
        assertThat(store(other).cluster().isLive(name)).isFalse();

        fsync.end();
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            ClusterImage image = store(other).cluster();
            QueuePlacement placement = image.placement(QUEUE);
            return image.isLive(name) && placement != null && placement.isInSync(name);
        });
        assertThat(store(hanging).hasMajority()).isTrue();
    }
}

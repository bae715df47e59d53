package io.leveret.node.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Receivers;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.ListenerView;
import io.leveret.node.broker.auth.AuthFixtures;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.clients.BrokerServices;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.clients.TestSpools;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.MissingNodeCollector;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.RequestMemory;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.cluster.HealthResource;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.control.spi.PeerLinkStatus;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.SyncProgress;
import io.leveret.node.journal.JournalStatistics;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.NodeInfo;
import io.leveret.node.metrics.QueueChurn;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests of a node to two others, over real HTTP. Each of the two answers only after both were asked. */
@SuppressWarnings("NullAway") // fields that no test uses are null
class PeersTest {
    private static final NodeName SELF = new NodeName("a");
    private static final List<NodeName> PEERS = List.of(new NodeName("b"), new NodeName("c"));

    private final RecordedFaults faults = new RecordedFaults();
    private final EventLoops loops = new EventLoops(1, faults);
    private final SystemClock clock = new SystemClock();
    private final SecureRandomness randomness = new SecureRandomness();
    private final SharedMetadata metadata = new SharedMetadata();
    private final SharedMetadata.Node store = metadata.node(SELF, 1, UUID.randomUUID());
    private final PeerControlClient peers =
            new PeerControlClient(new ControlSignature("a secret for tests"), clock, randomness, false);
    private final Map<NodeName, HttpServer> servers = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch bothAsked = new CountDownLatch(PEERS.size());
    private final AtomicInteger asked = new AtomicInteger();

    @BeforeEach
    void start() throws IOException {
        metadata.apply(new ClusterCommand.Define(new DefinitionChange.PutVhost(
                new VhostDefinition(QueueName.of("/", "q").vhost(), "", List.of()))));
        up(SELF);
        for (NodeName peer : PEERS) {
            up(peer);
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.setExecutor(threads);
            server.start();
            servers.put(peer, server);
        }
    }

    @AfterEach
    void stop() {
        servers.values().forEach(server -> server.stop(0));
        threads.shutdownNow();
        store.close();
        loops.close();
        faults.assertNone();
    }

    private void up(NodeName node) {
        metadata.apply(new ClusterCommand.NodeUp(node, 1, new UUID(node.hashCode(), 0), NodeRole.BROKER, Set.of()));
    }

    private void answers(NodeName peer, String path, String body) {
        servers.get(peer).createContext("/control" + path, exchange -> {
            exchange.getResponseHeaders().set(Receivers.HEADER, peer.value());
            String nonce = exchange.getRequestHeaders().getFirst(ControlSignature.NONCE_HEADER);
            if (!Receivers.isFor(peer.value(), nonce)) {
                exchange.sendResponseHeaders(Receivers.MISDIRECTED, -1);
                exchange.close();
                return;
            }
            asked.incrementAndGet();
            bothAsked.countDown();
            try {
                // Waits longer than any caller waits for the answer.
                bothAsked.await(1, TimeUnit.MINUTES);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    private ClusterView cluster() {
        servers.forEach((node, server) -> store.propose(new ClusterCommand.PutAddress(
                        new MemberAddress(
                                node, "127.0.0.1", 1, 1, 1, server.getAddress().getPort()),
                        List.of()))
                .toCompletableFuture()
                .join());
        ListenerControl listeners = new FixedPorts(List.of(new ListenerView(SELF.value(), "amqp", "::", 1)), false);
        return new ClusterView(
                store,
                null,
                new ConnectedLinks(),
                new ClusterView.ReportSources(figures(), null, listeners, null),
                peers);
    }

    private record ConnectedLinks() implements PeerLinkStatus {
        @Override
        public boolean isConnected(NodeName peer) {
            return true;
        }

        @Override
        public Set<NodeName> brokenPeers() {
            return Set.of();
        }

        @Override
        public boolean reachesMajority() {
            return true;
        }

        @Override
        public boolean hasAffectedClients() {
            return false;
        }
    }

    private record FixedPorts(List<ListenerView> openListeners, boolean isSuspended) implements ListenerControl {
        @Override
        public CompletionStage<?> setSuspended(boolean areSuspended) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<?> whenUpdated() {
            throw new UnsupportedOperationException();
        }
    }

    /** The statistics of a node that is low on memory. */
    private LocalStatistics figures() {
        ClientServer amqp = new ClientServer(
                ServerLimits.defaults(Long.MAX_VALUE),
                SELF + "/1",
                new BrokerServices(
                        null,
                        null,
                        new Permissions(store),
                        AuthFixtures.NO_OTHER_NODES,
                        null,
                        TestSpools.withoutDisk(),
                        () -> false),
                loops,
                clock,
                faults);
        NodeInfo facts = new NodeInfo(
                SELF.value(),
                "1",
                Path.of("."),
                List.of(),
                List.of(),
                60,
                0,
                () -> true,
                () -> 2,
                () -> 1,
                () -> false,
                () -> false,
                () -> 2,
                () -> 1,
                () -> 0,
                () -> new JournalStatistics(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, false, false));
        return new LocalStatistics(
                facts,
                amqp.connections(),
                null,
                new QueueChurn(SELF, () -> 0),
                clock,
                () -> false,
                () -> DefinitionsImage.EMPTY);
    }

    @Test
    void allPeersAreAskedForTheirPortsAtTheSameTime() {
        for (NodeName peer : PEERS) {
            answers(
                    peer,
                    "/node/listeners",
                    "[{\"node\":\"" + peer + "\",\"protocol\":\"amqp\",\"ip_address\":\"::\",\"port\":5672}]");
        }
        assertThat(cluster().listeners()).extracting(ListenerView::node).containsExactly("a", "b", "c");
    }

    @Test
    void aPeerThatLacksTheRouteIsLeftOut() {
        answers(PEERS.get(0), "/node/question", "\"new\"");
        bothAsked.countDown();
        assertThat(cluster()
                        .queryAll(CompletableFuture.completedFuture("own"), "/node/question", Map.of(), String.class))
                .containsExactly("own", "new");
    }

    @Test
    void aPeerThatDoesNotAnswerIsLeftOut() {
        answers(
                PEERS.get(1),
                "/node/listeners",
                "[{\"node\":\"c\",\"protocol\":\"amqp\",\"ip_address\":\"::\",\"port\":5672}]");
        bothAsked.countDown();
        servers.get(PEERS.get(0)).stop(0);
        MissingNodeCollector.reset();
        assertThat(cluster().listeners()).extracting(ListenerView::node).containsExactly("a", "c");
        assertThat(MissingNodeCollector.nodes()).containsExactly("b");
    }

    @Test
    void allLeadersAreAskedForTheProgressOfTheirMirrorsAtTheSameTime() {
        for (NodeName peer : PEERS) {
            QueueName queue = behind(peer);
            answers(
                    peer,
                    "/node/mirrors",
                    "[{\"vhost\":\"/\",\"queue\":\"" + queue.value() + "\",\"mirrors\":{\"a\":{\"behind\":7}}}]");
        }
        ClusterView cluster = cluster();
        Map<NodeName, MirrorProgress> progress = Map.of(SELF, new MirrorProgress(7L, null, false, null));
        assertThat(SyncProgress.collect(cluster, cluster.image(), Selection.ALL))
                .isEqualTo(Map.of(QueueName.of("/", "of-b"), progress, QueueName.of("/", "of-c"), progress));
    }

    /** Creates a queue that this node leads, with a mirror on the local node that is not in sync. */
    private QueueName behind(NodeName leader) {
        QueueName queue = QueueName.of("/", "of-" + leader);
        metadata.apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(new QueueDefinition(queue, true, false, false, Map.of()), null),
                List.of(leader, SELF)));
        ClusterImage image = metadata.image();
        QueuePlacement placement = Objects.requireNonNull(image.placement(queue));
        metadata.apply(new ClusterCommand.Shrink(
                List.of(new ClusterCommand.Shrink.Step(placement.incarnation(), SELF, placement.epoch()))));
        return queue;
    }

    @Test
    void theLocalAlarmsNeedNoRequestToPeers() {
        for (NodeName peer : PEERS) {
            answers(peer, "/node/report", "{\"node\":\"" + peer + "\"}");
        }
        assertThat(health("local-alarms").status()).isEqualTo(503);
        assertThat(asked).hasValue(0);
        assertThat(health("alarms").status()).isEqualTo(503);
        assertThat(asked).hasValue(PEERS.size());
    }

    @Test
    void theHealthOfAnotherNodeIncludesItsAlarms() {
        answers(PEERS.get(0), "/node/report", "{\"node\":\"b\",\"figures\":{\"disk_free_alarm\":true}}");
        answers(PEERS.get(1), "/node/report", "{\"node\":\"c\",\"figures\":{\"disk_free_alarm\":false}}");
        HandlerResponse ofB = handle(List.of("healthchecks", "node", "b"));
        assertThat(ofB.status()).isEqualTo(503);
        assertThat(ofB.body().toString()).contains("disk space").doesNotContain("memory");
        assertThat(handle(List.of("healthchecks", "node", "c")).status()).isEqualTo(200);
        servers.get(PEERS.get(1)).stop(0);
        assertThat(handle(List.of("healthchecks", "node", "c")).status()).isEqualTo(503);
    }

    private HandlerResponse health(String check) {
        return handle(List.of("health", "checks", check));
    }

    private HandlerResponse handle(List<String> path) {
        ClusterView cluster = cluster();
        Routes routes = new Routes();
        new HealthResource(new ResourceContext(new Running(), peers, null, () -> cluster, null, null), clock, List::of)
                .addTo(routes);
        Routes.Match match = routes.find("GET", path);
        return match.handler()
                .handle(new ControlRequest(
                        "GET",
                        match.pathParams(),
                        Map.of(),
                        Map.of(),
                        new byte[0],
                        null,
                        new RequestMemory(new MessagePool(() -> 0).share(MessagePool.Use.REQUESTS))));
    }

    private record Running() implements NodeControl {
        @Override
        public String state() {
            return "running";
        }

        @Override
        public void startBroker() {}

        @Override
        public void stopBroker() {}

        @Override
        public SetAsideStore setAside() {
            throw new UnsupportedOperationException();
        }

        @Override
        public MemberControl memberControl() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Duration consumerTimeout() {
            return Duration.ZERO;
        }

        @Override
        public void forceBoot() {}
    }
}

package io.leveret.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.LeaderMoves;
import io.leveret.node.amqp.server.AmqpServer;
import io.leveret.node.amqp.server.AmqpServerConfig;
import io.leveret.node.amqp.server.BrokerServices;
import io.leveret.node.amqp.server.ConnectionRegistry;
import io.leveret.node.bridge.Bridges;
import io.leveret.node.bridge.federation.Federation;
import io.leveret.node.bridge.shovel.Shovels;
import io.leveret.node.bridge.shovel.StaticShovels;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.auth.UsageElsewhere;
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.broker.vhost.DeadLetterRouter;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FirstDefinitions;
import io.leveret.node.cluster.metadata.FirstUser;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.cluster.origin.ClusterQueueDirectory;
import io.leveret.node.cluster.origin.ClusterReplies;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.peer.PeerConfig;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.ReplicationSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.ControlApi;
import io.leveret.node.control.definitions.FollowedCluster;
import io.leveret.node.control.http.ControlServer;
import io.leveret.node.control.scope.ControlScope;
import io.leveret.node.control.scope.MemberControl;
import io.leveret.node.control.scope.NodeControl;
import io.leveret.node.coordination.Evictions;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalSettings;
import io.leveret.node.runtime.DiskDeadline;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.MemoryWatch;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.ResourceWatch;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.setaside.SetAside;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** A node with real queues behind a real HTTP server. Its metadata are in memory. */
public final class ControlFixture implements AutoCloseable, NodeControl {
    public static final String SECRET = "a secret of enough letters";

    private final RecordedFaults faults = new RecordedFaults();
    private final EventLoops loops;
    private final FileJournal journal;
    private final NettyPeerTransport transport;
    private final SharedMetadata.Node store;
    private final LocalReplicas replicas;
    private final SetAside setAside;
    private final AmqpServer amqp;
    private final ControlServer server;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Bridges bridges;
    private final ControlScope scope;
    public final DiskDeadline diskDeadline = new DiskDeadline(Duration.ofMillis(100), new SystemClock());
    public final int port;
    public final int amqpPort;
    boolean isStopped;
    public int callerVersion = ControlVersion.CURRENT;

    public ControlFixture(Path folder) throws Exception {
        this(folder, Map.of());
    }

    /** @param environment further settings */
    public ControlFixture(Path folder, Map<String, String> environment) throws Exception {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(Map.of("LEVERET_SECRET", SECRET, "LEVERET_DATA", folder.toString(), "LEVERET_BIND", "127.0.0.1"));
        NodeConfig config = NodeConfig.fromEnvironment(all);
        NodeName name = config.nodeName();
        SystemClock clock = new SystemClock();
        SecureRandomness randomness = new SecureRandomness();
        loops = new EventLoops(2, faults);
        journal = FileJournal.open(folder.resolve("journal"), JournalSettings.small(), clock, faults);
        SharedMetadata metadata = new SharedMetadata();
        store = metadata.node(name, 1, UUID.randomUUID());
        transport = new NettyPeerTransport(
                new PeerConfig(name, 1, new InetSocketAddress("127.0.0.1", 0), SECRET.getBytes(UTF_8), 10_000),
                loops,
                randomness);
        ReplicationSettings usual = ReplicationSettings.standard();
        ReplicationSettings settings = new ReplicationSettings(
                usual.mirrorDeadlineNanos(),
                usual.bodyBytesMax(),
                TimeUnit.MILLISECONDS.toNanos(20),
                TimeUnit.HOURS.toNanos(1));
        replicas = new LocalReplicas(
                new LocalReplicas.Dependencies(store, journal, transport, loops.all(), clock, settings, false));
        replicas.recover();
        ClusterQueueDirectory queues = new ClusterQueueDirectory(new ClusterQueueDirectory.Dependencies(
                store, replicas, transport, loops.next(), clock, TimeUnit.SECONDS.toNanos(20)));
        VirtualHosts vhosts = new VirtualHosts(new VhostServices(store, queues, loops.next(), randomness));
        replicas.deadLetterThrough(new DeadLetterRouter(vhosts, store, clock)::sinkOf);
        Authenticator authenticator = new Authenticator(store, Runnable::run, Set.of("guest"), clock::nanoTime);
        Permissions permissions = new Permissions(store);
        amqp = new AmqpServer(
                AmqpServerConfig.of(new InetSocketAddress("127.0.0.1", 0), "test", "1", name + "/1"),
                new BrokerServices(
                        vhosts,
                        authenticator,
                        permissions,
                        ClusterReplies.register(queues, transport, loops.next(), randomness),
                        UsageElsewhere.NOWHERE,
                        () -> false),
                loops,
                clock,
                faults);
        store.addListener(new Evictions(amqp.connections(), store));
        BrokerEvents events = new BrokerEvents(store, clock, vhosts::publishEvent);
        amqp.connections().publishEvents(events);
        metadata.apply(FirstDefinitions.form(
                "test",
                new byte[16],
                List.of(new VhostName("/")),
                FirstUser.guest(PasswordHash.of("guest", new byte[4]), PasswordHash.SHA_256)));
        setAside = new SetAside(folder, clock);
        replicas.sortOut(StoredMetadata.NONE, false, setAside);
        replicas.start().toCompletableFuture().get(30, TimeUnit.SECONDS);
        amqpPort = amqp.start();
        SerialExecutor loop = loops.next();
        bridges = new Bridges(
                new Bridges.Dependencies(store, vhosts, permissions, () -> false, loop, clock, randomness),
                List.of(new Shovels(store, loop), new StaticShovels(config.shovels()), new Federation()));
        scope = BrokerControl.scope(
                config,
                "1.2.3",
                new BrokerControl.Parts(
                        store,
                        store.cluster().nodes()::keySet,
                        replicas,
                        journal,
                        queues,
                        vhosts,
                        authenticator,
                        permissions,
                        amqp,
                        events,
                        new StayingPlanner(),
                        bridges,
                        ResourceWatch.ofFolder(folder, 0),
                        diskDeadline,
                        new MemoryWatch(),
                        clock,
                        randomness,
                        loops.next()));
        bridges.followDefinitions(new FollowedCluster(scope));
        bridges.start();
        diskDeadline.start(faults);
        server = new ControlServer(
                new InetSocketAddress("127.0.0.1", 0),
                ControlApi.servlet(this, SECRET, clock, randomness),
                () -> !isStopped);
        port = server.port();
    }

    /** Moves no queue. */
    private static final class StayingPlanner implements ControlScope.Planner {
        @Override
        public void rebalance(ToLongFunction<QueueName> weights) {}

        @Override
        public List<LeaderMoves> rebalancePlan(ClusterImage image) {
            return List.of();
        }

        @Override
        public CompletionStage<Boolean> moveLeader(QueueName queue, NodeName to) {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public List<NodeName> target(ClusterImage image, QueuePlacement queue) {
            return queue.nodes();
        }
    }

    /** Makes a task of the queue fail. It stays out of service for an hour. */
    public void breakQueue(QueueName queue) {
        long incarnation =
                Objects.requireNonNull(store.cluster().placement(queue)).incarnation();
        LocalReplica replica = await().until(() -> replicas.replica(incarnation), Objects::nonNull);
        replica.executor().execute(() -> {
            throw new IllegalStateException("broken by the test");
        });
    }

    /** The clients of the node, which alarms block. */
    public ConnectionRegistry connections() {
        return amqp.connections();
    }

    /** Records this node as down, as the other nodes do when they have no contact with it. */
    public void giveUp() {
        store.propose(new ClusterCommand.NodeDown(store.localNode(), store.boot()));
    }

    /** Checks the status of a reply. */
    public static void expect(int status, Reply reply) {
        assertThat(reply.status()).as("%s", reply.body()).isEqualTo(status);
    }

    public static void expect(int status, String part, Reply reply) {
        expect(status, reply);
        assertThat(reply.body()).contains(part);
    }

    public record Reply(int status, String body, HttpResponse<String> response) {}

    public Reply get(String path) {
        return ask("GET", path, "", "");
    }

    public Reply ask(String method, String path, String body) {
        return ask(method, path, body, "");
    }

    public Reply ask(String method, String path, String body, String user) {
        return send(
                method,
                path,
                body,
                user,
                SECRET,
                System.currentTimeMillis(),
                UUID.randomUUID().toString());
    }

    public Reply send(String method, String path, String body, String user, String secret, long millis, String nonce) {
        String target = "/control" + path;
        ControlSignature.Request signed =
                new ControlSignature.Request(method, target, user, Long.toString(millis), nonce);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header(ControlVersion.HEADER, String.valueOf(callerVersion))
                .header(ControlSignature.TIME_HEADER, Long.toString(millis))
                .header(ControlSignature.NONCE_HEADER, nonce)
                .header(ControlSignature.BODY_HEADER, ControlSignature.digest(body.getBytes(UTF_8)))
                .header(
                        ControlSignature.SIGNATURE_HEADER,
                        new ControlSignature(secret).sign(signed, body.getBytes(UTF_8)));
        if (!user.isEmpty()) {
            request.header(ControlSignature.USER_HEADER, user);
        }
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Reply(response.statusCode(), response.body(), response);
        } catch (java.io.IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public ControlScope scope() {
        return isStopped ? null : scope;
    }

    @Override
    public String state() {
        return isStopped ? "stopped" : "running";
    }

    @Override
    public void startBroker() {
        isStopped = false;
    }

    @Override
    public void stopBroker() {
        isStopped = true;
    }

    @Override
    public SetAside setAside() {
        return setAside;
    }

    @Override
    public MemberControl member() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void forceBoot() {}

    @Override
    public void close() throws Exception {
        diskDeadline.close();
        server.close();
        amqp.close();
        transport.close();
        store.close();
        loops.close();
        journal.close();
        faults.assertNone();
    }
}

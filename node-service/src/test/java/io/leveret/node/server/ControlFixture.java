package io.leveret.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.node.LoggedErrors;
import io.leveret.node.amqp.server.ListenerSettings;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.mqtt.SessionStore;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.Guest;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.cluster.origin.ClusterQueueDirectory;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.peer.PeerConfig;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.context.ReplicationSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.http.ControlServer;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalFixtures;
import io.leveret.node.journal.JournalSizes;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.testing.FreePorts;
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
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A node as {@link BrokerComponents} wires it, behind a real HTTP server. Its metadata is in memory, which saves the
 * start of Raft.
 */
public final class ControlFixture implements AutoCloseable, NodeControl {
    public static final String SECRET = "a secret of enough letters";

    private final SharedMetadata metadata = new SharedMetadata();
    private final RecordedFaults faults = new RecordedFaults();
    private final CloseStack opened = new CloseStack();
    private final SharedMetadata.Node store;
    private final LocalReplicas replicas;
    private final SetAsideStore setAside;
    private final ClientServer amqp;

    private final HttpClient http = HttpClient.newHttpClient();

    private final BrokerComponents parts;
    public final DiskStallDetector stallDetector = new DiskStallDetector(Duration.ofMillis(100), new SystemClock());
    private final ClusterQueueDirectory queues;
    public final int port;
    public final int amqpPort;
    boolean isStopped;
    public int callerVersion = ControlVersion.CURRENT;

    public ControlFixture(Path directory) throws Exception {
        this(directory, Map.of());
    }

    /** @param environment further settings */
    public ControlFixture(Path directory, Map<String, String> environment) throws Exception {
        this(directory, environment, listener -> listener);
    }

    /** @param listener changes the AMQP listener, which has the defaults whatever the settings say */
    public ControlFixture(Path directory, Map<String, String> environment, UnaryOperator<ListenerSettings> listener)
            throws Exception {
        LoggedErrors.watch();
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(Map.of("LEVERET_SECRET", SECRET, "LEVERET_DATA", directory.toString(), "LEVERET_BIND", "127.0.0.1"));
        // The node reports a listener only if it is bound to the configured address.
        int configuredPort = FreePorts.choose(1).get(0);
        all.put("LEVERET_AMQP_PORT", String.valueOf(configuredPort));
        NodeConfig config = NodeConfig.fromEnvironment(all);
        NodeName name = config.nodeName();
        SystemClock clock = new SystemClock();
        SecureRandomness randomness = new SecureRandomness();
        EventLoops loops = new EventLoops(2, faults);
        FileJournal journal =
                opened.add(JournalFixtures.open(directory.resolve("journal"), JournalSizes.SMALL, clock, faults));
        opened.add(loops);
        store = metadata.node(name, 1, UUID.randomUUID());
        opened.add(store::close);
        NettyPeerTransport transport = opened.add(new NettyPeerTransport(
                new PeerConfig(name, 1, new InetSocketAddress("127.0.0.1", 0), SECRET.getBytes(UTF_8), 10_000, null),
                loops,
                randomness));

        replicas = new LocalReplicas(new LocalReplicas.Dependencies(
                store, journal, transport, loops.all(), clock, quickTicks(config), NodeRole.BROKER));
        replicas.recover();
        setAside = new SetAsideStore(directory, clock);
        parts = new BrokerComponents(
                new BrokerComponents.Dependencies(
                        config,
                        "1.2.3",
                        directory,
                        store,
                        () -> store.cluster().nodes().keySet(),
                        journal,
                        stallDetector,
                        transport,
                        replicas,
                        setAside,
                        "",
                        loops,
                        clock,
                        randomness),
                listener.apply(new ListenerSettings()).on(configuredPort, "test", name + "/1"),
                opened,
                faults);
        ProblemSources.register(parts);
        queues = parts.queues;
        amqp = parts.clients;
        metadata.apply(BootstrapDefinitions.formCommand("test", new byte[16], List.of(new VhostName("/")), Guest.USER));

        replicas.applyRetention(StoredMetadata.NONE, false, setAside);
        replicas.start().toCompletableFuture().get(30, TimeUnit.SECONDS);
        amqpPort = amqp.start();
        parts.bridges.start();
        parts.startReplication();
        opened.add(stallDetector).start(faults);
        port = opened.add(new ControlServer(
                        new InetSocketAddress("127.0.0.1", 0),
                        new ControlApi(() -> isStopped ? null : parts)
                                .servlet(this, SECRET, clock, randomness, new ControlTls(null, false)),
                        () -> !isStopped))
                .port();
    }

    /** A broken queue stays out of service, so that a test can look at it. */
    private static ReplicationSettings quickTicks(NodeConfig config) {
        ReplicationSettings usual = ReplicationSettings.defaults();
        return new ReplicationSettings(
                usual.mirrorDeadlineNanos(),
                usual.mirrorLagNanos(),
                usual.maxBodyBytes(),
                TimeUnit.MILLISECONDS.toNanos(20),
                TimeUnit.HOURS.toNanos(1),
                config.autoDeleteGrace().toNanos(),
                usual.publishDeadlineNanos(),
                usual.limits());
    }

    /** Makes a task of the queue fail. It stays out of service for an hour. */
    public void breakQueue(QueueName queue) {
        replica(queue).executor().execute(() -> {
            throw new IllegalStateException("broken by the test");
        });
    }

    /** Returns the queue's replica, after waiting for the node to create it. */
    public LocalReplica replica(QueueName queue) {
        long incarnation =
                Objects.requireNonNull(store.cluster().placement(queue)).incarnation();
        return await().until(() -> replicas.replica(incarnation), Objects::nonNull);
    }

    /** Whether a publisher or subscription still holds state for a queue. */
    boolean hasQueueClients() {
        return queues.usesQueuesLedBy(Set.of(store.localNode()));
    }

    /** The clients of the node, which alarms block. */
    public ConnectionRegistry connections() {
        return amqp.connections();
    }

    /** Records this node as down, as the other nodes do when they have no contact with it. */
    public void giveUp() {
        store.propose(new ClusterCommand.NodeDown(store.localNode(), store.boot()));
    }

    /** Pauses the node, as if it had lost its majority, or resumes it. */
    public void setPaused(boolean isPaused) {
        store.majority(!isPaused);
    }

    /** Makes a change for which there is no route. */
    public void define(DefinitionChange change) {
        store.submit(change).toCompletableFuture().join();
    }

    public void onDefinitionsChanged(DefinitionsListener listener) {
        store.addListener(listener);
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
        String millis = Long.toString(System.currentTimeMillis());
        return send(
                new ControlSignature.Request(
                        method,
                        "/control" + path,
                        user,
                        millis,
                        UUID.randomUUID().toString()),
                body,
                SECRET);
    }

    /** Lists the users, with a signature made of these values. */
    public Reply getSigned(String secret, long millis, String nonce) {
        return send(
                new ControlSignature.Request("GET", "/control/users", "", Long.toString(millis), nonce), "", secret);
    }

    private Reply send(ControlSignature.Request signed, String body, String secret) {

        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + signed.target()))
                .method(signed.method(), HttpRequest.BodyPublishers.ofString(body))
                .header(ControlVersion.HEADER, String.valueOf(callerVersion))
                .header(ControlSignature.TIME_HEADER, signed.millis())
                .header(ControlSignature.NONCE_HEADER, signed.nonce())
                .header(ControlSignature.BODY_HEADER, ControlSignature.digest(body.getBytes(UTF_8)))
                .header(
                        ControlSignature.SIGNATURE_HEADER,
                        new ControlSignature(secret).sign(signed, body.getBytes(UTF_8)));
        if (!signed.user().isEmpty()) {
            request.header(ControlSignature.USER_HEADER, signed.user());
        }
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Reply(response.statusCode(), response.body(), response);
        } catch (java.io.IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    public SessionStore mqttSessions() {
        return parts.mqtt;
    }

    public SerialExecutor loop() {
        return parts.deps.loops().next();
    }

    public BrokerProbe broker() {
        return BrokerProbe.of(parts);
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
    public SetAsideStore setAside() {
        return setAside;
    }

    @Override
    public MemberControl memberControl() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Duration consumerTimeout() {
        return Duration.ofMinutes(30);
    }

    @Override
    public void forceBoot() {}

    @Override
    public void close() throws Exception {
        opened.close();
        faults.assertNone();
    }
}

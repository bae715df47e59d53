package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.ExchangeName;
import io.leveret.model.Networks;
import io.leveret.model.QueueName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.LoggedLines;
import io.leveret.node.amqp.server.ListenerSettings;
import io.leveret.node.amqp.server.MemoryBroker;
import io.leveret.node.amqp.server.RawClient;
import io.leveret.node.amqp.server.SelfSignedTls;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.ConfirmMethod;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.broker.auth.LoginThrottle;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader;
import io.leveret.node.broker.mqtt.SessionLifetime;
import io.leveret.node.broker.mqtt.SessionState;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.clients.websocket.WebSocketConfig;
import io.leveret.node.mqtt.BacklogLimits;
import io.leveret.node.mqtt.MqttConfig;
import io.leveret.node.mqtt.MqttProtocol;
import io.leveret.node.mqtt.MqttServices;
import io.leveret.node.stomp.StompConfig;
import io.leveret.node.stomp.StompProtocol;
import io.leveret.node.stomp.WebStompProtocol;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttProperty;
import io.leveret.testing.StompClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The behaviour that every {@link ClientConnection} has, checked over real sockets for each protocol and transport. */
@Timeout(120)
class ClientConnectionContractTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int MAX_CONNECTIONS = 2;
    /** The queue of the shared subscription that MQTT clients use. */
    private static final String MQTT_QUEUE = "mqtt-shared-g/q";

    private static final String QUEUE = "q";
    /** The PROXY protocol header with which a proxy connects on its own behalf. */
    private static final String LOCAL_PROXY_HEADER = "\r\n\r\n\0\r\nQUIT\n \0\0\0";

    private final int port = FreePorts.choose(1).get(0);
    private final List<Socket> sockets = new ArrayList<>();
    /** Keeps the TLS sockets reachable, because on Java 17 their finalizer closes the connection. */
    private final List<SSLSocket> tlsSockets = new ArrayList<>();

    private Listener listener;
    private SelfSignedTls tls;
    private Networks proxies;
    private MemoryBroker broker;
    private ConnectionRegistry registry;

    enum Listener {
        AMQP("AMQP 0-9-1", false),
        AMQP_TLS("AMQP 0-9-1", true),
        STOMP("STOMP 1.2", false),
        STOMP_TLS("STOMP 1.2", true),
        WEB_STOMP("Web STOMP 1.2", false),
        WEB_STOMP_TLS("Web STOMP 1.2", true),
        MQTT("MQTT 5-0", false),
        MQTT_TLS("MQTT 5-0", true),
        WEB_MQTT("Web MQTT 5-0", false),
        WEB_MQTT_TLS("Web MQTT 5-0", true);

        final String protocol;
        final boolean usesTls;

        Listener(String protocol, boolean usesTls) {
            this.protocol = protocol;
            this.usesTls = usesTls;
        }

        boolean isAmqp() {
            return protocol.startsWith("AMQP");
        }

        boolean isMqtt() {
            return protocol.contains("MQTT");
        }

        boolean isWebSocket() {
            return protocol.startsWith("Web");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSilentClientGetsHeartbeatsAndIsThenDisconnected(Listener on) throws Exception {
        start(on);
        Client client = open(1);

        client.expectHeartbeat();

        assertThat(client.awaitClose())
                .startsWith(on.isAmqp() ? "end" : on.isMqtt() ? "DISCONNECT 8d" : "Missed heartbeats");
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheResponseToARepeatedlyFailedLoginIsDelayed(Listener on) throws Exception {
        start(on);
        LoginThrottle throttle = broker.authenticator.throttle();
        for (int i = 0; i < LoginThrottle.FREE_FAILURES + 4; i++) {
            throttle.recordFailure("guest", LOOPBACK, System.nanoTime());
        }
        Client wrong = connect();
        long start = System.nanoTime();

        wrong.logIn("wrong", 0);

        assertThat(wrong.awaitClose())
                .startsWith(on.isAmqp() ? "connection.close 403" : on.isMqtt() ? "CONNACK 86" : "Bad CONNECT");
        long end = System.nanoTime();
        assertThat(throttle.delayNanos("guest", LOOPBACK, end)).isPositive().isLessThanOrEqualTo(end - start);
        await().until(() -> throttle.delayedCount() == 0);
        open(0);
        assertThat(throttle.delayedCount()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatDisconnectsDuringItsLoginDelayFreesItsSlot(Listener on) throws Exception {
        start(on);
        LoginThrottle throttle = broker.authenticator.throttle();
        for (int i = 1; i < LoginThrottle.RATE_LIMIT_THRESHOLD; i++) {
            throttle.recordFailure("guest", LOOPBACK, System.nanoTime());
        }
        connect().logIn("wrong", 0);
        await().until(() -> throttle.delayedCount() == 1);

        reset(sockets.get(0));

        await().until(() -> throttle.delayedCount() == 0);
    }

    @ParameterizedTest
    @EnumSource
    void anAlarmBlocksPublishersButNotConsumersUntilItIsCleared(Listener on) throws Exception {
        start(on);
        Client publisher = open(0);
        publisher.publish("before");
        publisher.expectConfirm();
        registry.block("low on disk");
        assertThat(listed().state()).isEqualTo("blocking");

        publisher.publish("during");

        await().until(() -> listed().state().equals("blocked"));
        assertThat(readyMessages()).isEqualTo(1);
        Client consumer = open(0);
        consumer.subscribe();
        assertThat(consumer.receive()).isEqualTo("before");
        registry.unblock();
        publisher.expectConfirm();
        assertThat(consumer.receive()).isEqualTo("during");
        await().until(() -> connections().stream().allMatch(each -> each.state().equals("running")));
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorClosesAConnectionWithAReason(Listener on) throws Exception {
        start(on);
        Client client = open(0);

        assertThat(registry.closeConnection(listed().name(), "bye")).isTrue();

        assertThat(client.awaitClose()).contains("CONNECTION_FORCED - bye");
    }

    @ParameterizedTest
    @EnumSource
    void aPausedNodeClosesAndRefusesConnectionsWithAReason(Listener on) throws Exception {
        start(on);
        Client before = open(0);

        registry.refuseNew("no majority");
        var allClosed = registry.closeAll("no majority");

        assertThat(before.awaitClose()).contains("CONNECTION_FORCED - no majority");
        sockets.get(0).close();
        allClosed.toCompletableFuture().get();
        assertThat(refusal()).contains(on.isAmqp() ? "CONNECTION_FORCED - no majority" : "no majority");
        registry.resumeAccepting();
        open(0);
    }

    @ParameterizedTest
    @EnumSource
    void aResetReleasesTheLimitsListingsDeliveriesAndExclusiveQueues(Listener on) throws Exception {
        start(on);
        Client client = open(0);
        client.declareExclusiveQueue();
        client.publish("unacknowledged");
        client.expectConfirm();
        client.subscribe();
        client.receive();
        String name = listed().name();
        open(0);
        assertThat(broker.queues).hasSize(2);
        assertThat(refusal()).contains("node connection limit");

        reset(sockets.get(0));

        await().until(() -> registry.size() == 1 && broker.queues.size() == 1 && readyMessages() == 1);
        assertThat(listed().name()).isNotEqualTo(name);
        assertThat(registry.channels().toCompletableFuture().get()).hasSize(1);
        assertThat(registry.churn()).isEqualTo(new ConnectionRegistry.Churn(2, 1, 2, 1));
        open(0);
    }

    @ParameterizedTest
    @EnumSource
    void statisticsDescribeTheConnectionAndCountItsTraffic(Listener on) throws Exception {
        start(on);
        long startMillis = System.currentTimeMillis();
        Client client = open(600);
        ConnectionStatistics before = listed();

        client.publish("x".repeat(1_000));
        client.expectConfirm();

        ConnectionStatistics after = listed();
        String host = LOOPBACK.getHostAddress();
        assertThat(after.name()).isEqualTo(host + ":" + sockets.get(0).getLocalPort() + " -> " + host + ":" + port);
        assertThat(List.of(after.protocol(), after.user(), after.vhost(), after.authMechanism(), after.state()))
                .containsExactly(on.protocol, "guest", "/", "PLAIN", "running");
        assertThat(after.tls() != null).isEqualTo(on.usesTls);
        assertThat(after.heartbeatSeconds()).isEqualTo(600);
        assertThat(after.channels()).isEqualTo(1);
        assertThat(after.connectedAtMillis()).isBetween(startMillis, System.currentTimeMillis());
        assertThat(after.receivedBytes() - before.receivedBytes()).isBetween(1_000L, 1_100L);
        assertThat(after.receivedFrames() - before.receivedFrames()).isEqualTo(on.isAmqp() ? 3 : 1);
        assertThat(after.sentBytes()).isGreaterThan(before.sentBytes());
        assertThat(after.sentFrames() - before.sentFrames()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void healthChecksLeaveNoTrace(Listener on) throws Exception {
        start(on);

        assertHealthChecksLeaveNoTrace();
    }

    @ParameterizedTest
    @EnumSource
    void healthChecksWithTheProxyProtocolLeaveNoTrace(Listener on) throws Exception {
        proxies = new Networks(LOOPBACK.getHostAddress());
        start(on);

        assertHealthChecksLeaveNoTrace();
    }

    private void assertHealthChecksLeaveNoTrace() throws Exception {
        try (LoggedLines log = new LoggedLines()) {
            Set<Integer> checkPorts = new HashSet<>();
            for (HealthCheck check : HealthCheck.values()) {
                try (Socket closed = runHealthCheck(check)) {
                    checkPorts.add(closed.getLocalPort());
                }
                Socket aborted = runHealthCheck(check);
                checkPorts.add(aborted.getLocalPort());
                reset(aborted);
            }
            open(0); // one client on each event loop, which has then handled the checks
            open(0);

            sockets.forEach(client -> checkPorts.remove(client.getLocalPort())); // a client may reuse a check's port
            assertThat(checkPorts)
                    .as("source ports of health checks")
                    .noneMatch(source -> log.has(LOOPBACK.getHostAddress() + ":" + source));
            // Events come only from logins and registered connections.
            assertThat(registry.churn()).isEqualTo(new ConnectionRegistry.Churn(2, 0, 2, 0));
            assertThat(broker.authenticator.attempts().protocols()).allMatch(row -> row.failed() == 0);
        }
    }

    /** The last step of a load balancer's health check. */
    private enum HealthCheck {
        TCP_CONNECT,
        PROXY_HEADER,
        TLS_HANDSHAKE,
        PROTOCOL_HEADER
    }

    private Socket runHealthCheck(HealthCheck lastStep) throws IOException {
        Socket tcp = new Socket(LOOPBACK, port);
        tcp.setSoTimeout(60_000);
        if (lastStep != HealthCheck.TCP_CONNECT) {
            sendProxyHeaderIfRequired(tcp);
        }
        Socket socket = tcp;
        if (listener.usesTls && (lastStep == HealthCheck.TLS_HANDSHAKE || lastStep == HealthCheck.PROTOCOL_HEADER)) {
            socket = wrapInTls(tcp);
            ((SSLSocket) socket).startHandshake();
        }
        if (lastStep == HealthCheck.PROTOCOL_HEADER && listener.isAmqp()) {
            new RawClient(socket).raw("414d515000000901").next();
        } else if (lastStep == HealthCheck.PROTOCOL_HEADER && listener.isWebSocket()) {
            new WebSocketTunnel(socket, "/ws");
        }
        return tcp;
    }

    @AfterEach
    void everythingIsReleased() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        try (MemoryBroker stopping = broker) {
            await().until(() -> registry.size() == 0);
            await().until(() -> stopping.server.clientHeapBytes() == 0 && stopping.memory.bytes() == 0);
        }
    }

    private void start(Listener on) throws Exception {
        listener = on;
        tls = on.usesTls ? new SelfSignedTls() : null;
        TlsConfig tlsConfig = on.usesTls ? tls.on(port) : null;
        ListenerSettings settings = new ListenerSettings()
                .withLimits(2047, new ServerLimits(MAX_CONNECTIONS, -1, 1 << 20, Long.MAX_VALUE))
                .withProxies(proxies);
        if (on.isAmqp()) {
            broker = new MemoryBroker(2, on.usesTls ? 0 : port, defaults -> settings.withTls(tlsConfig));
        } else if (on.isMqtt()) {
            startMqtt(settings, tlsConfig);
        } else {
            StompConfig config = new StompConfig(null, null, "/", "amq.topic", true, Duration.ofMinutes(1), 0);
            List<InetSocketAddress> plain = on.usesTls ? List.of() : List.of(new InetSocketAddress(LOOPBACK, port));
            ClientProtocol protocol = on.isWebSocket()
                    ? new WebStompProtocol(
                            config,
                            plain,
                            tlsConfig,
                            proxies,
                            new WebSocketConfig("/ws", Framing.TEXT, 1 << 20, Set.of(), false))
                    : new StompProtocol(config, plain, tlsConfig, proxies, 1 << 20, false, false);
            broker = new MemoryBroker(2, 0, defaults -> settings, protocol);
        }
        registry = broker.server.connections();
    }

    private void startMqtt(ListenerSettings settings, TlsConfig tlsConfig) {
        MqttConfig config = new MqttConfig(
                null,
                false,
                "/",
                new TopicMapping(true, "amq.topic", false, false),
                0,
                10,
                0,
                0,
                Duration.ofMinutes(1),
                1 << 20,
                1 << 10,
                false,
                10,
                new BacklogLimits(0, 0, 0, 0));
        broker = new MemoryBroker(
                2,
                0,
                defaults -> settings,
                definitions -> List.of(new MqttProtocol(
                        new MqttServices(
                                config, (request, executor, onEvicted) -> new UncontestedSession(), definitions, 0),
                        listener.usesTls ? List.of() : List.of(new InetSocketAddress(LOOPBACK, port)),
                        tlsConfig,
                        proxies,
                        listener.isWebSocket()
                                ? new WebSocketConfig("/ws", Framing.BINARY, 1 << 20, Set.of(), false)
                                : null)));
        broker.definitions.submit(new DefinitionChange.DeclareQueue(
                new QueueDefinition(QueueName.of("/", MQTT_QUEUE), true, false, false, Map.of()), null));
        broker.definitions.submit(new DefinitionChange.Bind(new BindingDefinition(
                ExchangeName.of("/", "amq.topic"),
                new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, MQTT_QUEUE),
                QUEUE,
                Map.of())));
    }

    private Client connect() throws IOException {
        Socket socket = new Socket(LOOPBACK, port);
        socket.setSoTimeout(60_000);
        sockets.add(socket);
        sendProxyHeaderIfRequired(socket);
        if (listener.usesTls) {
            socket = wrapInTls(socket);
        }
        if (listener.isMqtt()) {
            return new Mqtt(new MqttClient(
                    listener.isWebSocket() ? new WebSocketTunnel(socket, "/ws") : socket, MqttClient.V5));
        }
        return listener.isAmqp()
                ? new Amqp(new RawClient(socket))
                : new Stomp(new StompClient(listener.isWebSocket() ? new WebSocketTunnel(socket, "/ws") : socket));
    }

    private void sendProxyHeaderIfRequired(Socket tcp) throws IOException {
        if (proxies != null) {
            tcp.getOutputStream().write(LOCAL_PROXY_HEADER.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private SSLSocket wrapInTls(Socket tcp) throws IOException {
        SSLSocket socket =
                (SSLSocket) tls.context().getSocketFactory().createSocket(tcp, LOOPBACK.getHostAddress(), port, true);
        tlsSockets.add(socket);
        return socket;
    }

    private Client open(int heartbeatSeconds) throws IOException {
        Client client = connect();
        client.logIn("guest", heartbeatSeconds);
        client.expectOpen();
        return client;
    }

    /** Returns the reason why a client with valid credentials is refused. */
    private String refusal() throws IOException {
        Client client = connect();
        client.logIn("guest", 0);
        return client.awaitClose();
    }

    private static void reset(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    private List<ConnectionStatistics> connections() throws Exception {
        return registry.connections().toCompletableFuture().get();
    }

    private ConnectionStatistics listed() throws Exception {
        List<ConnectionStatistics> all = connections();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    private long readyMessages() throws Exception {
        return broker.queue(listener.isMqtt() ? MQTT_QUEUE : QUEUE)
                .counts()
                .toCompletableFuture()
                .get()
                .ready();
    }

    /** The steps of the contract in one protocol. A client never sends heartbeats or acknowledgements. */
    private interface Client {
        void logIn(String password, int heartbeatSeconds) throws IOException;

        void expectOpen() throws IOException;

        void expectHeartbeat() throws IOException;

        void declareExclusiveQueue() throws IOException;

        void publish(String body) throws IOException;

        void expectConfirm() throws IOException;

        void subscribe() throws IOException;

        String receive() throws IOException;

        /** Waits until the node has closed the connection, and returns the reason that it gave. */
        String awaitClose() throws IOException;
    }

    private record Amqp(RawClient client) implements Client {
        @Override
        public void logIn(String password, int heartbeatSeconds) throws IOException {
            client.raw("414d515000000901").next();
            client.startOk("PLAIN", "\0guest\0" + password, true);
            if (password.equals("guest")) {
                expect("Tune[");
                client.send(0, new ConnectionMethod.TuneOk(10, 131_072, heartbeatSeconds));
                client.send(0, new ConnectionMethod.Open("/"));
            }
        }

        @Override
        public void expectOpen() throws IOException {
            expect("OpenOk");
            client.send(1, new ChannelMethod.Open());
            expect("OpenOk");
            client.send(1, new ConfirmMethod.Select(false));
            expect("SelectOk");
            declare(QUEUE, false);
        }

        @Override
        public void expectHeartbeat() throws IOException {
            assertThat(client.next()).isEqualTo("heartbeat");
        }

        @Override
        public void declareExclusiveQueue() throws IOException {
            declare("", true);
        }

        private void declare(String queue, boolean isExclusive) throws IOException {
            client.send(1, new QueueMethod.Declare(queue, false, false, isExclusive, false, false, Map.of()));
            expect("DeclareOk");
        }

        @Override
        public void publish(String body) throws IOException {
            client.publish(1, new BasicMethod.Publish("", QUEUE, false, false), MessageProperties.NONE, body);
        }

        @Override
        public void expectConfirm() throws IOException {
            expect("Ack[");
        }

        @Override
        public void subscribe() throws IOException {
            client.send(1, new BasicMethod.Consume(QUEUE, "tag", false, false, false, true, Map.of()));
        }

        @Override
        public String receive() throws IOException {
            expect("Deliver[");
            expect("header");
            return client.next().substring("body ".length());
        }

        @Override
        public String awaitClose() throws IOException {
            String frame = next();
            if (frame.startsWith("connection.close")) {
                client.send(0, new ConnectionMethod.CloseOk());
                expect("end");
            }
            return frame;
        }

        private void expect(String prefix) throws IOException {
            assertThat(next()).startsWith(prefix);
        }

        private String next() throws IOException {
            String frame = client.next();
            return frame.equals("heartbeat") ? next() : frame;
        }
    }

    /** A session without the cluster, which a {@link MemoryBroker} lacks. Client ids are unique here, and nothing is retained. */
    private static final class UncontestedSession implements ClientSession {
        @Override
        public SessionState state() {
            return SessionState.NONE;
        }

        @Override
        public SessionLifetime lifetime() {
            return SessionLifetime.NONE;
        }

        @Override
        public CompletionStage<Void> opened() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean isOwner() {
            return true;
        }

        @Override
        public CompletionStage<Boolean> retain(Message message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Runnable trackRouting() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<RetainedPage> readRetained(String bindingKey, String after, int maxCount) {
            throw new UnsupportedOperationException();
        }

        @Override
        public RetainedReader newRetainedReader() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close(CloseReason reason, long willDelayMillis, long expiryMillis) {}
    }

    private record Mqtt(MqttClient client) implements Client {
        @Override
        public void logIn(String password, int heartbeatSeconds) throws IOException {
            client.withLogin("guest", password).withKeepAlive(heartbeatSeconds).sendConnect("", true);
        }

        @Override
        public void expectOpen() throws IOException {
            assertThat(client.expect(MqttPacket.Type.CONNACK).code()).isZero();
        }

        /** An MQTT server only responds to pings. */
        @Override
        public void expectHeartbeat() throws IOException {
            client.ping();
        }

        @Override
        public void declareExclusiveQueue() throws IOException {
            client.subscribe("mine", MqttClient.NO_RETAINED);
        }

        @Override
        public void publish(String body) throws IOException {
            client.sendPublish(client.nextId(), QUEUE, body.getBytes(StandardCharsets.UTF_8), 1);
        }

        @Override
        public void expectConfirm() throws IOException {
            client.expect(MqttPacket.Type.PUBACK);
        }

        @Override
        public void subscribe() throws IOException {
            client.subscribe("$share/g/" + QUEUE, 1);
        }

        @Override
        public String receive() throws IOException {
            return client.expect(MqttPacket.Type.PUBLISH).text();
        }

        @Override
        public String awaitClose() throws IOException {
            MqttPacket last = client.next();
            client.expect(MqttPacket.Type.CLOSED);
            return last.type() + " " + Integer.toHexString(last.code()) + " "
                    + last.property(MqttProperty.REASON_STRING);
        }
    }

    private record Stomp(StompClient client) implements Client {
        @Override
        public void logIn(String password, int heartbeatSeconds) throws IOException {
            int millis = heartbeatSeconds * 1_000;
            client.send(
                    "CONNECT",
                    "",
                    "accept-version:1.2",
                    "login:guest",
                    "passcode:" + password,
                    "heart-beat:" + millis + "," + millis);
        }

        @Override
        public void expectOpen() throws IOException {
            client.expect("CONNECTED");
        }

        /** The first line feed ends the previous frame. */
        @Override
        public void expectHeartbeat() throws IOException {
            assertThat(List.of(client.read(), client.read())).containsOnly((int) '\n');
        }

        @Override
        public void declareExclusiveQueue() throws IOException {
            client.call("SUBSCRIBE", "", "destination:/queue/mine", "id:1", "exclusive:true", "auto-delete:false");
        }

        @Override
        public void publish(String body) throws IOException {
            client.send("SEND", body, "destination:/queue/" + QUEUE, "receipt:1");
        }

        @Override
        public void expectConfirm() throws IOException {
            client.expect("RECEIPT");
        }

        @Override
        public void subscribe() throws IOException {
            client.send("SUBSCRIBE", "", "destination:/queue/" + QUEUE, "id:0", "ack:client");
        }

        @Override
        public String receive() throws IOException {
            return client.expect("MESSAGE").text();
        }

        @Override
        public String awaitClose() throws IOException {
            StompClient.Frame error = client.expect("ERROR");
            client.expect(StompClient.CLOSED);
            return error.header("message") + " " + error.text() + " " + error.header("reason");
        }
    }
}

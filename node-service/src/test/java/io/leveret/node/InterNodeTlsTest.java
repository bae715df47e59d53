package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.SignedClient;
import io.leveret.model.view.UnreachablePorts;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.NodeServer;
import io.leveret.testing.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The procedures of docs/operating/security.md, and what two nodes say when they go wrong. */
@Timeout(600)
class InterNodeTlsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String HOST = "127.0.0.1";

    private final Iterator<Integer> ports = FreePorts.choose(12).iterator();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpTransport http = new HttpTransport(PATIENCE);
    private final Node a = new Node("a");
    private final Node b = new Node("b");

    @TempDir
    Path directory;

    private final class Node {
        final MemberAddress address;
        final int amqpPort = ports.next();
        final int tlsPort = ports.next();
        final Map<String, String> settings = new HashMap<>(Map.of("LEVERET_SECRET", ControlFixture.SECRET));
        NodeServer served;
        CompletableFuture<?> booted;

        Node(String name) {
            address =
                    new MemberAddress(new NodeName(name), HOST, ports.next(), ports.next(), ports.next(), ports.next());
        }

        /** Writes the TLS files, and turns TLS on from the next start. */
        void install(X509Bundle own, X509Bundle... authorities) throws Exception {
            String bundle = String.join(
                    "",
                    Stream.of(authorities).map(X509Bundle::getCertificatePEM).toList());
            for (Map.Entry<String, String> each : Map.of(
                            "CA", bundle, "CERTIFICATE", own.getCertificatePEM(), "KEY", own.getPrivateKeyPEM())
                    .entrySet()) {
                Path file = Files.writeString(directory.resolve(address.name() + each.getKey()), each.getValue());
                settings.put("LEVERET_TLS_" + each.getKey(), file.toString());
            }
            settings.putAll(Map.of("LEVERET_TLS_CLUSTER", "true", "LEVERET_TLS_PORT", String.valueOf(tlsPort)));
        }

        void start() {
            stop();
            settings.put("LEVERET_NODE_NAME", address.name().value());
            settings.putIfAbsent("LEVERET_INITIAL_MEMBERS", a.address + "," + b.address);
            settings.put("LEVERET_AMQP_PORT", String.valueOf(amqpPort));
            settings.put("LEVERET_METRICS_PORT", "none");
            settings.put(
                    "LEVERET_DATA", directory.resolve(address.name().value()).toString());
            served = new NodeServer(NodeConfig.fromEnvironment(settings));
            booted = CompletableFuture.runAsync(served::boot, threads);
        }

        void stop() {
            if (served != null) {
                served.close();
                served.abandon();
                served = null;
            }
        }

        List<String> unreachable() throws Exception {
            SignedClient client = new SignedClient(
                    new ControlSignature(settings.get("LEVERET_SECRET")),
                    System::currentTimeMillis,
                    new SecureRandom()::nextBytes,
                    false);
            String path = "/control/node/process/unreachable-ports/all";
            byte[] body = client.send(ControlRequest.of(address.control(), "GET", path, new byte[0], PATIENCE), http)
                    .body();
            return Stream.of(JsonMapper.shared().readValue(body, UnreachablePorts[].class))
                    .map(UnreachablePorts::describe)
                    .toList();
        }

        void awaitUnreachable(String... lines) {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertThat(unreachable()).containsExactly(lines));
        }

        /** @return the number of messages in a durable queue, after one more was confirmed */
        long publish() throws Exception {
            booted.join();
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(amqpPort);
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("q", true, false, false, null);
                channel.confirmSelect();
                channel.basicPublish("", "q", MessageProperties.PERSISTENT_BASIC, new byte[1]);
                channel.waitForConfirmsOrDie();
                return channel.messageCount("q");
            }
        }
    }

    @BeforeEach
    void watchErrors() {
        LoggedErrors.watch();
    }

    @AfterEach
    void stopAll() {
        CompletableFuture<?> other = CompletableFuture.runAsync(b::stop, threads);
        a.stop();
        other.join();
        threads.shutdownNow();
    }

    private static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static CertificateBuilder certificate(String host) throws Exception {
        return new CertificateBuilder().subject("CN=node").addSanIpAddress(InetAddress.getByName(host));
    }

    private static String linkAndRaft(Node from, Node to, String reason) {
        return "%s cannot reach %s at %s, ports %d (link), %d (Raft): %s"
                .formatted(
                        from.address.name(),
                        to.address.name(),
                        HOST,
                        to.address.linkPort(),
                        to.address.raftPort(),
                        reason);
    }

    private void awaitBothWays(String reason) {
        a.awaitUnreachable(linkAndRaft(a, b, reason), linkAndRaft(b, a, reason));
    }

    @Test
    void tlsOnOneSideIsNamedUntilBothHaveIt() throws Exception {
        X509Bundle authority = authority("ca");
        a.start();
        b.start();
        b.booted.join();
        assertThat(a.publish()).isOne();
        a.awaitUnreachable();

        try (LoggedLines log = new LoggedLines()) {
            b.install(certificate(HOST).buildIssuedBy(authority), authority);
            b.start();
            String reason = "TLS is on at b and off at a. LEVERET_TLS_CLUSTER must be the same on all nodes";
            awaitBothWays(reason);
            await().atMost(PATIENCE).until(() -> log.has(linkAndRaft(b, a, reason)));
        }

        a.install(certificate(HOST).buildIssuedBy(authority), authority);
        a.start();
        b.booted.join();
        assertThat(a.publish()).isEqualTo(2);
    }

    @Test
    void linkAndRaftFollowTheFilesAndNameWhatIsWrongWithThem() throws Exception {
        X509Bundle old = authority("old");
        X509Bundle next = authority("new");
        for (Node each : List.of(a, b)) {
            each.install(certificate(HOST).buildIssuedBy(old), old);
            each.start();
        }
        b.booted.join();
        assertThat(a.publish()).isOne();

        b.install(certificate(HOST).buildIssuedBy(next), old, next);
        awaitBothWays("a does not trust the TLS certificate of b, issued by 'CN=new'");
        a.install(certificate(HOST).buildIssuedBy(old), next);
        a.awaitUnreachable();

        Instant end = Instant.parse("2020-02-02T00:00:00Z");
        b.install(certificate(HOST).notBefore(end.minusSeconds(1)).notAfter(end).buildIssuedBy(next), old, next);
        awaitBothWays("the TLS certificate 'CN=node' of b expired at " + end);
        b.install(certificate("127.0.0.2").buildIssuedBy(next), old, next);
        a.awaitUnreachable(linkAndRaft(a, b, "the TLS certificate of b does not name the host " + HOST));
        b.install(certificate(HOST).buildIssuedBy(next), next);
        awaitBothWays("b does not trust the TLS certificate of a, issued by 'CN=old'");
        a.install(certificate(HOST).buildIssuedBy(next), next);
        a.awaitUnreachable();

        // The restart needs new connections of the other node, as a server and as a client.
        a.start();
        assertThat(a.publish()).isEqualTo(2);
    }

    @Test
    void theSecretIsReplacedOnlyOnRequestAndKeepsTheData() throws Exception {
        a.start();
        b.start();
        b.booted.join();
        assertThat(a.publish()).isOne();

        b.settings.put("LEVERET_SECRET", "a new secret for all nodes");
        b.start();
        assertThatThrownBy(b.booted::join).hasMessageContaining("belongs to a cluster with another secret");
        b.settings.put("LEVERET_SECRET_CHANGED", "true");
        b.start();
        // A peer's refusal does not admit b as a voter, so it opens only its control API.
        a.awaitUnreachable(
                "a cannot reach b at %s, ports %d (link), %d (Raft), %d (Hazelcast): connection refused"
                        .formatted(HOST, b.address.linkPort(), b.address.raftPort(), b.address.hazelcastPort()),
                "a cannot reach b at %s, port %d (control API): the cluster secrets differ"
                        .formatted(HOST, b.address.controlPort()));

        a.settings.putAll(Map.of("LEVERET_SECRET", "a new secret for all nodes", "LEVERET_SECRET_CHANGED", "true"));
        a.start();
        b.booted.join();
        assertThat(a.publish()).isEqualTo(2);
    }

    @Test
    void aNodeWithAStandbyTakesANewSecretToo() throws Exception {
        Files.createDirectory(directory.resolve("a"));
        a.settings.putAll(Map.of("LEVERET_STANDBY", "true", "LEVERET_INITIAL_MEMBERS", a.address.toString()));
        a.start();
        assertThat(a.publish()).isOne();
        a.settings.putAll(Map.of("LEVERET_SECRET", "a new secret for all nodes", "LEVERET_SECRET_CHANGED", "true"));
        a.start();
        assertThat(a.publish()).isEqualTo(2);
    }

    @Test
    @SuppressWarnings("try") // the sockets only listen
    void eachPortHasItsOwnReason() throws Exception {
        X509Bundle authority = authority("ca");
        a.install(certificate(HOST).buildIssuedBy(authority), authority);
        InetAddress host = InetAddress.getByName(HOST);
        try (ServerSocket raft = new ServerSocket(b.address.raftPort(), 1_000, host);
                ServerSocket control = new ServerSocket(b.address.controlPort(), 1_000, host)) {
            a.start();
            String start = "a cannot reach b at " + HOST;
            a.awaitUnreachable(
                    "%s, ports %d (link), %d (Hazelcast): connection refused"
                            .formatted(start, b.address.linkPort(), b.address.hazelcastPort()),
                    start + ", port " + b.address.raftPort() + " (Raft): the TLS handshake timed out",
                    start + ", port " + b.address.controlPort() + " (control API): the request timed out");
        }
    }
}

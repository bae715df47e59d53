package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.sun.net.httpserver.HttpServer;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.system.harness.Cluster;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Provokes the problems of a node's resources, certificates, backends and bridges, and follows their next steps. */
class NodeProblemsIT {
    private static final String NODE = Cluster.name(1);
    private static final AtomicInteger BACKEND_STATUS = new AtomicInteger(200);

    @TempDir
    static Path files;

    private static X509Bundle authority;
    private static HttpServer backend;
    private static Cluster cluster;
    private static ProblemProbe probe;

    @BeforeAll
    static void start() throws Exception {
        backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(BACKEND_STATUS.get(), 0);
                exchange.getResponseBody().write("deny".getBytes(StandardCharsets.UTF_8));
            }
        });
        backend.start();
        authority = new CertificateBuilder()
                .subject("CN=CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle unrelated = validFor(-20, -10)
                .subject("CN=Old CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(files.resolve("ca.pem"), authority.getCertificatePEM() + unrelated.getCertificatePEM());
        issueCertificate(-1, 1);
        Map<String, String> settings = new HashMap<>(Map.of(
                "LEVERET_TLS_CERTIFICATE",
                files.resolve("node.pem").toString(),
                "LEVERET_TLS_KEY",
                files.resolve("node.key").toString(),
                "LEVERET_TLS_CA",
                files.resolve("ca.pem").toString(),
                "LEVERET_TLS_CLUSTER",
                "true",
                "LEVERET_AUTH_BACKENDS",
                "internal,http",
                "LEVERET_CONNECTION_MAX",
                "10"));
        for (String check : List.of("USER", "VHOST", "RESOURCE", "TOPIC")) {
            settings.put(
                    "LEVERET_AUTH_HTTP_" + check + "_URL",
                    "http://leveret:s3cret@127.0.0.1:" + backend.getAddress().getPort() + "/auth");
        }
        cluster = Cluster.start("node-problems", 1, settings);
        probe = new ProblemProbe(cluster, 1);
        await("neither a short-lived certificate nor an unused CA is a problem")
                .until(() -> probe.list().isHealthy());
    }

    @AfterAll
    static void stop() throws Exception {
        probe.close();
        cluster.close();
        backend.stop(0);
    }

    @Test
    void aMemoryAlarmIsListedAboveTheShovelThatItBlocks() throws Exception {
        fill("alarm.from", 3);
        long before = System.currentTimeMillis();
        cluster.ctlOrFail(1, "set_vm_memory_high_watermark", "absolute", "2MiB");
        AffectedObject node = worst(ProblemKind.MEMORY_ALARM, NODE);
        assertThat(node.evidence()).contains("its limit is 2 MiB");
        assertThat(node.since()).isBetween(before, System.currentTimeMillis());
        shovel("blocked", "amqp://", "alarm.from", "alarm.to");
        probe.awaitProblem(ProblemKind.BRIDGE_BLOCKED, "blocked");
        assertThat(probe.awaitProblem(ProblemKind.MEMORY_ALARM, NODE).symptoms())
                .anyMatch(symptom -> symptom.hasKind(ProblemKind.BRIDGE_BLOCKED));

        probe.follow(node.nextStep());
        assertThat(node.nextStep().text()).contains("set_vm_memory_high_watermark");
        cluster.ctlOrFail(1, "set_vm_memory_high_watermark", "0.4");
        probe.awaitGone(ProblemKind.MEMORY_ALARM);
        probe.awaitGone(ProblemKind.BRIDGE_BLOCKED);
        cluster.ctlOrFail(1, "delete_shovel", "blocked");
    }

    @Test
    void aDiskAlarmNamesItsLimit() throws Exception {
        cluster.ctlOrFail(1, "set_disk_free_limit", String.valueOf(1L << 50));
        AffectedObject node = worst(ProblemKind.DISK_ALARM, NODE);
        assertThat(node.evidence()).contains("the limit is 1,073,741,824 MiB");
        assertThat(node.since()).isNotNull();

        probe.follow(node.nextStep());
        assertThat(node.nextStep().text()).contains("set_disk_free_limit");
        cluster.ctlOrFail(1, "set_disk_free_limit", "50MB");
        probe.awaitGone(ProblemKind.DISK_ALARM);
    }

    @Test
    void aBackendThatIsDownIsListedWithoutItsPassword() throws Exception {
        BACKEND_STATUS.set(503);
        assertThat(cluster.ctl(1, "check_auth_backends").code()).isNotZero();
        AffectedObject node = worst(ProblemKind.AUTH_BACKEND_DOWN, NODE);
        assertThat(node.evidence()).contains("'http'", "503").doesNotContain("s3cret");
        assertThat(node.since()).isPositive();

        BACKEND_STATUS.set(200);
        probe.follow(node.nextStep());
        probe.awaitGone(ProblemKind.AUTH_BACKEND_DOWN);
    }

    @Test
    void aCertificateIsListedUntilItsRenewalIsInUse() throws Exception {
        issueCertificate(-355, 10);
        AffectedObject expiring = worst(ProblemKind.CERTIFICATE_EXPIRING, NODE);
        assertThat(expiring.level()).isEqualTo(ProblemSeverity.WARNING);
        assertThat(expiring.evidence()).contains("node.pem expires in 9 days", "between nodes");

        issueCertificate(-365, -3);
        await().until(() -> probe.list().toString().contains("expired 3 days ago"));
        assertThat(worst(ProblemKind.CERTIFICATE_EXPIRING, NODE).level()).isEqualTo(ProblemSeverity.CRITICAL);

        Files.writeString(
                files.resolve("node.pem"),
                validFor(0, 365).buildIssuedBy(authority).getCertificatePEM());
        await().untilAsserted(() -> assertThat(cluster.directory().resolve("rabbit1.log"))
                .content()
                .contains("the previous ones stay in use"));
        assertThat(probe.list().toString()).as("without its key").contains("expired 3 days ago");

        issueCertificate(-1, 365);
        probe.awaitGone(ProblemKind.CERTIFICATE_EXPIRING);
    }

    @Test
    void leakedConnectionsAreListedBeforeTheLimitIsReached() throws Exception {
        List<Connection> leaked = new ArrayList<>();
        try {
            while (leaked.size() < 9) {
                leaked.add(cluster.connect(1));
            }
            AffectedObject node = worst(ProblemKind.SOCKETS_RUNNING_OUT, NODE);
            assertThat(node.evidence()).contains("9 client connections", "connection_max allows 10");
            assertThat(probe.follow(node.nextStep())).contains("guest");
        } finally {
            leaked.forEach(Connection::abort);
        }
        probe.awaitGone(ProblemKind.SOCKETS_RUNNING_OUT);
    }

    @Test
    void aShovelThatIsDownIsRestartedByThePrintedCommand() throws Exception {
        String name = "it's a $hovel";
        shovel(name, "amqp://mover:s3cret@127.0.0.1:" + cluster.amqpPort(1), "down.from", "down.to");
        AffectedObject shovel = worst(ProblemKind.BRIDGE_DOWN, name);
        assertThat(shovel.evidence()).contains("wrong user name or password");
        assertThat(probe.list().toString()).doesNotContain("s3cret");

        cluster.ctlOrFail(1, "add_user", "mover", "s3cret");
        cluster.ctlOrFail(1, "set_permissions", "mover", ".*", ".*", ".*");
        probe.follow(shovel.nextStep());
        probe.awaitGone(ProblemKind.BRIDGE_DOWN);
        cluster.ctlOrFail(1, "delete_shovel", name);
    }

    @Test
    void aFederationLinkKeepsItsStartTimeWhileItReconnects() throws Exception {
        String upstream = "{\"uri\":\"amqp://nobody:s3cret@127.0.0.1:%d\",\"reconnect-delay\":1}";
        cluster.ctlOrFail(1, "set_parameter", "federation-upstream", "far", upstream.formatted(cluster.amqpPort(1)));
        cluster.ctlOrFail(
                1, "set_policy", "--apply-to", "exchanges", "far", "^amq.fanout$", "{\"federation-upstream\":\"far\"}");
        AffectedObject link = worst(ProblemKind.BRIDGE_DOWN, "amq.fanout from far");
        assertThat(link.evidence()).doesNotContain("s3cret");
        assertThat(probe.follow(link.nextStep())).contains("amq.fanout");
        String attempt = lastAttempt();
        await().until(() -> !lastAttempt().equals(attempt));
        assertThat(worst(ProblemKind.BRIDGE_DOWN, link.name()).since()).isEqualTo(link.since());

        cluster.ctlOrFail(1, "clear_policy", "far");
        probe.awaitGone(ProblemKind.BRIDGE_DOWN);
    }

    private static String lastAttempt() throws Exception {
        return cluster.get("/api/federation-links").path(0).path("timestamp").asString();
    }

    private static AffectedObject worst(ProblemKind kind, String name) {
        return probe.awaitProblem(kind, name).objects().get(0);
    }

    /** Declares a shovel that never reconnects by itself. */
    private static void shovel(String name, String source, String from, String to) throws Exception {
        String definition = """
                {"src-uri":"%s","src-queue":"%s","dest-uri":"amqp://","dest-queue":"%s","reconnect-delay":0}""";
        cluster.ctlOrFail(1, "set_parameter", "shovel", name, definition.formatted(source, from, to));
    }

    private static void fill(String queue, int messages) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(queue, true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < messages; i++) {
                channel.basicPublish("", queue, null, new byte[1]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private static void issueCertificate(int firstDay, int lastDay) throws Exception {
        X509Bundle node = validFor(firstDay, lastDay).buildIssuedBy(authority);
        Files.writeString(files.resolve("node.pem"), node.getCertificatePEM());
        Files.writeString(files.resolve("node.key"), node.getPrivateKeyPEM());
    }

    private static CertificateBuilder validFor(int firstDay, int lastDay) {
        return new CertificateBuilder()
                .subject("CN=node")
                .addSanIpAddress(InetAddress.getLoopbackAddress())
                .notBefore(Instant.now().plus(Duration.ofDays(firstDay)))
                .notAfter(Instant.now().plus(Duration.ofDays(lastDay)));
    }
}

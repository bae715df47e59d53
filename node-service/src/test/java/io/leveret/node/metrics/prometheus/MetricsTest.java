package io.leveret.node.metrics.prometheus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.LoggedErrors;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.Message;
import io.leveret.node.config.EnvironmentSettings;
import io.leveret.node.config.MetricsSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.node.tls.ClientTls;
import io.leveret.testing.FreePorts;
import io.leveret.testing.GeneratedFiles;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node with its metrics port, and the official client. */
class MetricsTest {
    private static final String ALL_FAMILIES = "/metrics/detailed?family=queue_coarse_metrics&family=queue_metrics"
            + "&family=channel_metrics&family=connection_coarse_metrics&family=vhost_status&family=exchange_names";
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final RecordedFaults FAULTS = new RecordedFaults();
    private static final ConnectionFactory CLIENTS = new ConnectionFactory();

    private static NodeProcess node;
    private static MetricsServer server;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<Integer> ports = FreePorts.choose(6);
        port = ports.get(5);
        CLIENTS.setPort(ports.get(4));
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET",
                ControlFixture.SECRET,
                "LEVERET_INITIAL_MEMBERS",
                "rabbit1@localhost=127.0.0.1:%d:%d:%d:%d".formatted(ports.toArray()),
                "LEVERET_AMQP_PORT",
                ports.get(4).toString(),
                "LEVERET_METRICS_PORT",
                String.valueOf(port),
                "LEVERET_DATA",
                directory.toString()));
        node = new NodeProcess(config, FAULTS, "1", null, isReady -> {});
        server = serve(config.metrics());
        node.startBroker();
    }

    private static MetricsServer serve(List<MetricsEndpoint> endpoints) {
        return new MetricsServer(
                endpoints, node::metrics, node::setAsideMessageCount, () -> Map.of("rabbit@other", -90_000L));
    }

    @AfterAll
    static void stop() {
        server.close();
        node.stopBroker();
        FAULTS.assertNone();
    }

    @BeforeEach
    void watchErrors() {
        LoggedErrors.watch();
    }

    @Test
    void everyNameTypeAndLabelOfRabbitMqIsThereOrThePageSaysWhyNot() throws Exception {
        Set<String> absent = new TreeSet<>();
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            publish(channel, queue, 2);
            channel.basicGet(queue, true);
            absent.addAll(absent("metrics", get("/metrics")));
            absent.addAll(absent("per-object", get("/metrics/per-object")));
            absent.addAll(absent("detailed", get(ALL_FAMILIES)));
        }
        String page = Files.readString(Path.of("..", "docs/operating/monitoring.md"));
        List<String> explained = page.substring(page.indexOf("## Missing metrics"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> CODE.matcher(line.split("\\|")[1]).results())
                .map(found -> found.group(1))
                .toList();
        assertThat(absent).containsExactlyInAnyOrderElementsOf(explained);
    }

    @Test
    void bridgesTellWhatTheyHaveMovedAndWhetherTheyAreDownOrBlocked() throws Exception {
        VhostName vhost = new VhostName("/");
        Map<String, String> sources = Map.of("blocked", "amqp://", "down", "amqp:///missing");
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("shovel.from", true, false, false, Map.of());
            channel.queueDeclare(
                    "shovel.to", true, false, false, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
            publish(channel, "shovel.from", 5);
            sources.forEach((name, uri) -> change(new DefinitionChange.PutParameter(new ParameterDefinition(
                    vhost,
                    "shovel",
                    name,
                    Map.of(
                            "src-uri",
                            uri,
                            "src-queue",
                            "shovel.from",
                            "dest-uri",
                            "amqp://",
                            "dest-queue",
                            "shovel.to"),
                    null))));
            String labels = "{kind=\"shovel\",name=\"%s\",upstream=\"\",vhost=\"/\"} ";
            try {
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(
                                        get("/metrics/per-object").lines())
                                .contains(
                                        "leveret_bridges{kind=\"shovel\"} 2.0",
                                        "leveret_bridges_down{kind=\"shovel\"} 1.0",
                                        "leveret_bridges_blocked{kind=\"shovel\"} 1.0",
                                        "leveret_bridge_down" + labels.formatted("down") + "1.0",
                                        "leveret_bridge_messages_held" + labels.formatted("blocked") + "3.0",
                                        "leveret_bridge_messages_moved_total" + labels.formatted("blocked") + "2.0"));
            } finally {
                sources.keySet().forEach(name -> change(new DefinitionChange.DeleteParameter(vhost, "shovel", name)));
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> get("/metrics").contains("leveret_bridges{kind=\"shovel\"} 0"));
                channel.queueDelete("shovel.from");
                channel.queueDelete("shovel.to");
            }
        }
    }

    private static void change(DefinitionChange change) {
        assertThat(BrokerProbe.of(node)
                        .store()
                        .submit(change, "")
                        .toCompletableFuture()
                        .join()
                        .isRefused())
                .isFalse();
    }

    /** What the reference has and the text lacks: {@code name}, or {@code name{label}}. */
    private static List<String> absent(String reference, String text) throws IOException {
        List<String> absent = new ArrayList<>();
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/prometheus", reference + ".txt"));
        for (String line : lines.subList(1, lines.size())) {
            List<String> words = List.of(line.split(" "));
            String name = words.get(0).replaceFirst("^rabbitmq_(detailed_)?", "");
            List<String> series = series(text, words.get(0));
            if (series.isEmpty()) {
                absent.add(name);
                continue;
            }
            assertThat(text).contains("# TYPE " + words.get(0) + " " + words.get(1) + "\n");
            List<String> wanted = words.subList(2, words.size());
            List<String> labels = LABEL.matcher(series.get(0))
                    .results()
                    .map(found -> found.group(1))
                    .filter(label -> !label.startsWith("product_"))
                    .toList();
            assertThat(labels).as(name).isSubsetOf(wanted);
            wanted.stream()
                    .filter(label -> !labels.contains(label))
                    .forEach(label -> absent.add(name + "{" + label + "}"));
        }
        return absent;
    }

    @Test
    void referenceIsCurrent() throws Exception {
        await().until(() -> node.setAsideMessageCount().isPresent());
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            publish(channel, queue, 2);
            channel.basicGet(queue, true);
            String scrape = get("/metrics/per-object")
                    + get("/metrics/detailed?family=vhost_status&family=exchange_names&family=exchange_bindings");

            GeneratedFiles.assertBodyCurrent(
                    Path.of("..", "docs/reference/metrics.md"), MetricReference.generate(scrape));
        }
    }

    @Test
    void outcomeTotalsOutliveTheirQueuesAndExchanges() throws Exception {
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("picky", false, true, false, Map.of());
            channel.exchangeDeclare("unbound", "fanout");
            channel.basicPublish("unbound", "", null, new byte[0]);
            publish(channel, "picky", 1);
            channel.basicReject(channel.basicGet("picky", false).getEnvelope().getDeliveryTag(), false);
            await().untilAsserted(
                            () -> assertThat(get("/metrics/detailed?family=outcome_metrics")
                                            .lines())
                                    .contains(
                                            "leveret_detailed_queue_outcomes_total{outcome=\"rejected\",queue=\"picky\",vhost=\"/\"} 1.0",
                                            "leveret_detailed_exchange_outcomes_total{exchange=\"unbound\",outcome=\"unroutable\",vhost=\"/\"} 1.0"));
            channel.exchangeDelete("unbound");
            channel.queueDelete("picky");
        }
        assertThat(get("/metrics"))
                .contains(
                        "leveret_messages_discarded_total{reason=\"rejected\"} 1.0",
                        "leveret_messages_discarded_total{reason=\"unroutable\"} 1.0",
                        "leveret_messages_discarded_total{reason=\"cycle\"} 0.0")
                .doesNotContain("outcomes_total");
    }

    @Test
    void reportsClockOffsetsInSeconds() throws Exception {
        assertThat(get("/metrics")).contains("leveret_clock_offset_seconds{peer=\"rabbit@other\"} -90.0");
    }

    @Test
    void eachMessageCountsOnceAlsoWhenItsChannelIsGone() throws Exception {
        String before = get("/metrics");
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.basicPublish("", "nowhere", true, null, new byte[0]);
            publish(channel, queue, 5);
            channel.basicAck(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
            channel.basicGet(queue, false);
            channel.basicGet(channel.queueDeclare().getQueue(), false);

            String objects = get("/metrics/per-object");
            assertThat(sum(objects, "queue_messages_ready_bytes", queue)).isEqualTo(30);
            assertThat(sum(objects, "queue_messages_unacked", queue)).isEqualTo(1);
            assertThat(sum(objects, "channel_get_ack_total", queue)).isEqualTo(2);
            assertThat(sum(objects, "channel_get_empty_total", queue)).isZero();
            assertThat(sum(objects, "channel_messages_acked_total", queue)).isEqualTo(1);
            assertThat(sum(objects, "channel_messages_unroutable_returned_total", "exchange=\"\""))
                    .isEqualTo(1);
            publish(channel, queue, 2);
        }
        String after = get("/metrics");
        Map.of(
                        "channel_messages_published_total",
                        8.0,
                        "global_messages_received_confirm_total",
                        7.0,
                        "global_messages_confirmed_total",
                        7.0,
                        "global_messages_routed_total",
                        7.0,
                        "global_messages_delivered_total",
                        2.0,
                        "global_messages_acknowledged_total",
                        1.0,
                        "global_messages_get_empty_total",
                        1.0)
                .forEach((name, growth) -> assertThat(sum(after, name, "") - sum(before, name, ""))
                        .as(name)
                        .isEqualTo(growth));
    }

    @Test
    void aChannelWithVeryManyQueuesHasSeriesForSomeAndSumsForAll() throws Exception {
        double before = sum(get("/metrics"), "channel_get_empty_total", "");
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < 260; i++) {
                channel.basicGet(channel.queueDeclare().getQueue(), true);
            }
            assertThat(series(get("/metrics/per-object"), "rabbitmq_channel_get_empty_total"))
                    .hasSize(256);
            assertThat(sum(get("/metrics"), "channel_get_empty_total", "")).isEqualTo(before + 260);
        }
    }

    @Test
    void deadLettersCountByReasonWithAndWithoutAnExchange() throws Exception {
        try (Connection connection = CLIENTS.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("short", false, true, false, Map.of("x-max-length", 1));
            channel.queueDeclare(
                    "brief",
                    false,
                    true,
                    false,
                    Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "short"));
            publish(channel, "brief", 3);
            await().untilAsserted(() -> {
                String text = get("/metrics");
                assertThat(sum(text, "global_messages_dead_lettered_expired_total", "at_least_once"))
                        .isEqualTo(3);
                assertThat(sum(text, "global_messages_dead_lettered_confirmed_total", ""))
                        .isEqualTo(3);
                assertThat(sum(text, "global_messages_dead_lettered_maxlen_total", "disabled"))
                        .isEqualTo(2);
            });
        }
    }

    @Test
    void theDetailedFormHasOnlyTheFamiliesAndVhostsThatAreNamed() throws Exception {
        try (Connection connection = CLIENTS.newConnection()) {
            connection.createChannel().queueDeclare("a \"café\\", false, true, false, Map.of());
            String path = "/metrics/detailed?family=queue_consumer_count&vhost=other";
            assertThat(get(path)).contains("rabbitmq_identity_info").doesNotContain("queue");
            assertThat(get(path + "&vhost=%2F"))
                    .contains("rabbitmq_detailed_queue_consumers{queue=\"a \\\"café\\\\\",vhost=\"/\"} 0")
                    .doesNotContain("messages");
        }
        assertThat(ask(HTTP, "http://localhost:" + port + "/metrics/detailed?family=queues", 400))
                .contains("'queues'", "queue_coarse_metrics");
        assertThat(ask(HTTP, "http://localhost:" + port + "/control/overview", 404))
                .contains("/metrics/per-object");
    }

    @Test
    void messagesCountForAsLongAsTheyAreSetAside() throws Exception {
        SetAsideStore directory = node.setAside();
        var storedMessage =
                new SetAsideStore.StoredMessage(new Message("", "q", new byte[2], new byte[1], true), Long.MAX_VALUE);
        var pages = List.of(List.of(storedMessage, storedMessage), List.<SetAsideStore.StoredMessage>of())
                .iterator();
        var added = directory.add("abc", null, "a test", pages::next);
        await().until(() -> get("/metrics").contains("\nleveret_messages_set_aside 2"));
        directory.delete(added);
        await().until(() -> get("/metrics").contains("\nleveret_messages_set_aside 0"));
    }

    @Test
    void aPortInUseIsNamedWithItsVariable() {
        var settings = new EnvironmentSettings(Map.of("LEVERET_METRICS_PORT", String.valueOf(port)));
        assertThatThrownBy(() -> serve(MetricsSettings.read(settings)))
                .hasMessageContainingAll("port " + port, "LEVERET_METRICS_PORT");
        assertThat(MetricsSettings.read(new EnvironmentSettings(Map.of("LEVERET_METRICS_PORT", "none"))))
                .isEmpty();
    }

    @Test
    void rabbitMqConfChoosesPathFormAndTlsWithCertificatesOfClients(@TempDir Path directory) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=localhost")
                .addSanDnsName("localhost")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path certificate = Files.writeString(directory.resolve("certificate.pem"), own.getCertificatePEM());
        Path key = Files.writeString(directory.resolve("key.pem"), own.getPrivateKeyPEM());
        int tlsPort = FreePorts.choose(1).get(0);
        Files.writeString(directory.resolve("rabbitmq.conf"), """
                prometheus.path = /figures
                prometheus.return_per_object_metrics = true
                prometheus.ssl.port = %d
                prometheus.ssl.keyfile = %s
                prometheus.ssl.certfile = %s
                prometheus.ssl.cacertfile = %<s
                prometheus.ssl.fail_if_no_peer_cert = true
                """.formatted(tlsPort, key, certificate));
        RabbitMqSettings settings =
                RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "localhost");
        List<MetricsEndpoint> endpoints = MetricsSettings.read(new EnvironmentSettings(settings.environment()));
        assertThat(endpoints).extracting(MetricsEndpoint::protocol).containsExactly("https/prometheus");

        String url = "https://localhost:" + tlsPort + "/figures";
        HttpClient known = HttpClient.newBuilder()
                .sslContext(ClientTls.of(
                                Map.of(
                                        "cacertfile",
                                        "" + certificate,
                                        "certfile",
                                        "" + certificate,
                                        "keyfile",
                                        "" + key),
                                true)
                        .createContext())
                .build();
        HttpClient stranger = HttpClient.newBuilder()
                .sslContext(ClientTls.of(Map.of("cacertfile", "" + certificate), true)
                        .createContext())
                .build();
        try (MetricsServer secure = serve(endpoints);
                Connection connection = CLIENTS.newConnection()) {
            assertThat(ask(known, url, 200)).contains("rabbitmq_connection_channels{channel=");
            assertThatThrownBy(() -> ask(stranger, url, 200)).isInstanceOf(IOException.class);
        }
    }

    private static void publish(Channel channel, String queue, int count) throws Exception {
        channel.confirmSelect();
        AMQP.BasicProperties dated =
                new AMQP.BasicProperties.Builder().timestamp(new Date()).build();
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, dated, new byte[10]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private static String get(String path) throws Exception {
        return ask(HTTP, "http://localhost:" + port + path, 200);
    }

    private static String ask(HttpClient client, String url, int status) throws Exception {
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private static List<String> series(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .toList();
    }

    /** The sum of the series that have this text in their labels. There must be one. */
    private static double sum(String text, String name, String label) {
        return series(text, "rabbitmq_" + name).stream()
                .filter(line -> line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }
}

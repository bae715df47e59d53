package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Diagnoses real clients with the default period, before and after a failover, and leaves healthy queues alone. */
@Tag("browser")
class FlowDiagnosisIT {
    private static final Duration PATIENCE = Duration.ofMinutes(8);
    private static final List<String> TYPES = List.of("classic", "quorum");
    private static final String CLIENT = "mailer-<b>6";

    /** The kind of each problem, by the first part of its queues' names. */
    private static final Map<String, String> KINDS = Map.of(
            "orders", "growing", "invoices", "no_consumer", "letters", "stuck_consumer", "poisoned", "redelivery_loop");

    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(4);
    private final List<Future<?>> workloads = new ArrayList<>();
    private final Set<String> everDiagnosed = new HashSet<>();
    private Cluster cluster;
    private Connection connection;
    private Operator operator;

    @AfterEach
    void stop() throws Exception {
        clients.shutdownNow();
        if (connection != null) {
            connection.abort();
        }
        if (operator != null) {
            operator.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void eachProblemIsDiagnosedWithTheDefaultsAndAgainAfterAFailover() throws Exception {
        cluster = Cluster.start("flow-diagnosis", 3);
        cluster.policy("all", ".*", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        declareQueuesOn(3);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(1));
        factory.setPort(cluster.amqpPort(1));
        factory.setHandshakeTimeout(Cluster.HANDSHAKE_MILLIS);
        connection = factory.newConnection(CLIENT);
        for (String type : TYPES) {
            startClients(type);
        }
        operator = new Operator(cluster);
        operator.logsIn();

        awaitDiagnoses(KINDS.keySet());
        findThemEverywhere();
        findTheStuckConsumer();
        showOnlyTheUsersVhosts();
        failOver();
    }

    private void declareQueuesOn(int node) throws Exception {
        try (Connection declarer = cluster.connect(node)) {
            Channel channel = declarer.createChannel();
            for (String type : TYPES) {
                for (String name : List.of("orders", "invoices", "letters", "poisoned", "bursty", "dead")) {
                    String queue = name + "." + type;
                    channel.queueDeclare(
                            queue,
                            true,
                            false,
                            false,
                            Map.of(
                                    "x-queue-type",
                                    type,
                                    "x-dead-letter-exchange",
                                    "",
                                    "x-dead-letter-routing-key",
                                    "dead." + type));
                    cluster.awaitInSync(queue, 2);
                }
            }
        }
        Leaders.ensureOn(cluster, "invoices.classic", node);
        Leaders.ensureOn(cluster, "letters.quorum", node);
    }

    private void startClients(String type) throws Exception {
        Channel channel = connection.createChannel();
        publish(channel, "invoices." + type, 140);
        publish(channel, "dead." + type, 140);
        publish(channel, "letters." + type, 47);
        publish(channel, "poisoned." + type, 1);
        consume("letters." + type, 50, (consumer, tag) -> {});
        consume("poisoned." + type, 1, (consumer, tag) -> after(200, () -> consumer.basicNack(tag, false, true)));
        consume("orders." + type, 1, (consumer, tag) -> after(500, () -> consumer.basicAck(tag, false)));
        consume("bursty." + type, 50, (consumer, tag) -> after(300, () -> consumer.basicAck(tag, false)));
        every(200, () -> publish(channel, "orders." + type, 2));
        Channel bursts = connection.createChannel();
        every(10_000, () -> publish(bursts, "bursty." + type, 400));
    }

    private void findThemEverywhere() throws Exception {
        operator.opens("/problems");
        operator.reads(
                "#problems",
                "its only consumer has prefetch 1",
                "no consumer for ",
                CLIENT + " has held 47 messages for ",
                "redelivery loop: the same message was requeued ");
        String listed = cluster.ctl(2, "list_diagnoses", "name", "kind").out();
        String queues = cluster.ctl(2, "list_queues", "name", "diagnosis_kind").out();
        for (Map.Entry<String, String> problem : KINDS.entrySet()) {
            for (String type : TYPES) {
                String queue = problem.getKey() + "." + type;
                String kind = problem.getValue();
                operator.reads("#problems [data-kind=" + kind + "] li a[href*='/" + queue + "']", queue);
                assertThat(cluster.get("/api/queues/%2F/" + queue)
                                .at("/diagnosis/kind")
                                .asString())
                        .isEqualTo(kind);
                assertThat(List.of(listed, queues)).allMatch(out -> out.contains(queue + "\t" + kind));
            }
        }
        assertThat(cluster.request(cluster.metricsUrl(3), "GET", "", PATIENCE).body())
                .containsPattern("leveret_queues_diagnosed\\{kind=\"no_consumer\"} [12]");
        assertThat(everDiagnosed).noneMatch(queue -> queue.startsWith("bursty") || queue.startsWith("dead"));
    }

    private void findTheStuckConsumer() throws Exception {
        operator.opens("/queues/%2F/letters.classic");
        operator.reads("#consumers tbody tr", CLIENT, "47");
        assertThat(cluster.ctl(
                                2,
                                "list_consumers",
                                "queue_name",
                                "user_provided_name",
                                "messages_unacknowledged",
                                "stuck")
                        .out())
                .contains("letters.quorum\t" + CLIENT + "\t47\ttrue");
    }

    private void showOnlyTheUsersVhosts() throws Exception {
        cluster.api("PUT", "/api/vhosts/shop", "{}");
        cluster.api("PUT", "/api/users/ann", "{\"password\":\"ann\",\"tags\":\"management\"}");
        cluster.api("PUT", "/api/permissions/shop/ann", "{\"configure\":\"\",\"write\":\"\",\"read\":\"\"}");
        cluster.api(
                "PUT", "/api/policies/shop/quick", "{\"pattern\":\".*\",\"definition\":{\"diagnosis-period\":1000}}");
        cluster.api("PUT", "/api/queues/shop/carts", "{\"durable\":true,\"node\":\"" + cluster.nodeName(1) + "\"}");
        cluster.api(
                "POST",
                "/api/exchanges/shop/amq.default/publish",
                "{\"routing_key\":\"carts\",\"payload\":\"x\",\"payload_encoding\":\"string\",\"properties\":{}}");
        await().until(() -> cluster.get("/api/diagnoses/shop").path("total").asInt() == 1);

        assertThat(getAsAnn("/api/diagnoses").body())
                .contains("\"total\":1,", "carts")
                .doesNotContain("letters");
        assertThat(getAsAnn("/api/diagnoses/%2F").statusCode()).isEqualTo(401);
        assertThat(getAsAnn("/api/diagnoses?limit=-1").statusCode()).isEqualTo(400);
        assertThat(cluster.api("GET", "/api/diagnoses/missing", "").status()).isEqualTo(404);
        operator.forgetsCookies();
        operator.opens("/login");
        operator.enters("User name", "ann");
        operator.enters("Password", "ann");
        operator.clicks("Log in");
        operator.reads("#problems", "carts", "no consumer for ");
        assertThat(operator.reads("body", "carts")).doesNotContain("letters", "mailer");
        operator.forgetsCookies();
        operator.logsIn();
    }

    private HttpResponse<String> getAsAnn(String path) throws Exception {
        String credentials = Base64.getEncoder().encodeToString("ann:ann".getBytes(StandardCharsets.UTF_8));
        return get(path, "Authorization", "Basic " + credentials);
    }

    private HttpResponse<String> get(String path, String header, String value) throws Exception {
        return cluster.http.send(
                HttpRequest.newBuilder(URI.create(cluster.adminUrl() + path))
                        .header(header, value)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private void failOver() throws Exception {
        cluster.api(
                "PUT",
                "/api/operator-policies/%2F/quick",
                "{\"pattern\":\"^(invoices|letters|poisoned)\",\"definition\":{\"diagnosis-period\":5000}}");
        cluster.kill(3);
        await().atMost(PATIENCE)
                .until(() -> cluster.leader("invoices.classic") != 3 && cluster.leader("letters.quorum") != 3);

        Map<String, JsonNode> diagnoses = awaitDiagnoses(Set.of("invoices", "letters", "poisoned"));
        assertThat(diagnoses.get("invoices.classic").path("text").asString()).startsWith("no consumer for at least ");
        assertThat(diagnoses.get("letters.quorum").path("text").asString())
                .startsWith(CLIENT + " has held 47 messages");
        operator.opens("/problems");
        operator.reads("#problems", "no consumer for at least ");
        assertThat(cluster.get("/api/queues/%2F/invoices.classic").has("leader_since"))
                .isTrue();
        operator.opens("/queues/%2F/invoices.classic");
        operator.reads("main", "New leader");
        String page = pageSource("/queues/%2F/invoices.classic");
        // A unit of the chart is about a second, and the killed leader had the queue for over a minute.
        assertThat(firstNumber(page, "<polyline[^>]* points=\"([0-9.]+)"))
                .isLessThan(firstNumber(page, "class=\"mark\"[^>]* d=\"M([0-9.]+)") - 20);
    }

    private String pageSource(String path) throws Exception {
        String cookies = operator.cookies().stream()
                .map(cookie -> cookie.getName() + "=" + cookie.getValue())
                .collect(Collectors.joining("; "));
        return get(path, "Cookie", cookies).body();
    }

    private static double firstNumber(String page, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(page);
        assertThat(matcher.find()).as(pattern).isTrue();
        return Double.parseDouble(matcher.group(1));
    }

    /** Waits until all queues with these problems have the right diagnosis, and returns the diagnoses by queue. */
    private Map<String, JsonNode> awaitDiagnoses(Set<String> problems) {
        Map<String, JsonNode> found = new HashMap<>();
        await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            assertThat(workloads).noneMatch(Future::isDone);
            found.clear();
            cluster.get("/api/diagnoses")
                    .path("queues")
                    .forEach(queue -> found.put(queue.path("name").asString(), queue.path("diagnosis")));
            everDiagnosed.addAll(found.keySet());
            problems.forEach(problem -> TYPES.forEach(type -> assertThat(found)
                    .hasEntrySatisfying(
                            problem + "." + type,
                            diagnosis -> assertThat(diagnosis.path("kind").asString())
                                    .isEqualTo(KINDS.get(problem)))));
        });
        return found;
    }

    private interface Step {
        void run() throws IOException;
    }

    private interface Handler {
        void onDelivery(Channel channel, long tag);
    }

    private void consume(String queue, int prefetch, Handler handler) throws IOException {
        Channel channel = connection.createChannel();
        channel.basicQos(prefetch);
        channel.basicConsume(
                queue,
                false,
                (tag, delivery) ->
                        handler.onDelivery(channel, delivery.getEnvelope().getDeliveryTag()),
                tag -> {});
    }

    private static void publish(Channel channel, String queue, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[100]);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a lost settlement shows as a wrong diagnosis
    private void after(long millis, Step step) {
        clients.schedule(unchecked(step), millis, TimeUnit.MILLISECONDS);
    }

    private void every(long millis, Step step) {
        workloads.add(clients.scheduleWithFixedDelay(unchecked(step), 0, millis, TimeUnit.MILLISECONDS));
    }

    private static Runnable unchecked(Step step) {
        return () -> {
            try {
                step.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }
}

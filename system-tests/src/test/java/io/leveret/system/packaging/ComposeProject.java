package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The containers of compose files, and a client of their ports 5672 and 15672 that works with one queue. */
final class ComposeProject implements AutoCloseable {
    static final int MESSAGES = 10_000;
    static final String QUEUE = "ha.orders";

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
    private final List<String> command = new ArrayList<>(List.of("docker-compose", "--project-name", "leveret"));
    private final DockerEngine engine;
    private final String user;
    private final String password;

    ComposeProject(DockerEngine engine, Path file, String user, String password) {
        this.engine = engine;
        this.user = user;
        this.password = password;
        add(file);
    }

    /** @param file relative to the checkout */
    static ComposeProject ours(DockerEngine engine, String file) {
        return new ComposeProject(engine, Cluster.HOME.resolve(file), "guest", "guest");
    }

    void add(Path file) {
        command.addAll(List.of("--file", file.toString()));
    }

    String compose(String... words) throws Exception {
        return compose(Map.of(), words);
    }

    String compose(Map<String, String> environment, String... words) throws Exception {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(words));
        return engine.run(environment, all.toArray(String[]::new));
    }

    String container(String service) throws Exception {
        return engine.docker("ps", "--all", "--quiet", "--filter", "label=com.docker.compose.service=" + service)
                .strip();
    }

    void awaitHealthy(int containers) {
        engine.await(containers + " containers are healthy")
                .untilAsserted(() -> assertThat(engine.docker("ps", "--quiet", "--filter", "health=healthy")
                                .lines())
                        .hasSize(containers));
    }

    void awaitNodes(int nodes) {
        engine.await(nodes + " nodes run")
                .untilAsserted(() -> assertThat(api("GET", "/api/nodes", "").values())
                        .hasSize(nodes)
                        .allMatch(node -> node.path("running").asBoolean()));
    }

    void mirrorEverywhere() throws Exception {
        api("PUT", "/api/policies/%2f/ha-all", """
                {"pattern":"^ha","definition":{"ha-mode":"all","ha-sync-mode":"automatic"}}""");
    }

    void awaitMirrors(int mirrors) {
        engine.await(mirrors + " mirrors are in sync")
                .untilAsserted(() -> assertThat(
                                queue().path("synchronised_slave_nodes").values())
                        .hasSize(mirrors));
    }

    /** The host of the queue's leader, which is also the name of its service. */
    String leader() throws Exception {
        return queue().path("node").asString().replaceFirst(".*@", "");
    }

    private JsonNode queue() throws Exception {
        return api("GET", "/api/queues/%2f/" + QUEUE, "");
    }

    /** Publishes all messages, and waits for their confirms. */
    void publish() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(QUEUE, true, false, false, Map.of());
            channel.confirmSelect();
            for (String body : published()) {
                channel.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, body.getBytes());
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private static List<String> published() {
        return IntStream.range(0, MESSAGES).mapToObj(i -> "order " + i).toList();
    }

    /** Reads all messages in their order, and puts them back. */
    void assertAllMessagesAreThere() throws Exception {
        BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
        try (Connection connection = connect()) {
            connection
                    .createChannel()
                    .basicConsume(
                            QUEUE,
                            false,
                            (tag, delivery) -> bodies.add(new String(delivery.getBody(), StandardCharsets.UTF_8)),
                            tag -> {});
            engine.await(MESSAGES + " messages arrive").until(() -> bodies.size() >= MESSAGES);
        }
        assertThat(List.copyOf(bodies)).isEqualTo(published());
    }

    /** Tries again as an application would, because the balancer learns with a delay which nodes are ready. */
    Connection connect() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(engine.address());
        factory.setUsername(user);
        factory.setPassword(password);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(Cluster.HANDSHAKE_MILLIS);
        return engine.await("a node accepts a client").until(() -> factory.newConnection(), Objects::nonNull);
    }

    JsonNode api(String method, String path, String body) throws Exception {
        String credentials = Base64.getEncoder().encodeToString((user + ":" + password).getBytes());
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + engine.address() + ":15672" + path))
                .timeout(Duration.ofSeconds(60))
                .header("Authorization", "Basic " + credentials)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return JsonMapper.shared().readTree(response.body());
    }

    /** Removes the containers, and keeps their logs and their volumes. */
    void down() throws Exception {
        compose("stop");
        engine.keep(compose("logs", "--no-color"));
        compose("down");
    }

    /** Removes the containers with their volumes, and keeps their logs. */
    @Override
    public void close() throws Exception {
        engine.keep(compose("logs", "--no-color"));
        compose("--profile", "monitoring", "down", "--volumes", "--timeout", "0");
    }
}

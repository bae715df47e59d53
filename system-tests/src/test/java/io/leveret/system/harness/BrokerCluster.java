package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.PercentEncoding;
import io.leveret.testing.ErrorLines;
import io.leveret.testing.LogFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A cluster of broker nodes, each a process of its own, that a test can break. {@link Cluster} runs Leveret, and {@link
 * RabbitMqCluster} runs RabbitMQ, to compare them. Both call their nodes rabbit1, rabbit2 and so on, and have the same
 * HTTP API.
 */
public abstract class BrokerCluster implements AutoCloseable, ErrorLines.Log {
    /** The timeout of a login. The client library's default is ten seconds. */
    public static final int HANDSHAKE_MILLIS = 60_000;

    public static final Path HOME =
            Path.of(System.getProperty("leveret.home", "..")).toAbsolutePath().normalize();
    private static final JsonMapper JSON = new JsonMapper();

    /** RabbitMQ's HTTP API closes connections that ask for HTTP/2. */
    public final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();

    private final Path directory;
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final Map<String, LogFile> logs = new ConcurrentHashMap<>();

    /** A response from the HTTP API. */
    public record Answer(int status, String body) {
        public JsonNode json() {
            return JSON.readTree(body);
        }
    }

    /** Makes a new directory for data and logs, whose name begins with the given one. No process outlives the JVM. */
    public BrokerCluster(String name) throws IOException {
        directory = Files.createDirectories(HOME.resolve("system-tests/target/clusters")
                .resolve(name + "-" + ProcessHandle.current().pid() + "-" + System.nanoTime()));
        Runtime.getRuntime().addShutdownHook(new Thread(this::destroy, "end of " + name));
        ErrorLines.watch(this);
    }

    @Override
    public List<String> readNewErrors() {
        return logs.values().stream()
                .flatMap(log -> log.readNewErrors().stream())
                .toList();
    }

    /** The address of the node for clients and for other nodes. */
    public abstract String host(int node);

    public abstract int amqpPort(int node);

    /** The name that policies and the HTTP API use, such as {@code rabbit1@localhost}. */
    public abstract String nodeName(int node);

    /** Starts the node's process, and does not wait until it is usable. */
    public abstract void launch(int node) throws IOException;

    /** Whether the node accepts AMQP connections now. */
    public abstract boolean isUsable(int node) throws InterruptedException;

    /** Sends a request to the HTTP API as guest. */
    public abstract Answer api(String method, String path, String body) throws IOException, InterruptedException;

    public final Answer request(String url, String method, String body, Duration timeout)
            throws IOException, InterruptedException {
        String credentials = Base64.getEncoder().encodeToString("guest:guest".getBytes());
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(timeout)
                .header("Authorization", "Basic " + credentials)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return new Answer(response.statusCode(), response.body());
    }

    public JsonNode get(String path) throws IOException, InterruptedException {
        Answer answer = api("GET", path, "");
        assertThat(answer.status()).as("GET %s: %s", path, answer.body()).isEqualTo(200);
        return answer.json();
    }

    /** Sets a policy for the matching queues of the vhost "/". */
    public void policy(String name, String pattern, String definition) throws Exception {
        Answer answer = api(
                "PUT",
                "/api/policies/%2F/" + name,
                "{\"pattern\":\"" + pattern + "\",\"apply-to\":\"queues\",\"definition\":" + definition + "}");
        assertThat(answer.status()).as(answer.body()).isIn(201, 204);
    }

    /** Deletes the policies, exchanges and queues of the vhost "/". */
    public void clearVhost() throws Exception {
        deleteEach("/api/policies/%2F");
        deleteEach("/api/exchanges/%2F");
        deleteEach("/api/queues/%2F");
    }

    /** Deletes every vhost except "/", so that its queues do not count in cluster-wide listings and totals. */
    final void deleteOtherVhosts() throws Exception {
        for (JsonNode vhost : get("/api/vhosts")) {
            String name = vhost.path("name").asString();
            if (!name.equals("/")) {
                String path = "/api/vhosts/" + PercentEncoding.encode(name);
                assertThat(api("DELETE", path, "").status()).as(path).isIn(204, 404);
            }
        }
    }

    private void deleteEach(String list) throws Exception {
        for (JsonNode each : get(list)) {
            String name = each.path("name").asString();
            boolean isPredeclared = (list.contains("exchanges") && (name.isEmpty() || name.startsWith("amq.")))
                    || name.startsWith("amq.mqtt.");
            // An exclusive queue goes with its connection.
            if (!isPredeclared && !each.path("exclusive").asBoolean(false)) {
                String path = list + "/" + PercentEncoding.encode(name);
                assertThat(api("DELETE", path, "").status()).as(path).isIn(204, 404);
            }
        }
    }

    /** The number of the node that leads the queue. */
    public int leader(String queue) throws Exception {
        return number(get("/api/queues/%2F/" + queue).path("node").asString());
    }

    /** The number in a node's name. */
    public static int number(String node) {
        return Integer.parseInt(node.substring("rabbit".length(), node.indexOf('@')));
    }

    /** Connects as guest without automatic recovery, so that tests see errors. */
    public Connection connect(int node) throws IOException, TimeoutException {
        return connectTo(host(node), amqpPort(node));
    }

    public static Connection connectTo(String host, int port) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(host);
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(HANDSHAKE_MILLIS);
        return factory.newConnection();
    }

    /** The directory of the logs. */
    public Path directory() {
        return directory;
    }

    /** The directory of the node's data. */
    public Path data(int node) {
        return directory.resolve("rabbit" + node);
    }

    /** Starts a process whose output goes to a log of this name. */
    public void run(String name, List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true);
        Path log = directory.resolve(name + ".log");
        logs.putIfAbsent(name, new LogFile(log));
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        processes.put(name, builder.start());
    }

    /** The end of a log, for a report that is read without the directory. */
    public static String lastLines(Path log) {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
        } catch (IOException e) {
            return e.toString();
        }
    }

    public Process process(String name) {
        return processes.get(name);
    }

    private Process process(int node) {
        return process("rabbit" + node);
    }

    public boolean isRunning(int node) {
        return process(node) != null && process(node).isAlive();
    }

    public List<Long> processIds() {
        return processes.values().stream()
                .filter(Process::isAlive)
                .map(Process::pid)
                .toList();
    }

    public long pid(int node) {
        return process(node).pid();
    }

    /** kill -9. */
    public void kill(int node) throws InterruptedException {
        process(node).destroyForcibly();
        assertThat(process(node).waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    /** Stops the node gracefully, and waits for its end. */
    public void stop(int node) throws InterruptedException {
        process(node).destroy();
        assertThat(process(node).waitFor(60, TimeUnit.SECONDS))
                .as("rabbit%d ends", node)
                .isTrue();
    }

    /** SIGSTOP or SIGCONT. */
    public void signal(int node, String signal) throws Exception {
        Process kill = new ProcessBuilder("kill", "-" + signal, String.valueOf(pid(node))).start();
        assertThat(kill.waitFor()).isZero();
    }

    void destroy() {
        processes.values().forEach(Process::destroyForcibly);
    }

    @Override
    public void close() throws InterruptedException {
        destroy();
        for (Process each : new ArrayList<>(processes.values())) {
            each.waitFor(20, TimeUnit.SECONDS);
        }
    }
}

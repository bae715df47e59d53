package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.PercentEncoding;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Processes;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * A Prometheus process that scrapes a cluster's nodes every second, and evaluates the shipped rules. It listens only on
 * the loopback interface, and keeps its files in the cluster's directory. Thread-safe.
 */
final class Prometheus implements AutoCloseable {
    static final Path RULES = Cluster.HOME.resolve("deploy/prometheus/alerts.yml");

    private static final String PROGRAM = "/usr/bin/prometheus";
    private static final String CONFIGURATION = """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [alerts.yml]
            scrape_configs:
              - job_name: leveret
                static_configs: [{targets: [%s]}]
            """;

    private final Cluster cluster;
    private final String address = "127.0.0.1:" + FreePorts.choose(1).get(0);
    private final Process process;

    /** @param rules the text of the rule file */
    Prometheus(Cluster cluster, int nodes, String rules) throws Exception {
        Requirement.needs("prometheus", PROGRAM, "--version");
        this.cluster = cluster;
        Path directory = Files.createTempDirectory(cluster.directory(), "prometheus");
        String targets = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> "'" + instance(node) + "'")
                .collect(Collectors.joining(", "));
        Files.writeString(directory.resolve("alerts.yml"), rules);
        Path configuration = Files.writeString(directory.resolve("prometheus.yml"), CONFIGURATION.formatted(targets));
        String name = directory.getFileName().toString();
        cluster.run(
                name,
                List.of(
                        PROGRAM,
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=" + address),
                Map.of());
        process = cluster.process(name);
        await("Prometheus scrapes the nodes, see " + directory + ".log")
                .ignoreExceptions()
                .until(() -> query("up").size() == nodes);
    }

    /** Returns the value of the label {@code instance} for a node. */
    String instance(int node) {
        return URI.create(cluster.metricsUrl(node)).getAuthority();
    }

    /** Evaluates an instant query. Each series has its labels in {@code metric}, and its time and value in {@code value}. */
    List<JsonNode> query(String expression) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + address + "/api/v1/query?query=" + PercentEncoding.encode(expression));
        HttpResponse<String> response =
                cluster.http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        Cluster.Answer result = new Cluster.Answer(response.statusCode(), response.body());
        assertThat(result.status()).as("%s: %s", expression, result.body()).isEqualTo(200);
        return result.json().path("data").path("result").valueStream().toList();
    }

    @Override
    public void close() {
        Processes.kill(process);
    }
}

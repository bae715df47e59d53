package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.Promtool;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What Prometheus gets from real nodes and the admin, and the rules and the dashboard that read it. */
@OnSharedCluster
class MetricsIT {
    private static final Path RULES = Cluster.HOME.resolve("deploy/prometheus/alerts.yml");
    private static final Path DASHBOARD = Cluster.HOME.resolve("deploy/grafana/leveret.json");
    private static final Pattern METRIC =
            Pattern.compile("\\b(rabbitmq|leveret|jvm|process)_(?!node\\b|cluster\\b)\\w+");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.shared();
    }

    @Test
    void promtoolAcceptsTheMetricsOfNodeAndAdmin() throws Exception {
        cluster.policy("checked", "^checked$", "{\"ha-mode\":\"all\"}");
        try (Connection connection = cluster.connect(1)) {
            fill(connection, "checked");
            for (String form : List.of("", "/per-object", "/detailed?family=queue_metrics&family=mirror_metrics")) {
                checkMetrics(get(cluster.metricsUrl(1) + form));
            }
        }
        String admin = get(cluster.adminUrl() + "/metrics");
        assertThat(admin)
                .contains("jvm_memory_used_bytes", "http_server_requests_seconds_count")
                .doesNotContain("checked");
        checkMetrics(admin);
    }

    @Test
    void rulesAndDashboardNameOnlyMetricsThatEveryNodeHas() throws Exception {
        String text = get(cluster.metricsUrl(2));
        List<String> names = METRIC.matcher(Files.readString(RULES) + Files.readString(DASHBOARD))
                .results()
                .map(found -> found.group())
                // Only a passive cluster has these: see StandbyClusterIT.
                .filter(name -> !name.startsWith("leveret_standby_"))
                // Only a node with an external backend has this: see HttpBackendIT.
                .filter(name -> !name.equals("leveret_auth_backend_up"))
                .toList();
        assertThat(names)
                .isNotEmpty()
                .filteredOn(name -> series(text, name).findAny().isEmpty())
                .isEmpty();
    }

    @Test
    void lagShowsUntilTheMirrorsAreSynchronised() throws Exception {
        mirrorLate("lagging", "when-synced");
        await().untilAsserted(() ->
                assertThat(sum(1, "leveret_mirror_lag_bytes", "lagging")).isEqualTo(2 * 100 * 50));
        assertThat(sum(1, "leveret_queue_unprotected", "lagging")).isEqualTo(1);
        double syncs = sum(1, "leveret_mirror_syncs_total", "");

        cluster.api("POST", "/api/queues/%2F/lagging/actions", "{\"action\":\"sync\"}");

        await().untilAsserted(() -> {
            Leaders.ensureOn(cluster, "lagging", 1);
            assertThat(sum(1, "leveret_queue_mirrors_in_sync", "lagging")).isEqualTo(2);
            assertThat(sum(1, "leveret_mirror_lag_messages", "lagging")).isZero();
            assertThat(sum(1, "leveret_mirror_lag_bytes", "lagging")).isZero();
            assertThat(sum(1, "leveret_queue_commit_stall_seconds", "lagging")).isZero();
            assertThat(sum(1, "leveret_mirror_syncs_total", "")).isGreaterThanOrEqualTo(syncs + 2);
        });
    }

    @Test
    void theOtherNodesShowWhatAStoppedOneTookAlong() throws Exception {
        mirrorLate("waiting", "when-synced");
        mirrorLate("promoted", "always");
        double unclean = ofOthers("leveret_promotions_total", "unclean");
        double merged = ofOthers("leveret_messages_merged_total", "");
        try {
            assertThat(cluster.ctl(1, "stop_app").code()).isZero();
            assertThat(sum(1, "leveret_node_running", "")).isZero();
            await().untilAsserted(() -> {
                assertThat(sum(2, "leveret_cluster_nodes_up", "")).isEqualTo(2);
                assertThat(sum(2, "leveret_cluster_queues_leaderless", "")).isPositive();
                // If the stopping node was still merged, the other mirror lacks its messages, and stays abandoned too.
                assertThat(sum(2, "leveret_cluster_replicas_abandoned", "")).isBetween(1.0, 2.0);
                assertThat(ofOthers("leveret_promotions_total", "unclean")).isEqualTo(unclean + 1);
            });
        } finally {
            cluster.ctl(1, "start_app");
            cluster.awaitUsable(1);
        }
        await().untilAsserted(() -> {
            assertThat(sum(2, "leveret_cluster_queues_leaderless", "")).isZero();
            assertThat(ofOthers("leveret_messages_merged_total", "")).isEqualTo(merged + 100);
        });
    }

    /** Makes a queue on the first node, with two mirrors that lack all its messages. */
    private static void mirrorLate(String queue, String promotion) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            fill(connection, queue);
        }
        cluster.policy(
                queue,
                "^" + queue + "$",
                "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"manual\",\"ha-promote-on-shutdown\":\"" + promotion + "\"}");
        await().untilAsserted(() ->
                assertThat(sum(1, "leveret_mirror_lag_messages", queue)).isEqualTo(2 * 100));
    }

    private static void fill(Connection connection, String queue) throws Exception {
        Channel channel = connection.createChannel();
        channel.queueDeclare(queue, true, false, false, Map.of());
        channel.confirmSelect();
        for (int i = 0; i < 100; i++) {
            channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[50]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private static double ofOthers(String name, String label) throws Exception {
        return sum(2, name, label) + sum(3, name, label);
    }

    /** The sum of the series that have this text in their labels; NaN without any. */
    private static double sum(int node, String name, String label) throws Exception {
        return series(get(cluster.metricsUrl(node) + "/per-object"), name)
                .filter(line -> line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }

    private static Stream<String> series(String text, String name) {
        return text.lines().filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"));
    }

    private static String get(String url) throws Exception {
        HttpResponse<String> response =
                HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static void checkMetrics(String text) throws Exception {
        // This gauge has RabbitMQ's name, whose suffix promtool keeps for histograms.
        Promtool.run(
                text.replace("rabbitmq_unreachable_cluster_peers_count", "rabbitmq_unreachable_cluster_peers"),
                "check",
                "metrics");
    }
}

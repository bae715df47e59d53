package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/** Nodes whose clocks differ from each other, and from the clock of the admin and the CLI. */
@Tag("faults")
@Isolated("a machine has only one lab")
class ClockSkewIT {
    @Test
    void skewedNodeIsCountedAndReported() throws Exception {
        Lab.checkRequirements();
        try (Lab lab = Lab.of(3)) {
            lab.setClock(1, Duration.ofHours(8));
            try (Cluster cluster = Cluster.start("clock-skew", 3, Map.of("LEVERET_DISK_FREE_LIMIT", "20MB"), lab)) {
                publishTen(cluster);
                for (Duration error : List.of(Duration.ofDays(400), Duration.ofSeconds(-90))) {
                    lab.setClock(2, error);
                    await().untilAsserted(() -> assertComplete(cluster));
                }
                await().untilAsserted(() -> assertThat(
                                cluster.ctl(3, "cluster_status").out())
                        .contains(Cluster.name(2) + ", clock offset: -90.0 s"));
                await().untilAsserted(() -> assertThat(scrape(cluster))
                        .containsPattern("leveret_clock_offset_seconds.peer=." + Cluster.name(2) + ".. -(89|90)"));

                cluster.kill(2);
                await().until(() -> !cluster.api("GET", "/api/vhosts/%2F", "")
                        .json()
                        .path("cluster_state")
                        .has(Cluster.name(2)));
                await().untilAsserted(() -> assertThat(
                                overview(cluster).path("missing_nodes").values())
                        .extracting(node -> node.asString(""))
                        .containsExactly(Cluster.name(2)));
            }
        }
    }

    private static void publishTen(Cluster cluster) throws Exception {
        try (Connection connection = cluster.connect(2)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, Map.of("x-queue-master-locator", "client-local"));
            channel.confirmSelect();
            for (int i = 0; i < 10; i++) {
                channel.basicPublish("", "orders", null, new byte[1]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private static void assertComplete(Cluster cluster) throws Exception {
        JsonNode overview = overview(cluster);
        assertThat(overview.at("/queue_totals/messages").asInt()).isEqualTo(10);
        assertThat(overview.has("missing_nodes")).isFalse();
        assertThat(cluster.api("GET", "/api/nodes", "").json().values())
                .hasSize(3)
                .allMatch(node -> node.path("running").asBoolean());
        assertThat(cluster.ctl(1, "list_queues").out()).contains("orders\t10");
    }

    private static JsonNode overview(Cluster cluster) throws Exception {
        return cluster.api("GET", "/api/overview", "").json();
    }

    private static String scrape(Cluster cluster) throws Exception {
        try (InputStream in = URI.create(cluster.metricsUrl(3)).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

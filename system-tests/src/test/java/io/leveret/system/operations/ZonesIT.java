package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.workload.History;
import io.leveret.system.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Six nodes in three zones, under confirmed load. A zone is killed, returns, and gets its share again. */
class ZonesIT {
    private static final List<String> ZONES = List.of("a", "a", "b", "b", "c", "c");
    private static final List<String> BUSY =
            IntStream.range(0, 12).mapToObj(each -> "two." + each).toList();
    private static final Duration PATIENCE = Duration.ofSeconds(180);

    private final History history = new History();
    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.startInZones("zones", ZONES);
        eventually(() ->
                assertThat(cluster.get("/api/nodes").findValuesAsString("zone")).isEqualTo(ZONES));
        // Only a synchronised mirror may take over, so a queue with both copies in one zone would stop.
        cluster.policy("two", "^two", """
                {"ha-mode":"exactly","ha-params":2,"ha-sync-mode":"automatic","ha-promote-on-failure":"when-synced"}""");
        for (int i = 0; i < BUSY.size(); i++) {
            try (Connection connection = cluster.connect(1 + i % ZONES.size())) {
                connection.createChannel().queueDeclare(BUSY.get(i), true, false, false, null);
            }
        }
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("quorum", true, false, false, Map.of("x-queue-type", "quorum"));
        }
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void theLossOfAZoneLosesNoMessage() throws Exception {
        long begin = System.nanoTime();
        try (Workload load = new Workload(cluster, List.of(3, 5), BUSY, 1, history)) {
            awaitLoad();
            eventually(() -> {
                assertSpread();
                assertThat(cluster.get("/api/queues").findValuesAsString("verdict"))
                        .containsOnly("safe");
                assertThat(cluster.get("/api/what-if?lose-zone=a").path("safe").asBoolean())
                        .isTrue();
            });
            assertThat(cluster.ctl(3, "cluster_status").out())
                    .contains("Zone: a, nodes: rabbit1@localhost, rabbit2@localhost");
            assertThat(cluster.ctl(3, "what_if", "--lose-zone", "a", "b").code())
                    .isOne();
            assertThat(cluster.api("GET", "/api/what-if?lose-zone=d", "").body())
                    .contains("[a, b, c]");

            cluster.process("rabbit2").destroyForcibly();
            cluster.kill(1);
            cluster.kill(2);
            eventually(() -> {
                assertThat(replicasOn(1) + replicasOn(2)).isZero();
                assertThat(cluster.get("/api/queues").findValuesAsString("verdict"))
                        .containsOnly("at_risk");
            });
            awaitLoad();
            assertNothingMissing(load);

            load.resumePublishing();
            cluster.startTheDead();
            eventually(this::assertSpread);
            assertThat(cluster.ctl(3, "rebalance", "--dry-run").out()).contains("would move from");
            // Two run at once, as when several nodes call post_upgrade. A queue with a slow mirror is left for the
            // next.
            eventually(() -> {
                assertThat(cluster.api("POST", "/api/rebalance/queues", "").status())
                        .isEqualTo(204);
                Cluster.Output rebalance = cluster.ctl(3, "rebalance");
                assertThat(rebalance.code()).as(rebalance.err()).isZero();
                assertThat(List.of(replicasOn(1), replicasOn(2))).allMatch(each -> each >= 4);
            });
            eventually(this::assertSpread);
            awaitLoad();
            assertNothingMissing(load);
        }
        assertThat(history.problems(begin)).isEmpty();
        System.out.printf("%d confirmed, none lost, %d repeated%n", history.confirmed(), history.repeated());
    }

    private void assertNothingMissing(Workload load) {
        load.stopPublishing();
        await().atMost(PATIENCE).until(load::isAnswered);
        eventually(() -> assertThat(history.missing()).isZero());
    }

    private void assertSpread() throws Exception {
        for (JsonNode queue : cluster.get("/api/queues")) {
            assertThat(queue.path("slave_nodes")).isEqualTo(queue.path("synchronised_slave_nodes"));
            assertThat(nodes(queue).map(node -> ZONES.get(node - 1)))
                    .as("zones of %s", queue.path("name"))
                    .hasSize(queue.path("name").asString().equals("quorum") ? 3 : 2)
                    .doesNotHaveDuplicates();
        }
    }

    private static Stream<Integer> nodes(JsonNode queue) {
        return queue.path("replication")
                .path("replicas")
                .valueStream()
                .map(each -> Cluster.number(each.path("node").asString()));
    }

    private long replicasOn(int node) throws Exception {
        return cluster.get("/api/queues")
                .valueStream()
                .flatMap(ZonesIT::nodes)
                .filter(each -> each == node)
                .count();
    }

    private void awaitLoad() {
        long before = history.confirmed();
        await().atMost(PATIENCE).until(() -> history.confirmed() > before + 2_000);
    }

    private void eventually(ThrowingRunnable assertion) {
        await("see " + cluster.directory())
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }
}

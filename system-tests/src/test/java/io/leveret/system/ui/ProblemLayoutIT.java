package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Photographs the list of problems of a busy cluster as things get worse, and checks that it fits the screen. */
@Tag("browser")
class ProblemLayoutIT {
    private static final int DESKTOP = 1_400;
    private static final int PHONE = 390;
    private static final int DESKTOP_HEIGHT = 900;

    /** What a phone's browser leaves for the page. */
    private static final int PHONE_HEIGHT = 700;

    private static final String DLX = "x-dead-letter-exchange";
    private static final String TTL = "x-message-ttl";

    private Cluster cluster;
    private Operator operator;

    @Test
    void theListFitsTheFirstScreenAndTheHeaderOneRow() throws Exception {
        try (Cluster started = Cluster.start("problem-layout", 3);
                Operator browser = new Operator(started);
                Shop shop = new Shop(started)) {
            cluster = started;
            operator = browser;
            shop.open();
            declareUnmirroredQueue();
            operator.logsIn();
            operator.reads("#problems h2", "No problems");
            photograph("problems-healthy");

            cluster.kill(3);
            operator.reads("[data-kind=node_down] [data-kind=queue_down]", "down");
            operator.reads("[data-kind=node_down] [data-kind=queue_at_risk]", "at risk");
            assertFitsFirstScreen();
            photograph("problems-node-down");

            shop.causeFlowProblems();
            try (Connection connection = cluster.connect(1)) {
                causeMoreProblems(connection);
                photograph("problems-mixed");
                operator.opens("/problems");
                photograph("problems-unfolded");
                useRemedies();
            }
            assertHeaderIsOneRowWithLongNames();

            cluster.kill(2);
            operator.reads("[data-kind=no_majority]", "Start");
            photograph("problems-no-majority");
        }
    }

    private void declareUnmirroredQueue() throws Exception {
        String policy = "{\"pattern\":\"^legacy\",\"priority\":9,\"definition\":{\"max-length\":1000}}";
        cluster.api("PUT", "/api/policies/%2F/legacy", policy);
        try (Connection connection = cluster.connect(3)) {
            fill(connection.createChannel(), "legacy.erp", 0, Map.of("x-queue-master-locator", "client-local"));
        }
    }

    private void causeMoreProblems(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        fill(channel, "exports.paused", 5, Map.of());
        await().until(() ->
                cluster.api("PUT", "/api/queues/%2F/exports.paused/pause", "").status() == 204);
        fill(channel, "refunds", 3, Map.of(TTL, 0, DLX, "absent", "x-dead-letter-strategy", "at-least-once"));
        fill(channel, "quotes", 4, Map.of(TTL, 0, DLX, "absent"));
        fill(channel, "metrics.raw", 110_000, Map.of(TTL, 0));
        fill(channel, "uploads", 9, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        for (int i = 0; i < 12; i++) {
            fill(channel, "exports.tenant-" + i, 10 + i, Map.of());
        }
        String shovel = """
                {"value":{"src-uri":"amqp://127.0.0.1:%d/typo","src-queue":"old","dest-uri":"amqp://","dest-queue":"stock.release"}}""";
        cluster.api("PUT", "/api/parameters/shovel/%2F/legacy", shovel.formatted(cluster.amqpPort(1)));
        List<String> kinds = List.of(
                "node_down",
                "large_discard",
                "messages_lost",
                "dead_letters_blocked",
                "no_consumer",
                "stuck_consumer",
                "growing",
                "queue_paused",
                "queue_full",
                "bridge_down");
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            channel.basicPublish("", "uploads", null, new byte[1]);
            assertThat(cluster.get("/api/problems").findValuesAsString("kind")).containsAll(kinds);
        });
        kinds.forEach(kind -> operator.reads("#problems [data-kind=" + kind + "] .title", ""));
    }

    private void useRemedies() {
        operator.opens("/");
        operator.clicks("[data-kind=large_discard]", "Acknowledge");
        operator.reads("[aria-label=Done]", "Acknowledged for metrics.raw");
        operator.clicks("Recent discards");
        operator.clicks("tr[data-reason=target_missing]", "Acknowledge");
        operator.reads("[aria-label=Done]", "Acknowledged for quotes");
        operator.opens("/");
        operator.clicks("[data-kind=queue_paused]", "Resume deliveries");
        operator.reads("main", "Deliveries have resumed");
        operator.opens("/");
        await().untilAsserted(() -> assertThat(operator.reads("#problems", "is down"))
                .doesNotContain("large number", "has lost", "is paused"));
    }

    private static void fill(Channel channel, String queue, int count, Map<String, Object> arguments)
            throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, null, new byte[1]);
        }
    }

    private void assertFitsFirstScreen() {
        assertThat(operator.measures("#problems", "bottom", DESKTOP)).isLessThanOrEqualTo(DESKTOP_HEIGHT);
        assertThat(operator.measures("#problems", "bottom", PHONE)).isLessThanOrEqualTo(PHONE_HEIGHT);
    }

    private void assertHeaderIsOneRowWithLongNames() throws Exception {
        String name = "a-very-long-name.".repeat(8);
        cluster.api("PUT", "/api/cluster-name", "{\"name\":\"" + name + "\"}");
        cluster.api("PUT", "/api/vhosts/" + name + "x", "");
        cluster.api("PUT", "/api/users/" + name, "{\"password\":\"secret\",\"tags\":\"administrator\"}");
        operator.forgetsCookies();
        operator.logsInFor("/login", name, "secret");
        operator.reads("#cluster-name", "a-very-long-name");
        photograph("problems-long-names");

        int button = operator.measures("header.bar > form:last-child button", "height", DESKTOP);
        assertThat(operator.measures("header.bar", "height", DESKTOP)).isLessThan(2 * button);

        cluster.api("DELETE", "/api/vhosts/" + name + "x", "");
        cluster.api("PUT", "/api/cluster-name", "{\"name\":\"shop-eu\"}");
        operator.forgetsCookies();
        operator.logsIn();
    }

    private void photograph(String name) throws IOException {
        for (int width : List.of(PHONE, DESKTOP)) {
            assertThat(operator.pictures(name, width)).as(name).isLessThanOrEqualTo(width);
        }
    }
}

package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.QueueName;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlRoutes;
import io.leveret.testing.ErrorLines;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health checks on a running, stopped, paused and drained node. */
class HealthChecksTest {
    private static final String CHECKS = "/health/checks/";
    private static final String CERTIFICATES = "certificate-expiration/1/days";
    private static final String MIRRORS = "node-is-mirror-sync-critical";
    private static final String LEADERS = CHECKS + "quorum-queues-without-elected-leaders";

    private ControlFixture node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        ServerLimits oneConnection = new ServerLimits(1, -1, 1 << 20, Long.MAX_VALUE);
        node = new ControlFixture(directory, Map.of(), listener -> listener.withLimits(10, oneConnection));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    /** Returns the path of every check, so that a new one is tested, too. */
    private static List<String> allChecks() {
        return ControlRoutes.names().stream()
                .filter(route -> route.matches("GET (health|aliveness).*"))
                .map(route -> route.replace("GET ", "/")
                        .replace("{within}/{unit}", "1/days")
                        .replace("{port}", "15681")
                        .replace("{protocol}", "clustering")
                        .replace("{name}", "rabbit1@localhost")
                        .replace("{vhost}", "%2F"))
                .toList();
    }

    /** Returns the checks that pass for a user of the HTTP API, or for the CLI if the user is empty. */
    private List<String> passing(String user) {
        return allChecks().stream()
                .filter(path -> node.ask("GET", path, "", user).status() != 503)
                .map(path -> path.replace(CHECKS, ""))
                .toList();
    }

    @Test
    void everyCheckPassesOnARunningNodeAndFailsOnAStoppedOne() {
        assertThat(allChecks())
                .hasSizeGreaterThan(15)
                .allSatisfy(path -> expect(200, node.ask("GET", path, "", "guest")));
        node.stopBroker();
        assertThat(passing("")).isEmpty();
    }

    @Test
    void aPausedNodePassesOnlyWhatItKnowsWithoutTheOthers() {
        node.setPaused(true);
        assertThat(passing("")).containsExactlyInAnyOrder(CERTIFICATES, MIRRORS);
        assertThat(passing("guest")).containsExactlyInAnyOrder(CERTIFICATES, MIRRORS);
    }

    @Test
    void aDrainedNodeFailsTheChecksOfLoadBalancersButNotThoseOfTheCli() {
        expect(204, node.ask("PUT", "/node/maintenance", ""));
        assertThat(passing("guest"))
                .containsExactlyInAnyOrder(
                        CERTIFICATES,
                        MIRRORS,
                        "node-is-quorum-critical",
                        "network-partitions",
                        "reached-target-cluster-size");
        assertThat(passing(""))
                .contains("alarms", "local-alarms", "virtual-hosts")
                .doesNotContain("is-in-service", "ready-to-serve-clients");
    }

    @Test
    void aNodeAtItsConnectionLimitIsInServiceButNotReady() throws Exception {
        ConnectionFactory clients = new ConnectionFactory();
        clients.setPort(node.amqpPort);
        try (Connection ignored = clients.newConnection()) {
            await().untilAsserted(
                            () -> expect(503, "limit is reached", node.get(CHECKS + "below-node-connection-limit")));
            expect(503, "\"connections\":1", node.get(CHECKS + "ready-to-serve-clients"));
            expect(200, node.get(CHECKS + "is-in-service"));
        }
        await().untilAsserted(() -> expect(200, node.get(CHECKS + "ready-to-serve-clients")));
        expect(204, node.ask("POST", "/node/listeners/suspend", ""));
        expect(503, "no active listeners", node.get(CHECKS + "ready-to-serve-clients"));
    }

    @Test
    void aClusterWithTooFewMembersHasNotReachedItsSize(@TempDir Path directory) throws Exception {
        try (ControlFixture first = new ControlFixture(directory, Map.of("LEVERET_TARGET_CLUSTER_SIZE", "3"))) {
            expect(503, "1 of 3 nodes are online", first.get(CHECKS + "reached-target-cluster-size"));
        }
    }

    @Test
    void allProtocolsOfAListNeedAListener() {
        String path = CHECKS + "protocol-listener/";
        expect(200, "\"protocols\":[\"amqp\"", node.get(path + "AMQP091,http"));
        expect(503, "\"missing\":[\"mqtt\",\"amqps\"]", node.get(path + "amqp,mqtt,amqps"));
        expect(503, "\"missing\":\"mqtt\"", node.get(path + "mqtt"));
        expect(200, "\"protocol\":\"clustering\"", node.get(path + "cli"));
    }

    @Test
    void onlyMatchingQuorumQueuesNeedAWorkingLeader() {
        ErrorLines.expect("is out of service on this node");
        expect(201, node.ask("PUT", "/vhosts/other", "{}"));
        for (String type : List.of("classic", "quorum")) {
            String declaration = "{\"durable\":true,\"arguments\":{\"x-queue-type\":\"" + type + "\"}}";
            expect(201, node.ask("PUT", "/queues/%2F/" + type, declaration));
            expect(200, node.get(LEADERS));
            node.breakQueue(QueueName.of("/", type));
        }
        await().untilAsserted(() -> expect(503, "queue 'quorum' in vhost '/'", node.get(LEADERS)));
        expect(200, node.get(LEADERS + "?pattern=classic"));
        expect(200, node.get(LEADERS + "?vhost=other"));
        expect(404, node.get(LEADERS + "?vhost=absent"));
        expect(400, node.get(LEADERS + "?pattern=%28"));
    }
}

package io.leveret.system.queues;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Sets a policy through the HTTP API and the command line, and checks its effect on existing queues. */
@OnSharedCluster
class PolicyIT {
    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.shared();
    }

    @Test
    void theCommandLineMirrorsAQueueThatExistsAndHasMessages() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("cli.q", true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < 500; i++) {
                channel.basicPublish("", "cli.q", null, new byte[100]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
        Cluster.Output set = cluster.ctl(
                2,
                "set_policy",
                "--apply-to",
                "queues",
                "cli",
                "^cli\\.",
                "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        assertThat(set.code()).as(set.err()).isZero();
        cluster.awaitInSync("cli.q", 2);
        Cluster.Output list = cluster.ctl(3, "list_policies");
        assertThat(list.out()).contains("cli").contains("^cli\\.");
        // A node that is too busy to report in time is left out of the answer.
        Awaitility.await().untilAsserted(() -> {
            Leaders.ensureOn(cluster, "cli.q", 1);
            Cluster.Output queues =
                    cluster.ctl(3, "list_queues", "name", "messages", "slave_pids", "synchronised_slave_pids");
            assertThat(queues.out())
                    .containsPattern("cli\\.q\t500\t\\[.*rabbit2@localhost.*\\]\t\\[.*rabbit2@localhost.*\\]");
        });

        assertThat(cluster.ctl(1, "clear_policy", "cli").code()).isZero();
        Awaitility.await().untilAsserted(() -> {
            JsonNode seen = cluster.get("/api/queues/%2F/cli.q");
            assertThat(seen.path("slave_nodes").size()).isZero();
            assertThat(seen.path("messages").asInt()).isEqualTo(500);
        });
    }

    @Test
    void inheritingPolicyKeepsMirrorsAndAlternateExchange() throws Exception {
        cluster.ctl(1, "set_policy", "base", "^stack", "{'ha-mode':'all','alternate-exchange':'amq.fanout'}");
        cluster.ctl(1, "set_policy", "cap", "^stack", "{'inherit':true,'max-length':1,'overflow':'reject-publish'}");
        cluster.ctl(1, "set_policy", "poison", "^stack", "{'inherit':true,'delivery-limit':1}");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("stack", "direct");
            channel.queueDeclare("stack", true, false, false, Map.of());
            channel.queueBind("stack", "amq.fanout", "");
            cluster.awaitInSync("stack", 2);
            channel.confirmSelect();
            channel.basicPublish("stack", "unbound", null, new byte[1]);
            assertThat(channel.waitForConfirms(60_000)).isTrue();
            channel.basicPublish("stack", "unbound", null, new byte[1]);
            assertThat(channel.waitForConfirms(60_000)).isFalse();
        }

        assertThat(cluster.get("/api/queues/%2F/stack").path("policy").asString())
                .isEqualTo("cap");
        assertThat(cluster.get("/api/exchanges/%2F/stack/policies")
                        .at("/settings/0/name")
                        .asString())
                .isEqualTo("base");
        assertThat(cluster.ctl(2, "explain_policies", "stack").out())
                .contains("ha-mode\tall\tpolicy\tbase", "max-length\t1\tpolicy\tcap", "false\ta classic queue skips");
    }

    @Test
    void aPolicyOfNodesMovesTheLeaderOnlyToAMirrorInSync() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("move.q", true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < 500; i++) {
                channel.basicPublish("", "move.q", null, new byte[100]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
        cluster.policy(
                "move",
                "^move\\\\.",
                "{\"ha-mode\":\"nodes\",\"ha-params\":[\"rabbit2@localhost\",\"rabbit3@localhost\"]}");
        // With manual synchronisation the mirrors are empty, so the leader must not move.
        Awaitility.await().untilAsserted(() -> {
            JsonNode seen = cluster.get("/api/queues/%2F/move.q");
            assertThat(seen.path("slave_nodes").size()).isEqualTo(2);
            assertThat(seen.path("synchronised_slave_nodes").size()).isZero();
            assertThat(seen.path("node").asString()).isEqualTo("rabbit1@localhost");
        });
        assertThat(cluster.api("POST", "/api/queues/%2F/move.q/actions", "{\"action\":\"sync\"}")
                        .status())
                .isEqualTo(204);
        Awaitility.await().untilAsserted(() -> {
            JsonNode seen = cluster.get("/api/queues/%2F/move.q");
            assertThat(seen.path("node").asString()).isIn("rabbit2@localhost", "rabbit3@localhost");
            assertThat(seen.path("synchronised_slave_nodes").size()).isEqualTo(1);
            assertThat(seen.path("slave_nodes").size()).isEqualTo(1);
            assertThat(seen.path("messages").asInt()).isEqualTo(500);
        });
    }

    @Test
    void aWrongPolicyIsRefusedWithTheSameErrorEverywhere() throws Exception {
        Cluster.Answer rest = cluster.api(
                "PUT", "/api/policies/%2F/wrong", "{\"pattern\":\".*\",\"definition\":{\"ha-mode\":\"some\"}}");
        assertThat(rest.status()).isEqualTo(400);
        assertThat(rest.json().path("error").asString()).isEqualTo("bad_request");
        Cluster.Output cli = cluster.ctl(1, "set_policy", "wrong", ".*", "{\"ha-mode\":\"some\"}");
        assertThat(cli.code()).isNotZero();
        assertThat(cli.err() + cli.out()).contains("some");
        assertThat(cluster.api("GET", "/api/policies/%2F/wrong", "").status()).isEqualTo(404);
    }

    @Test
    void theCommandLineReportsDisplacedDeduplicationAndItsRemedyKeepsIt() throws Exception {
        String retry = "\"delayed-retry-type\":\"all\",\"delayed-retry-min\":1000}";
        cluster.policy("unique", "^displaced", "{\"ha-mode\":\"all\",\"x-message-deduplication\":true}");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("displaced", true, false, false, Map.of());
            cluster.awaitInSync("displaced", 2);
            channel.confirmSelect();
            AMQP.BasicProperties keyed = new AMQP.BasicProperties.Builder()
                    .headers(Map.of("x-deduplication-header", "a"))
                    .build();
            channel.basicPublish("", "displaced", keyed, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);

            Cluster.Output dryRun =
                    cluster.ctl(1, "set_policy", "--dry-run", "--priority=99", "top", "^displaced", "{" + retry);
            assertThat(dryRun.out())
                    .containsPattern("Less protection: .*ha-mode from 'unique'")
                    .containsPattern("Less protection: .*x-message-deduplication from 'unique'")
                    .contains("Add \"inherit\":true");

            Cluster.Output kept =
                    cluster.ctl(1, "set_policy", "--priority=99", "top", "^displaced", "{\"inherit\":true," + retry);
            assertThat(kept.err()).isEmpty();
            Awaitility.await()
                    .until(() -> cluster.get("/api/queues/%2F/displaced")
                            .path("policy")
                            .asString("")
                            .equals("top"));
            channel.basicPublish("", "displaced", keyed, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);
            assertThat(channel.messageCount("displaced")).isEqualTo(1);
            cluster.awaitInSync("displaced", 2);
        }

        Cluster.Output replaced = cluster.ctl(1, "set_policy", "--priority=99", "top", "^displaced", "{" + retry);
        assertThat(replaced.code()).isZero();
        assertThat(replaced.err())
                .containsPattern("Warning: Less protection: .*ha-mode")
                .containsPattern("Warning: Less protection: .*x-message-deduplication");
        Awaitility.await()
                .untilAsserted(() -> assertThat(cluster.get("/api/timeline?kind=policy&name=top")
                                .findValues("before"))
                        .anyMatch(old -> old.path("definition").has("inherit")));
    }
}

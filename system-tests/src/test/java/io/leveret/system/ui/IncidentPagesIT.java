package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills two of three nodes, one after the other, and reads in a real browser what the pages say at each moment. */
@Tag("browser")
@Tag("incident")
@OnSharedCluster
class IncidentPagesIT {
    private static final String MIRRORED = "/queues/%2F/incident.mirrored";

    @Test
    void thePagesTellTheTruthThroughAnIncident() throws Exception {
        Cluster cluster = Cluster.shared();
        cluster.policy("incident", "mirrored", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("incident.mirrored", true, false, false, Map.of());
            channel.queueDeclare("incident.single", true, false, false, Map.of());
        }
        cluster.awaitInSync("incident.mirrored", 2);
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            // Other tests may have left queues in other virtual hosts.
            operator.opens("/?frame=1&shown=%2F");
            operator.reads("#problems", "No problems", "incident.single has no mirror");
            operator.picture("incident-before");
            cluster.kill(3);
            withOneNodeDown(operator);
            cluster.kill(2);
            withoutAMajority(operator);
            operator.opens(MIRRORED);
            cluster.startTheDead();
            operator.reads("#verdict", "Safe", "3 of 3 replicas are in sync");
            operator.reads("#health", "3 of 3 nodes");
            operator.opens("/");
            operator.reads("#problems", "No problems");
            assertThat(operator.reads("main", "")).doesNotContain("is down", "paused");
            operator.reads("#charts", "rabbit3 down at");
            operator.opens("/cluster");
            operator.reads("#safety", "1 queue would survive", "If rabbit3 is lost: 1 queue unavailable");
        }
    }

    /** The overview has stayed open, so it must change by itself. */
    private static void withOneNodeDown(Operator operator) throws IOException {
        operator.reads("#health.bad", "2 of 3 nodes", "down");
        operator.reads(
                "#problems [data-kind=node_down]",
                "rabbit3@localhost is down",
                "Start rabbit3@localhost",
                "incident.single is down",
                "incident.mirrored is at risk");
        operator.unfoldsProblem("node_down");
        operator.reads("#problem-node_down", "One more failure stops the cluster", "leveret start");
        operator.picture("incident-one-down");
    }

    private static void withoutAMajority(Operator operator) throws IOException {
        operator.reads("#health.bad", "1 of 3 nodes · The cluster has no majority");
        operator.unfoldsProblem("no_majority");
        operator.reads("[data-kind=no_majority]", "Start rabbit2@localhost and rabbit3@localhost", "force_boot");
        operator.picture("incident-two-down");
        for (String page : List.of("/cluster", MIRRORED, "/queues")) {
            operator.opens(page);
            assertThat(operator.reads("main", "Node paused", "Start rabbit2@localhost and rabbit3@localhost."))
                    .as(page)
                    .doesNotContainPattern("\\bSafe\\b|would survive|Nothing to do");
        }
        operator.picture("incident-queues");
    }
}

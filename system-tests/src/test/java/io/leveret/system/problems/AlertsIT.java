package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.problem.ProblemKind;
import io.leveret.system.harness.Cluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a real Prometheus makes of a frozen node, and of a silence. */
class AlertsIT {
    private static final String FIRING = "ALERTS{alertname='%s',alertstate='firing'}";

    @Test
    void anAlertOutlastsAFrozenNodeAndEndsWithASilence() throws Exception {
        // The frozen node must not be recorded as down, since the list would then be complete.
        try (Cluster cluster = Cluster.start("alerts", 3, Map.of("LEVERET_NET_TICKTIME", "300"));
                ProblemProbe probe = new ProblemProbe(cluster, 3)) {
            cluster.policy("fast", ".*", "{\"diagnosis-period\":1000}");
            try (Connection connection = cluster.connect(3)) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("reports", true, false, false, Map.of());
                channel.confirmSelect();
                channel.basicPublish("", "reports", null, new byte[1]);
                channel.waitForConfirmsOrDie(60_000);
            }
            probe.awaitProblem(ProblemKind.NO_CONSUMER, "reports");
            await().until(() ->
                    probe.query("leveret_problems{kind='no_consumer'} > 0").size() == 3);

            cluster.signal(3, "STOP");
            try {
                await("both other nodes are scraped, and report the gap")
                        .until(() -> probe.query("leveret_problems_unknown_nodes == 1 and up == 1")
                                        .size()
                                == 2);
                for (String alert : List.of("LeveretProblemsIncomplete", "LeveretNoConsumer")) {
                    await(alert)
                            .until(() -> !probe.query(FIRING.formatted(alert)).isEmpty());
                }
                assertThat(
                                probe.query(
                                        "leveret_problems{kind='growing'} and on (instance) leveret_problems_unknown_nodes > 0"))
                        .as("unknown is not zero")
                        .isEmpty();
            } finally {
                cluster.signal(3, "CONT");
            }

            await().until(() ->
                    probe.query(FIRING.formatted("LeveretProblemsIncomplete")).isEmpty());
            probe.awaitProblem(ProblemKind.NO_CONSUMER, "reports");
            cluster.ctlOrFail(1, "set_silence", "reports", "no_consumer");
            probe.awaitGone(ProblemKind.NO_CONSUMER);
        }
    }
}

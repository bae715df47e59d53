package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.system.harness.Cluster;
import io.leveret.system.standby.Relay;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Slows down and cuts the network to the active cluster, and follows the next steps at the passive one. */
class PassiveProblemsIT {
    private static final int SLOW_BYTES_PER_SECOND = 500_000;

    @Test
    void theProblemsOfAPassiveVhostAreListed() throws Exception {
        try (Cluster active = Cluster.startWithoutAdmin("problems-active", 1, Map.of());
                Cluster passive = Cluster.start("problems-passive", 1);
                Relay network = new Relay(List.of(active.amqpPort(1)));
                ProblemProbe probe = new ProblemProbe(passive, 1)) {
            active.ctlOrFail(1, "add_user", "link", "s3cret");
            active.ctlOrFail(1, "set_user_tags", "link", "administrator");
            active.ctlOrFail(1, "set_permissions", "link", "", "", "");
            publish(active, "orders", 600);
            publish(passive, "own", 2);
            network.throttle(SLOW_BYTES_PER_SECOND);
            String uri = "amqp://link:s3cret@127.0.0.1:" + network.ports().get(0);
            passive.ctlOrFail(1, "passive", "follow", "--force", uri);
            // The replicated users replace guest, which ends its session.
            await().until(() -> passive.api("GET", "/api/users/link", "").status() == 200);
            probe.logIn();

            probe.follow(vhost(probe, ProblemKind.PASSIVE_INCOMPLETE).nextStep());
            network.throttle(0);
            probe.awaitGone(ProblemKind.PASSIVE_INCOMPLETE);

            Problem setAside = probe.awaitProblem(ProblemKind.MESSAGES_SET_ASIDE, Cluster.name(1));
            assertThat(setAside.level()).isEqualTo(ProblemSeverity.CRITICAL);
            assertThat(probe.follow(setAside.objects().get(0).nextStep())).contains("own");
            passive.ctlOrFail(1, "discard_set_aside", "--all");
            probe.awaitGone(ProblemKind.MESSAGES_SET_ASIDE);

            network.throttle(SLOW_BYTES_PER_SECOND);
            publish(active, "orders", 600);
            AffectedObject lagging = vhost(probe, ProblemKind.PASSIVE_LAG);
            assertThat(lagging.evidence()).contains("A failover would lose");
            assertThat(probe.follow(lagging.nextStep())).contains("orders");
            network.throttle(0);
            probe.awaitGone(ProblemKind.PASSIVE_LAG);

            active.ctlOrFail(1, "stop_app");
            AffectedObject down = vhost(probe, ProblemKind.PASSIVE_LINK_DOWN);
            assertThat(down.evidence()).contains("127.0.0.1").doesNotContain("s3cret");
            assertThat(down.since()).isNotNull();
            probe.follow(down.nextStep());
            passive.ctlOrFail(1, "passive", "promote");
            probe.awaitGone(ProblemKind.PASSIVE_LINK_DOWN);

            active.ctlOrFail(1, "start_app");
            probe.follow(vhost(probe, ProblemKind.ACTIVE_TWICE).nextStep());
            passive.ctlOrFail(1, "passive", "forget");
            probe.awaitGone(ProblemKind.ACTIVE_TWICE);
        }
    }

    private static AffectedObject vhost(ProblemProbe probe, ProblemKind kind) {
        return probe.awaitProblem(kind, "/").objects().get(0);
    }

    private static void publish(Cluster cluster, String queue, int messages) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(queue, true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < messages; i++) {
                channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[100_000]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }
}

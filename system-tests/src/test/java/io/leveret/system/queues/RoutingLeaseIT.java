package io.leveret.system.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Schedule;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A node that has missed a declaration neither drops a publish to it nor denies that it exists. */
@Tag("faults")
@ResourceLock(Schedule.LAB)
class RoutingLeaseIT {
    private static final int MESSAGES = 20;

    @Test
    void aFrozenOrIsolatedNodeHoldsPublishesUntilItHasCaughtUp() throws Exception {
        Lab.checkRequirements();
        try (Lab lab = Lab.of(3);
                Cluster cluster = Cluster.start("routing-lease", 3, Map.of("LEVERET_DISK_FREE_LIMIT", "20MB"), lab)) {
            await().until(() -> cluster.ctl(1, "list_feature_flags").out().matches("(?s).*routing_lease\\s+enabled.*"));
            cluster.policy("ha", "^ha", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");

            int leader = raftLeader(cluster);
            publishDuring(
                    cluster,
                    leader,
                    "ha.frozen",
                    () -> cluster.signal(leader, "STOP"),
                    () -> cluster.signal(leader, "CONT"));

            int follower = raftLeader(cluster) % 3 + 1;
            publishDuring(cluster, follower, "ha.isolated", () -> lab.isolate(follower), lab::join);
        }
    }

    private interface Step {
        void run() throws Exception;
    }

    private static int raftLeader(Cluster cluster) throws Exception {
        ControlApi control = new ControlApi(cluster);
        return await().until(
                        () -> {
                            for (int node = 1; node <= 3; node++) {
                                if (control.get(node, "/nodes/" + cluster.nodeName(node))
                                        .path("raft_leader")
                                        .asBoolean()) {
                                    return node;
                                }
                            }
                            return 0;
                        },
                        node -> node > 0);
    }

    /** Binds a new queue through a healthy node, and then publishes to it through the faulty one. */
    private static void publishDuring(Cluster cluster, int faulty, String queue, Step fault, Step repair)
            throws Exception {
        try (Connection publishing = cluster.connect(faulty);
                Connection declaring = cluster.connect(faulty % 3 + 1)) {
            Channel publisher = publishing.createChannel();
            publisher.confirmSelect();
            Channel viaNewExchange = publishing.createChannel();
            viaNewExchange.confirmSelect();
            Channel subscriber = declaring.createChannel();
            // Ratis would repeat the result of this read without asking the majority.
            new ControlApi(cluster).get(faulty, "/exchanges");

            fault.run();
            try {
                subscriber.queueDeclare(queue, true, false, false, Map.of());
                subscriber.queueBind(queue, "amq.topic", queue);
                subscriber.exchangeDeclare(queue, "fanout");
                subscriber.queueBind(queue, queue, "");
                for (int i = 0; i < MESSAGES; i++) {
                    publisher.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
                    publisher.basicPublish("amq.topic", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
                    viaNewExchange.basicPublish(queue, "", MessageProperties.PERSISTENT_BASIC, new byte[1]);
                }
            } finally {
                repair.run();
            }

            publisher.waitForConfirmsOrDie(60_000);
            viaNewExchange.waitForConfirmsOrDie(60_000);
            assertThat(subscriber.messageCount(queue)).isEqualTo(3 * MESSAGES);
        }
    }
}

package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors a queue through the page of policies, with a real browser and a real cluster. */
@Tag("browser")
@OnSharedCluster
class PolicyPageIT {
    private static final String QUEUE = "ha.page";
    private static final String CONFIRMATION = "[aria-label='Once more']";

    @Test
    void theStepsOfTheGuidesMirrorAQueueAndNoClickLosesSomething() throws Exception {
        Cluster cluster = Cluster.shared();
        try (Connection connection = cluster.connect(1);
                Operator operator = new Operator(cluster)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(QUEUE, true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < 200; i++) {
                channel.basicPublish("", QUEUE, null, new byte[1_000]);
            }
            channel.waitForConfirmsOrDie(20_000);
            operator.logsIn();
            followTheGuide(operator, cluster);
            tryChangesThatLoseSomething(operator);
            deleteAndUndo(operator, cluster);
            keepTheExistingSettings(operator, cluster);
            assertThat(channel.messageCount(QUEUE)).isEqualTo(200);
        }
    }

    private static void followTheGuide(Operator operator, Cluster cluster) {
        operator.clicks("Admin");
        operator.clicks("Policies");
        operator.clicks("Add / update a policy");
        operator.enters("Name", "ha-all");
        operator.enters("Pattern", "^ha\\.");
        operator.enters("Key 1", "ha-mode");
        operator.enters("Value 1", "all");
        operator.enters("Key 2", "ha-sync-mode");
        operator.enters("Value 2", "automatic");
        operator.reads("#policy-preview", "queue matches, it would apply to all");
        operator.clicks("Add policy");
        operator.reads("[aria-label=Done]", "ha-all is saved");
        awaitMirrors(cluster, 2);
    }

    private static void tryChangesThatLoseSomething(Operator operator) throws IOException {
        operator.opens("/operator-policies");
        operator.unfolds("Add / update an operator policy");
        operator.enters("Name", "short");
        operator.enters("Pattern", "^ha\\.");
        operator.enters("Key 1", "max-length");
        operator.enters("Value 1", "10");
        operator.clicks("Add operator policy");
        operator.reads(CONFIRMATION, "Loses messages", "1 queue will drop its oldest");

        operator.opens("/policies?in=%2F&edit=ha-all");
        operator.enters("Pattern", "^other");
        operator.clicks("Update policy");
        operator.reads("button[value=confirm]", "drop 2 mirrors");
        operator.picture("policy-narrowed");
    }

    private static void deleteAndUndo(Operator operator, Cluster cluster) throws IOException {
        operator.opens("/policies?name=ha-all");
        operator.clicks("Delete");
        operator.reads("main", "Delete policy ha-all?", "Less protection", "ha-mode", QUEUE);
        operator.picture("policy-question");
        awaitMirrors(cluster, 2);
        operator.clicks("Delete policy, drop 2 mirrors");
        operator.reads("[aria-label=Done]", "is deleted");
        operator.picture("policy-deleted");
        awaitMirrors(cluster, 0);
        operator.clicks("Undo");
        operator.reads("[aria-label=Done]", "is as it was before");
        awaitMirrors(cluster, 2);
        operator.opens("/timeline");
        operator.reads("main", "Deleted policy ha-all", "Saved policy ha-all");
    }

    private static void keepTheExistingSettings(Operator operator, Cluster cluster) throws IOException {
        operator.opens("/policies");
        operator.unfolds("Add / update a policy");
        operator.enters("Name", "lazy");
        operator.enters("Pattern", "^ha\\.");
        operator.enters("Priority", "5");
        operator.enters("Key 1", "queue-mode");
        operator.enters("Value 1", "lazy");
        operator.clicks("Add policy");
        operator.reads("button[autofocus]", "Keep the existing settings");
        operator.reads(CONFIRMATION, "Less protection", "'ha-all'");
        operator.unfolds("Other effects");
        operator.reads(CONFIRMATION, "gains queue-mode");
        operator.picture("policy-keep");
        operator.clicks("Keep the existing settings");
        operator.reads("[aria-label=Done]", "lazy is saved");
        Awaitility.await()
                .untilAsserted(() -> assertThat(cluster.get("/api/queues/%2F/" + QUEUE)
                                .path("effective_policy_definition")
                                .propertyNames())
                        .contains("ha-mode", "queue-mode"));
        awaitMirrors(cluster, 2);
    }

    private static void awaitMirrors(Cluster cluster, int count) {
        Awaitility.await()
                .untilAsserted(() -> assertThat(cluster.get("/api/queues/%2F/" + QUEUE)
                                .path("slave_nodes")
                                .size())
                        .isEqualTo(count));
    }
}

package io.leveret.system.problems;

import static io.leveret.testing.MqttClient.V3_1_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.problem.ProblemKind;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Provokes the problems of MQTT, and follows their next steps. */
class MqttProblemsIT {
    @Test
    void changingTheTopicMapping() throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of("LEVERET_MQTT", "true"));
        try (Cluster cluster = Cluster.start("mqtt-problems", 2, settings);
                ProblemProbe probe = new ProblemProbe(cluster, 2)) {
            try (MqttClient device = connect(cluster, 1, "device")) {
                device.subscribe("v1.2", 1);
                device.subscribe("all/#", 1);
                device.disconnect();
            }

            settings.put("LEVERET_MQTT_LITERAL_TOPICS", "true");
            cluster.stop(2);
            cluster.restart(2);
            assertThat(probe.awaitProblem(ProblemKind.SETTINGS_DIFFER, "").evidence())
                    .isEqualTo("LEVERET_MQTT_LITERAL_TOPICS is false on %s, but true on %s."
                            .formatted(Cluster.name(1), Cluster.name(2)));
            try (MqttClient publisher = connect(cluster, 2, "publisher")) {
                publisher.publish("all/v1.2", "between", 1);
            }

            cluster.stop(1);
            cluster.restart(1);
            probe.awaitGone(ProblemKind.SETTINGS_DIFFER);
            assertThat(probe.awaitProblem(ProblemKind.MQTT_FILTERS_OUTDATED, "mqtt-subscription-deviceqos1")
                            .evidence())
                    .contains("'v1.2'", "misses messages");

            try (MqttClient device = connect(cluster, 1, "device")) {
                assertThat(device.receive().topic()).isEqualTo("all/v1.2");
                device.publish("v1.2", "after", 1);
                assertThat(device.receive().text()).isEqualTo("after");
                probe.awaitGone(ProblemKind.MQTT_FILTERS_OUTDATED);
            }
        }
    }

    @Test
    void fillingTheSessionStore() throws Exception {
        try (Cluster cluster = Cluster.start("mqtt-sessions-full", 1, Map.of("LEVERET_MQTT", "true"));
                ProblemProbe probe = new ProblemProbe(cluster, 1)) {
            int count = 0;
            while (leaveLargeSession(cluster, longId(count))) {
                count++;
            }
            assertThat(probe.awaitProblem(ProblemKind.MQTT_SESSIONS_RUNNING_OUT, Cluster.name(1))
                            .evidence())
                    .contains("New client ids are refused");

            for (int i = 0; i < count / 4; i++) {
                cluster.api("DELETE", "/api/queues/%2F/mqtt-subscription-" + longId(i) + "qos1", "");
            }
            probe.awaitGone(ProblemKind.MQTT_SESSIONS_RUNNING_OUT);
            connect(cluster, 1, "new").disconnect();
        }
    }

    private static String longId(int number) {
        return "x".repeat(225) + number;
    }

    /** Leaves a queue, and an entry for each high byte of a packet id. Returns false if the client is refused. */
    private static boolean leaveLargeSession(Cluster cluster, String id) throws Exception {
        try (MqttClient client = new MqttClient(cluster.mqttPort(1), V3_1_1)) {
            if (client.tryConnect(id, false).code() != 0) {
                return false;
            }
            client.subscribe("unused", 1);
            for (int high = 0; high < 256; high++) {
                client.sendPublish(high << 8 | 1, "t", new byte[0], 2);
            }
            for (int high = 0; high < 256; high++) {
                client.expect(MqttPacket.Type.PUBREC);
            }
            return true;
        }
    }

    private static MqttClient connect(Cluster cluster, int node, String id) throws Exception {
        return new MqttClient(cluster.mqttPort(node), V3_1_1).connect(id, false);
    }
}

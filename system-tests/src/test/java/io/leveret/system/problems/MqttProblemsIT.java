package io.leveret.system.problems;

import static io.leveret.testing.MqttClient.V3_1_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.problem.ProblemKind;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Turns on literal topics in a rolling restart, and follows the problems that this causes. */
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

    private static MqttClient connect(Cluster cluster, int node, String id) throws Exception {
        return new MqttClient(cluster.mqttPort(node), V3_1_1).connect(id, false);
    }
}

package io.leveret.system.operations;

import static io.leveret.system.devices.MqttScenario.expectMessages;
import static io.leveret.testing.MqttClient.V3_1_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import io.leveret.testing.MqttClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The default mirrors of MQTT sessions, in clusters without a policy. */
class MqttMirroringIT {
    private static final String SETTING = "LEVERET_MQTT_MIRROR_SESSIONS";
    private static final int SESSIONS = Integer.getInteger("mqtt.sessions", 200);

    @Test
    void offlineSessionOnAFailedNodeDoesNotStopPublishers() throws Exception {
        try (Cluster cluster = Cluster.start("mqtt-mirrors", 3, MqttScenario.SETTINGS);
                MqttScenario mqtt = new MqttScenario()) {
            mqtt.createSession(cluster.mqttPort(3), "logger", "#");
            MqttClient member = mqtt.open(cluster.mqttPort(3), V3_1_1).connect("member", true);
            member.subscribe("$share/workers/readings", 1);
            member.disconnect();
            MqttClient dashboard = mqtt.open(cluster.mqttPort(2), V3_1_1).connect("dashboard", true);
            dashboard.subscribe("readings", 1);
            String queue = "mqtt-subscription-loggerqos1";
            cluster.awaitInSync(queue, 2);
            cluster.awaitInSync("mqtt-shared-workers%2Freadings", 2);
            assertThat(cluster.ctlOrFail(1, "list_queues", "name", "mirrored_by_default"))
                    .containsPattern(queue + "\\s+true")
                    .containsPattern("dashboardqos1\\s+false");
            assertThat(new ConsoleSession(cluster.adminUrl())
                            .get("/queues/%2F/" + queue)
                            .html())
                    .contains("are mirrored by default");

            cluster.kill(3);

            MqttClient sensor = mqtt.open(cluster.mqttPort(1), V3_1_1).connect("sensor", false);
            String[] readings = {"0", "1", "2", "3", "4", "5", "6", "7", "8", "9"};
            for (String reading : readings) {
                sensor.publish("readings", reading, 1);
            }
            expectMessages(dashboard, readings);
            expectMessages(mqtt.resumeSession(cluster.mqttPort(1), "logger"), readings);
        }
    }

    @Test
    void settingChangesExistingSessionsWithoutLosingMessages() throws Exception {
        Map<String, String> settings = new HashMap<>(MqttScenario.SETTINGS);
        settings.put(SETTING, "false");
        try (Cluster cluster = Cluster.start("mqtt-mirror-setting", 3, settings);
                MqttScenario mqtt = new MqttScenario()) {
            for (int i = 0; i < SESSIONS; i++) {
                mqtt.createSession(cluster.mqttPort(2 + i % 2), "s" + i, "all");
            }
            MqttClient client = mqtt.open(cluster.mqttPort(2), V3_1_1).connect("live", false);
            client.subscribe("live", 1);
            client.publish("all", "before", 1);
            assertThat(hasMirrors(cluster, 0)).isTrue();

            settings.put(SETTING, "true");
            cluster.stop(1);
            cluster.launch(1);
            await().atMost(Duration.ofMinutes(3)).until(() -> {
                client.publish("live", "echo", 1);
                expectMessages(client, "echo");
                return hasMirrors(cluster, 2);
            });
            await().untilAsserted(() -> assertThat(problems(cluster)).contains("settings_differ", SETTING));
            client.publish("all", "mirrored", 1);

            settings.put(SETTING, "false");
            cluster.stop(1);
            cluster.restart(1);
            await().atMost(Duration.ofMinutes(3)).until(() -> hasMirrors(cluster, 0));
            await().untilAsserted(() -> assertThat(problems(cluster)).doesNotContain(SETTING));
            for (int i = 0; i < SESSIONS; i += SESSIONS / 20 + 1) {
                expectMessages(mqtt.resumeSession(cluster.mqttPort(1), "s" + i), "before", "mirrored");
            }
        }
    }

    private static String problems(Cluster cluster) throws Exception {
        return cluster.get("/api/problems").toString();
    }

    private static boolean hasMirrors(Cluster cluster, int count) throws Exception {
        List<JsonNode> queues = cluster.get("/api/queues")
                .valueStream()
                .filter(queue -> queue.path("name").asString().startsWith("mqtt-subscription-"))
                .toList();
        assertThat(queues).hasSize(SESSIONS + 1);
        return queues.stream()
                .allMatch(queue -> queue.at("/replication/replicas").size() == count + 1
                        && queue.path("synchronised_slave_nodes").size() == count);
    }
}

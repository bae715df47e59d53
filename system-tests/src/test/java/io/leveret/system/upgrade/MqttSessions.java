package io.leveret.system.upgrade;

import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.WILL_DELAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;

/** An offline session and a delayed will that a release without stored sessions has written. */
final class MqttSessions {
    private static final int EXPIRY_SECONDS = 3_600;

    private final Cluster cluster;

    /** Call this while all nodes run the former release. */
    MqttSessions(Cluster cluster) throws Exception {
        this.cluster = cluster;
        // The former release mirrors no session by default, and its nodes are killed during the upgrade.
        cluster.policy("sessions", "^mqtt-subscription-former", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        try (MqttScenario mqtt = new MqttScenario()) {
            mqtt.createSession(cluster.mqttPort(1), "former", "former/#");
            MqttClient device = mqtt.open(cluster.mqttPort(2), V5)
                    .withWill("former/delayed", "delayed will", 1, WILL_DELAY.of(EXPIRY_SECONDS))
                    .connect("delayed", true, SESSION_EXPIRY.of(EXPIRY_SECONDS));
            assertThat(device.publish("former/t", "before", 1)).isZero();
        }
    }

    /** Node 1 has been upgraded, and node 3 has not. Each takes a client id over from the other. */
    void expectMixed() throws IOException {
        try (MqttScenario mqtt = new MqttScenario()) {
            for (int node : new int[] {1, 3, 1}) {
                MqttClient client = mqtt.open(cluster.mqttPort(node), V5).withWill("former/mixed", "will " + node, 1);
                assertThat(isPresent(client, "mixed")).isFalse();
            }
            mqtt.open(cluster.mqttPort(3), V5).connect("mixed", true).disconnect();
        }
    }

    /** Call this when the feature flags are enabled. */
    void expectUpgraded() throws IOException {
        try (MqttScenario mqtt = new MqttScenario()) {
            // A clean start ends the delay of the will.
            mqtt.open(cluster.mqttPort(1), V5).connect("delayed", true);
            MqttScenario.expectMessages(
                    mqtt.resumeSession(cluster.mqttPort(3), "former"),
                    "before",
                    "will 1",
                    "will 3",
                    "will 1",
                    "delayed will");
            assertThat(isPresent(mqtt.open(cluster.mqttPort(1), V5), "mixed")).isFalse();
            assertThat(isPresent(mqtt.open(cluster.mqttPort(2), V5), "mixed")).isTrue();
        }
    }

    private static boolean isPresent(MqttClient client, String id) throws IOException {
        MqttPacket response = client.tryConnect(id, false, SESSION_EXPIRY.of(EXPIRY_SECONDS));
        assertThat(response.code()).as("%s", response).isZero();
        return response.isSessionPresent();
    }
}

package io.leveret.system.operations;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A session leaves a frozen node, which a long tick time keeps from being declared down. */
class MqttTakeoverIT {
    private static final Map<String, String> SETTINGS = Map.of("LEVERET_MQTT", "true", "LEVERET_NET_TICKTIME", "120");

    @Test
    void newMessagesDoNotOvertakeUnacknowledgedOnes() throws Exception {
        try (Cluster cluster = Cluster.startWithoutAdmin("mqtt-takeover", 3, SETTINGS);
                MqttScenario mqtt = new MqttScenario()) {
            mqtt.createSession(cluster.mqttPort(1), "monitor", "status/+");
            MqttClient device = mqtt.connectDevice(cluster.mqttPort(1), "a");
            mqtt.resumeSession(cluster.mqttPort(2), "monitor").expect(MqttPacket.Type.PUBLISH);

            cluster.signal(2, "STOP");
            MqttClient monitor = mqtt.resumeSession(cluster.mqttPort(1), "monitor");
            device.publish("status/a", "a busy", 1);
            device.publish("status/a", "a idle", 1);
            cluster.signal(2, "CONT");

            MqttScenario.expectMessages(monitor, "a online", "a busy", "a idle");
        }
    }
}

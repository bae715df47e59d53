package io.leveret.system.operations;

import static io.leveret.system.devices.MqttScenario.expectMessages;
import static io.leveret.testing.MqttClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttProperty;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the MQTT state of a backup into a cluster with or without earlier MQTT clients. */
class MqttBackupIT {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoresRetainedMessagesAndSessions(boolean hasEarlyClient, @TempDir Path directory) throws Exception {
        String backup = directory.resolve("backup").toString();
        try (Cluster source = Cluster.startWithoutAdmin("mqtt-backup", 1, MqttScenario.SETTINGS);
                MqttScenario mqtt = new MqttScenario()) {
            int port = source.mqttPort(1);
            mqtt.createSession(port, "logger", "room/+");
            mqtt.createSession(port, "worker", "$share/workers/room/1");
            MqttClient device = mqtt.connectDevice(port, "sensor");
            device.publish("room/1", "old", 1 | RETAIN, MqttProperty.USER_PROPERTY.of("unit=C"));
            device.publish("room/1", "new", 1 | RETAIN);
            device.publish("room/2", "deleted", 1 | RETAIN);
            device.publish("room/2", "", 1 | RETAIN);
            source.ctlOrFail(1, "backup", backup);
        }
        try (Cluster target = Cluster.startWithoutAdmin("mqtt-restore", 1, MqttScenario.SETTINGS);
                MqttScenario mqtt = new MqttScenario()) {
            if (hasEarlyClient) {
                MqttClient early = mqtt.connectDevice(target.mqttPort(1), "sensor");
                early.publish("room/1", "early", 1 | RETAIN);
                early.disconnect();
            }
            assertThat(target.ctlOrFail(1, "restore", backup)).contains("The restore is complete");
            target.kill(1);
            target.restart(1);

            int port = target.mqttPort(1);
            assertThat(mqtt.retained(port, "+/+"))
                    .containsExactlyInAnyOrder(hasEarlyClient ? "early" : "new", "sensor online");
            mqtt.connectDevice(port, "sensor").publish("room/1", "newest", 1 | RETAIN);
            MqttClient logger = mqtt.resumeSession(port, "logger");
            assertThat(logger.receive().property(MqttProperty.USER_PROPERTY)).isEqualTo("unit=C");
            expectMessages(logger, "new", "deleted", "", "newest");
            expectMessages(mqtt.resumeSession(port, "worker"), "old", "new", "newest");
            assertThat(mqtt.retained(port, "room/#")).containsExactly("newest");
        }
    }
}

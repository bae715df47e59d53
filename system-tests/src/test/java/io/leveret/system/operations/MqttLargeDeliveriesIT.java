package io.leveret.system.operations;

import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Large QoS 2 deliveries, which together exceed the heap, while their packet ids cannot be stored. */
class MqttLargeDeliveriesIT {
    private static final String SESSIONS = "amq.mqtt.sessions";
    private static final int DEVICES = 30;
    private static final int BYTES = 10 << 20;

    @Test
    void waitInTheirQueuesWhileTheSessionsFailOver() throws Exception {
        Map<String, String> settings = new HashMap<>(MqttScenario.SETTINGS);
        settings.put("LEVERET_MQTT_MIRROR_SESSIONS", "false"); // so that only the sessions fail over
        ExecutorService readers = Executors.newCachedThreadPool();
        try (Cluster cluster = Cluster.start("mqtt-large", 3, settings);
                MqttScenario mqtt = new MqttScenario()) {
            mqtt.open(cluster.mqttPort(1), V5).connect("first", true).disconnect();
            cluster.awaitInSync(SESSIONS, 2);
            int leader = cluster.leader(SESSIONS);
            int node = leader % 3 + 1;
            MqttClient publisher = mqtt.open(cluster.mqttPort(node), V5).connect("publisher", true);
            List<MqttClient> devices = new ArrayList<>();
            for (int i = 0; i < DEVICES; i++) {
                MqttClient device = mqtt.open(cluster.mqttPort(node), V5)
                        .connect("device" + i, false, SESSION_EXPIRY.of(600), RECEIVE_MAXIMUM.of(1));
                device.subscribe("firmware/" + i, 2);
                publisher.publish("firmware/" + i, "announcement", 1);
                publisher.publish("firmware/" + i, "x".repeat(BYTES), 2);
                devices.add(device);
            }

            cluster.signal(leader, "STOP");
            List<Future<Integer>> sizes = devices.stream()
                    .map(device -> readers.submit(() -> {
                        device.receive();
                        MqttPacket firmware = device.expect(Type.PUBLISH);
                        return firmware.qos() == 2 ? firmware.payload().length : 0;
                    }))
                    .toList();
            try {
                for (Future<Integer> size : sizes) {
                    assertThat(size.get()).isEqualTo(BYTES);
                }
            } finally {
                cluster.signal(leader, "CONT");
            }
        } finally {
            readers.shutdownNow();
        }
    }
}

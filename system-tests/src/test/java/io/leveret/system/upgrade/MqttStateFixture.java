package io.leveret.system.upgrade;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.WILL_DELAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Retained messages, and on each node a connected device, a delayed will and two offline sessions, of which a policy
 * mirrors one.
 */
final class MqttStateFixture implements AutoCloseable {
    private static final int RETAINED_TOPICS = 100;
    private static final int EXPIRY_SECONDS = 3_600;

    private final Cluster cluster;
    private final int nodes;
    private final MqttScenario connected = new MqttScenario();
    private final List<String> sessions = new ArrayList<>();
    private final List<String> retained = new ArrayList<>();
    private final List<String> published = new ArrayList<>();

    MqttStateFixture(Cluster cluster, int nodes) throws Exception {
        this.cluster = cluster;
        this.nodes = nodes;
        cluster.policy(
                "sessions", "^mqtt-subscription-mirrored", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        for (int node = 1; node <= nodes; node++) {
            int port = cluster.mqttPort(node);
            for (String session : List.of("mirrored" + node, "plain" + node)) {
                connected.createSession(port, session, "events/#");
                sessions.add(session);
            }
            connected.connectDevice(port, "device" + node);
            connected
                    .open(port, V5)
                    .withWill("events/will", "delayed" + node, 1, WILL_DELAY.of(EXPIRY_SECONDS))
                    .connect("delayed" + node, true, SESSION_EXPIRY.of(EXPIRY_SECONDS))
                    .close();
        }
        MqttClient publisher = connected.open(cluster.mqttPort(1), V5).connect("", true);
        for (int i = 0; i <= RETAINED_TOPICS; i++) {
            retain(publisher, i, "replaced");
        }
        for (int i = 0; i < RETAINED_TOPICS; i++) {
            retained.add("value " + i);
            retain(publisher, i, retained.get(i));
        }
        // The deleted value must not return.
        retain(publisher, RETAINED_TOPICS, "");
    }

    private static void retain(MqttClient publisher, int topic, String value) throws IOException {
        assertThat(publisher.publish("settings/" + topic, value, 1 | RETAIN)).isLessThan(0x80);
    }

    /** Checks the retained messages, and that exactly the devices of the restarted nodes have had their wills published. */
    void verify(int node, int restartedNodes) throws IOException {
        int port = cluster.mqttPort(node);
        List<String> statuses = IntStream.rangeClosed(1, nodes)
                .mapToObj(each -> "device" + each + (each <= restartedNodes ? " offline" : " online"))
                .toList();
        try (MqttScenario mqtt = new MqttScenario()) {
            assertThat(mqtt.retained(port, "settings/#")).containsExactlyInAnyOrderElementsOf(retained);
            await().untilAsserted(() ->
                    assertThat(mqtt.retained(port, "status/#")).containsExactlyInAnyOrderElementsOf(statuses));
            String event = "event " + published.size();
            assertThat(mqtt.open(port, V5).connect("", true).publish("events/new", event, 1))
                    .isZero();
            published.add(event);
        }
    }

    /** Checks that each session has every event once and in order, and that the delayed wills have waited until now. */
    void drainAndVerify() throws IOException {
        try (MqttScenario mqtt = new MqttScenario()) {
            List<MqttClient> subscribers = new ArrayList<>();
            for (String session : sessions) {
                MqttClient subscriber = mqtt.resumeSession(cluster.mqttPort(subscribers.size() % nodes + 1), session);
                MqttScenario.expectMessages(subscriber, published.toArray(String[]::new));
                subscribers.add(subscriber);
            }
            for (int node = 1; node <= nodes; node++) {
                // A clean start ends the delay of the will.
                mqtt.open(cluster.mqttPort(node % nodes + 1), V5).connect("delayed" + node, true);
                for (MqttClient subscriber : subscribers) {
                    MqttScenario.expectMessages(subscriber, "delayed" + node);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        connected.close();
    }
}

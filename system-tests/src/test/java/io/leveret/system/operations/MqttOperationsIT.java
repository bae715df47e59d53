package io.leveret.system.operations;

import static io.leveret.system.devices.MqttScenario.expectMessages;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** MQTT during a drain, an alarm and a failover, in a cluster of two brokers and a witness. */
class MqttOperationsIT {
    private static final int SERVER_SHUTTING_DOWN = 0x8b;

    private static Cluster cluster;

    private final MqttScenario mqtt = new MqttScenario();

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.startWithWitness("mqtt-operations", MqttScenario.SETTINGS);
        cluster.policy("all", ".*", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void closeClients() throws Exception {
        mqtt.close();
    }

    private static int port(int node) {
        return cluster.mqttPort(node);
    }

    /** Creates a session for the status of the devices "NAME/+", and returns the leader of the client ids. */
    private int createMonitor(String name) throws Exception {
        cluster.startTheDead();
        mqtt.createSession(port(1), name, "status/" + name + "/+");
        for (String queue : List.of("amq.mqtt.sessions", "amq.mqtt.retained", "mqtt-subscription-" + name + "qos1")) {
            cluster.awaitInSync(queue, 1);
        }
        return cluster.leader("amq.mqtt.sessions");
    }

    @Test
    void drainSendsOnlyWillsOfClientsThatStayAway() throws Exception {
        int drained = createMonitor("drain");
        int other = 3 - drained;
        MqttClient returning = mqtt.connectDevice(port(drained), "drain/a");
        mqtt.connectDevice(port(drained), "drain/b");

        FutureTask<String> drain = new FutureTask<>(() -> cluster.ctlOrFail(drained, "drain"));
        new Thread(drain, "drain").start();
        try {
            assertThat(returning.expect(MqttPacket.Type.DISCONNECT).code()).isEqualTo(SERVER_SHUTTING_DOWN);
            returning = mqtt.connectDevice(port(other), "drain/a");
            drain.get();
            assertThat(cluster.leader("amq.mqtt.sessions")).isEqualTo(other);
            assertThat(cluster.leader("amq.mqtt.retained")).isEqualTo(other);
            expectMessages(
                    mqtt.resumeSession(port(other), "drain"),
                    "drain/a online",
                    "drain/b online",
                    "drain/a online",
                    "drain/b offline");
        } finally {
            cluster.ctlOrFail(drained, "revive");
        }

        cluster.awaitUsable(drained);
        returning.disconnect();
        assertThat(mqtt.retained(port(drained), "status/drain/+"))
                .containsExactlyInAnyOrder("drain/a online", "drain/b offline");
    }

    @Test
    void alarmBlocksPublishersButNotSubscribersOrWills() throws Exception {
        int node = createMonitor("alarm");
        MqttClient publisher = mqtt.connectDevice(port(node), "alarm/a");
        MqttClient vanishing = mqtt.connectDevice(port(node), "alarm/b");
        MqttClient replaced = mqtt.connectDevice(port(node), "alarm/c");
        MqttClient monitor;

        cluster.ctlOrFail(node, "set_disk_free_limit", "1000000GB");
        try {
            await().until(() ->
                    cluster.api("GET", "/api/health/checks/alarms", "").status() == 503);
            publisher.sendPublish(publisher.nextId(), "status/alarm/a", "held".getBytes(UTF_8), 1 | RETAIN);
            replaced.sendPublish(replaced.nextId(), "status/alarm/c", "stale".getBytes(UTF_8), 1 | RETAIN);
            await().untilAsserted(
                            () -> assertThat(cluster.get("/api/connections").findValuesAsString("state"))
                                    .filteredOn("blocked"::equals)
                                    .hasSize(2));
            vanishing.close();
            monitor = mqtt.resumeSession(port(3 - node), "alarm");
            expectMessages(monitor, "alarm/a online", "alarm/b online", "alarm/c online", "alarm/b offline");
            // A blocked client that reconnects is not reported offline.
            MqttClient successor = mqtt.open(port(3 - node), V3_1_1).connect("alarm/c", true);

            successor.subscribe("status/alarm/a", 1);
            expectMessages(successor, "alarm/a online");
        } finally {
            cluster.ctlOrFail(node, "set_disk_free_limit", "50MB");
        }

        assertThat(publisher.expect(MqttPacket.Type.PUBACK).code()).isZero();
        expectMessages(monitor, "held");
        assertThat(mqtt.retained(port(node), "status/alarm/+"))
                .containsExactlyInAnyOrder("held", "alarm/b offline", "alarm/c online");
    }

    @Test
    void oneBrokerAndTheWitnessKeepServing() throws Exception {
        int killed = createMonitor("kill");
        int port = port(3 - killed);
        mqtt.connectDevice(port(killed), "kill/a");
        mqtt.connectDevice(port(killed), "kill/b");

        cluster.kill(killed);

        mqtt.connectDevice(port, "kill/a");
        expectMessages(
                mqtt.resumeSession(port, "kill"), "kill/a online", "kill/b online", "kill/a online", "kill/b offline");
        assertThat(mqtt.retained(port, "status/kill/+")).containsExactlyInAnyOrder("kill/a online", "kill/b offline");
    }
}

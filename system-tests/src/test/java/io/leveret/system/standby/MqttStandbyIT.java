package io.leveret.system.standby;

import static io.leveret.system.devices.MqttScenario.expectMessages;
import static io.leveret.testing.MqttClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MQTT sessions, retained messages and wills move to a passive cluster in a switchover, and back in a promotion. */
@Tag("standby")
class MqttStandbyIT {
    @Test
    void stateSurvivesSwitchoverAndPromotion() throws Exception {
        try (Cluster first = Cluster.startWithoutAdmin("mqtt-active", 1, MqttScenario.SETTINGS);
                Cluster second = Cluster.startWithoutAdmin("mqtt-passive", 1, MqttScenario.SETTINGS);
                MqttScenario mqtt = new MqttScenario()) {
            switchOver(mqtt, new Site(first, 1, "/"), new Site(second, 1, "/"));
            promote(mqtt, new Site(second, 1, "/"), new Site(first, 1, "/"));
        }
    }

    @Test
    @Tag("upgrade")
    void switchesOverToAReleaseWithoutStoredSessionsAndBack() throws Exception {
        try (Cluster first = Cluster.startWithoutAdmin("mqtt-current", 1, MqttScenario.SETTINGS);
                Cluster second =
                        Cluster.startFrom(Release.of("1.3.0").build(), "mqtt-former", 1, MqttScenario.SETTINGS, null);
                MqttScenario mqtt = new MqttScenario()) {
            Site current = new Site(first, 1, "/");
            Site former = new Site(second, 1, "/");
            mqtt.createSession(first.mqttPort(1), "monitor", "status/+");
            mqtt.connectDevice(first.mqttPort(1), "a");
            former.ctl("standby", "follow", Site.uris(current.ports()));
            former.catchUp();

            assertThat(former.ctl("standby", "switchover", Site.uris(former.ports())))
                    .contains("with all messages");
            MqttClient monitor = mqtt.resumeSession(second.mqttPort(1), "monitor");
            expectMessages(monitor, "a online", "a offline");
            monitor.disconnect();
            mqtt.connectDevice(second.mqttPort(1), "b");
            current.catchUp();

            assertThat(current.ctl("standby", "switchover")).contains("with all messages");
            expectMessages(mqtt.resumeSession(first.mqttPort(1), "monitor"), "b online", "b offline");
            assertThat(current.setAside() + former.setAside()).isZero();
        }
    }

    private static void switchOver(MqttScenario mqtt, Site from, Site to) throws Exception {
        int oldPort = from.cluster().mqttPort(1);
        int newPort = to.cluster().mqttPort(1);
        mqtt.createSession(oldPort, "monitor", "status/+");
        MqttClient returning = mqtt.connectDevice(oldPort, "a");
        returning.publish("config", "deleted", 1 | RETAIN);
        to.ctl("passive", "follow", Site.uris(from.ports()));
        to.catchUp();
        mqtt.expectUnavailable(newPort);
        mqtt.connectDevice(oldPort, "b");
        returning.publish("config", "", 1 | RETAIN);

        assertThat(to.ctl("passive", "switchover", Site.uris(to.ports()))).contains("is active with all messages");

        returning.expect(MqttPacket.Type.DISCONNECT);
        mqtt.connectDevice(newPort, "a");
        mqtt.expectUnavailable(oldPort);
        MqttClient monitor = mqtt.resumeSession(newPort, "monitor");
        expectMessages(monitor, "a online", "b online", "a online", "b offline");
        monitor.disconnect();
        assertThat(mqtt.retained(newPort, "#")).containsExactlyInAnyOrder("a online", "b offline");
    }

    private static void promote(MqttScenario mqtt, Site from, Site to) throws Exception {
        int newPort = to.cluster().mqttPort(1);
        mqtt.connectDevice(from.cluster().mqttPort(1), "c");
        to.catchUp();
        from.cluster().kill(1);
        await().until(() -> to.link().path("state").asString().equals("terminated"));

        to.ctl("passive", "promote");

        mqtt.connectDevice(newPort, "a");
        expectMessages(mqtt.resumeSession(newPort, "monitor"), "c online", "a online", "c offline");
        assertThat(mqtt.retained(newPort, "#")).containsExactlyInAnyOrder("a online", "b offline", "c offline");
    }
}

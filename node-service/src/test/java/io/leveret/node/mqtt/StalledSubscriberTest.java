package io.leveret.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StalledSubscriberTest extends MqttFixture {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int PREFETCH = 10;

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of(
                BacklogLimits.QOS_1_MESSAGES,
                "100",
                BacklogLimits.QOS_1_BYTES,
                "1000000",
                "LEVERET_MQTT_MAX_QOS0_BACKLOG_BYTES",
                "1000000");
    }

    private MqttClient subscribe(MqttClient client) throws IOException {
        assertThat(client.subscribe("t", 1)).isOne();
        return client;
    }

    private static MqttPacket expectClosed(MqttClient client) throws IOException {
        for (int i = 0; i < PREFETCH; i++) {
            client.expect(Type.PUBLISH);
        }
        MqttPacket packet = client.expect(Type.DISCONNECT);
        assertThat(packet.code()).isEqualTo(QUOTA_EXCEEDED);
        return packet;
    }

    private void awaitDeleted(String client) {
        await().atMost(Duration.ofSeconds(25)).until(() -> !queues().contains("mqtt-subscription-" + client + "qos1"));
    }

    @Test
    void closesOnlyTheStalledCleanSubscriberAndRecordsItsMessages() throws Exception {
        request("PUT", "policies/@/more", "{'pattern':'exempt','definition':{'max-length':1000}}");
        MqttClient exempt = subscribe(client("exempt"));
        MqttClient persistent = subscribe(persistent("persistent", 60));
        MqttClient healthy = subscribe(client("healthy"));
        MqttClient stalled = subscribe(client("stalled"));

        List<String> sent = publishNumbers(client("publisher"), "t", 300, 0);

        assertThat(receive(healthy, 300)).isEqualTo(sent);
        awaitDeleted("stalled");
        assertThat(expectClosed(stalled).toString()).contains("limit of 100 (" + BacklogLimits.QOS_1_MESSAGES + ")");
        await().untilAsserted(() -> assertThat(request("GET", "timeline", ""))
                .contains("mqtt-subscription-stalledqos1", "300 messages", BacklogLimits.QOS_1_MESSAGES));
        String query = "{'limit':9,'vhosts':['" + vhost + "']}";
        await().untilAsserted(() -> assertThat(request("POST", "queue-list/diagnoses", query))
                .contains("mqtt-subscription-*", "\"messages\":300,"));
        assertThat(receive(exempt, 300)).isEqualTo(sent);
        assertThat(receive(persistent, 300)).isEqualTo(sent);
    }

    @Test
    void limitsTheBytes() throws Exception {
        MqttClient stalled = subscribe(client("stalled"));
        MqttClient publisher = client("publisher");

        for (int i = 0; i < 20; i++) {
            assertThat(publisher.publish("t", "x".repeat(60_000), 1)).isZero();
        }

        awaitDeleted("stalled");
        assertThat(expectClosed(stalled).toString()).contains(BacklogLimits.QOS_1_BYTES);
    }

    @Test
    void noticesASocketThatQos0MessagesHaveFilled() throws Exception {
        assertThat(subscribe(client("stalled")).subscribe("bulk", 0)).isZero();
        MqttClient publisher = client("publisher");
        for (int i = 0; i < 200; i++) {
            publisher.publish("bulk", "x".repeat(100_000), 1);
        }

        publishNumbers(publisher, "t", 300, 0);

        await().untilAsserted(() -> assertThat(get("queues/@/mqtt-subscription-stalledqos0")
                        .path("message_bytes_ready")
                        .asLong(-1))
                .isBetween(1L, 1_000_000L));
        awaitDeleted("stalled");
    }
}

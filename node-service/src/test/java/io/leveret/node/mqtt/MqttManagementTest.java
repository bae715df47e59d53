package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.node.SignedRequests;
import io.leveret.testing.MqttClient;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What the control API and the metrics show of MQTT. */
class MqttManagementTest extends MqttFixture {
    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_SPARKPLUG", "true", "LEVERET_METRICS_PORT", String.valueOf(otherPort));
    }

    @Test
    void pagesThroughRetainedMessagesWithoutNamingOtherTopics() throws Exception {
        MqttClient client = client("p");
        var payloads = publishNumbers(client, "a/%03d/open", 300, RETAIN);
        publishNumbers(client, "a/%03d/secret", 300, RETAIN);
        String path = "retained-messages/@?filter=a%2F%2B%2Fopen&count=200";

        JsonNode first = get(path);
        assertThat(first.findValuesAsString("payload")).isEqualTo(payloads.subList(0, 200));
        assertThat(first.toString()).doesNotContain("secret");
        JsonNode last = get(path + "&after=" + first.get("next").asString());
        assertThat(last.findValuesAsString("payload")).isEqualTo(payloads.subList(200, 300));
        assertThat(last.hasNonNull("next")).isFalse();
    }

    @Test
    void deletesAListedTopicAndRecordsThat() throws Exception {
        client("p").publish("spBv1.0/state", "x".repeat(999), 1 | RETAIN);
        JsonNode listed = get("retained-messages/@").at("/messages/0");
        assertThat(listed.get("topic").asString()).isEqualTo("spBv1.0/state");
        assertThat(listed.get("payload").asString()).hasSize(256);
        assertThat(listed.get("payload_bytes").asInt()).isEqualTo(999);

        request("DELETE", "retained-messages/@/spBv1.0%2Fstate", "");

        assertThat(get("retained-messages/@").get("messages")).isEmpty();
        await().untilAsserted(() -> assertThat(get("timeline").toString()).contains("spBv1.0/state"));
    }

    @ParameterizedTest
    @CsvSource({"GET, %2F?filter=a%23, 400", "GET, %2F?count=0, 400", "DELETE, %2F/%23, 400", "GET, missing, 404"})
    void refusesInvalidRequests(String method, String path, int status) throws Exception {
        assertThat(SignedRequests.send(address, method, "/control/retained-messages/" + path, "", "")
                        .statusCode())
                .isEqualTo(status);
    }

    @Test
    void countsTrafficByProtocolAndStoredStateNotAsBacklog() throws Exception {
        socket(MqttClient.V3_1_1).connect("pump", true).publish("t", "on", 1 | RETAIN);

        assertThat(get("connections").at("/0/user_provided_name").asString()).isEqualTo("pump");
        assertThat(get("overview").at("/queue_totals/messages").asInt(-1)).isZero();
        assertThat(get("definitions").toString()).doesNotContain("amq.mqtt");
        URI metrics = URI.create("http://127.0.0.1:" + otherPort + "/metrics");
        try (InputStream body = metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "rabbitmq_global_messages_received_total{protocol=\"mqtt311\"} 1",
                            "rabbitmq_global_messages_received_total{protocol=\"amqp091\"} 0",
                            "\nrabbitmq_queue_messages 0")
                    .containsPattern("\nleveret_mqtt_retained_messages [1-9]");
        }
    }
}

package io.leveret.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.mqtt.MqttConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttSettingsTest {
    @Test
    void listsTheDefaultListenersAndWarnsOfAnonymousLogins() {
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET",
                "0123456789abcdef",
                "LEVERET_MQTT",
                "true",
                "LEVERET_WEB_MQTT",
                "true",
                "LEVERET_MQTT_MAX_SESSION_EXPIRY_SECONDS",
                "infinity"));

        assertThat(ClientListener.allOf(config))
                .map(listener -> listener.protocol() + " " + listener.address().getPort())
                .containsExactly("amqp 5672", "mqtt 1883", "http/web-mqtt 15675");
        assertThat(config.mqtt().config().maxSessionExpirySeconds()).isEqualTo(MqttConfig.NEVER_EXPIRES);
        assertThat(config.mqtt().anonymousWarning().orElseThrow()).contains("'guest'", "mqtt.allow_anonymous");
    }

    @ParameterizedTest
    @CsvSource({
        "LEVERET_MQTT_PREFETCH, -1",
        "LEVERET_MQTT_DURABLE_QUEUE_TYPE, stream",
        "LEVERET_MQTT_MAX_SESSION_EXPIRY_SECONDS, never",
        "LEVERET_MQTT_TLS_PORT, 8883",
        "LEVERET_WEB_MQTT_PATH, ws",
        "LEVERET_WEB_MQTT_TLS_PORT, 15676"
    })
    void reportsInvalidVariableOnlyIfMqttIsEnabled(String name, String value) {
        assertThat(MqttSettings.validate(Map.of(name, value))).isEmpty();
        assertThat(MqttSettings.validate(Map.of(name, value, "LEVERET_MQTT", "true", "LEVERET_WEB_MQTT", "true")))
                .singleElement()
                .asString()
                .contains(name);
    }
}

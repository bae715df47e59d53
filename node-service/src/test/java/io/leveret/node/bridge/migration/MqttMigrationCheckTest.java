package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.Plugins;
import io.leveret.model.view.MigrationFinding;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class MqttMigrationCheckTest {
    private final MqttMigrationCheck check = new MqttMigrationCheck(List.of(Plugins.MQTT), false, true);

    @Test
    void reportsNothingWithoutMqtt() {
        assertThat(check.findings(json("{}"), json("[{'protocol':'amqp'}]"))).isEmpty();
    }

    @Test
    void reportsEachListenerOnceWithItsStateHere() {
        JsonNode listeners = json("[{'protocol':'mqtt'},{'protocol':'mqtt'},{'protocol':'http/web-mqtt'}]");

        assertThat(check.findings(json("{}"), listeners))
                .satisfiesExactly(
                        finding -> assertThat(finding.result()).isEqualTo(MigrationFinding.SAME),
                        finding -> assertThat(finding.note()).contains("Enable rabbitmq_web_mqtt"),
                        finding -> assertThat(finding.note()).startsWith("are refused"),
                        finding -> assertThat(finding.name()).isEqualTo("retained messages"));
    }

    @Test
    void findsVersion5SessionsInAFile() {
        JsonNode file =
                json("{'bindings':[{'destination':'mqtt-subscription-aqos1','arguments':{'x-binding-key':'t'}}]}");

        assertThat(check.findings(file, json("[]")))
                .map(MigrationFinding::name)
                .contains("mqtt", "persistent sessions", "MQTT 5 subscriptions");
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }
}

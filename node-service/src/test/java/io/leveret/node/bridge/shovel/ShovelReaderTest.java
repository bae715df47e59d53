package io.leveret.node.bridge.shovel;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.SourceSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShovelReaderTest {
    private static final Map<String, Object> LEAST =
            Map.of("src-uri", "amqp://", "src-queue", "from", "dest-uri", List.of("amqp://a", "amqp://b"));

    private static ParameterDefinition parameter(Map<String, ?> value) {
        return new ParameterDefinition(new VhostName("/"), "shovel", "bad", value, null);
    }

    private static List<String> faults(String key, Object value) {
        Map<String, Object> changed = new HashMap<>(LEAST);
        changed.put(key, value);
        return ShovelReader.validate(parameter(changed));
    }

    @Test
    void whatIsMissingIsNamedAsRabbitMqDoes() {
        assertThat(ShovelReader.validate(parameter(Map.of())))
                .containsExactlyInAnyOrder(
                        "Must specify 'src-exchange' or 'src-queue'",
                        "Key \"dest-uri\" not found in bad",
                        "Key \"src-uri\" not found in bad");
    }

    @Test
    void defaultsAreThoseOfRabbitMq() {
        ShovelDefinition shovel = ShovelReader.read(parameter(LEAST));
        assertThat(shovel.ackMode()).isEqualTo(AckMode.ON_CONFIRM);
        assertThat(shovel.reconnectSeconds()).isEqualTo(5);
        assertThat(shovel.source().prefetch()).isEqualTo(1000);
        assertThat(shovel.source().messageLimit()).isEqualTo(SourceSettings.UNLIMITED);
        assertThat(shovel.target().addresses()).hasSize(2);
        assertThat(shovel.isPaused()).isFalse();
    }

    @Test
    void formerNamesOfKeysStillWork() {
        Map<String, Object> value = new HashMap<>(LEAST);
        value.put("prefetch-count", 100L);
        value.put("add-forward-headers", true);
        value.put("delete-after", "queue-length");
        ShovelDefinition shovel = ShovelReader.read(parameter(value));
        assertThat(shovel.source().prefetch()).isEqualTo(100);
        assertThat(shovel.source().messageLimit()).isEqualTo(SourceSettings.QUEUE_LENGTH);
        assertThat(shovel.options().addsForwardHeaders()).isTrue();
    }

    @Test
    void eachWrongValueIsRefused() {
        assertThat(faults("src-exchange", "x")).containsExactly("Cannot specify 'src-exchange' and 'src-queue'");
        assertThat(faults("src-definitions-uri", "http://u:secret@a:1"))
                .containsExactly("src-definitions-uri needs the src-queue amq.standby");
        assertThat(faults("src-definitions-uri", "http://u:secret"))
                .hasSize(2)
                .noneMatch(each -> each.contains("secret"));
        assertThat(faults("nosuch", 1L)).singleElement().asString().contains("nosuch");
        assertThat(faults("ack-mode", "later")).singleElement().asString().contains("on-confirm");
        assertThat(faults("src-prefetch-count", -1L)).hasSize(1);
        assertThat(faults("src-delete-after", "soon")).hasSize(1);
        assertThat(faults("src-delete-after", 1.5)).hasSize(1);
        assertThat(faults("reconnect-delay", 1.5)).hasSize(1);
        assertThat(faults("src-queue", null)).containsExactly("src-queue must be a string, actually was null");
        assertThat(faults("dest-publish-properties", Map.of("app_id", "x".repeat(256))))
                .hasSize(1);
        assertThat(faults("dest-uri", "http://a")).hasSize(1);
        assertThat(faults("src-protocol", "amqp10")).singleElement().asString().contains("no shovels for other");
        assertThat(faults("dest-publish-properties", Map.of("headers", Map.of())))
                .hasSize(1);
        assertThat(faults("dest-publish-properties", Map.of("delivery_mode", "2")))
                .hasSize(1);
        assertThat(faults("dest-publish-properties", Map.of("delivery_mode", 2L)))
                .isEmpty();
    }
}

package io.leveret.node.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TopicsTest {
    @Test
    void mapsLevelsAndWildcards() {
        assertThat(Topics.toRoutingKey("/a/b.c/")).isEqualTo(".a.b.c.");
        assertThat(Topics.toBindingKey("a/+/#")).isEqualTo("a.*.#");
        assertThat(Topics.toTopic("a..b")).isEqualTo("a//b");
    }

    @Test
    void preservesSparkplugNamespace() {
        String key = Topics.toRoutingKey(Topics.escapeSparkplug("spBv1.0/group"));

        assertThat(key).isEqualTo("spBv1___0.group");
        assertThat(Topics.unescapeSparkplug(Topics.toTopic(key))).isEqualTo("spBv1.0/group");
    }

    @Test
    void validatesTopicsAndFilters() {
        assertThat(List.of("#", "+", "/", "a/+/#", "+/+", "x".repeat(255)))
                .allMatch(filter -> Topics.validateFilter(filter) == null);
        assertThat(List.of("", "a/#/b", "a#", "a+", "+a", "#/", "a\0", "é".repeat(128)))
                .noneMatch(filter -> Topics.validateFilter(filter) == null);
        assertThat(List.of("", "z/#", "+", "x".repeat(256))).noneMatch(topic -> Topics.validateTopic(topic) == null);
        assertThat(Topics.validateTopic("$SYS/a b")).isNull();
    }
}

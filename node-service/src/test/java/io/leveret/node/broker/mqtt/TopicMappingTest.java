package io.leveret.node.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicMappingTest {
    private static final TopicMapping DEFAULT = new TopicMapping(true, "amq.topic", false, false);
    private static final TopicMapping LITERAL = new TopicMapping(true, "amq.topic", false, true);

    @Test
    void mapsLevelsAndWildcards() {
        assertThat(DEFAULT.toRoutingKey("/a/b.c/")).isEqualTo(".a.b.c.");
        assertThat(DEFAULT.toBindingKey("a/+/#")).isEqualTo("a.*.#");
        assertThat(DEFAULT.toTopic("a..b%2E")).isEqualTo("a//b%2E");
    }

    /** These keys are stored in bindings and retained messages, and AMQP clients use them. */
    @ParameterizedTest
    @CsvSource({"a/1.2/+/#, a.1%2E2.*.#", "*/+, %2A.*", "50%/%20, 50%.%20", "%2E%2A%25%2e, %252E%252A%2525%2e"})
    void escapesLiteralFilters(String filter, String key) {
        assertThat(LITERAL.toBindingKey(filter)).isEqualTo(key);
        assertThat(LITERAL.toFilter(key)).isEqualTo(filter);
    }

    @Test
    void literalMappingIsReversible() {
        List<String> topics = new ArrayList<>(List.of(""));
        for (int i = 0; topics.get(i).length() < 6; i++) {
            for (char next : "%2E5A.*/".toCharArray()) {
                topics.add(topics.get(i) + next);
            }
        }
        assertThat(topics)
                .filteredOn(
                        topic -> !LITERAL.toTopic(LITERAL.toRoutingKey(topic)).equals(topic))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, spBv1___0.g.1, spBv1.0/g/1", "true, spBv1___0.g%2E1, spBv1.0/g.1"})
    void preservesSparkplugNamespace(boolean isLiteral, String key, String delivered) {
        TopicMapping mapping = new TopicMapping(true, "amq.topic", true, isLiteral);

        assertThat(mapping.toRoutingKey("spBv1.0/g.1")).isEqualTo(key);
        assertThat(mapping.toTopic(key)).isEqualTo(delivered);
        assertThat(mapping.isAffectedByMapping("spBv1.0/#")).isFalse();
        assertThat(mapping.validateTopic("spBv1.0/" + "x".repeat(246))).isNotNull();
    }

    @Test
    void validatesTopicsAndFilters() {
        assertThat(List.of("#", "+", "/", "a/+/#", "+/+", "x".repeat(255), ".".repeat(255)))
                .allMatch(filter -> DEFAULT.validateFilter(filter) == null);
        assertThat(List.of("", "a/#/b", "a#", "a+", "+a", "#/", "a\0", "é".repeat(128)))
                .noneMatch(filter -> DEFAULT.validateFilter(filter) == null);
        assertThat(List.of("", "z/#", "+", "x".repeat(256))).noneMatch(topic -> DEFAULT.validateTopic(topic) == null);
        assertThat(DEFAULT.validateTopic("$SYS/a b")).isNull();
        assertThat(LITERAL.validateTopic(".".repeat(85))).isNull();
        assertThat(LITERAL.validateTopic(".".repeat(85) + "x")).contains("escaped");
        assertThat(LITERAL.validateFilter("*".repeat(86))).contains("escaped");
    }

    @Test
    void remapsOnlyTheKeyThatTheOtherMappingGivesTheFilter() {
        assertThat(LITERAL.remap("a.b", "a.b")).isEqualTo("a%2Eb");
        assertThat(DEFAULT.remap("a%2Eb", "a.b")).isEqualTo("a.b");
        assertThat(LITERAL.remap("a.b", null)).isEqualTo("a.b");
        assertThat(LITERAL.remap("secret", "a.b")).isEqualTo("secret");
        assertThat(LITERAL.remap(".".repeat(86), ".".repeat(86))).isEqualTo(".".repeat(86));
    }
}

package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.PolicyKey.Trait;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyValuesTest {
    private static Map<String, Object> mirrored(PolicyKey key, Object value) {
        Map<String, Object> definition = new HashMap<>(Map.of("ha-mode", "exactly", "ha-params", 2L));
        definition.put(key.key(), value);
        return definition;
    }

    @Test
    void onlyKeysThatRabbitMqLacksAcceptText() {
        int converted = 0;
        for (PolicyKey key : PolicyKey.matching(candidate -> !candidate.has(Trait.ARGUMENT_ONLY))) {
            for (Object value : List.of(true, false, 2L, 1_000L, 1.5)) {
                if (key.type().accepts(value)) {
                    Map<String, Object> text = mirrored(key, value.toString());
                    boolean isOwn = key.has(Trait.EXTENSION);
                    assertThat(PolicyValidation.checkDefinition(text).isEmpty())
                            .as("%s", text)
                            .isEqualTo(isOwn);
                    assertThat(PolicyValues.hasText(text)).isEqualTo(isOwn);
                    assertThat(PolicyValues.areEquivalent(text, mirrored(key, value)))
                            .isEqualTo(isOwn);
                    converted += isOwn ? 1 : 0;
                }
            }
        }
        assertThat(converted).isPositive();
    }

    @Test
    void refusesTextThatDenotesNoValidValue() {
        for (String text : List.of("", "TRUE", "1", " true")) {
            assertThat(PolicyValidation.checkDefinition(Map.of("inherit", text)))
                    .contains("inherit must be true or false, got " + ErlangText.of(text));
        }
        for (String text : List.of("", "0", "-1", "2.5", "2 ", "0x2", "9".repeat(19))) {
            assertThat(PolicyValidation.checkDefinition(mirrored(PolicyKey.HA_MIN_IN_SYNC, text)))
                    .as(text)
                    .isPresent();
        }
        for (Object reasons :
                List.of("", "rejected,", "nacked", List.of(), List.of(1L), Arrays.asList("maxlen", null), true)) {
            assertThat(PolicyValidation.checkDefinition(Map.of("dead-letter-reasons", reasons))
                            .orElseThrow())
                    .startsWith("dead-letter-reasons must be a list of one or more of rejected, expired, maxlen");
        }
    }

    @Test
    void rulesAcrossKeysSeeConvertedValues() {
        assertThat(PolicyValidation.checkDefinition(Map.of("delayed-retry-min", "20", "delayed-retry-max", "3")))
                .contains("delayed-retry-max must be at least delayed-retry-min, but 3 is below 20");
        assertThat(PolicyValidation.checkDefinition(Map.of("inherit", "true", "ha-min-in-sync", "2")))
                .isEmpty();
        assertThat(PolicyValidation.checkDefinition(Map.of("inherit", "false", "ha-min-in-sync", "2")))
                .isPresent();
        assertThat(MirroringPolicy.of(Map.of("ha-mode", "all", "ha-min-in-sync", "2", "ha-replace-lost", "false")))
                .isEqualTo(
                        MirroringPolicy.of(Map.of("ha-mode", "all", "ha-min-in-sync", 2L, "ha-replace-lost", false)));
    }

    @Test
    void operatorPoliciesCompareNumbersRatherThanText() {
        assertThat(PolicyPrecedence.merge(
                        Map.of(
                                "delayed-retry-min",
                                "100",
                                "delayed-retry-max",
                                "900",
                                "delayed-retry-multiplier",
                                "1.5"),
                        Map.of("delayed-retry-min", "20", "delayed-retry-max", "1000", "delayed-retry-multiplier", 2L)))
                .isEqualTo(
                        Map.of("delayed-retry-min", 100L, "delayed-retry-max", 900L, "delayed-retry-multiplier", 1.5));
    }

    @Test
    void equivalenceIgnoresOnlyTheNotation() {
        assertThat(PolicyValues.areEquivalent(
                        Map.of("dead-letter-reasons", "expired, rejected", "delayed-retry-multiplier", "2"),
                        Map.of("dead-letter-reasons", List.of("rejected", "expired"), "delayed-retry-multiplier", 2.0)))
                .isTrue();
        assertThat(PolicyValues.areEquivalent(Map.of("inherit", "true"), Map.of("inherit", false)))
                .isFalse();
        assertThat(PolicyValues.areEquivalent(
                        Map.of("x-deduplication-header", "1"), Map.of("x-deduplication-header", 1L)))
                .isFalse();
    }
}

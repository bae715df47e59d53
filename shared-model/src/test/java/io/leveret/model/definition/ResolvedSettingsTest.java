package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.ResolvedSettings.Setting;
import io.leveret.model.definition.ResolvedSettings.Source;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ResolvedSettingsTest {
    static List<PolicyKey> lenientKeys() {
        return PolicyKey.matching(key -> key.has(Trait.LENIENT_ARGUMENT));
    }

    @ParameterizedTest
    @MethodSource("lenientKeys")
    void invalidArgumentHasNoEffectAndIsReported(PolicyKey key) {
        Object valid = switch (key.type().kind()) {
            case BOOLEAN -> true;
            case STRING -> key.type().allowedValues().get(1);
            case NAME -> "name";
            default -> 50L;
        };
        List<Object> invalidValues =
                Arrays.asList(null, 0, -1L, (byte) -1, 0.5, "x".repeat(256), List.of(), new byte[1]);
        for (Object invalid : invalidValues) {
            for (Map<String, Object> policy : List.of(Map.<String, Object>of(), Map.of(key.key(), valid))) {
                ResolvedSettings settings =
                        ResolvedSettings.of(Collections.singletonMap(key.argument(), invalid), policy);

                assertThat(settings.all())
                        .as("argument %s", invalid)
                        .hasSameSizeAs(policy)
                        .isEqualTo(ResolvedSettings.of(Map.of(), policy).all());
                assertThat(IneffectiveSettings.checkValue(settings, key)).isPresent();
            }
        }
        ResolvedSettings asText = ResolvedSettings.of(Map.of(key.argument(), valid.toString()), Map.of());
        assertThat(asText.get(key)).isEqualTo(new Setting(valid, Source.ARGUMENT));
        assertThat(IneffectiveSettings.checkValue(asText, key)).isEmpty();
    }

    @Test
    void eachKeyFollowsItsRule() {
        ResolvedSettings settings = ResolvedSettings.of(
                Map.of(
                        "x-max-length",
                        (byte) 5,
                        "x-message-ttl",
                        900,
                        "x-overflow",
                        "drop-head",
                        "x-delayed-retry-type",
                        "all",
                        "x-delivery-limit",
                        -1,
                        "x-cache-size",
                        2_000_000),
                Map.of(
                        "max-length", 9L,
                        "message-ttl", 100L,
                        "overflow", "reject-publish",
                        "delayed-retry-type", "failed",
                        "delivery-limit", 3L));

        assertThat(settings.all())
                .isEqualTo(Map.of(
                        PolicyKey.MAX_LENGTH, new Setting(5L, Source.ARGUMENT),
                        PolicyKey.MESSAGE_TTL, new Setting(100L, Source.POLICY),
                        PolicyKey.OVERFLOW, new Setting("drop-head", Source.ARGUMENT),
                        PolicyKey.DELAYED_RETRY_TYPE, new Setting("failed", Source.POLICY),
                        PolicyKey.DELIVERY_LIMIT, new Setting(3L, Source.POLICY),
                        PolicyKey.CACHE_SIZE, new Setting(1_000_000L, Source.ARGUMENT)));
    }

    @Test
    void omitsKeysThatTheQueueDoesNotObey() {
        Map<String, Object> policy =
                Map.of("ha-mode", "all", "delivery-limit", 3L, "queue-version", 2L, "inherit", true);

        assertThat(ResolvedSettings.of(Map.of(), policy).all()).containsOnlyKeys(PolicyKey.HA_MODE);
        assertThat(ResolvedSettings.of(Map.of("x-queue-type", "quorum"), policy).all())
                .containsOnlyKeys(PolicyKey.QUEUE_TYPE, PolicyKey.DELIVERY_LIMIT);
        assertThat(ResolvedSettings.of(Map.of(), Map.of("ha-min-in-sync", 2L)).all())
                .isEmpty();
    }

    @Test
    void quorumQueueOfAnEarlyReleaseKeepsItsPriorities() {
        Map<String, Object> arguments = Map.of("x-queue-type", "quorum", "x-max-priority", 5);

        assertThat(ResolvedSettings.of(arguments, Map.of()).value(PolicyKey.MAX_PRIORITY))
                .isEqualTo(5L);
    }

    @Test
    void deadLetterReasonsNeedAnExchangeAndDefaultToAll() {
        Map<String, Object> arguments = Map.of("x-dead-letter-exchange", "");
        Map<String, Object> policy = Map.of("dead-letter-reasons", "delivery_limit, rejected");

        assertThat(ResolvedSettings.of(Map.of(), policy).deadLetterReasons()).isEmpty();
        assertThat(ResolvedSettings.of(arguments, policy).deadLetterReasons())
                .containsExactly("rejected", "delivery_limit");
        assertThat(ResolvedSettings.of(arguments, Map.of()).deadLetterReasons())
                .containsExactly("rejected", "expired", "maxlen", "delivery_limit");
    }
}

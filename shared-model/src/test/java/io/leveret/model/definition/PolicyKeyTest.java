package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicyKeyTest {
    @Test
    @SuppressWarnings("deprecation")
    void releasedKeysKeepTheirNames() throws IllegalAccessException {
        for (Field constant : PolicyKeys.class.getFields()) {
            if (constant.get(null) instanceof String name) {
                assertThat(PolicyKey.of(name)).isEqualTo(PolicyKey.valueOf(constant.getName()));
            }
        }
    }

    /** The first differing argument is named in an error that every node must derive identically. */
    @Test
    void comparedArgumentsKeepTheirOrder() {
        assertThat(PolicyKey.matching(
                        key -> key.has(PolicyKey.Trait.ARGUMENT) || key.has(PolicyKey.Trait.ARGUMENT_ONLY)))
                .filteredOn(key -> key.appliesTo() != ApplyTo.STREAMS)
                .map(PolicyKey::argument)
                .containsExactly(
                        "x-expires",
                        "x-message-ttl",
                        "x-dead-letter-exchange",
                        "x-dead-letter-routing-key",
                        "x-dead-letter-strategy",
                        "x-max-length",
                        "x-max-length-bytes",
                        "x-max-in-memory-length",
                        "x-max-in-memory-bytes",
                        "x-max-priority",
                        "x-overflow",
                        "x-queue-mode",
                        "x-queue-version",
                        "x-single-active-consumer",
                        "x-queue-type",
                        "x-quorum-initial-group-size",
                        "x-queue-master-locator",
                        "x-queue-leader-locator",
                        "x-delivery-limit");
    }

    @Test
    void lookupsDistinguishKeysFromArguments() {
        assertThat(PolicyKey.of("max-priority")).isNull();
        assertThat(PolicyKey.of("x-max-length")).isNull();
        assertThat(PolicyKey.ofArgument("x-ha-mode")).isNull();
        assertThat(PolicyKey.ofArgument("x-cache-ttl")).isEqualTo(PolicyKey.CACHE_TTL);
    }

    @Test
    void everyKeyHasADescription() {
        assertThat(PolicyKey.matching(key -> !key.description().endsWith("."))).isEmpty();
    }

    @Test
    void allowedValuesMatchTheirEnums() {
        assertThat(PolicyKey.QUEUE_TYPE.type().allowedValues()).isEqualTo(QueueType.keywords());
        assertThat(PolicyKey.HA_MODE.type().allowedValues())
                .isEqualTo(Stream.of(HaMode.values()).map(HaMode::word).toList());
    }
}

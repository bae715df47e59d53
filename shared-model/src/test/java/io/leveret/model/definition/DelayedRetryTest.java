package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DelayedRetryTest {
    private static final String TYPE = "delayed-retry-type";
    private static final String MIN = "delayed-retry-min";
    private static final String MAX = "delayed-retry-max";
    private static final String MULTIPLIER = "delayed-retry-multiplier";

    private static LongStream delays(Map<String, Object> policy) {
        return LongStream.of(1, 2, 3, 4, Long.MAX_VALUE).map(DelayedRetry.of(Map.of(), policy)::delayMillis);
    }

    @Test
    void theDelayIsConstantLinearOrExponential() {
        assertThat(delays(Map.of(TYPE, "all", MIN, 100))).containsOnly(100L);
        assertThat(delays(Map.of(TYPE, "all", MIN, 100, MAX, 350))).containsExactly(100L, 200L, 300L, 350L, 350L);
        assertThat(delays(Map.of(TYPE, "all", MIN, 100, MAX, 300, MULTIPLIER, 1.5)))
                .containsExactly(100L, 150L, 225L, 300L, 300L);
        assertThat(delays(Map.of(TYPE, "all", MIN, 100, MULTIPLIER, 2)))
                .containsExactly(100L, 200L, 400L, 800L, DelayedRetry.MAX_DELAY_MILLIS);
    }

    @Test
    void conflictsAreResolvedAsInRabbitMq() {
        Map<String, Object> arguments =
                Map.of("x-" + TYPE, "all", "x-" + MIN, 10, "x-" + MAX, 900, "x-" + MULTIPLIER, 1.7);
        Map<String, Object> policy = Map.of(TYPE, "failed", MIN, 20, MAX, 800, MULTIPLIER, 1.5);
        Map<String, Object> operator = Map.of(TYPE, "returned", MIN, 30, MAX, 700, MULTIPLIER, 1.2);

        assertThat(DelayedRetry.describe(arguments, policy))
                .isEqualTo("failed (min: 10ms, max: 800ms, multiplier: 1.5)");
        assertThat(DelayedRetry.describe(Map.of(), PolicyPrecedence.merge(policy, operator)))
                .isEqualTo("returned (min: 30ms, max: 700ms, multiplier: 1.2)");
        assertThat(DelayedRetry.describe(arguments, Map.of(TYPE, "disabled"))).isEqualTo("disabled");
    }

    @Test
    void anInvalidArgumentIsReportedAndDoesNotOverrideThePolicy() {
        Map<String, Object> arguments = Map.of("x-" + TYPE, 7, "x-" + MIN, -1, "x-" + MAX, "5000");
        Map<String, Object> policy = Map.of(TYPE, "all", MIN, 1000);

        assertThat(DelayedRetry.describe(arguments, policy)).isEqualTo("all (min: 1000ms, max: 5000ms)");
        assertThat(DelayedRetry.warnings(arguments, policy))
                .containsExactly(
                        "x-delayed-retry-type has no effect, because it is not one of disabled, all, failed, returned",
                        "x-delayed-retry-min has no effect, because it is not a whole number of milliseconds"
                                + " from 1 to 315360000000");
    }

    @Test
    void anInvalidCountModeIsReportedAndDoesNotOverrideThePolicy() {
        Map<String, Object> arguments = Map.of("x-delivery-count-mode", "some");

        assertThat(DelayedRetry.countsCleanClose(arguments, Map.of())).isTrue();
        assertThat(DelayedRetry.countsCleanClose(arguments, Map.of("delivery-count-mode", "explicit")))
                .isFalse();
        assertThat(DelayedRetry.warnings(arguments, Map.of()))
                .singleElement()
                .asString()
                .startsWith("x-delivery-count-mode has no effect");
    }

    @Test
    void incompleteSettingsAreReported() {
        assertThat(DelayedRetry.warnings(Map.of("x-" + TYPE, "all"), Map.of()))
                .containsExactly("x-delayed-retry-type has no effect, because the queue has no delayed-retry-min");
        assertThat(DelayedRetry.warnings(Map.of("x-" + MIN, 5), Map.of()))
                .containsExactly("x-delayed-retry-min has no effect, because the queue has no delayed-retry-type");
        assertThat(DelayedRetry.warnings(Map.of("x-" + MAX, 5), Map.of(TYPE, "all", MIN, 6)))
                .containsExactly("delayed-retry-min has no effect, because delayed-retry-max is lower");
        assertThat(DelayedRetry.warnings(Map.of("x-" + TYPE, "all"), Map.of(MIN, 6)))
                .isEmpty();
    }

    @Test
    void aDeliveryLimitAppliesToClassicQueuesOnlyWithARetryType() {
        assertThat(QueueType.CLASSIC.accepts(policy(Map.of("delivery-limit", 3))))
                .isFalse();
        assertThat(QueueType.CLASSIC.accepts(policy(Map.of("delivery-limit", 3, TYPE, "disabled"))))
                .isTrue();
        assertThat(QueueType.CLASSIC.inapplicableArgumentsOf(Map.of("x-delivery-limit", 3, "x-" + TYPE, "all")))
                .isEmpty();
    }

    private static PolicyDefinition policy(Map<String, Object> definition) {
        return new PolicyDefinition(new VhostName("/"), "p", ".*", ApplyTo.ALL, 0, definition);
    }
}

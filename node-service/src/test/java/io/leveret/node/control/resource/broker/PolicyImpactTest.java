package io.leveret.node.control.resource.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyImpactTest {
    private static final Map<String, Object> LIMITED_RETRY =
            Map.of("delayed-retry-type", "all", "delayed-retry-min", 100, "delivery-limit", 3);

    private static boolean mayDropMessages(Map<String, Object> oldPolicy, Map<String, Object> newPolicy) {
        return impact(oldPolicy, newPolicy).mayDropMessages(10, 1000);
    }

    private static PolicyImpact impact(Map<String, Object> oldPolicy, Map<String, Object> newPolicy) {
        QueueDefinition queue =
                new QueueDefinition(new QueueName(new VhostName("/"), "q"), true, false, false, Map.of());
        EffectivePolicy before = new EffectivePolicy("p", null, oldPolicy, null, Map.of());
        EffectivePolicy after = new EffectivePolicy("p", null, newPolicy, null, Map.of());
        return PolicyImpact.of(queue, before, after);
    }

    @Test
    void onlyLimitsThatDiscardAreReported() {
        assertThat(mayDropMessages(Map.of(), Map.of("message-ttl", 5))).isTrue();
        assertThat(mayDropMessages(Map.of(), Map.of("max-length", 9))).isTrue();
        assertThat(mayDropMessages(Map.of(), Map.of("max-length", 10))).isFalse();
        assertThat(mayDropMessages(Map.of(), Map.of("consumer-timeout", 5))).isFalse();
    }

    @Test
    void aFirstDeliveryLimitMayDropMessages() {
        assertThat(mayDropMessages(Map.of(), LIMITED_RETRY)).isTrue();
        assertThat(impact(Map.of(), LIMITED_RETRY).mayDropMessages(0, 0)).isTrue();
    }

    @Test
    void removingTheDeliveryLimitDropsNothing() {
        assertThat(mayDropMessages(LIMITED_RETRY, Map.of())).isFalse();
    }
}

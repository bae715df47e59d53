package io.leveret.node.control.resource.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.QueueSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyImpactTest {
    private static final Map<String, Object> LIMITED_RETRY =
            Map.of("delayed-retry-type", "all", "delayed-retry-min", 100, "delivery-limit", 3);

    private static boolean mayDropMessages(Map<String, Object> oldPolicy, Map<String, Object> newPolicy) {
        QueueSettings oldSettings = QueueSettings.of(Map.of(), oldPolicy);
        QueueSettings newSettings = QueueSettings.of(Map.of(), newPolicy);
        return new PolicyImpact(oldSettings, newSettings, null, null).mayDropMessages(10, 1000);
    }

    @Test
    void aFirstDeliveryLimitMayDropMessages() {
        assertThat(mayDropMessages(Map.of(), LIMITED_RETRY)).isTrue();
    }

    @Test
    void removingTheDeliveryLimitDropsNothing() {
        assertThat(mayDropMessages(LIMITED_RETRY, Map.of())).isFalse();
    }
}

package io.leveret.node.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.Feature;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyFeaturesTest {
    @Test
    void keysNameExistingFlags() {
        assertThat(PolicyKey.matching(key -> key.featureFlag() != null))
                .map(PolicyKey::featureFlag)
                .isNotEmpty()
                .isSubsetOf(Feature.flags());
    }

    @Test
    void retryTypeRequiresItsFlagButDeduplicationDoesNot() {
        assertThat(Feature.requiredBy(policy("delayed-retry-type", "disabled"))).containsExactly(Feature.DELAYED_RETRY);
        assertThat(Feature.requiredBy(policy("x-message-deduplication", true))).isEmpty();
    }

    @Test
    void textValuesAndDeadLetterReasonsRequireTheirFlags() {
        assertThat(Feature.requiredBy(policy("x-cache-ttl", "5"))).containsExactly(Feature.POLICY_TEXT_VALUES);
        assertThat(Feature.requiredBy(policy("x-deduplication-header", "5"))).isEmpty();
        assertThat(Feature.requiredBy(policy("dead-letter-reasons", "expired")))
                .containsExactly(Feature.DEAD_LETTER_REASONS);
    }

    private static PolicyDefinition policy(String key, Object value) {
        return new PolicyDefinition(new VhostName("/"), "p", "", ApplyTo.ALL, 0, Map.of(key, value));
    }
}

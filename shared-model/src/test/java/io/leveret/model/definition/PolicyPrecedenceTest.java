package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyPrecedenceTest {
    @Test
    void anOperatorPolicyLowersLimitsAndOverridesOtherKeys() {
        assertThat(PolicyPrecedence.merge(
                        Map.of("max-length", 5L, "message-ttl", 9L, "overflow", "drop-head"),
                        Map.of("max-length", 7L, "message-ttl", 3L, "overflow", "reject-publish")))
                .isEqualTo(Map.of("max-length", 5L, "message-ttl", 3L, "overflow", "reject-publish"));
    }

    @Test
    void theModeWithMoreReplicasApplies() {
        Map<String, Object> two = Map.of("ha-mode", "exactly", "ha-params", 2L);
        Map<String, Object> listed = Map.of("ha-mode", "nodes", "ha-params", List.of("a", "b", "c"));
        assertThat(PolicyPrecedence.merge(two, Map.of("ha-mode", "all"))).isEqualTo(Map.of("ha-mode", "all"));
        assertThat(PolicyPrecedence.merge(two, listed)).isEqualTo(two);
        assertThat(PolicyPrecedence.merge(listed, two)).isEqualTo(two);
    }

    @Test
    void anArgumentOverridesAPolicyExceptForALowerLimit() {
        Map<String, Object> arguments = Map.of("x-max-length", 9, "x-consumer-timeout", 1, "x-overflow", "drop-head");
        Map<String, Object> policy =
                Map.of("max-length", 5L, "consumer-timeout", 2L, "overflow", "reject-publish", "expires", 3L);
        assertThat(List.of("max-length", "consumer-timeout", "overflow", "expires", "message-ttl"))
                .map(key -> PolicyPrecedence.value(key, arguments, policy))
                .containsExactly(5L, 1, "drop-head", 3L, null);
    }

    @Test
    void anyDeliveryLimitWinsOverNone() {
        Map<String, Object> none = Map.of("delivery-limit", -1L);
        Map<String, Object> five = Map.of("delivery-limit", 5L);
        assertThat(PolicyPrecedence.merge(none, five)).isEqualTo(five);
        assertThat(PolicyPrecedence.merge(five, none)).isEqualTo(five);
        assertThat(PolicyPrecedence.value("delivery-limit", Map.of("x-delivery-limit", -1), five))
                .isEqualTo(5L);
        assertThat(PolicyPrecedence.value("delivery-limit", Map.of("x-delivery-limit", 0), none))
                .isEqualTo(0);
    }
}

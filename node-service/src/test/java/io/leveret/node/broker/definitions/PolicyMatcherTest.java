package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyMatcherTest {
    private static PolicyDefinition policy(String name, int priority, Map<String, Object> definition) {
        return policy(name, "^q", ApplyTo.ALL, priority, definition);
    }

    private static PolicyDefinition policy(
            String name, String pattern, ApplyTo applyTo, int priority, Map<String, Object> definition) {
        return new PolicyDefinition(new VhostName("/"), name, pattern, applyTo, priority, definition);
    }

    private static EffectivePolicy merged(Map<String, Object> user, Map<String, Object> operator) {
        return new PolicyMatcher(List.of(policy("u", 0, user)), List.of(policy("o", 0, operator))).forQueue("q");
    }

    private static QueueDefinition queue(String name, String type) {
        return new QueueDefinition(QueueName.of("/", name), true, false, false, Map.of("x-queue-type", type));
    }

    @Test
    void aPolicyMayBeForOneTypeOfQueue() {
        Map<String, Object> keys = Map.of("max-length", 1L);
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(
                        policy("s", "", ApplyTo.STREAMS, 9, keys),
                        policy("c", "", ApplyTo.CLASSIC_QUEUES, 0, keys),
                        policy("q", "", ApplyTo.QUORUM_QUEUES, 0, keys)),
                List.of());
        assertThat(matcher.matchingPolicies(queue("x", "classic")))
                .extracting(PolicyDefinition::name)
                .containsExactly("c");
        assertThat(matcher.forQueue(queue("x", "quorum")).policy()).isEqualTo("q");
        assertThat(matcher.forExchange("x")).isEqualTo(EffectivePolicy.NONE);
    }

    @Test
    void theHighestPriorityWinsThenTheFirstName() {
        Map<String, Object> definition = Map.of("max-length", 1L);
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(policy("z", 5, definition), policy("b", 7, definition), policy("a", 7, definition)), List.of());
        assertThat(matcher.forQueue("q1").policy()).isEqualTo("a");
        assertThat(matcher.matchingPolicies(queue("q1", "classic")))
                .extracting(PolicyDefinition::name)
                .containsExactly("a", "b", "z");
        assertThat(matcher.forQueue("other")).isEqualTo(EffectivePolicy.NONE);
    }

    @Test
    void aQuorumQueueHasThreeCopiesWhateverItsPolicySays() {
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(policy("p", 0, Map.of("ha-mode", "exactly", "ha-params", 1, "delivery-limit", 4L))), List.of());
        QueueDefinition queue =
                new QueueDefinition(QueueName.of("/", "q"), true, false, false, Map.of("x-queue-type", "quorum"));
        EffectivePolicy policy = matcher.forQueue(queue);
        assertThat(policy.definition()).containsEntry("delivery-limit", 4L);
        assertThat(policy.mirroring().mode()).isEqualTo(HaMode.EXACTLY);
        assertThat(policy.mirroring().count()).isEqualTo(3);
        assertThat(policy.mirroring().minInSync()).isEqualTo(2);
        QueueDefinition larger = new QueueDefinition(
                QueueName.of("/", "q"),
                true,
                false,
                false,
                Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 5));
        assertThat(matcher.forQueue(larger).mirroring().minInSync()).isEqualTo(3);
    }

    @Test
    void namesAreSortedByCodePoint() {
        String highest = "\uffff";
        String beyond = new String(Character.toChars(0x1f407));
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(policy(beyond, 0, Map.of("max-length", 1L)), policy(highest, 0, Map.of("max-length", 2L))),
                List.of());
        assertThat(matcher.forQueue("q").policy()).isEqualTo(highest);
    }

    @Test
    void applyToLimitsAPolicyToKindsOfObjects() {
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(
                        policy("e", "", ApplyTo.EXCHANGES, 9, Map.of("alternate-exchange", "ae")),
                        policy("stream", "", ApplyTo.ALL, 8, Map.of("max-age", "1D", "max-length", 3L)),
                        policy("q", "", ApplyTo.QUEUES, 1, Map.of("max-length", 1L))),
                List.of());
        assertThat(matcher.forQueue("x").policy()).isEqualTo("q");
        assertThat(matcher.forExchange("x").policy()).isEqualTo("e");
        assertThat(matcher.forExchange("x").stringValue("alternate-exchange")).isEqualTo("ae");
        assertThat(matcher.matchingPolicies(queue("x", "classic")))
                .extracting(PolicyDefinition::name)
                .containsExactly("q");
    }

    @Test
    void aBrokenPatternMatchesNothing() {
        PolicyMatcher matcher =
                new PolicyMatcher(List.of(policy("p", "(", ApplyTo.ALL, 0, Map.of("max-length", 1L))), List.of());
        assertThat(matcher.forQueue("q")).isEqualTo(EffectivePolicy.NONE);
    }

    @Test
    void anExclusiveQueueIsNeverMirrored() {
        PolicyMatcher matcher =
                new PolicyMatcher(List.of(policy("all", 0, Map.of("ha-mode", "all", "max-length", 5L))), List.of());
        QueueDefinition exclusive = new QueueDefinition(QueueName.of("/", "q"), false, true, false, Map.of());
        QueueDefinition shared = new QueueDefinition(QueueName.of("/", "q"), false, false, false, Map.of());
        assertThat(matcher.forQueue(exclusive).mirroring()).isNull();
        assertThat(matcher.forQueue(exclusive).definition().get("max-length")).isEqualTo(5L);
        assertThat(matcher.forQueue(shared).mirroring()).isNotNull();
    }

    @Test
    void theSmallerLimitOfUserAndOperatorPolicyCounts() {
        assertThat(merged(Map.of("max-length", 5L), Map.of("max-length", 9L))
                        .definition()
                        .get("max-length"))
                .isEqualTo(5L);
        assertThat(merged(Map.of("expires", 50L), Map.of("expires", 9L))
                        .definition()
                        .get("expires"))
                .isEqualTo(9L);
        assertThat(merged(Map.of("expires", "odd"), Map.of("expires", 9L))
                        .definition()
                        .get("expires"))
                .isEqualTo(9L);
        EffectivePolicy both = merged(Map.of("max-length", 5L), Map.of("message-ttl", 9L));
        assertThat(both.definition()).containsOnlyKeys("max-length", "message-ttl");
        assertThat(both.policy()).isEqualTo("u");
        assertThat(both.operatorPolicy()).isEqualTo("o");
    }

    @Test
    void otherKeysOfTheOperatorPolicyReplaceThoseOfTheUserPolicy() {
        assertThat(merged(Map.of("overflow", "drop-head"), Map.of("overflow", "reject-publish"))
                        .stringValue("overflow"))
                .isEqualTo("reject-publish");
        assertThat(merged(Map.of("queue-version", 1L), Map.of("queue-version", 2L))
                        .stringValue("queue-version"))
                .isNull();
    }

    @Test
    void theWiderMirroringModeAndTheLargerParametersCount() {
        Map<String, Object> all = Map.of("ha-mode", "all");
        Map<String, Object> two = Map.of("ha-mode", "exactly", "ha-params", 2L);
        Map<String, Object> three = Map.of("ha-mode", "exactly", "ha-params", 3L);
        Map<String, Object> ab = Map.of("ha-mode", "nodes", "ha-params", List.of("a", "b"));
        Map<String, Object> cd = Map.of("ha-mode", "nodes", "ha-params", List.of("c", "d"));
        Map<String, Object> a = Map.of("ha-mode", "nodes", "ha-params", List.of("a"));
        assertThat(merged(all, two).mirroring().mode()).isEqualTo(HaMode.ALL);
        assertThat(merged(two, all).mirroring().mode()).isEqualTo(HaMode.ALL);
        assertThat(merged(two, three).mirroring().count()).isEqualTo(3);
        assertThat(merged(three, two).mirroring().count()).isEqualTo(3);
        assertThat(merged(ab, two).mirroring().count()).isEqualTo(2);
        assertThat(merged(two, ab).mirroring().mode()).isEqualTo(HaMode.EXACTLY);
        assertThat(merged(ab, a).mirroring().nodes()).containsExactly(new NodeName("a"), new NodeName("b"));
        assertThat(merged(a, ab).mirroring().nodes()).containsExactly(new NodeName("a"), new NodeName("b"));
        assertThat(merged(ab, cd).mirroring().nodes()).containsExactly(new NodeName("c"), new NodeName("d"));
        assertThat(merged(Map.of("ha-mode", "odd"), Map.of("ha-mode", "stranger"))
                        .mirroring())
                .isNull();
    }

    @Test
    void mirroringKeysHaveTheirDocumentedDefaults() {
        MirroringPolicy plain = EffectivePolicy.merge(policy("p", 0, Map.of("ha-mode", "all")), null)
                .mirroring();
        assertThat(plain).isEqualTo(new MirroringPolicy(HaMode.ALL, 0, List.of(), false, 0, false, true, 1, true));
        MirroringPolicy full = EffectivePolicy.merge(
                        policy(
                                "p",
                                0,
                                Map.of(
                                        "ha-mode",
                                        "exactly",
                                        "ha-params",
                                        2L,
                                        "ha-sync-mode",
                                        "automatic",
                                        "ha-sync-batch-size",
                                        10L,
                                        "ha-promote-on-shutdown",
                                        "always",
                                        "ha-promote-on-failure",
                                        "when-synced",
                                        "ha-min-in-sync",
                                        2L,
                                        "ha-replace-lost",
                                        false)),
                        null)
                .mirroring();
        assertThat(full).isEqualTo(new MirroringPolicy(HaMode.EXACTLY, 2, List.of(), true, 10, true, false, 2, false));
    }

    @Test
    void aModeWithInvalidParametersMirrorsNothing() {
        assertThat(merged(Map.of("ha-mode", "exactly"), Map.of()).mirroring()).isNull();
        assertThat(merged(Map.of("ha-mode", "nodes", "ha-params", List.of(1L, "", "n".repeat(256))), Map.of())
                        .mirroring())
                .isNull();
        assertThat(merged(Map.of("ha-mode", 5L), Map.of()).mirroring()).isNull();
    }

    @Test
    void aPatternThatIsTooCostlyForOneNameFailsForThatNameAloneAndIsReportedOnce() {
        List<String> warnings = new ArrayList<>();
        Map<String, Object> keys = Map.of("max-length", 1L);
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(
                        policy("costly", "^(a+)+(?!b)$|b$", ApplyTo.ALL, 1, keys),
                        policy("rest", "", ApplyTo.ALL, 0, keys)),
                List.of(),
                warnings::add);

        assertThat(matcher.forQueue("ab").policy()).isEqualTo("costly");
        assertThat(warnings).isEmpty();
        assertThat(matcher.forQueue("a".repeat(200) + "b").policy()).isEqualTo("rest");
        assertThat(matcher.forExchange("a".repeat(201) + "b").policy()).isEqualTo("rest");
        assertThat(warnings).singleElement().asString().contains("policy 'costly'", "counts as not matching");
    }
}

package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change of one policy costs the work for that policy, and gives the result of a complete evaluation. */
class PolicyChangesTest {
    private static final VhostName VHOST = new VhostName("/");
    private static final int QUEUES = 20;

    private DefinitionsImage image = DefinitionsImage.EMPTY;

    private void apply(DefinitionChange change) {
        image = change.applyTo(image).image();
    }

    private static PolicyDefinition policy(String name, String pattern, int priority, long length) {
        return new PolicyDefinition(VHOST, name, pattern, ApplyTo.QUEUES, priority, Map.of("max-length", length));
    }

    private static EffectivePolicy evaluated(DefinitionsImage image, QueueDefinition queue) {
        return new PolicyMatcher(
                        image.policies(VHOST).values(),
                        image.operatorPolicies(VHOST).values())
                .forQueue(queue);
    }

    @BeforeEach
    void declareQueues() {
        apply(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        for (int i = 0; i < QUEUES; i++) {
            apply(new DefinitionChange.DeclareQueue(
                    new QueueDefinition(new QueueName(VHOST, "q" + i), true, false, false, Map.of()), null));
        }
    }

    @Test
    void onlyTheQueuesOfTheChangedPolicyAreAffected() {
        for (int i = 0; i < QUEUES; i++) {
            apply(new DefinitionChange.PutPolicy(policy("p" + i, "^q" + i + "$", 0, 1)));
        }
        DefinitionsImage before = image;

        apply(new DefinitionChange.PutPolicy(policy("p3", "^q7$", 0, 1)));

        assertThat(PolicyDifference.between(before.policies(VHOST), image.policies(VHOST))
                        .added())
                .hasSize(1);
        assertThat(PolicyMatcher.affectedQueues(before, image, VHOST))
                .map(queue -> queue.name().value())
                .containsExactly("q3", "q7");
    }

    @Test
    void randomChangesAgreeWithACompleteEvaluation() {
        Random random = new Random(1);
        PolicyMatcherCache matchers = new PolicyMatcherCache();
        for (int round = 0; round < 200; round++) {
            DefinitionsImage before = image;
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                PolicyDefinition policy = policy(
                        "p" + random.nextInt(6),
                        String.valueOf(random.nextInt(10)),
                        random.nextInt(2),
                        random.nextInt(3));
                apply(List.of(
                                new DefinitionChange.PutPolicy(policy),
                                new DefinitionChange.PutOperatorPolicy(policy),
                                new DefinitionChange.DeletePolicy(VHOST, policy.name()),
                                new DefinitionChange.DeleteOperatorPolicy(VHOST, policy.name()))
                        .get(random.nextInt(4)));
            }

            List<QueueDefinition> affected = PolicyMatcher.affectedQueues(before, image, VHOST);
            for (QueueDefinition queue : image.queues(VHOST).values()) {
                assertThat(matchers.forQueue(image, queue)).isEqualTo(evaluated(image, queue));
                if (!affected.contains(queue)) {
                    assertThat(evaluated(image, queue)).isEqualTo(evaluated(before, queue));
                }
            }
        }
    }
}

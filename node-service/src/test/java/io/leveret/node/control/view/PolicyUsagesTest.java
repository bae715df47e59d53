package io.leveret.node.control.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.PolicyTie;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicyUsagesTest {
    private static PolicyDefinition policy(String name, int priority) {
        return new PolicyDefinition(new VhostName("/"), name, name, ApplyTo.ALL, priority, Map.of("max-length", 1L));
    }

    @Test
    void matchesWinnersAndTiesAreCounted() {
        List<QueueDefinition> queues = Stream.of("a", "b", "ab", "ba", "abc", "x")
                .map(name -> new QueueDefinition(QueueName.of("/", name), true, false, false, Map.of()))
                .toList();
        PolicyUsages usages =
                new PolicyUsages(Map.of("a", policy("a", 0), "b", policy("b", 0), "c", policy("c", 1)), queues);
        assertThat(usages.usageOf(policy("a", 0)))
                .isEqualTo(new PolicyUsage("/", "a", 4, 3, List.of(new PolicyTie("b", 0, 3, "a"))));
        assertThat(usages.usageOf(policy("b", 0)))
                .isEqualTo(new PolicyUsage("/", "b", 4, 1, List.of(new PolicyTie("a", 0, 3, "a"))));
        assertThat(usages.usageOf(policy("c", 1))).isEqualTo(new PolicyUsage("/", "c", 1, 1, List.of()));
    }
}

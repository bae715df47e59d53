package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.VhostDefinition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplacePoliciesTest {
    private static final VhostName VHOST = new VhostName("v");
    private static final DefinitionChange RENAME = new DefinitionChange.ReplacePolicies(List.of(
            new PolicyReplacement(false, null, policy("new", 0)),
            new PolicyReplacement(false, policy("old", 0), null)));

    private static PolicyDefinition policy(String name, int priority) {
        return new PolicyDefinition(VHOST, name, "", ApplyTo.ALL, priority, Map.of("ha-mode", "all"));
    }

    private static DefinitionsImage imageWith(PolicyDefinition policy) {
        DefinitionsImage image = new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of()))
                .applyTo(DefinitionsImage.EMPTY)
                .image();
        return new DefinitionChange.PutPolicy(policy).applyTo(image).image();
    }

    @Test
    void isIdempotent() {
        DefinitionsImage renamed = RENAME.applyTo(imageWith(policy("old", 0))).image();
        assertThat(renamed.policies(VHOST)).containsOnlyKeys("new");
        assertThat(RENAME.applyTo(renamed).outcome()).isEqualTo(Outcome.UNCHANGED);
    }

    @Test
    void changesNothingAfterConcurrentEdit() {
        DefinitionChange.AppliedChange applied = RENAME.applyTo(imageWith(policy("old", 1)));
        assertThat(applied.outcome().requireRefusal().reason()).contains("'old'", "has changed");
        assertThat(applied.image().policies(VHOST)).containsOnlyKeys("old");
    }
}

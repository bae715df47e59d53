package io.leveret.admin.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.PolicyView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PriorityChooserTest {
    private static final Map<String, Object> LIMIT = Map.of("inherit", true, "max-length", 10);
    private static final Map<String, Object> MIRRORED = Map.of("ha-mode", "all");

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            ^ha\\.        ; queues    ; 5
            ^h            ; all       ; 5
            ^ha\\.orders$ ; queues    ; 5
            orders        ; queues    ; 5
            ^x|^ha        ; queues    ; 5
            ^hax?         ; queues    ; 5
            ^ha\\w*       ; queues    ; 5
            ^hax          ; queues    ; 0
            ^ha\\.        ; exchanges ; 0
            """)
    void reachesEachPlainPolicyThatMayMatchTheSameQueue(String pattern, String applyTo, int expected) {
        assertThat(choose(LIMIT, new PolicyView("/", "other", pattern, applyTo, MIRRORED, 5, null)))
                .isEqualTo(expected);
    }

    @Test
    void passesAnInheritingPolicyOnlyIfTheirKeysConflict() {
        assertThat(choose(LIMIT, policy("other", Map.of("inherit", true, "max-length", 5), 5)))
                .isEqualTo(6);
        assertThat(choose(LIMIT, policy("other", Map.of("inherit", true, "ha-mode", "all"), 5)))
                .isZero();
        assertThat(choose(LIMIT, policy("other", LIMIT, Integer.MAX_VALUE))).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void ignoresItsOwnVersionAndThePolicyOfADeadLetterQueue() {
        assertThat(choose(LIMIT, policy("draft", MIRRORED, 5))).isZero();
        assertThat(choose(LIMIT, new PolicyView("/", "keep-ha.dead", "^ha\\.dead$", "queues", MIRRORED, 1000, null)))
                .isZero();
    }

    @Test
    void doesNotRaiseAPolicyThatWouldDisplaceOthers() {
        assertThat(choose(Map.of("max-length", 10), policy("other", MIRRORED, 5)))
                .isZero();
    }

    private static int choose(Map<String, Object> definition, PolicyView other) {
        return PriorityChooser.choose(policy("draft", definition, 0), List.of(other));
    }

    private static PolicyView policy(String name, Map<String, Object> definition, int priority) {
        return new PolicyView("/", name, "^ha\\.", "queues", definition, priority, null);
    }
}

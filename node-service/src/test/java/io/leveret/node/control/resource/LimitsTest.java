package io.leveret.node.control.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LimitsTest {
    @Test
    void limitsWithoutEffectAreRefused() {
        Object[][] rows = {
            {"limits", Map.of("max-queues", 5, "max-connections", -1L), List.of()},
            {"limits", Map.of(), List.of()},
            {"limits", Map.of("max-queues", "5"), List.of("max-queues should be a number, actually was <<\"5\">>")},
            {"limits", Map.of("max-queues", 1.5), List.of("max-queues should be a number, actually was 1.5")},
            {"limits", Map.of("max-queue", 5), List.of("Unrecognised terms [{<<\"max-queue\">>,5}] in limits")},
            {"limits", 5, List.of("limits must be an object such as {\"max-queues\": 100}, and are 5")},
            {"mine", Map.of(), List.of("the limits of a vhost are the parameter 'limits', so 'mine' has no effect")},
        };
        for (Object[] row : rows) {
            assertThat(Limits.validate((String) row[0], row[1]))
                    .as("%s", row[1])
                    .isEqualTo(row[2]);
        }
    }

    @Test
    void aVeryHighLimitIsNotShownAsZero() {
        assertThat(Limits.toView(Map.of("max-queues", 1L << 40))).isEqualTo(Map.of("max-queues", Integer.MAX_VALUE));
    }
}

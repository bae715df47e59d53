package io.leveret.node.clients.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsumerArgumentsTest {
    @Test
    void anArgumentHasItsEffectOrIsRefused() {
        Object[][] rows = {
            {"x-priority", 5, ""},
            {"x-priority", (byte) -5, ""},
            {"x-priority", "5", "\"expected integer, got longstr\""},
            {"x-priority", null, "\"expected integer, got void\""},
            {"x-cancel-on-ha-failover", false, ""},
            {"x-cancel-on-ha-failover", "true", "{unacceptable_type,longstr}"},
            {
                "x-credit",
                Map.of("credit", 1),
                "there is no credit for single consumers; limit their deliveries with basic.qos"
            },
            {"x-stream-offset", "first", "only streams have it, and this is a queue"},
            {"x-stream-filter", "a", "only streams have it, and this is a queue"},
            {"x-of-an-application", 1, ""},
        };
        for (Object[] row : rows) {
            String name = (String) row[0];
            String what = (String) row[2];
            assertThat(ConsumerArguments.validate(Collections.singletonMap(name, row[1]), "'q' in vhost '/'"))
                    .as("%s = %s", name, row[1])
                    .isEqualTo(
                            what.isEmpty()
                                    ? Optional.empty()
                                    : Optional.of("invalid arg '" + name + "' for queue 'q' in vhost '/': " + what));
        }
    }
}

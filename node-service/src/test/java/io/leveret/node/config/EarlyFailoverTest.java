package io.leveret.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlyFailoverTest {

    private static EarlyFailover with(String variables) {
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_SECRET", "0123456789abcdef"));
        for (String each : variables.split(" ", -1)) {
            environment.put("LEVERET_" + each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
        }
        return NodeConfig.fromEnvironment(environment).failover();
    }

    @ParameterizedTest
    @CsvSource({
        "ROLE=broker, 150, 2000, true",
        "MIRROR_DEADLINE_SECONDS=5, 0, 2000, true",
        "NET_TICKTIME=60, 150, 0, true",
        "ELECTION_TIMEOUT_SECONDS=3, 150, 6000, false",
        "ELECTION_TIMEOUT_SECONDS=3 MIRROR_LAG_MILLIS=500, 500, 6000, true",
        "MIRROR_LAG_MILLIS=0 LEADER_SILENCE_MILLIS=0, 0, 0, true",
        "MIRROR_DEADLINE_SECONDS=9 MIRROR_LAG_MILLIS=300 NET_TICKTIME=60 LEADER_SILENCE_MILLIS=4000, 300, 4000, true"
    })
    void timersThatAnOperatorHasSetKeepTheirMeaning(String variables, long lag, long silence, boolean elects) {
        assertThat(with(variables))
                .isEqualTo(new EarlyFailover(Duration.ofMillis(lag), Duration.ofMillis(silence), elects));
    }

    @Test
    void secondsAreNotTakenForMilliseconds() {
        assertThatThrownBy(() -> with("LEADER_SILENCE_MILLIS=5"))
                .hasMessageContainingAll("LEVERET_LEADER_SILENCE_MILLIS", "milliseconds", "1000");
    }
}

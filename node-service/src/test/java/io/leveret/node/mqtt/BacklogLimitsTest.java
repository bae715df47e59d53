package io.leveret.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.QueueSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogLimitsTest {
    private static final long MIB = 1 << 20;

    private final BacklogLimits limits = new BacklogLimits(0, 0, 1_000, 64 * MIB);

    @ParameterizedTest
    @CsvSource({
        "1000, 64, 99, false",
        "1001, 1, 4, false",
        "1001, 1, 5, true",
        "100, 65, 5, true",
        "10000, 640, 0, false",
        "10010, 1, 0, true",
        "1000, 641, 0, true",
        "3, 300, 104, false",
        "3, 300, 105, true"
    })
    void toleratesBurstsAndLargeMessages(long messages, long mebibytes, int stalledSeconds, boolean isClosed) {
        assertThat(limits.findViolation(QueueSettings.NONE, messages, mebibytes * MIB, stalledSeconds) != null)
                .isEqualTo(isClosed);
    }

    @Test
    void policyReplacesOnlyTheLimitThatItSets() {
        QueueSettings queue = QueueSettings.of(Map.of(), Map.of("max-length", 1_000_000L));

        assertThat(limits.findViolation(queue, 500_000, MIB, 99)).isNull();
        assertThat(limits.findViolation(queue, 500_000, 65 * MIB, 99)).contains(BacklogLimits.QOS_1_BYTES);
    }

    @Test
    void zeroIsNoLimit() {
        BacklogLimits none = new BacklogLimits(0, 0, 0, 0);

        assertThat(none.findViolation(QueueSettings.NONE, 1L << 40, 1L << 50, 99))
                .isNull();
        assertThat(none.qos0Arguments()).isEmpty();
    }
}

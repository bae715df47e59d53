package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.ManualExecutor;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
    private final ManualExecutor loop = new ManualExecutor();
    private final ManualExecutor clock = new ManualExecutor();
    private final StallDetector stalls = new StallDetector(loop, clock);

    private void run(int millis) {
        for (int i = 0; i < millis; i += 100) {
            clock.advanceMillis(100);
            loop.advanceMillis(100);
        }
    }

    @Test
    void aResumedProcessRecoversForASecondEvenBeforeItsTimerHasFired() {
        run(3000);
        assertThat(stalls.isRecovering()).isFalse();
        clock.advanceMillis(8000);
        assertThat(stalls.isRecovering()).isTrue();
        run(1000);
        assertThat(stalls.isRecovering()).isTrue();
        run(1000);
        assertThat(stalls.isRecovering()).isFalse();
    }
}

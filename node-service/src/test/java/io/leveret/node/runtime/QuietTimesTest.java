package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuietTimesTest {
    private static final long BUSY = QuietTimes.PERIOD.toNanos();

    private final QuietTimes times = new QuietTimes();
    private long cpuNanos;

    /** The periods, counted from 1, after which the heap shrinks. */
    private List<Integer> shrinks(int periods, long cpuNanosEach) {
        List<Integer> found = new ArrayList<>();
        for (int period = 1; period <= periods; period++) {
            cpuNanos += cpuNanosEach;
            if (times.isTimeToShrink(cpuNanos)) {
                found.add(period);
            }
        }
        return found;
    }

    @Test
    void theHeapShrinksAfterEachLoadAndRarelyWhileIdle() {
        assertThat(shrinks(200, BUSY)).isEmpty();
        assertThat(shrinks(200, BUSY / 50)).containsExactly(6, 126);
        assertThat(shrinks(1, BUSY)).isEmpty();
        assertThat(shrinks(10, 0)).containsExactly(6);
    }

    @Test
    void aCollectionDoesNotCauseTheNextOne() {
        assertThat(shrinks(6, 0)).containsExactly(6);
        assertThat(shrinks(2, BUSY)).isEmpty();
        assertThat(shrinks(100, 0)).isEmpty();
    }
}

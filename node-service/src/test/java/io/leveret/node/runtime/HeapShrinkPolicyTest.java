package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapShrinkPolicyTest {
    private static final long BUSY = HeapShrinkPolicy.PERIOD.toNanos();

    private final HeapShrinkPolicy times = new HeapShrinkPolicy();
    private long cpuNanos;
    private long heapBytes = 1000;

    /** The periods, counted from 1, after which the heap shrinks. */
    private List<Integer> shrinks(int periods, long cpuNanosEach) {
        List<Integer> found = new ArrayList<>();
        for (int period = 1; period <= periods; period++) {
            cpuNanos += cpuNanosEach;
            if (times.onSample(new HeapShrinkPolicy.Sample(cpuNanos, 100, heapBytes))) {
                found.add(period);
            }
        }
        return found;
    }

    @Test
    void theHeapShrinksAfterEachLoadAndRarelyWhileIdle() {
        assertThat(shrinks(200, BUSY)).isEmpty();
        assertThat(shrinks(200, BUSY / 50)).containsExactly(6, 127);
        assertThat(shrinks(1, BUSY)).isEmpty();
        assertThat(shrinks(10, 0)).containsExactly(6);
    }

    @Test
    void lightTrafficPostponesTheShrinkAfterLoadButNotForever() {
        assertThat(shrinks(50, BUSY / 10)).isEmpty();
        assertThat(shrinks(1, 0)).containsExactly(1);
        assertThat(shrinks(1, BUSY)).isEmpty();
        assertThat(shrinks(250, BUSY / 10)).containsExactly(126, 247);
    }

    @Test
    void onlyAPeriodWithoutTrafficIsIdle() {
        shrinks(1, BUSY / 50);
        assertThat(times.isIdle()).isTrue();
        shrinks(1, BUSY / 10);
        assertThat(times.isIdle()).isFalse();
    }

    @Test
    void shrinkingGoesOnWhileItFreesMemory() {
        assertThat(shrinks(6, 0)).containsExactly(6);
        for (int period = 0; period < 5; period++) {
            heapBytes -= 100;
            assertThat(shrinks(1, 0)).containsExactly(1);
        }
        heapBytes -= 5;
        assertThat(shrinks(1, 0)).isEmpty();
        heapBytes -= 100;
        assertThat(shrinks(100, 0)).isEmpty();
    }

    @Test
    void aShortLoadInterruptsAShrinkAndIsFollowedByAnother() {
        assertThat(shrinks(6, 0)).containsExactly(6);
        heapBytes -= 100;
        assertThat(shrinks(2, BUSY)).isEmpty();
        assertThat(shrinks(100, 0)).containsExactly(6);
    }

    @Test
    void aHeapThatGrowsWithoutLoadShrinksAgainButNotEndlessly() {
        assertThat(shrinks(6, 0)).containsExactly(6);
        heapBytes += heapBytes / 5;
        assertThat(shrinks(20, 0)).isEmpty();
        for (int repeat = 0; repeat < 2; repeat++) {
            heapBytes *= 2;
            assertThat(shrinks(20, 0)).containsExactly(7);
        }
        heapBytes *= 2;
        assertThat(shrinks(50, 0)).isEmpty();
    }
}

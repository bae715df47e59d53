package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskStallDetectorTest {
    private static final int LOOK_MILLIS = 200;

    private long millis;
    private final NodeClock clock = new NodeClock() {
        @Override
        public long nanoTime() {
            return Duration.ofMillis(millis).toNanos();
        }

        @Override
        public long currentTimeMillis() {
            return millis;
        }
    };
    private final DiskStallDetector deadline = new DiskStallDetector(Duration.ofSeconds(10), clock);
    private final List<Boolean> heard = new ArrayList<>();

    @BeforeEach
    void listen() {
        deadline.addListener(heard::add);
    }

    private void pass(long seconds) {
        for (long end = millis + 1000 * seconds; millis < end; ) {
            millis += LOOK_MILLIS;
            deadline.checkForStall();
        }
    }

    @Test
    void anOperationBeyondTheDeadlineMeansThatTheDiskHangsUntilItEnds() {
        DiskStallDetector.Operation fsync = deadline.startOperation("an fsync", "a file");
        pass(9);
        assertThat(deadline.isStalled()).isFalse();
        pass(2);
        assertThat(deadline.isStalled()).isTrue();
        pass(600);
        assertThat(heard).containsExactly(true);
        fsync.end();
        pass(3);
        assertThat(deadline.isStalled()).isFalse();
        assertThat(heard).containsExactly(true, false);
    }

    @Test
    void manyShortOperationsAreNoHang() {
        for (int i = 0; i < 100; i++) {
            DiskStallDetector.Operation write = deadline.startOperation("a write", "a file");
            pass(1);
            write.end();
        }
        assertThat(heard).isEmpty();
    }

    @Test
    void aDiskThatTakesLongForEachOperationDoesNotFlap() {
        for (int i = 0; i < 20; i++) {
            DiskStallDetector.Operation write = deadline.startOperation("a write", "a file");
            pass(11);
            write.end();
        }
        assertThat(heard).containsExactly(true);
    }

    @Test
    void theDiskIsNotBlamedForTheTimeInWhichTheProcessWasFrozen() {
        DiskStallDetector.Operation write = deadline.startOperation("a write", "a file");
        pass(1);
        millis += Duration.ofMinutes(5).toMillis();
        pass(1);
        write.end();
        assertThat(heard).isEmpty();
    }
}

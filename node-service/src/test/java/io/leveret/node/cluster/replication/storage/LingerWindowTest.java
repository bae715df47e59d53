package io.leveret.node.cluster.replication.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LingerWindowTest {
    private final LingerWindow window = new LingerWindow();
    private long windowNanos = window.start();

    private long runWindowAt(long perSecond) {
        for (long i = perSecond * windowNanos / 1_000_000_000; i > 0; i--) {
            window.recordPublish();
        }
        windowNanos = window.start();
        return windowNanos;
    }

    @Test
    void urgentFlushesLengthenAndEndAWindowWithoutPublishes() {
        assertThat(window.recordUrgentFlush()).isTrue();
        assertThat(runWindowAt(0)).isEqualTo(LingerWindow.LONG_NANOS);
        assertThat(runWindowAt(0)).isEqualTo(LingerWindow.SHORT_NANOS);
    }

    @Test
    void urgentFlushesDoNotAffectAStream() {
        runWindowAt(1_000);
        assertThat(window.recordUrgentFlush()).isFalse();
        assertThat(runWindowAt(1_000)).isEqualTo(LingerWindow.SHORT_NANOS);
    }

    @Test
    void theWindowIsLongOnlyWhileTrafficIsHeavy() {
        assertThat(runWindowAt(2_000)).isEqualTo(LingerWindow.SHORT_NANOS);
        assertThat(runWindowAt(5_000)).isEqualTo(LingerWindow.LONG_NANOS);
        assertThat(runWindowAt(5_000)).isEqualTo(LingerWindow.LONG_NANOS);
        assertThat(runWindowAt(2_000)).isEqualTo(LingerWindow.SHORT_NANOS);
    }
}

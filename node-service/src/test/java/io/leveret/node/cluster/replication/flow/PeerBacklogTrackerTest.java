package io.leveret.node.cluster.replication.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeerBacklogTrackerTest {
    private long millis;
    private final PeerBacklogTracker bytes = new PeerBacklogTracker(() -> TimeUnit.MILLISECONDS.toNanos(millis));

    @Test
    void aLargeMessageKeepsItsNodeBusyOnce() {
        bytes.onSent(3, 10_000_000, 10_000_000);
        millis = 350;
        assertThat(bytes.isBusy(3)).isTrue();
        assertThat(bytes.isBusy(2)).isFalse();
        millis = 400;
        bytes.onSent(3, 1_000, 10_001_000);
        assertThat(bytes.isBusy(3)).isFalse();
    }
}

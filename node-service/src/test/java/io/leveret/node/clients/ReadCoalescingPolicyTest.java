package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadCoalescingPolicyTest {
    private static final long SECOND = 1_000_000_000;

    private final ReadCoalescingPolicy coalescing = new ReadCoalescingPolicy(0);
    private long now;
    private long publishes;
    private long pauses;
    private boolean isOnlyStreaming;

    /** Runs a client for ten seconds. @param inPause what it publishes during a pause @return the number of reads */
    private int run(long perSecond, long inPause, int readBytes) {
        int reads = 0;
        for (long end = now + 10 * SECOND; now < end; reads++) {
            boolean isPaused = coalescing.recordRead(now, publishes, readBytes, isOnlyStreaming);
            pauses += isPaused ? 1 : 0;
            now += isPaused ? ReadCoalescingPolicy.PAUSE_NANOS : SECOND / perSecond;
            publishes += isPaused ? inPause : 1;
        }
        return reads;
    }

    @Test
    void aFastPublisherIsReadInBatches() {
        assertThat(run(50_000, 50, 1_000)).isLessThan(12_000);
    }

    @Test
    void aSlowPublisherNeverWaits() {
        run(5_000, 5, 1_000);
        assertThat(pauses).isZero();
    }

    @Test
    void aClientThatOnlyStreamsIsReadInBatchesAtALowerRate() {
        isOnlyStreaming = true;
        assertThat(run(4_000, 4, 1_000)).isLessThan(12_000);
        isOnlyStreaming = false;
        pauses = 0;
        run(4_000, 4, 1_000);
        assertThat(pauses).isLessThan(50);
    }

    @Test
    void aPublisherThatWaitsForItsOwnMessagesKeepsItsRate() {
        run(50_000, 10, 1_000);
        assertThat(publishes).isGreaterThan(480_000);
    }

    @Test
    void pausesEndWhenThePublisherSlowsDown() {
        run(50_000, 50, 1_000);
        pauses = 0;
        run(1_000, 1, 1_000);
        assertThat(pauses).isLessThan(50);
    }

    @Test
    void largeReadsFollowEachOtherAtOnce() {
        run(50_000, 50, 64_000);
        assertThat(pauses).isZero();
    }
}

package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptivePrefetchTest {
    @Test
    void smallMessagesGetTheWholePrefetchAndLargeOnesLess() {
        AdaptivePrefetch prefetch = new AdaptivePrefetch(1_000);
        prefetch.recordSize(100);
        assertThat(prefetch.computePrefetch(AdaptivePrefetch.INITIAL_PREFETCH, 32 << 20))
                .isEqualTo(1_000);
        prefetch.recordSize(16 << 20);
        assertThat(prefetch.computePrefetch(1_000, 32 << 20)).isEqualTo(2);
        prefetch.recordSize(15 << 20);
        assertThat(prefetch.computePrefetch(2, 48 << 20))
                .as("a small change is not worth a new consumer")
                .isEqualTo(2);
    }
}

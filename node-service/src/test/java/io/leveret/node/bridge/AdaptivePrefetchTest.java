package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptivePrefetchTest {
    @Test
    void smallMessagesGetTheWholePrefetchAndLargeOnesLess() {
        AdaptivePrefetch prefetch = new AdaptivePrefetch(1_000);
        prefetch.seen(100);
        assertThat(prefetch.fitting(AdaptivePrefetch.FIRST, 32 << 20)).isEqualTo(1_000);
        prefetch.seen(16 << 20);
        assertThat(prefetch.fitting(1_000, 32 << 20)).isEqualTo(2);
        prefetch.seen(15 << 20);
        assertThat(prefetch.fitting(2, 48 << 20))
                .as("a small change is not worth a new consumer")
                .isEqualTo(2);
    }
}

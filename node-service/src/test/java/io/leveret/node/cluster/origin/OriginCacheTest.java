package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OriginCacheTest {
    private final OriginCache cache = new OriginCache();

    private final class Pair extends OriginCache.Entry {
        boolean isCached;

        /** @return whether it was cached already */
        boolean publish() {
            boolean isHit = isCached;
            isCached = isHit || cache.put(this, 1);
            return isHit;
        }

        @Override
        void onEvicted() {
            isCached = false;
        }
    }

    @Test
    void aCycleThatDoesNotFitKeepsHitting() {
        cache.setMaxBytes(() -> 500);
        List<Pair> pairs = Stream.generate(Pair::new).limit(1000).toList();
        pairs.forEach(Pair::publish);

        for (int round = 0; round < 50; round++) {
            assertThat(pairs.stream().filter(Pair::publish).count()).isBetween(400L, 500L);
        }
    }

    @Test
    void aBusyPairReplacesAnIdleOne() {
        cache.setMaxBytes(() -> 1);
        Pair idle = new Pair();
        Pair busy = new Pair();
        idle.publish();

        for (int i = 0; i < OriginCache.ADMISSION_INTERVAL; i++) {
            busy.publish();
        }

        assertThat(List.of(idle.isCached, busy.isCached)).containsExactly(false, true);
    }
}

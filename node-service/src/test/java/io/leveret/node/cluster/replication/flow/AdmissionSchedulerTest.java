package io.leveret.node.cluster.replication.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.replication.flow.AdmissionScheduler.Request;
import io.leveret.node.cluster.replication.flow.AdmissionScheduler.Window;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdmissionSchedulerTest {
    private final AdmissionScheduler scheduler = new AdmissionScheduler(1000);
    private final Window self = scheduler.window(1);
    private final Window healthy = scheduler.window(2);
    private final Window frozen = scheduler.window(3);
    private final List<Window> windows = List.of(self, healthy);
    private final ArrayDeque<Request> granted = new ArrayDeque<>();

    private Request submit(List<Window> needed, long bytes) {
        return scheduler.submit(needed, bytes, granted::add);
    }

    @Test
    void oneQueueTakesHalfOfAWindow() {
        long held = 0;
        while (scheduler.tryAcquire(windows, 10, held)) {
            held += 10;
        }

        assertThat(held).isEqualTo(500);
        assertThat(scheduler.tryAcquire(windows, 10, 0)).isTrue();
    }

    @Test
    void aSmallPublishOvertakesAFanoutOfLargeOnes() {
        for (int i = 0; i < 100; i++) {
            submit(windows, 500);
        }
        for (int i = 0; i < 50; i++) {
            scheduler.finish(granted.remove());
        }
        assertThat(granted).hasSize(2);

        Request small = submit(windows, 10);
        scheduler.finish(granted.remove());

        assertThat(granted).hasSize(2).endsWith(small);
    }

    @Test
    void smallPublishesDoNotStarveALargeOne() {
        for (int i = 0; i < 20; i++) {
            submit(windows, 100);
        }
        Request large = submit(windows, scheduler.cost(1_000_000));

        for (int i = 0; i < 1000 && !granted.contains(large); i++) {
            scheduler.finish(granted.remove());
            submit(windows, 100);
        }

        assertThat(granted).contains(large);
    }

    @Test
    void aFullWindowDelaysOnlyTheQueuesThatNeedItsNode() {
        scheduler.acquire(List.of(frozen), 1000);
        Request blocked = submit(List.of(self, frozen), 10);

        assertThat(scheduler.tryAcquire(windows, 100, 0)).isTrue();
        Request other = submit(windows, 500);
        assertThat(granted).containsExactly(other);

        scheduler.release(frozen, 1000);
        assertThat(granted).containsExactly(other, blocked);
    }

    @Test
    void aCancelledRequestUnblocksTheOthers() {
        Request first = submit(windows, 700);
        Request second = submit(windows, 700);
        assertThat(scheduler.tryAcquire(windows, 10, 0)).isFalse();

        assertThat(scheduler.cancel(first)).isFalse();
        assertThat(scheduler.cancel(second)).isTrue();

        assertThat(scheduler.tryAcquire(windows, 10, 0)).isTrue();
    }
}

package io.leveret.node.mqtt;

import static io.leveret.node.mqtt.SubscribePacer.TURNS_PER_ROUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscribePacerTest {
    private final SubscribePacer pacer = new SubscribePacer();
    private final ManualExecutor loop = new ManualExecutor();
    private final List<Integer> started = new ArrayList<>();

    private void request(ManualExecutor executor, int count) {
        executor.inside(() -> IntStream.range(0, count)
                .forEach(i -> pacer.requestTurn(executor).thenRun(() -> started.add(i))));
    }

    @Test
    void spreadsABurstOverRoundsInOrder() {
        request(loop, 2 * TURNS_PER_ROUND + 1);
        loop.runAll();
        assertThat(started).hasSize(TURNS_PER_ROUND);
        loop.advanceMillis(1);
        assertThat(started).hasSize(2 * TURNS_PER_ROUND);
        loop.advanceMillis(1);
        assertThat(started).hasSize(2 * TURNS_PER_ROUND + 1).isSorted();
    }

    @Test
    void doesNotDelayRequestsAfterABurst() {
        request(loop, TURNS_PER_ROUND);
        loop.advanceMillis(1);
        request(loop, TURNS_PER_ROUND);
        assertThat(started).hasSize(2 * TURNS_PER_ROUND);
    }

    @Test
    void doesNotDelayOtherLoops() {
        request(loop, 2 * TURNS_PER_ROUND);
        request(new ManualExecutor(), 1);
        assertThat(started).hasSize(TURNS_PER_ROUND + 1);
    }
}

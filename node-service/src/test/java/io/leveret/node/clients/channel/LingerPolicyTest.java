package io.leveret.node.clients.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Runs model clients against a model queue, in simulated time. */
class LingerPolicyTest {
    private static final long MILLI = 1_000_000;
    private static final long LINGER = 4 * MILLI;
    private static final long DURATION = 60_000 * MILLI;
    private static final int FSYNCS_PER_SLOW_ONE = 100;

    private final LingerPolicy policy = new LingerPolicy(0);
    private final Random random = new Random(1);
    /** The confirm times of the publishes whose fsync has started. */
    private final ArrayDeque<Long> confirms = new ArrayDeque<>();

    private long now;
    private int lingering;
    private long lingerEnd;
    private int publishes;
    private int fsyncs;
    private int delayedFsyncs;

    private void publish() {
        if (lingering > 0 && lingerEnd <= now) {
            endLinger();
        }
        confirms.removeIf(time -> time <= now);
        publishes++;
        boolean mayLinger = policy.recordPublish(now, lingering + confirms.size());
        if (lingering++ == 0) {
            lingerEnd = now + LINGER;
        }
        if (!mayLinger) {
            fsync(now);
        }
    }

    private void endLinger() {
        delayedFsyncs++;
        fsync(lingerEnd);
    }

    private void fsync(long start) {
        long end = start + (++fsyncs % FSYNCS_PER_SLOW_ONE == 0 ? 8 * MILLI : MILLI);
        for (; lingering > 0; lingering--) {
            confirms.add(Math.max(end, confirms.isEmpty() ? 0 : confirms.getLast()));
        }
    }

    private void stream(LongSupplier gap) {
        for (long end = now + DURATION; now < end; now += gap.getAsLong()) {
            publish();
        }
    }

    private void publishAndWait(IntSupplier batchSize) {
        for (long end = now + DURATION; now < end; now = confirms.getLast()) {
            for (int i = batchSize.getAsInt(); i > 0; i--) {
                publish();
            }
            if (lingering > 0) {
                endLinger();
            }
        }
    }

    @Test
    void aSteadyStreamSharesFsyncs() {
        stream(() -> MILLI);
        assertThat(fsyncs).isLessThan(publishes / 3);
    }

    @Test
    void randomArrivalsShareFsyncs() {
        stream(() -> (long) (-Math.log(1 - random.nextDouble()) * MILLI));
        assertThat(fsyncs).isLessThan(publishes / 3);
    }

    @Test
    void aSlowStreamNeverLingers() {
        stream(() -> 5 * MILLI);
        assertThat(delayedFsyncs).isZero();
        assertThat(fsyncs).isEqualTo(publishes);
    }

    @Test
    void sporadicPublishesLingerOnlyWithTelemetryBatching() {
        assertThat(policy.recordPublish(100 * MILLI, 0)).isFalse();
        policy.enableTelemetryBatching();
        assertThat(policy.recordPublish(200 * MILLI, 0)).isTrue();
    }

    @Test
    void telemetryBatchingDelaysOnlyTheFirstPublishOfAWaitingClient() {
        policy.enableTelemetryBatching();
        now = 100 * MILLI;
        publishAndWait(() -> 1);
        assertThat(delayedFsyncs).isOne();
    }

    @Test
    void aClientThatWaitsForEachConfirmIsNeverDelayed() {
        publishAndWait(() -> 1);
        assertThat(delayedFsyncs).isZero();
    }

    @Test
    void aClientThatWaitsAfterEachBatchIsNeverDelayed() {
        publishAndWait(() -> 10);
        assertThat(delayedFsyncs).isZero();
    }

    @Test
    void aClientThatWaitsAfterBatchesOfAnySizeLosesLittleTime() {
        publishAndWait(() -> 1 + random.nextInt(20));
        assertThat(delayedFsyncs * LINGER).isLessThan(DURATION / 50);
    }

    /** Each publish goes to another queue, so the one that fills the window does not flush the others. */
    @Test
    void aClientWithAFixedWindowOverManyQueuesKeepsItsRate() {
        int window = 10;
        PriorityQueue<Long> confirmTimes = new PriorityQueue<>();
        for (; now < DURATION; publishes++) {
            boolean mayLinger = policy.recordPublish(now, confirmTimes.size());
            confirmTimes.add(now + MILLI + (mayLinger ? LINGER : 0));
            if (confirmTimes.size() == window) {
                now = confirmTimes.remove();
            }
        }
        assertThat((long) publishes).isGreaterThan(window * DURATION / MILLI * 98 / 100);
    }

    @Test
    void lingeringEndsWhenAStreamingClientStartsToWait() {
        stream(() -> MILLI);
        delayedFsyncs = 0;
        publishAndWait(() -> 1);
        assertThat(delayedFsyncs * LINGER).isLessThanOrEqualTo(2 * LingerPolicy.PERIOD_NANOS);
    }
}

package io.leveret.node.cluster.peer;

import static io.leveret.node.cluster.peer.ChunkedTransfer.CHUNK_BYTES;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackfillPacerTest {
    private static final int CHUNKS = 5_000;

    private final ManualExecutor clock = new ManualExecutor();
    private final BackfillPacer pacer = new BackfillPacer(clock);
    private long offset;
    private long maxQueueNanos;

    /** Sends backfill through a bottleneck with an unlimited buffer, in virtual time. Returns its utilisation. */
    private double transfer(int megabits, long roundTripMillis) {
        long chunkNanos = CHUNK_BYTES * 8_000L / megabits;
        long roundTripNanos = MILLISECONDS.toNanos(roundTripMillis);
        long start = clock.nanoTime();
        long busyUntil = start;
        ArrayDeque<Long> ackTimes = new ArrayDeque<>();
        pacer.onRoundTripMeasured(roundTripNanos);
        for (int sent = 0; sent < CHUNKS || !ackTimes.isEmpty(); ) {
            if (sent < CHUNKS && !pacer.isFull()) {
                sent++;
                offset += CHUNK_BYTES;
                pacer.onWritten(offset, CHUNK_BYTES);
                busyUntil = Math.max(busyUntil, clock.nanoTime()) + chunkNanos;
                ackTimes.add(busyUntil + roundTripNanos);
                long queueNanos = busyUntil - clock.nanoTime();
                maxQueueNanos = Math.max(maxQueueNanos, queueNanos);
                pacer.onRoundTripMeasured(roundTripNanos + queueNanos);
            } else {
                clock.advanceNanos(ackTimes.remove() - clock.nanoTime());
                pacer.onAcknowledged(offset - (long) ackTimes.size() * CHUNK_BYTES);
            }
        }
        return (double) CHUNKS * chunkNanos / (clock.nanoTime() - start);
    }

    @ParameterizedTest
    @CsvSource({"100, 1", "100, 10", "100, 30", "100, 150", "1000, 1", "1000, 30", "10000, 1"})
    void fillsTheLinkButNotItsBuffer(int megabits, int roundTripMillis) {
        assertThat(transfer(megabits, roundTripMillis)).isGreaterThan(0.85);
        assertThat(maxQueueNanos).isLessThan(MILLISECONDS.toNanos(roundTripMillis + 20));
    }

    @Test
    void adoptsLongerRouteAfterAPause() {
        transfer(100, 1);
        clock.advanceMillis(30_000);
        assertThat(transfer(100, 50)).isGreaterThan(0.85);
    }
}

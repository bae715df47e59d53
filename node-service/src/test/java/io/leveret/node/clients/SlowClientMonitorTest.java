package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SlowClientMonitorTest {
    private final ManualExecutor loop = new ManualExecutor();
    private final ReadingGate reading = new ReadingGate(
            new EmbeddedChannel(),
            new PublishWindow(new MessagePool(HeapBudget.MESSAGES::bytes), () -> false, new ManualExecutor()));
    private final AtomicInteger givenUp = new AtomicInteger();
    private long sent;
    private long taken;

    private final SlowClientMonitor watch = new SlowClientMonitor(
            new SlowClientMonitor.OutputCounters() {
                @Override
                public long acceptedBytes() {
                    return taken;
                }

                @Override
                public long pendingBytes() {
                    return sent - taken;
                }
            },
            loop,
            reading,
            givenUp::incrementAndGet);

    private void step(long more, long read) {
        sent += more;
        taken += read;
        watch.onFlushed();
    }

    @Test
    void aClientThatDoesNotReadIsPausedAndLaterDisconnected() {
        step(SlowClientMonitor.MAX_UNREAD_BYTES, 0);
        assertThat(reading.isReading()).isTrue();
        step(1, 0);
        assertThat(reading.isReading()).isFalse();
        loop.advanceMillis(TimeUnit.SECONDS.toMillis(SlowClientMonitor.MAX_STALL_SECONDS) - 1);
        assertThat(givenUp).hasValue(0);
        loop.advanceMillis(2);
        assertThat(givenUp).hasValue(1);
    }

    @Test
    void aClientThatLeavesAFewBytesUnreadIsDisconnectedToo() {
        step(1000, 999);
        loop.advanceMillis(TimeUnit.SECONDS.toMillis(SlowClientMonitor.MAX_STALL_SECONDS));
        assertThat(givenUp).hasValue(1);
    }

    @Test
    void aClientThatHasReadEverythingMayBeIdle() {
        step(1000, 0);
        taken = sent;
        loop.advanceMillis(TimeUnit.SECONDS.toMillis(10L * SlowClientMonitor.MAX_STALL_SECONDS));
        assertThat(givenUp).hasValue(0);
    }

    @Test
    void aSlowClientIsPausedAndResumed() {
        step(SlowClientMonitor.MAX_UNREAD_BYTES + 1000, 0);
        for (int minute = 0; minute < 10; minute++) {
            step(0, 1);
            loop.advanceMillis(TimeUnit.SECONDS.toMillis(SlowClientMonitor.MAX_STALL_SECONDS));
        }
        assertThat(reading.isReading()).isFalse();
        step(0, SlowClientMonitor.MAX_UNREAD_BYTES / 2 + 1000);
        assertThat(reading.isReading()).isTrue();
        taken = sent;
        loop.advanceMillis(TimeUnit.SECONDS.toMillis(10L * SlowClientMonitor.MAX_STALL_SECONDS));
        assertThat(givenUp).hasValue(0);
    }
}

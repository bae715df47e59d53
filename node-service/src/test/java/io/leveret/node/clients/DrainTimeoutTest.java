package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DrainTimeoutTest {
    private final ManualExecutor loop = new ManualExecutor();
    private final PublishWindow window = new PublishWindow(new MessagePool(() -> 64 << 20), () -> false, loop);
    private final ReadingGate reading = new ReadingGate(new EmbeddedChannel(), window);
    private final List<String> events = new ArrayList<>();
    private DrainTimeout timeout;

    @BeforeEach
    void start() {
        timeout = new DrainTimeout(reading, () -> events.add("timed out"), TimeUnit.SECONDS.toNanos(5));
    }

    @Test
    void expiresOnlyAfterTheLastPublish() {
        for (int i = 0; i < 10; i++) {
            reading.onPublished(false);
            loop.advanceMillis(4_000);
        }
        assertThat(events).isEmpty();

        loop.advanceMillis(10_000);
        assertThat(events).containsExactly("timed out");
    }

    @Test
    void aRestartedTimerCanBeCancelled() {
        reading.onCopyWaitStarted();
        loop.advanceMillis(60_000);
        reading.onCopyWaitEnded();

        timeout.cancel();

        loop.advanceMillis(60_000);
        assertThat(events).isEmpty();
    }

    @Test
    void aPublishThatWaitsForTheWindowKeepsAClosingConnectionUntilItIsNotified() {
        Charge charge = window.add((int) PublishWindow.MAX_BYTES);
        reading.onPublished(false);
        Runnable listener = () -> events.add("opened");
        reading.addWindowListener(listener);
        reading.onClosing();
        loop.advanceMillis(60_000);
        assertThat(reading.hasPausedInput(false)).isTrue();

        window.remove(charge);
        reading.onWindowReleased();
        reading.removeWindowListener(listener);

        assertThat(events).containsExactly("opened");
        assertThat(reading.hasPausedInput(false)).isFalse();
    }
}

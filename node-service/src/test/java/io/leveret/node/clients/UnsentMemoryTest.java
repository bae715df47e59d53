package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnsentMemoryTest {
    /** Exceeds the whole lane. */
    private static final int LARGE = 8 << 20;

    private final DeliveryMemory memory = new DeliveryMemory(new MessagePool(() -> LARGE));
    private final ManualExecutor executor = new ManualExecutor();
    private final List<String> granted = new ArrayList<>();
    private final UnsentMemory first = connect("first");
    private final UnsentMemory second = connect("second");
    private final UnsentMemory third = connect("third");

    private UnsentMemory connect(String name) {
        return new UnsentMemory(memory, executor, () -> granted.add(name));
    }

    private void contend() {
        assertThat(first.tryReserve(LARGE)).isTrue();
        assertThat(first.tryReserve(LARGE)).isTrue();
        assertThat(second.tryReserve(LARGE)).isFalse();
        assertThat(third.tryReserve(LARGE)).isFalse();
    }

    @Test
    void connectionsTakeTurnsAsTheirMessagesAreSent() {
        contend();
        first.trim(LARGE);
        executor.runAll();
        assertThat(granted).isEmpty();

        first.trim(0);
        executor.runAll();
        second.trim(0); // its message is still in the queue
        executor.runAll();
        assertThat(granted).containsExactly("second");

        assertThat(second.tryReserve(LARGE)).isTrue();
        second.trim(LARGE);
        executor.advanceMillis(60_000);
        assertThat(third.isWaiting()).isTrue();

        second.trim(0);
        executor.runAll();
        assertThat(granted).containsExactly("second", "third");
    }

    @Test
    void grantEndsIfItsMessageDoesNotReturn() {
        contend();
        first.close();
        executor.runAll();
        executor.advanceMillis(6_000);
        assertThat(granted).containsExactly("second", "third");
    }

    @Test
    void closeReleasesGrantThatIsOnItsWay() {
        contend();
        first.close();
        second.close();
        executor.runAll();
        assertThat(granted).containsExactly("third");
    }

    @Test
    void otherDeliveriesDoNotWait() {
        contend();
        assertThat(memory.reserve(LARGE, () -> {}).hadToWait()).isFalse();
    }
}

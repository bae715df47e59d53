package io.leveret.node.clients.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.vhost.PublishMemory;
import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.clients.PublishWindow;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PublishWindowTest {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_HELD = 2 * MAX_BYTES;

    private final AtomicBoolean isCongested = new AtomicBoolean();
    private final MessagePool pool = new MessagePool(() -> 4 * MAX_BYTES);

    private PublishWindow window() {
        return new PublishWindow(pool, isCongested::get, new ManualExecutor());
    }

    @Test
    void allPublishersTogetherAreBoundedAndEachMayPublishOneMessage() {
        List<PublishWindow> windows = new ArrayList<>();
        List<Charge> charges = new ArrayList<>();
        int published = 0;
        for (int i = 0; i < 100; i++) {
            PublishWindow window = window();
            windows.add(window);
            charges.clear();
            for (int messages = 0; messages < 1000 && !window.isFull(); messages++) {
                charges.add(window.add(10_000));
                published += 10_000;
            }
            assertThat(window.messageCount()).as("connection %d", i).isPositive();
        }
        assertThat(published).isLessThan(MAX_BYTES + 100 * (10_000 + PublishMemory.STEP_BYTES));
        PublishWindow last = windows.get(99);
        for (Charge each : charges) {
            assertThat(last.isHalfEmpty())
                    .as("with %d on its way", last.messageCount())
                    .isFalse();
            last.remove(each);
            each.release();
        }
        assertThat(last.isHalfEmpty()).isTrue();
    }

    @Test
    void theSizeOfAllTransactionsOfANodeIsBounded() {
        List<PublishWindow> windows = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            PublishWindow window = window();
            windows.add(window);
            assertThat(window.reserveForTransaction(MAX_HELD / 8)).isNull();
        }
        assertThat(window().reserveForTransaction(1))
                .isEqualTo("the transactions of this node hold more than " + MAX_HELD + " bytes");
        windows.get(3).releaseForTransaction(MAX_HELD / 8);
        assertThat(window().reserveForTransaction(1)).isNull();
        assertThat(window().reserveForTransaction(MAX_HELD / 8))
                .as("a refused message does not count")
                .isNotNull();
    }

    @Test
    void aTransactionMayHoldOneMessageOfAnySize() {
        assertThat(window().reserveForTransaction(MAX_HELD + 1)).isNull();
        assertThat(window().reserveForTransaction(1)).isNotNull();
    }

    @Test
    void aCongestedDiskStopsPublishers() {
        PublishWindow window = window();
        window.add(PublishMemory.STEP_BYTES);
        assertThat(window.isFull()).isFalse();
        isCongested.set(true);
        assertThat(window.isFull()).isTrue();
        assertThat(window.isHalfEmpty()).isFalse();
        isCongested.set(false);
        assertThat(window.isFull()).isFalse();
        assertThat(window.isHalfEmpty()).isTrue();
    }

    @Test
    void publishesOfAClosedChannelCountUntilTheyAreAnswered() {
        PublishWindow window = window();
        PublisherConfirms confirms = new PublisherConfirms(window);
        for (int i = 0; i < 10; i++) {
            confirms.onRouted(confirms.open(window.add(MAX_BYTES / 4)), 1);
        }
        confirms.abandon();
        assertThat(window.messageCount()).isZero();
        assertThat(pool.isPublishLimitExceeded()).isTrue();
        for (long number = 1; number <= 10; number++) {
            confirms.onResult(number, true);
        }
        assertThat(pool.isPublishLimitExceeded()).isFalse();
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void nothingIsCountedWhenEverythingIsAnswered() {
        Random random = new Random(1);
        List<PublishWindow> windows = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            windows.add(window());
        }
        List<Charge> charges = new ArrayList<>();
        for (int step = 0; step < 100_000; step++) {
            if (charges.isEmpty() || random.nextBoolean()) {
                charges.add(windows.get(random.nextInt(windows.size())).add(random.nextInt(30_000)));
            } else if (random.nextInt(10) == 0) {
                charges.get(random.nextInt(charges.size())).moveToStalled();
            } else {
                charges.remove(random.nextInt(charges.size())).release();
            }
        }
        charges.forEach(Charge::release);
        assertThat(pool.bytes()).isZero();
    }
}

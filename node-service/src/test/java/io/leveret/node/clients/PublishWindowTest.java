package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PublishWindowTest {
    private static final int BYTES_MAX = 1 << 20;
    private static final int HELD_MAX = 2 * BYTES_MAX;

    private final AtomicBoolean isCongested = new AtomicBoolean();
    private final MessagePool pool = new MessagePool(() -> 4 * BYTES_MAX);

    private PublishWindow window() {
        return new PublishWindow(pool, isCongested::get);
    }

    @Test
    void allPublishersTogetherAreBoundedAndEachMayPublishOneMessage() {
        List<PublishWindow> windows = new ArrayList<>();
        int published = 0;
        for (int i = 0; i < 100; i++) {
            PublishWindow window = window();
            windows.add(window);
            for (int messages = 0; messages < 1000 && !window.isFull(); messages++) {
                window.add(10_000);
                published += 10_000;
            }
            assertThat(window.messages()).as("connection %d", i).isPositive();
        }
        assertThat(published).isLessThan(BYTES_MAX + 100 * (10_000 + (int) PublishWindow.STEP_BYTES));
        PublishWindow last = windows.get(99);
        for (int left = last.messages(); left > 0; left--) {
            assertThat(last.isHalfEmpty()).as("with %d on its way", left).isFalse();
            last.remove(10_000);
        }
        assertThat(last.isHalfEmpty()).isTrue();
    }

    @Test
    void theSizeOfAllTransactionsOfANodeIsBounded() {
        List<PublishWindow> windows = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            PublishWindow window = window();
            windows.add(window);
            assertThat(window.hold(HELD_MAX / 8)).isNull();
        }
        assertThat(window().hold(1)).isEqualTo("the transactions of this node hold more than " + HELD_MAX + " bytes");
        windows.get(3).release(HELD_MAX / 8);
        assertThat(window().hold(1)).isNull();
        assertThat(window().hold(HELD_MAX / 8))
                .as("a refused message does not count")
                .isNotNull();
    }

    @Test
    void aTransactionMayHoldOneMessageOfAnySize() {
        assertThat(window().hold(HELD_MAX + 1)).isNull();
        assertThat(window().hold(1)).isNotNull();
    }

    @Test
    void aCongestedDiskStopsPublishers() {
        PublishWindow window = window();
        window.add(10);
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
            confirms.routed(confirms.open(BYTES_MAX / 4), 1);
        }
        confirms.abandon();
        assertThat(window.messages()).isZero();
        assertThat(pool.arePublishesOver()).isTrue();
        for (long number = 1; number <= 10; number++) {
            confirms.answered(number, true);
        }
        assertThat(pool.arePublishesOver()).isFalse();
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void nothingIsCountedWhenEverythingIsAnswered() {
        Random random = new Random(1);
        List<PublishWindow> windows = new ArrayList<>();
        long[] own = new long[20];
        for (int i = 0; i < own.length; i++) {
            windows.add(window());
        }
        for (int step = 0; step < 100_000; step++) {
            int one = random.nextInt(own.length);
            int bytes = random.nextInt(30_000);
            if (random.nextBoolean()) {
                own[one] += bytes;
                windows.get(one).add(bytes);
            } else if (own[one] >= bytes) {
                own[one] -= bytes;
                windows.get(one).removeAbandoned(bytes);
            }
        }
        for (int i = 0; i < own.length; i++) {
            windows.get(i).removeAbandoned((int) own[i]);
        }
        assertThat(pool.bytes()).isZero();
    }
}

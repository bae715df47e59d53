package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnsettledDeliveriesTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void isASortedMapOfUnsettledDeliveries(long seed) {
        Random random = new Random(seed);
        UnsettledDeliveries deliveries = new UnsettledDeliveries();
        TreeMap<Long, Long> model = new TreeMap<>();
        long number = 0;
        for (int step = 0; step < 20_000; step++) {
            if (random.nextInt(100) < (step / 1000 % 2 == 0 ? 60 : 30)) {
                number += 1 + random.nextInt(2);
                deliveries.add(number, 7, 1000 + number);
                model.put(number, 1000 + number);
            } else {
                long from = model.isEmpty() || random.nextInt(3) > 0 ? number - random.nextInt(60) : model.firstKey();
                long to = from + random.nextInt(5);
                List<Long> settled = new ArrayList<>();
                for (int at = deliveries.slotOf(from); at < deliveries.end() && deliveries.number(at) <= to; at++) {
                    if (deliveries.isUnsettled(at)) {
                        settled.add(deliveries.index(at));
                        deliveries.settle(at);
                    }
                }
                deliveries.trim();
                assertThat(settled)
                        .as("seed " + seed)
                        .isEqualTo(new ArrayList<>(
                                model.subMap(from, true, to, true).values()));
                model.subMap(from, true, to, true).clear();
            }
            assertThat(deliveries.count()).as("seed " + seed).isEqualTo(model.size());
        }
    }

    @Test
    void oneUnsettledDeliveryDoesNotKeepTheMemoryOfLaterOnes() {
        UnsettledDeliveries deliveries = new UnsettledDeliveries();
        deliveries.add(1, 1, 1);
        for (long number = 2; number < 100_000; number++) {
            deliveries.add(number, 1, number);
            deliveries.settle(deliveries.slotOf(number));
            deliveries.trim();
        }
        assertThat(deliveries.count()).isEqualTo(1);
        assertThat(deliveries.capacity()).isLessThanOrEqualTo(16);
        assertThat(deliveries.index(deliveries.slotOf(1))).isEqualTo(1);
    }

    @Test
    void aBacklogThatExceedsAChannelsLimitIsPacked() {
        int count = 5_000_000;
        LiveHeap heap = new LiveHeap();
        UnsettledDeliveries deliveries = new UnsettledDeliveries();
        for (long number = 1; number <= count; number++) {
            deliveries.add(number, 7, 3 * number);
        }
        assertThat(heap.bytesPer(count)).isLessThan(10);

        deliveries.settle(10, count - 10);
        deliveries.add(count + 1, 8, 1);
        deliveries.removeAfter(count - 8);
        deliveries.settle(1, 7);
        assertThat(deliveries.count()).isEqualTo(4);
        deliveries.removeAfter(8);
        deliveries.add(9, 8, 2);
        deliveries.add(12, 8, 4);
        assertThat(deliveries.number(deliveries.slotOf(10))).isEqualTo(12);
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        assertThat(deliveries.collectIds(1, Long.MAX_VALUE, ids)).isEqualTo(deliveries.count());
        assertThat(ids.build()).hasToString("[7/24 8/2 8/4]");
    }

    /** Packed entries have negative slots, and settling them out of order is a hundred times slower. */
    @Test
    void theDeliveriesOfAChannelWithoutPrefetchAreNeverPacked() {
        int maxUnacked = 1 << 20;
        UnsettledDeliveries deliveries = new UnsettledDeliveries();
        for (long number = 1; number <= 5L * maxUnacked; number++) {
            if (number > maxUnacked) {
                deliveries.settle(number - 1, number - 1);
            }
            deliveries.add(number, 7, number);
        }
        assertThat(deliveries.count()).isEqualTo(maxUnacked);
        assertThat(deliveries.slotOf(1)).isZero();
    }
}

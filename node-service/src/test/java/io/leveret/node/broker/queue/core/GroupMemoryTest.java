package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.runtime.HeapBudget;
import org.junit.jupiter.api.Test;

class GroupMemoryTest {
    private static final long MAX_BYTES = 64 << 20;
    private static final long SMALL_INDEX_BYTES = 8 << 10;
    private static final long LARGE_INDEX_BYTES = 2 << 20;

    @Test
    void keepsTheLastEighthForSmallIndexes() {
        GroupMemory memory = new GroupMemory(MAX_BYTES, () -> false);
        memory.add(MAX_BYTES / 8 * 7 - 1);
        assertThat(memory.hasCapacityFor(LARGE_INDEX_BYTES)).isTrue();

        memory.add(1);
        assertThat(memory.hasCapacityFor(LARGE_INDEX_BYTES)).isFalse();
        assertThat(memory.hasCapacityFor(SMALL_INDEX_BYTES)).isTrue();

        memory.add(MAX_BYTES / 8);
        assertThat(memory.hasCapacityFor(SMALL_INDEX_BYTES)).isFalse();
        assertThat(memory.hasCapacityFor(0)).as("an empty index").isTrue();
    }

    @Test
    void stopsGrowingBeforeNewConsumersAreRefused() {
        IndexMemory indexes = new IndexMemory();
        indexes.shareHeapWith(() -> HeapBudget.OBJECTS.bytes() / 10 * 8);
        assertThat(indexes.groupMemory().hasCapacityFor(SMALL_INDEX_BYTES)).isTrue();

        indexes.shareHeapWith(() -> HeapBudget.OBJECTS.bytes() / 10 * 9);
        assertThat(indexes.groupMemory().hasCapacityFor(SMALL_INDEX_BYTES)).isFalse();
    }
}

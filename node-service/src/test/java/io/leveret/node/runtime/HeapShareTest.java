package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which shares fit into the heap together. All at once do not: there the memory alarm stops publishers. */
class HeapShareTest {
    /** The live heap of an empty node, rounded up. */
    private static final long EMPTY_NODE_BYTES = 24 << 20;

    /** They are parts of {@link HeapShare#OBJECTS}. */
    private static final Set<HeapShare> OF_OBJECTS = EnumSet.of(HeapShare.DEFINITIONS, HeapShare.CLIENTS);

    /** They can stay full for ever, also during an alarm. */
    private static final Set<HeapShare> LASTING =
            EnumSet.of(HeapShare.OBJECTS, HeapShare.QUEUED_BODIES, HeapShare.BRIDGES);

    /** Only a restore or a stalled peer fills them. */
    private static final Set<HeapShare> RARE = EnumSet.of(HeapShare.RESTORED_BODY, HeapShare.STALLED_LINK);

    private static long used(Set<HeapShare> full, long heap) {
        return EMPTY_NODE_BYTES + full.stream().mapToLong(each -> each.of(heap)).sum();
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 1024, 2304, 65_536})
    void allThatLastsFitsTogether(long mebibytes) {
        long heap = mebibytes << 20;
        assertThat(used(LASTING, heap)).isLessThan(heap);
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 1024, 2304, 65_536})
    void objectsAloneRaiseNoMemoryAlarm(long mebibytes) {
        long heap = mebibytes << 20;
        assertThat(used(Set.of(HeapShare.OBJECTS), heap)).isLessThan(heap * 4 / 5);
    }

    /** A new share counts here unless it is put into one of the sets above. */
    @ParameterizedTest
    @ValueSource(longs = {256, 1024, 2304, 65_536})
    void allTrafficFitsTogether(long mebibytes) {
        long heap = mebibytes << 20;
        Set<HeapShare> traffic = EnumSet.complementOf(EnumSet.of(HeapShare.OBJECTS));
        traffic.removeAll(OF_OBJECTS);
        traffic.removeAll(RARE);
        assertThat(used(traffic, heap)).isLessThan(heap);
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 1024, 2304, 65_536})
    void eachShareFitsBesideTheObjects(long mebibytes) {
        long heap = mebibytes << 20;
        for (HeapShare each : HeapShare.values()) {
            if (!OF_OBJECTS.contains(each)) {
                assertThat(used(EnumSet.of(HeapShare.OBJECTS, each), heap))
                        .as("%s", each)
                        .isLessThan(heap);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 32, 64, 128})
    void definitionsAndClientsStayWithinTheirCommonShare(long otherMebibytes) {
        long heap = 256 << 20;
        long other = otherMebibytes << 20;
        for (HeapShare each : OF_OBJECTS) {
            assertThat(each.beside(other, heap)).isEqualTo(Math.min(128 << 20, (160 << 20) - other));
            assertThat(each.beside(heap, heap)).as("beside too much").isEqualTo(32 << 20);
        }
    }
}

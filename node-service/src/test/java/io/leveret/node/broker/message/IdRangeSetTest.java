package io.leveret.node.broker.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.testing.SourceHash;
import java.util.BitSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class IdRangeSetTest {
    /** Few epochs and indexes, so that runs often touch, and the largest and smallest index of an epoch. */
    private static final long[] INDEXES = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, Long.MAX_VALUE - 1, Long.MAX_VALUE};

    private final long seed = seed();
    private final Random random = new Random(seed);

    private static long seed() {
        long seed = SourceHash.value();
        System.out.println("IdRangeSetTest seed " + seed);
        return seed;
    }

    private MessageId id() {
        return new MessageId(random.nextInt(4), INDEXES[random.nextInt(INDEXES.length)]);
    }

    /** The ids between from and to that the test uses. */
    private static TreeSet<MessageId> universe(MessageId from, MessageId to) {
        TreeSet<MessageId> all = new TreeSet<>();
        for (long epoch = 0; epoch < 4; epoch++) {
            for (long index : INDEXES) {
                MessageId id = new MessageId(epoch, index);
                if (id.compareTo(from) >= 0 && id.compareTo(to) <= 0) {
                    all.add(id);
                }
            }
        }
        return all;
    }

    private void assertSame(IdRangeSet set, TreeSet<MessageId> model) {
        for (MessageId each : universe(MessageId.ZERO, new MessageId(4, 0))) {
            assertThat(set.contains(each))
                    .as("seed %d: %s in %s", seed, each, set)
                    .isEqualTo(model.contains(each));
        }
        MessageId[] before = {null};
        set.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            MessageId from = new MessageId(fromEpoch, fromIndex);
            assertThat(before[0] == null || before[0].compareTo(from) < 0)
                    .as("seed %d: runs in order", seed)
                    .isTrue();
            before[0] = new MessageId(toEpoch, toIndex);
        });
    }

    private IdRangeSet randomSet(TreeSet<MessageId> model, int parts) {
        IdRangeSet set = new IdRangeSet();
        for (int part = 0; part < parts; part++) {
            MessageId from = id();
            MessageId to = id();
            set.addRange(from, to);
            model.addAll(universe(from, to));
        }
        return set;
    }

    @Test
    void behavesLikeASetOfIds() {
        for (int round = 0; round < 2000; round++) {
            TreeSet<MessageId> a = new TreeSet<>();
            TreeSet<MessageId> b = new TreeSet<>();
            IdRangeSet setA = randomSet(a, random.nextInt(14));
            IdRangeSet setB = randomSet(b, random.nextInt(14));
            assertSame(setA, a);

            IdRangeSet both = setA.copy();
            both.addAll(setB);
            TreeSet<MessageId> union = new TreeSet<>(a);
            union.addAll(b);
            assertSame(both, union);

            TreeSet<MessageId> less = new TreeSet<>(a);
            less.removeAll(b);
            assertSame(setA.minus(setB), less);

            TreeSet<MessageId> common = new TreeSet<>(a);
            common.retainAll(b);
            assertSame(setA.intersection(setB), common);

            MessageId one = id();
            MessageId after = setA.firstAfter(one);
            MessageId higher = a.higher(one);
            if (higher != null) {
                assertThat(after).as("seed %d", seed).isNotNull();
                assertThat(after.compareTo(higher)).as("seed %d", seed).isLessThanOrEqualTo(0);
            }
            setA.remove(one);
            a.remove(one);
            assertSame(setA, a);
        }
    }

    @Test
    void setsWithManyRunsAreMergedCorrectly() {
        IdRangeSet odd = new IdRangeSet();
        IdRangeSet even = new IdRangeSet();
        for (int index = 1; index <= 2000; index++) {
            (index % 2 == 0 ? even : odd).add(1, index);
        }
        assertThat(odd.rangeCount()).isEqualTo(1000);
        IdRangeSet all = odd.copy();
        all.addAll(even);
        assertThat(all.rangeCount()).isEqualTo(1);
        all.removeAll(even);
        assertThat(all).isEqualTo(odd);
        assertThat(odd.intersection(even).isEmpty()).isTrue();
        assertThat(odd.slice(10, 5).size()).isEqualTo(5);
    }

    @Test
    void consecutiveIdsAreOneRun() {
        IdRangeSet set = new IdRangeSet();
        for (int index = 1; index <= 100_000; index++) {
            set.add(7, index);
        }
        assertThat(set.rangeCount()).isEqualTo(1);
        assertThat(set.size()).isEqualTo(100_000);
    }

    @Test
    void decodingReturnsTheEncodedSet() {
        for (int round = 0; round < 500; round++) {
            IdRangeSet set = randomSet(new TreeSet<>(), random.nextInt(12));
            RecordWriter out = new RecordWriter(8);
            out.putRanges(set);
            RecordReader in = new RecordReader(out.toByteArray());
            assertThat(in.getRanges()).as("seed %d", seed).isEqualTo(set);
            in.expectEnd();
        }
    }

    @Test
    void unsortedRunsAreRefused() {
        RecordWriter out = new RecordWriter(8);
        out.putVarint(2);
        for (int run = 0; run < 2; run++) {
            out.putVarint(0);
            out.putVarint(1);
            out.putVarint(0);
            out.putVarint(0);
        }
        assertThatThrownBy(() -> new RecordReader(out.toByteArray()).getRanges())
                .isInstanceOf(CodecException.class);
    }

    /** Builds a set of scattered ids in any order, of which the larger ones need pages. */
    private IdRangeSet scattered(BitSet model) {
        IdRangeSetBuilder builder = new IdRangeSetBuilder();
        int first = random.nextInt(100_000);
        random.ints(1 << random.nextInt(17), first, first + 200_000).forEach(index -> {
            builder.add(1, index);
            model.set(index);
        });
        return builder.build();
    }

    @Test
    void longSetsBehaveLikeShortOnes() {
        BitSet model = new BitSet();
        IdRangeSet set = new IdRangeSet();
        for (int round = 0; round < 60; round++) {
            BitSet otherModel = new BitSet();
            IdRangeSet other = scattered(otherModel);
            assertThat(set.intersection(other).size())
                    .isEqualTo(otherModel.stream().filter(model::get).count());
            assertThat(other.minus(set).size())
                    .isEqualTo(other.size() - other.intersection(set).size());
            if (random.nextInt(3) > 0) {
                set.addAll(other);
                model.or(otherModel);
            } else {
                set.removeAll(other);
                model.andNot(otherModel);
            }
            IdRangeSet expected = new IdRangeSet();
            model.stream().forEach(index -> expected.add(1, index));
            assertThat(set.equals(expected)).as("seed %d", seed).isTrue();
            assertThat(set.size()).as("seed %d", seed).isEqualTo(model.cardinality());
        }
    }
}

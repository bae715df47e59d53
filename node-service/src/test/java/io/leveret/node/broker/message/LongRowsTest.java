package io.leveret.node.broker.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongRowsTest {
    private static final int WIDTH = 3;

    private final LongRows rows = new LongRows(WIDTH);
    private final List<long[]> model = new ArrayList<>();

    /** Grows beyond one array and shrinks to nothing, twice. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void isAListOfRows(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 2; round++) {
            while (model.size() < 2 * LongRows.MAX_FLAT_ROWS) {
                change(random, 3);
            }
            assertThat(rows.isPaged()).isTrue();
            LongRows copy = rows.copy();
            List<long[]> modelCopy = List.copyOf(model);
            while (!model.isEmpty()) {
                change(random, random.nextInt(50) == 0 ? 2_000 : 30);
            }
            assertThat(rows.isPaged()).isFalse();
            assertEqual(copy, modelCopy);
        }
    }

    private void change(Random random, int maxRemoved) {
        int row = random.nextBoolean() ? random.nextInt(model.size() + 1) : random.nextInt(2) * model.size();
        int choice = random.nextInt(10);
        if (choice == 0) {
            int count = Math.min(model.size(), random.nextInt(maxRemoved));
            int from = Math.min(row, model.size() - count);
            rows.remove(from, from + count);
            model.subList(from, from + count).clear();
        } else {
            if (choice > 2 || row == model.size()) {
                rows.insert(row);
                model.add(row, new long[0]);
            }
            long[] values = {7, 1_000_000 + random.nextInt(1_000), random.nextLong() >>> (1 + random.nextInt(63))};
            model.set(row, values);
            IntStream.range(0, WIDTH).forEach(column -> rows.set(row, column, values[column]));
        }
        if (random.nextInt(500) == 0) {
            assertEqual(rows, model);
        }
    }

    private static void assertEqual(LongRows actual, List<long[]> expected) {
        assertThat(actual.size()).isEqualTo(expected.size());
        for (int column : IntStream.range(0, WIDTH).toArray()) {
            assertThat(IntStream.range(0, actual.size())
                            .filter(row -> actual.get(row, column) != expected.get(row)[column])
                            .findFirst())
                    .isEmpty();
            assertThat(actual.sum(column))
                    .isEqualTo(expected.stream().mapToLong(row -> row[column]).sum());
        }
    }
}

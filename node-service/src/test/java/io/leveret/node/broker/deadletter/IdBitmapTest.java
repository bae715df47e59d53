package io.leveret.node.broker.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdBitmapTest {
    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(ints = {20, 20_000, 10_000_000})
    void behavesLikeASortedSet(int range) {
        IdBitmap ids = new IdBitmap();
        TreeSet<MessageId> expected = new TreeSet<>();
        for (int i = 0; i < 50_000; i++) {
            MessageId id = new MessageId(1 + random.nextInt(2), 65_530 + random.nextInt(range));
            assertThat(ids.ceiling(id)).isEqualTo(expected.ceiling(id));
            assertThat(ids.contains(id)).isEqualTo(expected.contains(id));
            if (random.nextInt(4) == 0) {
                assertThat(ids.remove(id)).isEqualTo(expected.remove(id));
            } else {
                assertThat(ids.add(id)).isEqualTo(expected.add(id));
            }
        }
        for (MessageId id : expected) {
            assertThat(ids.ceiling(MessageId.ZERO)).isEqualTo(id);
            ids.remove(id);
        }
        assertThat(ids.isEmpty()).isTrue();
    }

    @Test
    void multisetCountsEachId() {
        IdMultiset ids = new IdMultiset();
        Map<MessageId, Integer> expected = new HashMap<>();
        for (int i = 0; i < 5_000; i++) {
            MessageId id = new MessageId(1, random.nextInt(10));
            int count = expected.getOrDefault(id, 0);
            assertThat(ids.count(id)).isEqualTo(count);
            if (count == 0 || random.nextBoolean()) {
                ids.add(id);
                expected.put(id, count + 1);
            } else {
                ids.remove(id);
                expected.put(id, count - 1);
            }
        }
    }
}

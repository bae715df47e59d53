package io.leveret.node.broker.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class IdQueueTest {
    @Test
    void behavesLikeADeque() {
        Random random = new Random(3);
        IdQueue queue = new IdQueue();
        ArrayDeque<MessageId> expected = new ArrayDeque<>();
        for (int round = 0; round < 400; round++) {
            long epoch = 1 + random.nextInt(3);
            long index = random.nextBoolean() ? 100_000 : 1L << 40;
            int spread = 1 + random.nextInt(4);
            for (int i = random.nextInt(round % 20 == 0 ? 5_000 : 20); i > 0; i--) {
                index += random.nextInt(spread) - (round % 3 - 1);
                queue.add(new MessageId(epoch, index));
                expected.add(new MessageId(epoch, index));
            }
            for (int i = random.nextInt(round % 30 == 29 ? 10_000 : 20); i > 0; i--) {
                assertThat(queue.poll()).isEqualTo(expected.poll());
            }
            assertThat(queue.size()).isEqualTo(expected.size());
        }
    }
}

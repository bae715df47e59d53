package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.testing.SourceHash;
import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyWindowTest {
    private record Entry(long key, MessageId id) {}

    /** Many keys share a bucket, so that removals have to repair probe sequences. */
    private static MessageKey key(long key, int windowSize) {
        return new MessageKey(key, key % 7 * 5 - 3, LiveMessage.NEVER, windowSize);
    }

    private static MessageId find(KeyWindow window, long key) {
        int slot = window.find(key, key(key, 1).low());
        return slot == KeyWindow.NOT_FOUND ? null : window.id(slot);
    }

    @Test
    void findsExactlyTheKeysOfAListOfTheNewest() {
        long seed = SourceHash.value();
        Random random = new Random(seed);
        KeyWindow window = new KeyWindow();
        ArrayDeque<Entry> model = new ArrayDeque<>();
        for (long key = 1; key <= 5_000; key++) {
            MessageId id = new MessageId(1, key);
            int size = random.nextInt(100) == 0 ? 1 + random.nextInt(100) : 100;
            window.add(key(key, size), id);
            model.add(new Entry(key, id));
            switch (random.nextInt(200)) {
                case 0, 1, 2, 3, 4 -> {
                    window.undoAdd(id);
                    model.removeLast();
                    size--;
                }
                case 5 -> size = window.size() - window.shrink();
                case 6 -> window = window.copy();
                case 7 -> window = reread(window);
                default -> {}
            }
            while (model.size() > size) {
                model.removeFirst();
            }
            if (random.nextInt(200) == 0) {
                window.retainIf(each -> each.index() % 3 != 0);
                model.removeIf(each -> each.id.index() % 3 == 0);
            }
            assertThat(window.size()).as("seed %d", seed).isEqualTo(model.size());
            long wanted = Math.max(1, key - random.nextInt(120));
            boolean isPresent = model.stream().anyMatch(each -> each.key == wanted);
            assertThat(find(window, wanted)).as("seed %d", seed).isEqualTo(isPresent ? new MessageId(1, wanted) : null);
        }
    }

    private static KeyWindow reread(KeyWindow window) {
        RecordWriter out = new RecordWriter();
        window.write(out);
        return KeyWindow.read(new RecordReader(out.toByteArray()));
    }

    @Test
    void aRepeatedKeyOutlivesItsOlderEntry() {
        KeyWindow window = new KeyWindow();
        window.add(key(1, 2), new MessageId(1, 1));
        window.add(key(1, 2), new MessageId(1, 2));
        window.add(key(2, 2), new MessageId(1, 3));

        assertThat(find(window, 1)).isEqualTo(new MessageId(1, 2));
    }

    @Test
    void overTheLimitOnlyLargeWindowsEvictKeys() {
        KeyMemory memory = new KeyMemory(100_000);
        KeyWindow small = new KeyWindow();
        KeyWindow large = new KeyWindow();
        KeyMemory.Account smallAccount = memory.newAccount();
        KeyMemory.Account largeAccount = memory.newAccount();
        for (long key = 1; key <= 10_000; key++) {
            large.add(new MessageKey(key, key, LiveMessage.NEVER, 100_000), new MessageId(1, key));
            if (key % 100 == 0) {
                small.add(key(key, 100_000), new MessageId(1, key));
            }
            smallAccount.update(small);
            largeAccount.update(large);
            assertThat(memory.isExceeded()).isFalse();
        }

        assertThat(small.size()).isEqualTo(100);
        assertThat(large.size()).isGreaterThan(500);
        assertThat(memory.earlyEvictions()).isEqualTo(10_000 - large.size());
        smallAccount.close();
        largeAccount.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void undoRestoresEarlierEntryOfSameKey() {
        KeyWindow window = new KeyWindow();
        window.add(key(7, 10), new MessageId(1, 1));
        window.add(key(7, 10), new MessageId(1, 2));

        window.undoAdd(new MessageId(1, 2));

        assertThat(find(window.copy(), 7)).isEqualTo(new MessageId(1, 1));
        assertThat(find(window, 7)).isEqualTo(new MessageId(1, 1));
    }
}

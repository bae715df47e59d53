package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadlineScannerTest {
    private final LiveMessages live = new LiveMessages();
    private final ReadySet readySet = new ReadySet(live, MessageId.ZERO, null);

    private void fill(int count, IntToLongFunction deadlines) {
        for (int index = 1; index <= count; index++) {
            live.add(new LiveMessage(new MessageId(1, index), index, 1, 0, 0, deadlines.applyAsLong(index), null));
        }
    }

    private List<MessageId> takeDue(long nowMillis, int batch) {
        List<MessageId> taken = new ArrayList<>();
        List<MessageId> due;
        do {
            due = readySet.deadlineScanner().findDue(nowMillis, batch);
            due.forEach(id -> readySet.take(id.epoch(), id.index()));
            taken.addAll(due);
        } while (due.size() == batch);
        return taken;
    }

    @ParameterizedTest
    @CsvSource({"2, 100", "20, 7", "100000, 1", "100000, 1024"})
    void findsTheDueMessagesByDeadlineAndThenById(int times, int batch) {
        Random random = new Random(times);
        fill(5_000, index -> random.nextInt(times));
        List<LiveMessage> all = new ArrayList<>();
        live.forEach(all::add);
        assertThat(takeDue(times / 3, batch))
                .isEqualTo(all.stream()
                        .filter(entry -> entry.expiresAtMillis() <= times / 3)
                        .sorted(Comparator.comparingLong(LiveMessage::expiresAtMillis))
                        .map(LiveMessage::id)
                        .toList());
    }

    /** Takes a second. Visiting every overdue message for each batch takes minutes. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aBatchDoesNotVisitTheWholeBacklog() {
        int count = 1_000_000;
        fill(count, index -> count - index);
        assertThat(takeDue(count, 1024).size()).isEqualTo(count);
    }
}

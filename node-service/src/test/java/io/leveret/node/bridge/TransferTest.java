package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.broker.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransferTest {
    private final List<SourceMessage> published = new ArrayList<>();
    /** Tags that the source still has. */
    private final TreeSet<Long> held = new TreeSet<>();

    private final Transfer.Actions actions = new Transfer.Actions() {
        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void publish(SourceMessage message) {
            published.add(message);
        }

        @Override
        public void acknowledge(long tag, boolean isMultiple) {
            assertThat(held).contains(tag);
            if (isMultiple) {
                held.headSet(tag, true).clear();
            } else {
                held.remove(tag);
            }
        }
    };

    private Transfer transfer(AckMode mode, long left) {
        return new Transfer(mode, left, actions);
    }

    private static Message message(long number) {
        return new Message("x", "key" + number, new byte[] {0, 0}, new byte[0], false);
    }

    private void take(Transfer transfer, long tag) {
        held.add(tag);
        transfer.onMessage(new SourceMessage(tag, message(tag), false));
    }

    /** A message leaves its source only when the target has it, in whatever order confirms come. */
    @Test
    void onlyConfirmedMessagesAreAcknowledged() {
        for (long seed = 0; seed < 300; seed++) {
            published.clear();
            held.clear();
            Random random = new Random(seed);
            Transfer transfer = transfer(AckMode.ON_CONFIRM, SourceSettings.UNLIMITED);
            TreeSet<Long> unconfirmed = new TreeSet<>();
            long taken = 0;
            boolean isBlocked = false;
            for (int step = 0; step < 200; step++) {
                int choice = random.nextInt(10);
                if (choice < 5) {
                    take(transfer, ++taken);
                } else if (choice < 6) {
                    isBlocked = !isBlocked;
                    transfer.setBlocked(isBlocked);
                } else if (!unconfirmed.isEmpty()) {
                    long number = new ArrayList<>(unconfirmed).get(random.nextInt(unconfirmed.size()));
                    boolean isMultiple = random.nextBoolean();
                    List<Long> tags = List.copyOf(unconfirmed.subSet(isMultiple ? 0 : number, true, number, true));
                    tags.forEach(unconfirmed::remove);
                    assertThat(transfer.onConfirmed(tags)).isEqualTo(tags.size());
                }
                for (long each = unconfirmed.isEmpty() ? 1 : unconfirmed.last() + 1; each <= published.size(); each++) {
                    if (held.contains(each)) {
                        unconfirmed.add(each);
                    }
                }
                TreeSet<Long> expected = new TreeSet<>(unconfirmed);
                for (long waiting = published.size() + 1; waiting <= taken; waiting++) {
                    expected.add(waiting);
                }
                assertThat(held).as("seed %d, step %d", seed, step).isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_PUBLISH", "NO_ACK"})
    void otherModesDoNotWaitForConfirms(AckMode mode) {
        Transfer transfer = transfer(mode, SourceSettings.UNLIMITED);
        take(transfer, 1);
        assertThat(held).isEmpty();
        transfer.setBlocked(true);
        take(transfer, 2);
        assertThat(published).hasSize(1);
        assertThat(held).containsExactly(2L);
    }

    @Test
    void aLimitedTransferLeavesTheRestAtItsSource() {
        Transfer transfer = transfer(AckMode.ON_CONFIRM, 2);
        take(transfer, 1);
        take(transfer, 2);
        take(transfer, 3);
        assertThat(published).hasSize(2);
        transfer.onConfirmed(List.of(1L));
        assertThat(transfer.isComplete()).isFalse();
        transfer.onConfirmed(List.of(2L));
        assertThat(transfer.isComplete()).isTrue();
        assertThat(held).containsExactly(3L);
    }

    @Test
    void refusedMessagesAreHeldAndPublishedAgainOneAtATime() {
        Transfer transfer = transfer(AckMode.ON_CONFIRM, 3);
        for (long tag = 1; tag <= 3; tag++) {
            take(transfer, tag);
        }
        assertThat(transfer.onRefused(List.of(2L))).isTrue();
        assertThat(transfer.onRefused(List.of(1L))).as("a retry is due already").isFalse();
        transfer.onConfirmed(List.of(3L));
        assertThat(held).containsExactly(1L, 2L);
        assertThat(transfer.isComplete()).isFalse();

        published.clear();
        transfer.retry();
        assertThat(published).extracting(SourceMessage::tag).containsExactly(1L);
        transfer.onConfirmed(List.of(1L));
        transfer.onConfirmed(List.of(2L));

        assertThat(published).hasSize(2).allMatch(SourceMessage::isRedelivered);
        assertThat(held).isEmpty();
        assertThat(transfer.isComplete()).isTrue();
    }

    @Test
    void noMessagePassesOneThatCannotBeTaken() {
        Transfer transfer = transfer(AckMode.ON_CONFIRM, SourceSettings.UNLIMITED);
        take(transfer, 1);
        held.add(2L);
        transfer.onUndeliverable(2);
        take(transfer, 3);
        transfer.onConfirmed(List.of(1L));

        assertThat(published).hasSize(1);
        assertThat(held).containsExactly(2L, 3L);
        assertThat(transfer.unackedCount()).isEqualTo(2);
    }

    @Test
    void anEmptyQueueIsCompleteAtOnce() {
        assertThat(transfer(AckMode.ON_CONFIRM, 0).isComplete()).isTrue();
    }
}

package io.leveret.node.server.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import org.junit.jupiter.api.Test;

class ActiveAlarmsTest {
    private static final NodeName ONE = new NodeName("one@localhost");
    private static final NodeName TWO = new NodeName("two@localhost");

    private final ActiveAlarms board = new ActiveAlarms();

    @Test
    void publishersAreBlockedUntilTheLastAlarmEnds() {
        board.update(ONE, ActiveAlarms.MEMORY, true);
        board.set(TWO, ActiveAlarms.MEMORY);
        board.update(ONE, ActiveAlarms.MEMORY, false);
        assertThat(board.blockReason()).isEqualTo("low on memory");
        board.set(TWO, 0);
        assertThat(board.blockReason()).isNull();
    }

    @Test
    void aSuspendedNodeBlocksNoPublisher() {
        board.set(TWO, ActiveAlarms.SUSPENDED);
        assertThat(board.blockReason()).isNull();
        assertThat(board.nodesWith(ActiveAlarms.SUSPENDED)).containsExactly(TWO);
        board.update(TWO, ActiveAlarms.DISK, true);
        assertThat(board.blockReason()).isEqualTo("low on disk");
    }

    @Test
    void alarmsOfANodeThatLeftAreForgotten() {
        board.set(TWO, ActiveAlarms.DISK | ActiveAlarms.MEMORY);
        assertThat(board.blockReason()).isEqualTo("low on disk & memory");
        board.update(ONE, ActiveAlarms.DISK, true);
        board.remove(TWO);
        assertThat(board.blockReason()).isEqualTo("low on disk");
        board.remove(ONE);
        assertThat(board.blockReason()).isNull();
    }

    @Test
    void clearingOneAlarmOfANodeKeepsItsOther() {
        board.update(ONE, ActiveAlarms.MEMORY, true);
        board.update(ONE, ActiveAlarms.DISK, true);
        board.update(ONE, ActiveAlarms.MEMORY, false);
        assertThat(board.alarmsOf(ONE)).isEqualTo(ActiveAlarms.DISK);
        assertThat(board.blockReason()).isEqualTo("low on disk");
    }
}

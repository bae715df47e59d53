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
        board.change(ONE, ActiveAlarms.MEMORY, true);
        board.set(TWO, ActiveAlarms.MEMORY);
        board.change(ONE, ActiveAlarms.MEMORY, false);
        assertThat(board.reason()).isEqualTo("low on memory");
        board.set(TWO, 0);
        assertThat(board.reason()).isNull();
    }

    @Test
    void aSuspendedNodeBlocksNoPublisher() {
        board.set(TWO, ActiveAlarms.SUSPENDED);
        assertThat(board.reason()).isNull();
        assertThat(board.with(ActiveAlarms.SUSPENDED)).containsExactly(TWO);
        board.change(TWO, ActiveAlarms.DISK, true);
        assertThat(board.reason()).isEqualTo("low on disk");
    }

    @Test
    void alarmsOfANodeThatLeftAreForgotten() {
        board.set(TWO, ActiveAlarms.DISK | ActiveAlarms.MEMORY);
        assertThat(board.reason()).isEqualTo("low on disk & memory");
        board.change(ONE, ActiveAlarms.DISK, true);
        board.forget(TWO);
        assertThat(board.reason()).isEqualTo("low on disk");
        board.forget(ONE);
        assertThat(board.reason()).isNull();
    }

    @Test
    void clearingOneAlarmOfANodeKeepsItsOther() {
        board.change(ONE, ActiveAlarms.MEMORY, true);
        board.change(ONE, ActiveAlarms.DISK, true);
        board.change(ONE, ActiveAlarms.MEMORY, false);
        assertThat(board.of(ONE)).isEqualTo(ActiveAlarms.DISK);
        assertThat(board.reason()).isEqualTo("low on disk");
    }
}

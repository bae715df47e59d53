package io.leveret.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CreditQueuesTest {
    private static final int BOUND = 128 << 20;

    private final CreditQueues queues = new CreditQueues();

    @BeforeEach
    void useUpCredit() {
        isOverAfter(TrafficClass.LIVE.windowBytes >> 20, 1 << 20);
    }

    private boolean isOverAfter(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            Segment segment = new Segment(TrafficClass.LIVE, Unpooled.EMPTY_BUFFER);
            segment.recordFrames(1, bytes, null);
            queues.add(List.of(segment));
        }
        return queues.exceedsLimit(BOUND);
    }

    @Test
    void theLargestMessageFromEachOfThreeNodesMayWait() {
        assertThat(isOverAfter(3, BOUND + 100)).isFalse();
        assertThat(isOverAfter(64, 1 << 20)).isFalse();
        assertThat(isOverAfter(1, BOUND + 100)).isTrue();
    }

    @Test
    void smallMessagesKeepToTheBound() {
        assertThat(isOverAfter(128, 1 << 20)).isFalse();
        assertThat(isOverAfter(2, 1 << 20)).isTrue();
    }
}

package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessagePositionsTest {
    @Test
    void agreesWithAListAcrossEpochsAndGaps() {
        Random random = new Random(1);
        LiveMessages live = new LiveMessages();
        assertThat(MessagePositions.idAt(live, 0)).isNull();
        List<MessageId> all = new ArrayList<>();
        for (int i = 0; i < 6_000; i++) {
            all.add(new MessageId(1 + i / 2_000, 1 + i % 2_000));
            live.add(new LiveMessage(all.get(i), 1, 1, 0, 0, LiveMessage.NEVER, null));
        }
        all.stream()
                .filter(id -> (id.index() > 400 && id.index() < 1_100) || random.nextInt(3) == 0)
                .forEach(live::remove);

        long count = 0;
        for (MessageId id : all) {
            if (live.contains(id)) {
                assertThat(MessagePositions.idAt(live, count++)).isEqualTo(id);
            }
            assertThat(MessagePositions.countUpTo(live, id)).isEqualTo(count);
        }
        assertThat(MessagePositions.idAt(live, count)).isNull();
        assertThat(MessagePositions.countUpTo(live, MessageId.ZERO)).isZero();
        assertThat(MessagePositions.countUpTo(live, MessageId.LAST)).isEqualTo(count);
    }
}

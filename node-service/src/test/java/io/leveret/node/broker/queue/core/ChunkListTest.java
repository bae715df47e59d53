package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkListTest {
    @Test
    void mergesSparseChunksAndKeepsTheirMessagesStates() {
        LiveMessages live = new LiveMessages();
        Message message = new Message("", "q", new byte[2], new byte[1], true);
        List<MessageId> kept = new ArrayList<>();
        for (long index = 1; index <= 200 * LiveChunk.MAX_SLOTS; index++) {
            MessageId id = new MessageId(1, index);
            live.add(LiveMessage.of(id, QueueFixtures.published(message, null, 0, false)));
            if (index % LiveChunk.MAX_SLOTS == 7) {
                kept.add(id);
            }
        }
        ReadySet ready = new ReadySet(live, MessageId.ZERO, new IdRangeSet());
        kept.subList(50, 60).forEach(id -> ready.take(id.epoch(), id.index()));
        IdRangeSet removed = live.ids();
        kept.forEach(id -> removed.removeRange(id, id));

        live.removeAll(removed, entry -> {});

        assertThat(live.count()).isEqualTo(kept.size());
        assertThat(kept).allMatch(id -> live.get(id).message() == message);
        assertThat(kept.stream().filter(live::isUnacked)).isEqualTo(kept.subList(50, 60));
        int chunks = 0;
        for (MessageCursor cursor = new MessageCursor(); live.findReady(cursor); live.skipChunk(cursor)) {
            chunks++;
        }
        assertThat(chunks).isLessThan(10);
    }
}

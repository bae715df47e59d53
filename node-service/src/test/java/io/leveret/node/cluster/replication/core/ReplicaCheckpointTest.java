package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplicaCheckpointTest {
    private static final byte[] HEADER = {0x10, 0, 2};
    private static final int PIECE = 7;

    private final Map<MessageId, Long> positions = new HashMap<>();

    private static Message message(Random random, PublishId publishId) {
        byte[] header = random.nextInt(10) == 0 ? new byte[2000] : HEADER;
        return new Message("e", "k", header, new byte[random.nextInt(20)], true).withPublishId(publishId);
    }

    /** A state after random events, some of which are committed. */
    private ReplicaState state(Random random) {
        ReplicaState state = new ReplicaState(true);
        List<MessageId> live = new ArrayList<>();
        for (int index = 1; index < 2 + random.nextInt(60); index++) {
            MessageId id = new MessageId(3, index);
            if (live.isEmpty() || random.nextInt(3) > 0) {
                PublishId publishId = new PublishId(1, 2, random.nextInt(3), index);
                state.apply(new ReplicaRecord.Queued(
                        id, QueueFixtures.published(message(random, publishId), publishId, 0, random.nextInt(5) == 0)));
                positions.put(id, 100L + index);
                state.queue().live().setPosition(id, 100L + index);
                live.add(id);
            } else {
                MessageId settled = live.remove(random.nextInt(live.size()));
                state.apply(new ReplicaRecord.Queued(
                        id, new QueueEvent.Settled(IdRangeSet.of(settled), QueueEvent.Reason.ACKED)));
            }
            if (random.nextInt(10) == 0) {
                state.commit(new MessageId(3, 1 + random.nextInt(index)), gone -> {}, event -> {});
            }
        }
        return state;
    }

    private ReplicaState restored(ReplicaState state) {
        ByteBuffer bytes = ByteBuffer.wrap(Seams.checkpoint(state));
        RecordReader inPieces = new RecordReader(bytes.remaining(), () -> {
            ByteBuffer piece = bytes.slice(bytes.position(), Math.min(PIECE, bytes.remaining()));
            bytes.position(bytes.position() + piece.remaining());
            return piece;
        });
        ReplicaCheckpoint.Restored restored = new ReplicaCheckpoint.Restored(inPieces);
        positions.forEach(restored::supplyPosition);
        return restored.state();
    }

    private static void assertAlike(ReplicaState actual, ReplicaState expected, String what) {
        assertThat(actual.queue().live().ids())
                .as(what)
                .isEqualTo(expected.queue().live().ids());
        assertThat(actual.knownIds()).as(what).isEqualTo(expected.knownIds());
        assertThat(actual.end()).as(what).isEqualTo(expected.end());
        assertThat(actual.baseEnd()).as(what).isEqualTo(expected.baseEnd());
        expected.queue().live().forEach(entry -> {
            LiveMessage other = actual.queue().live().get(entry.id());
            assertThat(other).as(what).isNotNull();
            assertThat(other.position()).as(what).isEqualTo(entry.position());
            assertThat(other.bodyBytes()).as(what).isEqualTo(entry.bodyBytes());
            assertThat(other.headerBytes()).as(what).isEqualTo(entry.headerBytes());
            assertThat(other.isRedelivered()).as(what).isEqualTo(entry.isRedelivered());
        });
    }

    @Test
    void aRestoredStateIsEqualAndCanBeTruncatedToTheSamePoint() {
        long seed = System.nanoTime();
        System.out.println("ReplicaCheckpointTest seed " + seed);
        for (int round = 0; round < 500; round++) {
            Random random = new Random(seed + round);
            positions.clear();
            ReplicaState state = state(random);
            ReplicaState other = restored(state);
            String what = "seed " + (seed + round);
            assertAlike(other, state, what);

            long from = state.baseEnd().index();
            MessageId point =
                    new MessageId(3, from + random.nextInt((int) (state.end().index() - from) + 1));
            state.truncate(point, gone -> {});
            other.truncate(point, gone -> {});
            assertAlike(other, state, what + " truncated to " + point);
        }
    }

    @Test
    void aMessageWithoutItsRecordIsDetected() {
        ReplicaState state = new ReplicaState(true);
        state.apply(new ReplicaRecord.Queued(
                new MessageId(3, 1),
                QueueFixtures.published(new Message("", "", HEADER, HEADER, true), null, 0, false)));
        byte[] bytes = Seams.checkpoint(state);
        ReplicaCheckpoint.Restored restored = new ReplicaCheckpoint.Restored(new RecordReader(bytes));
        assertThat(restored.supplyPosition(new MessageId(3, 2), 7)).isFalse();
        assertThat(restored.state().queue().live().get(new MessageId(3, 1)).position())
                .isEqualTo(LiveMessage.NO_POSITION);
    }

    @Test
    void corruptBytesAreRefused() {
        Random random = new Random(4);
        byte[] whole = Seams.checkpoint(state(random));
        for (int length = 0; length < whole.length; length++) {
            int cut = length;
            assertThatThrownBy(() -> new ReplicaCheckpoint.Restored(new RecordReader(whole, 0, cut)))
                    .isInstanceOf(CodecException.class);
        }
    }
}

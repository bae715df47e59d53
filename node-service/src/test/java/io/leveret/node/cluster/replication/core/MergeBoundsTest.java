package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueFixtures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** During a merge, a replica reads only a bounded number of bytes into memory at once. */
class MergeBoundsTest {
    private static final int LEADER = 1;
    private static final int HALF = (int) (MergeBack.MAX_BATCH_BYTES / 2);

    private final ReplicaState state = new ReplicaState(true);
    private final Merged output = new Merged();

    private static final class Merged implements ReplicaOutput {
        final List<List<MessageId>> reads = new ArrayList<>();
        IdRangeSet covered = new IdRangeSet();

        @Override
        public void append(ReplicaRecord record) {}

        @Override
        public void onReleased(LiveMessage entry) {}

        @Override
        public void send(int node, ReplicaMessage message) {}

        @Override
        public void readForMerge(ReplicaMessage.SessionId session, IdRangeSet part, List<LiveMessage> wanted) {
            reads.add(wanted.stream().map(LiveMessage::id).toList());
            covered = part;
        }
    }

    @Test
    void bodiesAreSentInBatchesOfAboutAMegabyte() {
        asksForFive(0, HALF);
    }

    @Test
    void propertiesCountLikeBodies() {
        asksForFive(HALF, 0);
    }

    @Test
    void smallMessagesFillABatch() {
        request(5_000, 0, 0);
        assertThat(output.reads).map(List::size).containsExactly(4_096);
    }

    private void asksForFive(int headerBytes, int bodyBytes) {
        request(5, headerBytes, bodyBytes);
        assertThat(output.reads).containsExactly(List.of(new MessageId(1, 1), new MessageId(1, 2)));
        assertThat(output.covered.last()).isEqualTo(new MessageId(1, 2));
    }

    private void request(int count, int headerBytes, int bodyBytes) {
        for (int i = 1; i <= count; i++) {
            Message message = new Message("", "q", new byte[headerBytes], new byte[bodyBytes], true);
            PublishId publishId = new PublishId(1, 1, 1, i);
            state.apply(new ReplicaRecord.Queued(
                    new MessageId(1, i),
                    QueueFixtures.published(message.withPublishId(publishId), publishId, i, false)));
        }
        MirrorCore replica = new MirrorCore(2, 7, 1, 0, state, output);
        replica.updatePlacement(
                new ReplicaSet(1, 2, LEADER, 1, true, 0, List.of(), Map.of(), ReplicaSet.Departed.NONE));
        replica.onConnected(LEADER);
        replica.tick();
        ReplicaMessage.SessionId session = new ReplicaMessage.SessionId(7, 1, replica.lastHelloNumber());
        replica.onMessage(LEADER, new ReplicaMessage.Survey(2, session, new MessageId(2, 0)));
        IdRangeSet wanted = new IdRangeSet();
        for (int i = 1; i <= count; i++) {
            wanted.add(new MessageId(1, i));
        }

        replica.onMessage(LEADER, new ReplicaMessage.MergeRequest(2, session, new MessageId(1, count), wanted));
    }
}

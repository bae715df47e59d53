package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueFixtures;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks how long a synchronising mirror retains the dedupe tables that it had before the cut. */
class MirrorCoreTest {
    private static final int MIRROR = 1;
    private static final int LEADER = 2;
    private static final long EPOCH = 2;
    private static final ReplicaMessage.SessionId SESSION = new ReplicaMessage.SessionId(1, 1, 1);

    // The same publish has one id on the mirror, and another on the leader, which accepted its resend.
    private static final MessageId MIRROR_COPY = new MessageId(1, 1);
    private static final MessageId LEADER_COPY = new MessageId(EPOCH, 1);

    private final ReplicaState state = new ReplicaState(true);
    private final MirrorCore mirror = new MirrorCore(MIRROR, 1, 1, 0, state, new DiscardingOutput());
    private long placementVersion;

    @BeforeEach
    void beginCut() {
        PublishId publishId = new PublishId(9, 1, 1, 1);
        Message message = new Message("x", "q", new byte[2], new byte[3], true).withPublishId(publishId);
        state.apply(new ReplicaRecord.Queued(MIRROR_COPY, QueueFixtures.published(message, publishId, 0, false)));
        updatePlacement(false);
        mirror.onConnected(LEADER);
        EpochEndIndexes epochEnds = new EpochEndIndexes();
        epochEnds.set(EPOCH, LEADER_COPY.index());
        mirror.onMessage(
                LEADER,
                new ReplicaMessage.CutBegin(
                        EPOCH,
                        SESSION,
                        LEADER_COPY,
                        LEADER_COPY,
                        epochEnds,
                        new DedupeTables(),
                        new IdRangeSet(),
                        new AuxiliaryState()));
    }

    @Test
    void stalePlacementBeforeComparisonRetainsTables() {
        updatePlacement(true);

        assertThat(isDuplicateDetected()).isTrue();
    }

    @Test
    void stalePlacementBetweenComparedRangesRetainsTables() {
        compareUpTo(new MessageId(1, 0));
        updatePlacement(true);

        assertThat(isDuplicateDetected()).isTrue();
    }

    @Test
    void joinAfterComparisonDiscardsTables() {
        compareUpTo(LEADER_COPY);
        updatePlacement(false);
        assertThat(isDuplicateDetected()).isTrue();

        updatePlacement(true);

        assertThat(isDuplicateDetected()).isFalse();
    }

    private void updatePlacement(boolean isInSync) {
        List<ReplicaSet.Replica> replicas = List.of(
                new ReplicaSet.Replica(LEADER, 1, true, 1, true, false),
                new ReplicaSet.Replica(MIRROR, 1, true, 1, isInSync, false));
        mirror.updatePlacement(new ReplicaSet(
                1, EPOCH, LEADER, ++placementVersion, true, 0, replicas, Map.of(), ReplicaSet.Departed.NONE));
    }

    private void compareUpTo(MessageId last) {
        mirror.onMessage(
                LEADER,
                new ReplicaMessage.Compared(
                        EPOCH, SESSION, 1, MessageId.ZERO, last, new IdRangeSet(), new IdRangeSet()));
    }

    /** Returns whether the mirror would recognise its copy as a duplicate if it were promoted now. */
    private boolean isDuplicateDetected() {
        return state.dedupe()
                .findDuplicates(publishId -> LEADER_COPY, state.queue().live())
                .contains(MIRROR_COPY);
    }

    private static final class DiscardingOutput implements ReplicaOutput {
        @Override
        public void append(ReplicaRecord record) {}

        @Override
        public void onReleased(LiveMessage entry) {}

        @Override
        public void send(int node, ReplicaMessage message) {}
    }
}

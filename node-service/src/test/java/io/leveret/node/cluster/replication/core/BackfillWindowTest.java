package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackfillWindowTest {
    private static final int MIRROR = 3;
    private static final int BACKLOG = 6_000;
    private static final Message MESSAGE = new Message("x", "q", new byte[2], new byte[100], true);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 50, 4096})
    void sendsSmallBacklogInOneRoundTripWithAnyBatchSize(int batchSize) {
        LeaderFixture leader = startSync(batchSize, LeaderSettings.DEFAULT.syncWindowBytes());

        leader.completeReads();

        assertThat(leader.sent)
                .filteredOn(ReplicaMessage.Backfill.class::isInstance)
                .hasSize((BACKLOG + batchSize - 1) / batchSize);
    }

    @Test
    void acksFreeTheBytesOfTheirBatches() {
        LeaderFixture leader = startSync(2, 20L * MESSAGE.memoryBytes());
        assertThat(leader.completeReads()).isEqualTo(10);

        ackBatches(leader, 3);
        assertThat(leader.completeReads()).isEqualTo(3);

        ackBatches(leader, 3);
        assertThat(leader.completeReads()).isZero();
    }

    @Test
    void allowsTwoBatchesThatExceedTheWindow() {
        LeaderFixture leader = startSync(1, 1);

        for (int i = 0; i < 5; i++) {
            leader.completeReads();
            ackBatches(leader, 0);
        }

        assertThat(leader.reads).hasSize(2);
    }

    private static LeaderFixture startSync(int batchSize, long windowBytes) {
        LeaderSettings settings = new LeaderSettings(1, false, true, batchSize, 1 << 20, windowBytes, 1);
        LeaderFixture leader = new LeaderFixture(settings, ProtocolRules.ALL, 2);
        for (int i = 1; i <= BACKLOG; i++) {
            leader.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 1, i, 1, 0, MESSAGE, false));
        }
        leader.hello(MIRROR, 1, MessageId.ZERO);
        leader.heldNothing(MIRROR, 1, new MessageId(5, BACKLOG));
        return leader;
    }

    private static void ackBatches(LeaderFixture leader, int count) {
        // The comparison is the first control message.
        leader.answer(MIRROR, 1, BACKLOG, 0, 1 + count, 0);
    }
}

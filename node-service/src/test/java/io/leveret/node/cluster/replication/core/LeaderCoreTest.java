package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueCopySource;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LeaderCoreTest {
    private static final LeaderSettings SETTINGS = LeaderFixture.settings(1);

    private static LeaderFixture leader(Integer... inSync) {
        return new LeaderFixture(SETTINGS, ProtocolRules.ALL, inSync);
    }

    @Test
    void confirmWaitsForEveryInSyncMirror() {
        LeaderFixture it = leader(2, 3);
        it.hello(2, 1, MessageId.ZERO);
        it.hello(3, 1, MessageId.ZERO);
        it.publish(1, false);
        it.fsync();
        it.taken();
        it.answer(2, 1, 1, 0, 0, 0);
        assertThat(it.taken()).isEmpty();
        it.answer(3, 1, 1, 0, 0, 0);
        assertThat(it.taken()).containsExactly("ack 1..1");
    }

    @Test
    void aPassiveCopyWaitsForTheMergeOfAnAbandonedReplicaButNotForItsManualSync() {
        LeaderFixture it = new LeaderFixture(LeaderFixture.manualSync(), ProtocolRules.ALL);
        it.publish(1, false);
        List<ReplicaSet.Replica> replicas =
                List.of(it.placement.replica(1), new ReplicaSet.Replica(2, 1, true, 1, false, true));
        it.apply(new ReplicaSet(1, 5, 1, 2, true, 5, replicas, it.placement.boots(), ReplicaSet.Departed.NONE));
        IdRangeSet lost = IdRangeSet.range(4, 1, 1);
        QueueCopyResponse.LiveIds copy =
                new QueueCopyResponse.LiveIds(MessageId.ZERO, lost.last(), lost, true, QueueMode.PASSIVE);
        it.hello(2, 1, MessageId.ZERO);
        assertThat(new QueueCopySource(it.core.log()).compare(copy)).isInstanceOf(QueueCopyResponse.Refused.class);

        it.heldNothing(2, 1, it.state.end());

        assertThat(new QueueCopySource(it.core.log()).compare(copy))
                .isInstanceOfSatisfying(
                        QueueCopyResponse.Compared.class,
                        each -> assertThat(each.unknown()).isEqualTo(lost));
    }

    /** Returns a lone leader after five publishes, whose new mirror has acked each one only after the next. */
    private static LeaderFixture leaderWithTrailingMirror() {
        LeaderFixture it = leader();
        it.hello(2, 1, MessageId.ZERO);
        it.heldNothing(2, 1, new MessageId(5, 0));
        for (int number = 1; number <= 4; number++) {
            it.publish(number, true);
            it.fsync();
            it.answer(2, 1, number - 1, number - 1, 1, 1);
            it.core.tick(number);
            assertThat(it.taken()).contains("ack " + number + ".." + number);
        }
        it.publish(5, true);
        it.fsync();
        assertThat(it.taken()).doesNotContain("ack 5..5");
        assertThat(it.core.isNeeded(2)).isFalse();
        return it;
    }

    @Test
    void distantMirrorJoinsUnderSteadyTraffic() {
        LeaderFixture it = leaderWithTrailingMirror();
        it.answer(2, 1, 4, 4, 1, 1);
        assertThat(it.core.isNeeded(2)).isTrue();
    }

    @Test
    void trailingMirrorThatStallsDelaysConfirmsForOneTick() {
        LeaderFixture it = leaderWithTrailingMirror();
        it.core.tick(5);
        assertThat(it.taken()).contains("ack 5..5");
        assertThat(it.core.isNeeded(2)).isFalse();
    }

    @Test
    void aPersistentMessageWaitsForEveryDisk() {
        LeaderFixture it = leader(2);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(1, true);
        it.answer(2, 1, 1, 1, 0, 0);
        assertThat(it.taken()).containsExactly("2 gets 5/1");
        it.fsync();
        assertThat(it.taken()).containsExactly("ack 1..1");
    }

    @Test
    void consecutiveAnswersAreOneRange() {
        LeaderFixture it = leader();
        for (int number : new int[] {1, 2, 5, 7, 8}) {
            it.publish(number, number != 5);
        }
        it.core.advance();
        assertThat(it.taken()).as("only the transient message needs no disk").containsExactly("ack 5..5");
        it.fsync();
        assertThat(it.taken()).containsExactly("ack 1..2", "ack 7..8");
    }

    @Test
    void acksOfATransactionWaitForEveryDisk() {
        LeaderFixture it = leader(2);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(1, false);
        it.answer(2, 1, 1, 0, 0, 0);
        it.taken();
        it.settle(2, IdRangeSet.range(5, 1, 1));
        it.answer(2, 1, 2, 1, 0, 0);
        it.fsync();
        assertThat(it.taken()).doesNotContain("ack 2..2");
        it.answer(2, 1, 2, 2, 0, 0);
        assertThat(it.taken()).containsExactly("ack 2..2");
        assertThat(it.state.queue().live().count()).isZero();
        it.settle(3, IdRangeSet.range(5, 1, 1));
        it.core.advance();
        assertThat(it.taken()).as("the message is settled already").containsExactly("ack 3..3");
    }

    @Test
    void acksOfMessagesThatTheLeaderNeverHadAreRefused() {
        LeaderFixture it = leader();
        it.publish(1, false);
        it.fsync();
        it.taken();
        it.settle(2, IdRangeSet.range(4, 7, 7));
        assertThat(it.taken()).containsExactly("nack 2..2");
        it.settle(3, new IdRangeSet());
        it.core.advance();
        assertThat(it.taken()).containsExactly("ack 3..3");
    }

    @Test
    void withTooFewMembersPublishesAreRefused() {
        LeaderFixture it = new LeaderFixture(LeaderFixture.settings(2), ProtocolRules.ALL);
        it.publish(1, true);
        it.fsync();
        assertThat(it.taken()).containsExactly("nack 1..1");
    }

    private static LeaderSettings quorumOf(int majority) {
        return new LeaderSettings(majority, true, true, 2, 1 << 20, 4 << 20, LeaderFixture.DEADLINE);
    }

    @Test
    void aQuorumQueueConfirmsATransientMessageOnlyAfterTheFsync() {
        LeaderFixture it = new LeaderFixture(quorumOf(1), ProtocolRules.ALL);
        it.publish(1, false);
        it.core.advance();
        assertThat(it.taken()).isEmpty();
        it.fsync();
        assertThat(it.taken()).containsExactly("ack 1..1");
    }

    @Test
    void aQuorumQueueGoesOnWhileTheNewReplicasOfAGrownClusterCatchUp() {
        LeaderFixture it = new LeaderFixture(quorumOf(1), ProtocolRules.ALL);
        it.core.configure(quorumOf(2));
        it.publish(1, true);
        it.fsync();
        assertThat(it.taken()).containsExactly("ack 1..1");
    }

    @Test
    void aPublishOutsideItsSessionIsIgnored() {
        LeaderFixture it = leader();
        Message message = new Message("x", "q", new byte[2], new byte[1], true);
        it.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 2, 1, 1, 0, message, false));
        it.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 4, 1, 1, 1, 0, message, false));
        assertThat(it.taken()).containsExactly("not leader 2", "not leader 1");
        assertThat(it.state.end()).isEqualTo(MessageId.ZERO);
    }

    @Test
    void aRefusalEndsTheSession() {
        LeaderFixture it = leader();
        Message message = new Message("x", "q", new byte[2], new byte[1], true);
        it.core.refuse(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 1, 1, 1, 0, message, false));
        it.publish(2, true);
        assertThat(it.taken()).as("otherwise 1 would come after 2").containsExactly("not leader 1", "not leader 1");
        assertThat(it.state.end()).isEqualTo(MessageId.ZERO);
    }

    @Test
    void aResentPublishIsNewIfNoEarlierLeaderCanHaveDeliveredIt() {
        LeaderFixture it = leader();
        Message message = new Message("x", "q", new byte[2], new byte[1], true);
        it.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 1, 1, 1, 5, message, false));
        it.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 1, 2, 1, 4, message, false));
        assertThat(it.state.queue().live().get(new MessageId(5, 1)).isRedelivered())
                .isFalse();
        assertThat(it.state.queue().live().get(new MessageId(5, 2)).isRedelivered())
                .as("the leader of epoch 4 may have delivered and lost it")
                .isTrue();
    }

    /** A bridge publishes again what another broker has delivered twice. The first leader of a queue has epoch 1. */
    @Test
    void aMessageThatAnotherChannelMayHavePublishedIsMarkedByEveryLeader() {
        LeaderFixture it = LeaderFixture.first();
        OriginCore origin = new OriginCore(LeaderFixture.CHANNEL, 1000, new OriginOutput() {
            @Override
            public void send(int leader, OriginMessage.ToLeader message) {
                it.core.onMessage(message);
            }

            @Override
            public void onResult(long number, PublishOutcome outcome) {}

            @Override
            public void onFinished() {}
        });
        origin.updateLeader(1, 1, 0);
        Message message = new Message("x", "q", new byte[2], new byte[1], true);
        origin.publish(1, message, false, false, 0);
        origin.publish(2, message, true, false, 0);
        assertThat(it.state.queue().live().get(new MessageId(1, 1)).isRedelivered())
                .isFalse();
        assertThat(it.state.queue().live().get(new MessageId(1, 2)).isRedelivered())
                .isTrue();
    }

    @Test
    void aClosedChannelIsAnsweredAndForgotten() {
        LeaderFixture it = leader();
        it.publish(1, true);
        it.core.onMessage(new OriginMessage.Close(LeaderFixture.CHANNEL, 5, 1, 2));
        it.fsync();
        assertThat(it.taken()).containsExactlyInAnyOrder("ack 1..1", "ack 2..2");
        it.publish(3, true);
        assertThat(it.taken()).as("its session is over").containsExactly("not leader 1");
        it.core.onMessage(new OriginMessage.Open(LeaderFixture.CHANNEL, 5, 2));
        it.core.onMessage(new OriginMessage.Close(LeaderFixture.CHANNEL, 5, 2, 2));
        it.fsync();
        assertThat(it.taken()).as("a second Close is answered, too").containsExactly("ack 2..2");
    }

    @Test
    void aMirrorIsLateWhenItsOldestEventIsUnansweredNotWhenItIsSilent() {
        LeaderFixture it = leader(2);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(1, false);
        it.core.tick(0);
        it.answer(2, 1, 1, 1, 0, 0);
        it.fsync();
        it.taken();
        for (long now = 100; now < 20 * LeaderFixture.DEADLINE; now += 100) {
            it.core.tick(now);
        }
        assertThat(it.taken())
                .as("a silent mirror with nothing to answer is not late")
                .isEmpty();
        it.publish(2, false);
        long start = 20 * LeaderFixture.DEADLINE;
        for (long now = start; now < start + LeaderFixture.DEADLINE; now += 100) {
            it.core.tick(now);
        }
        assertThat(it.taken()).containsExactly("2 gets 5/2");
        it.core.tick(start + 2 * LeaderFixture.DEADLINE);
        assertThat(it.taken()).contains("shrink 2");
        it.answer(2, 1, 2, 0, 0, 0);
        for (long now = start + 2 * LeaderFixture.DEADLINE; now < start + 4 * LeaderFixture.DEADLINE; now += 100) {
            it.core.tick(now);
        }
        assertThat(it.taken())
                .as("a mirror whose disk does not write is late, too")
                .contains("shrink 2");
    }

    @Test
    void aReconnectedMirrorHasOneDeadlineToShowItsState() {
        LeaderFixture it = leader(2);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(1, true);
        it.fsync();
        it.answer(2, 1, 1, 1, 0, 0);
        long now = 0;
        for (; now < 3 * LeaderFixture.DEADLINE; now += 100) {
            it.core.tick(now);
        }
        it.taken();
        it.core.onDisconnected(2);
        it.hello(2, 2, new MessageId(5, 1));
        long again = now;
        for (; now < again + LeaderFixture.DEADLINE; now += 100) {
            it.core.tick(now);
        }
        assertThat(it.taken()).as("the new session has the whole deadline").isEmpty();
        it.core.onDisconnected(2);
        it.hello(2, 3, new MessageId(5, 1));
        it.core.tick(now);
        assertThat(it.taken()).as("new connections do not extend the deadline").containsExactly("shrink 2");
    }

    /** Mirror 3 has received everything, but its disk is behind. */
    private static LeaderFixture joining() {
        LeaderFixture it = leader();
        it.publish(1, true);
        it.publish(2, true);
        it.publish(3, true);
        it.fsync();
        it.hello(3, 1, MessageId.ZERO);
        it.heldNothing(3, 1, it.state.end());
        return it;
    }

    private static List<MessageCopy> copies(List<LiveMessage> wanted) {
        List<MessageCopy> copies = new ArrayList<>();
        wanted.forEach(each -> copies.add(MessageCopy.of(each, each.message())));
        return copies;
    }

    @Test
    void aMirrorJoinsWhenEverythingItLackedIsOnItsDisk() {
        LeaderFixture it = joining();
        MirrorSession session = it.core.sessions().iterator().next();
        assertThat(session.missingCount()).isEqualTo(3);
        assertThat(it.reads).as("one batch at a time").hasSize(1);
        assertThat(it.reads.get(0)).hasSize(2);
        it.taken();
        it.core.onBodiesRead(session, copies(it.reads.get(0)));
        it.answer(3, 1, 3, 3, 2, 2);
        assertThat(it.reads).hasSize(2);
        it.core.onBodiesRead(session, copies(it.reads.get(1)));
        it.answer(3, 1, 3, 3, 3, 2);
        assertThat(it.taken()).as("the last backfill is not on disk").isEmpty();
        it.answer(3, 1, 3, 3, 3, 3);
        assertThat(it.taken()).containsExactly("join 3");
        it.publish(4, false);
        it.core.advance();
        assertThat(it.taken())
                .as("commits wait for the mirror from the proposal on")
                .containsExactly("3 gets 5/4");
        it.answer(3, 1, 4, 3, 3, 3);
        assertThat(it.taken()).containsExactly("ack 4..4");
    }

    @Test
    void aJoinWaitsWhileItIsBlocked() {
        LeaderFixture it = joining();
        AtomicBoolean isFenced = new AtomicBoolean(true);
        it.core.blockJoinsWhile(isFenced::get);
        MirrorSession session = it.core.sessions().iterator().next();
        it.core.onBodiesRead(session, copies(it.reads.get(0)));
        it.answer(3, 1, 3, 3, 2, 2);
        it.core.onBodiesRead(session, copies(it.reads.get(1)));
        it.answer(3, 1, 3, 3, 3, 3);
        assertThat(it.taken()).doesNotContain("join 3");

        isFenced.set(false);
        it.core.tick(0);
        assertThat(it.taken()).containsExactly("join 3");
    }

    @Test
    void aMessageSettledDuringTheSynchronisationIsNotSentAndTheJoinWaitsForTheCommit() {
        LeaderFixture it = leader(2);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(1, true);
        it.answer(2, 1, 1, 1, 0, 0);
        it.fsync();
        it.hello(3, 1, MessageId.ZERO);
        it.heldNothing(3, 1, it.state.end());
        MirrorSession session = it.core.sessions().stream()
                .filter(each -> each.node() == 3)
                .findFirst()
                .orElseThrow();
        it.settle(1);
        it.core.onBodiesRead(session, copies(it.reads.get(0)));
        it.fsync();
        it.answer(3, 1, 2, 2, 1, 1);
        assertThat(session.missingCount()).isEqualTo(1);
        assertThat(it.taken()).doesNotContain("join 3");
        it.answer(2, 1, 2, 2, 0, 0);
        assertThat(it.taken()).contains("join 3");
    }

    @Test
    void aJoinWaitsForTheCommitOfTheComparedState() {
        for (boolean isRuleThere : new boolean[] {true, false}) {
            ProtocolRules rules =
                    isRuleThere ? ProtocolRules.ALL : Seams.allExcept(ProtocolRule.JOIN_NEEDS_COMMITTED_COMPARISON);
            LeaderFixture it = new LeaderFixture(SETTINGS, rules, 2);
            it.hello(2, 1, MessageId.ZERO);
            it.publish(1, true);
            it.answer(2, 1, 1, 1, 0, 0);
            it.fsync();
            MessageId cut = it.state.end();
            it.hello(3, 1, MessageId.ZERO);
            // Message 1 is settled before the comparison. If another leader undoes the settle, mirror 3 lacks the
            // message.
            it.settle(1);
            it.fsync();
            it.heldNothing(3, 1, cut);
            it.answer(3, 1, 2, 2, 1, 1);
            assertThat(it.taken().contains("join 3")).isEqualTo(!isRuleThere);
        }
    }

    @Test
    void aLowerNumberIsConfirmedIfItIsKnownAndRefusedOtherwise() {
        LeaderFixture it = leader(2);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(3, false);
        it.publish(5, false);
        it.taken();
        it.publish(4, false);
        assertThat(it.taken()).as("to accept it would change the order").containsExactly("nack 4..4");
        it.publish(3, false);
        assertThat(it.taken())
                .as("a copy is confirmed when everything that the leader holds is committed")
                .isEmpty();
        it.answer(2, 1, 1, 0, 0, 0);
        assertThat(it.taken()).containsExactly("ack 3..3");
        it.answer(2, 1, 2, 0, 0, 0);
        assertThat(it.taken()).containsExactly("ack 5..5", "ack 3..3");
        assertThat(it.state.queue().live().count()).isEqualTo(2);
    }

    @Test
    void aSecondSessionReplacesTheFirstAndVoidsItsAnswers() {
        LeaderFixture it = leader(2);
        it.hello(2, 2, MessageId.ZERO);
        it.hello(2, 1, MessageId.ZERO);
        it.publish(1, false);
        it.taken();
        it.answer(2, 1, 1, 1, 0, 0);
        assertThat(it.taken()).isEmpty();
        it.answer(2, 2, 1, 1, 0, 0);
        assertThat(it.taken()).containsExactly("ack 1..1");
    }

    private static LeaderFixture afterPlannedMove(boolean isSyncWanted) {
        Message message = new Message("x", "q", new byte[2], new byte[10], true);
        return new LeaderFixture(
                LeaderFixture.manualSync(),
                ProtocolRules.ALL,
                List.of(
                        new ReplicaRecord.Queued(
                                new MessageId(4, 1),
                                QueueFixtures.published(message, new PublishId(9, 1, 1, 1), 1, false)),
                        new ReplicaRecord.MoveAnnounced(new MessageId(4, 2), true, 4, isSyncWanted, new IdRangeSet())),
                2);
    }

    @Test
    void aRequestedSynchronisationContinuesUnderTheNextLeader() {
        LeaderFixture it = afterPlannedMove(true);
        it.core.tick(1);
        it.hello(3, 1, MessageId.ZERO);
        it.heldNothing(3, 1, new MessageId(5, 0));
        assertThat(it.reads).hasSize(1);
    }

    @Test
    void theNextLeaderStartsNoSynchronisationWithoutARequest() {
        LeaderFixture it = afterPlannedMove(false);
        it.hello(3, 1, MessageId.ZERO);
        it.heldNothing(3, 1, new MessageId(5, 0));
        assertThat(it.reads).isEmpty();
    }

    @Test
    void aBackfillIsBoundedByAllBytesOfItsMessages() {
        LeaderFixture it =
                new LeaderFixture(new LeaderSettings(1, false, true, 100, 1 << 20, 4 << 20, 1), ProtocolRules.ALL, 2);
        for (int number = 1; number <= 5; number++) {
            Message message = new Message("x", "q", new byte[400_000], new byte[0], true);
            it.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 1, number, 1, 0, message, false));
        }
        it.hello(3, 1, MessageId.ZERO);
        it.heldNothing(3, 1, new MessageId(5, 5));

        assertThat(it.reads).hasSize(1);
        assertThat(it.reads.get(0)).hasSize(2);
    }
}

package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * What single rules do, each time with the rule and without it. These are the rules whose loss the simulation does not
 * see, because another barrier stands behind them or the schedule is too rare.
 */
class ProtocolRuleTest {
    private static final MessageId FIRST = new MessageId(4, 1);
    /** The first publish of {@link LeaderFixture#CHANNEL}. */
    private static final PublishId PUBLISH = new PublishId(9, 1, 1, 1);

    /** A mirror on node 1 with one event, which the leader of epoch 5 on node 2 may adopt. */
    private static final class Mirror implements ReplicaOutput {
        final ReplicaState state = new ReplicaState(true);
        final List<ReplicaMessage> sent = new ArrayList<>();
        final MirrorCore core;

        Mirror(ProtocolRules rules) {
            core = new MirrorCore(1, 1, 1, 0, state, this, rules);
            ReplicaRecord.Event event =
                    new ReplicaRecord.Queued(FIRST, QueueFixtures.published(message(), null, 0, false));
            state.apply(event);
            state.writeToJournal(event, MessageId.ZERO, this);
            core.updatePlacement(led(5, 2));
            core.onConnected(2);
        }

        void adopt(long hello) {
            core.onMessage(
                    2, new ReplicaMessage.Adopt(5, new ReplicaMessage.SessionId(1, 1, hello), FIRST, MessageId.ZERO));
            core.flush();
        }

        @Override
        public void append(ReplicaRecord record) {}

        @Override
        public void onReleased(LiveMessage entry) {}

        @Override
        public void send(int node, ReplicaMessage message) {
            sent.add(message);
        }
    }

    private static Message message() {
        return new Message("x", "q", new byte[2], new byte[3], true);
    }

    private static ReplicaSet led(long epoch, int leader) {
        return new ReplicaSet(1, epoch, leader, epoch, true, 0, List.of(), Map.of(), ReplicaSet.Departed.NONE);
    }

    @Test
    void aMirrorKeepsToTheHighestEpoch() {
        Mirror mirror = new Mirror(ProtocolRules.ALL);
        mirror.core.updatePlacement(led(4, 3));
        assertThat(mirror.core.epoch()).isEqualTo(5);

        Mirror unfenced = new Mirror(Seams.allExcept(ProtocolRule.EPOCHS_ARE_FENCED));
        unfenced.core.updatePlacement(led(4, 3));
        assertThat(unfenced.core.epoch()).isEqualTo(4);
    }

    @Test
    void aMirrorTakesOnlyTheAnswerToItsLastHello() {
        Mirror mirror = new Mirror(ProtocolRules.ALL);
        mirror.core.onConnected(2);
        mirror.adopt(1);
        assertThat(mirror.core.isStreaming()).isFalse();
        mirror.adopt(2);
        assertThat(mirror.core.isStreaming()).isTrue();

        Mirror unnumbered = new Mirror(Seams.allExcept(ProtocolRule.HELLO_IS_NUMBERED));
        unnumbered.core.onConnected(2);
        unnumbered.adopt(1);
        assertThat(unnumbered.core.isStreaming()).isTrue();
    }

    @Test
    void aMirrorAnswersForItsDiskWhenTheSessionIsOnIt() {
        assertThat(durableBeforeTheSessionIs(ProtocolRules.ALL)).isEqualTo(MessageId.ZERO);
        assertThat(durableBeforeTheSessionIs(Seams.allExcept(ProtocolRule.DURABLE_ACK_NEEDS_SESSION_ON_DISK)))
                .isEqualTo(FIRST);
    }

    private static MessageId durableBeforeTheSessionIs(ProtocolRules rules) {
        Mirror mirror = new Mirror(rules);
        mirror.state.markDurable(1);
        mirror.adopt(1);
        return ((ReplicaMessage.ReplicationAck) mirror.sent.get(mirror.sent.size() - 1)).durable();
    }

    @Test
    void aSessionEndsWithItsConnection() {
        assertThat(sessionsAfterTheConnection(ProtocolRules.ALL)).isZero();
        assertThat(sessionsAfterTheConnection(Seams.allExcept(ProtocolRule.SESSION_ENDS_WITH_CONNECTION)))
                .isOne();
    }

    private static int sessionsAfterTheConnection(ProtocolRules rules) {
        LeaderFixture leader = new LeaderFixture(LeaderFixture.manualSync(), rules, 2);
        leader.hello(2, 1, MessageId.ZERO);
        leader.core.onDisconnected(2);
        return leader.core.sessions().size();
    }

    @Test
    void anUnknownLowerNumberIsRefused() {
        assertThat(messagesAfterALowerNumber(ProtocolRules.ALL)).isOne();
        assertThat(messagesAfterALowerNumber(Seams.allExcept(ProtocolRule.UNKNOWN_LOW_NUMBER_IS_REFUSED)))
                .isEqualTo(2);
    }

    private static long messagesAfterALowerNumber(ProtocolRules rules) {
        LeaderFixture leader = new LeaderFixture(LeaderFixture.manualSync(), rules);
        leader.publish(3, true);
        leader.publish(2, true);
        return leader.state.queue().live().count();
    }

    @Test
    void aResendIsNotConfirmedForADuplicateWhoseOriginalIsMissing() {
        assertThat(resultOfAResentDuplicate(ProtocolRules.ALL)).containsExactly("nack 1..1");
        assertThat(resultOfAResentDuplicate(Seams.allExcept(ProtocolRule.DUPLICATE_IS_NO_ORIGINAL)))
                .containsExactly("ack 1..1");
    }

    private static List<String> resultOfAResentDuplicate(ProtocolRules rules) {
        LeaderFixture leader = new LeaderFixture(
                LeaderFixture.manualSync(),
                rules,
                List.of(published(), settled(new MessageId(4, 2), QueueEvent.Reason.DUPLICATE)));
        leader.publish(1, true);
        leader.fsync();
        return leader.taken().stream().filter(line -> line.contains("ack ")).toList();
    }

    @Test
    void aQueuedDuplicateBecomesTheOriginalWhenItsReplicaIsPromoted() {
        ReplicaState state = new ReplicaState(true);
        state.apply(published());
        // As copied from a former leader that had the publish under another id.
        state.dedupe().duplicateIds().add(FIRST);

        state.apply(new ReplicaRecord.Freeze(new MessageId(5, 1), 5));
        state.apply(settled(new MessageId(5, 2), QueueEvent.Reason.ACKED));

        assertThat(state.originalId(PUBLISH)).isEqualTo(FIRST);
    }

    @Test
    void aFormerLeadersDuplicateCanBeMergedAfterAnUncleanPromotion() {
        ReplicaState state = new ReplicaState(true);
        state.apply(settled(new MessageId(4, 2), QueueEvent.Reason.DUPLICATE));

        state.apply(new ReplicaRecord.Freeze(new MessageId(5, 1), 5));
        MessageCopy copy = new MessageCopy(FIRST, message(), PUBLISH, false, 0, Long.MAX_VALUE);
        state.apply(new ReplicaRecord.Merged(new MessageId(5, 2), copy));

        assertThat(state.queue().live().contains(FIRST)).isTrue();
    }

    private static ReplicaRecord.Event published() {
        return new ReplicaRecord.Queued(
                FIRST, QueueFixtures.published(message().withPublishId(PUBLISH), PUBLISH, 1, false));
    }

    private static ReplicaRecord.Event settled(MessageId event, QueueEvent.Reason reason) {
        return new ReplicaRecord.Queued(event, new QueueEvent.Settled(IdRangeSet.of(FIRST), reason));
    }

    @Test
    void onlyPlannedMovesSinceTheFirstSendingMakeAPublishNew() {
        assertThat(isRedeliveredAfterAMove(ProtocolRules.ALL)).isTrue();
        assertThat(isRedeliveredAfterAMove(Seams.allExcept(ProtocolRule.ORDER_SINCE_FIRST_SENDING)))
                .isFalse();
    }

    /** Epoch 4 ended with a planned move. The publish was sent first to the lost leader of epoch 3. */
    private static boolean isRedeliveredAfterAMove(ProtocolRules rules) {
        LeaderFixture leader = new LeaderFixture(
                LeaderFixture.manualSync(),
                rules,
                List.of(new ReplicaRecord.MoveAnnounced(FIRST, true, 4, false, new IdRangeSet())));
        leader.core.onMessage(new OriginMessage.Publish(LeaderFixture.CHANNEL, 5, 1, 1, 1, 3, message(), false));
        return leader.state.queue().live().get(new MessageId(5, 1)).isRedelivered();
    }
}

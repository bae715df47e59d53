package io.leveret.node.cluster.replication.core.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.FixedDefinitions;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order of changes across queues. */
class VhostReplicatorTest {
    private static final MessageId ID = new MessageId(1, 1);

    /** What the active side answers next, by queue; otherwise it has no news. */
    private final Map<String, QueueCopyResponse> news = new HashMap<>();

    /** The next responses to pulls of the target. */
    private final Queue<QueueCopyResponse> targetPulls = new ArrayDeque<>();

    private final Set<String> queues = new HashSet<>(Set.of("source", "target"));
    private final List<String> changes = new ArrayList<>();
    private final Set<String> deadLettering = new HashSet<>();
    private final VhostReplicator copy = new VhostReplicator(new Script(), new Definitions(), 0, List.of(), () -> 1);
    private long now = 1_000;
    private long deletionReceivedAt = Long.MAX_VALUE;

    /** Equal in both clusters, apart from at most one pending deletion. */
    private final class Definitions extends FixedDefinitions {
        Definitions() {
            super(VhostReplicatorTest.this.queues);
        }

        @Override
        public boolean isDeadLettering(String queue) {
            return deadLettering.contains(queue);
        }

        @Override
        public long removalsReceivedAt(long roundStart) {
            return deletionReceivedAt;
        }

        @Override
        public void applyRemovals() {
            changes.add("deleted");
            deletionReceivedAt = Long.MAX_VALUE;
        }

        @Override
        public long syncedUntilMillis(long roundStart) {
            return Math.min(roundStart, deletionReceivedAt - 100);
        }
    }

    private final class Script implements VhostReplicator.ClusterAccess {
        @Override
        public List<QueueCopyResponse> sendToActive(List<QueueCopyRequest.Addressed> calls) {
            return calls.stream().map(this::answer).toList();
        }

        private QueueCopyResponse answer(QueueCopyRequest.Addressed addressed) {
            if (addressed.request() instanceof QueueCopyRequest.Pull
                    && addressed.queue().equals("target")
                    && !targetPulls.isEmpty()) {
                return targetPulls.remove();
            }
            QueueCopyResponse usual = addressed.request() instanceof QueueCopyRequest.Compare
                    ? new QueueCopyResponse.Compared(
                            MessageId.ZERO, new IdRangeSet(), new IdRangeSet(), new IdRangeSet())
                    : batch(List.of(), new IdRangeSet());
            return Objects.requireNonNullElse(news.remove(addressed.queue()), usual);
        }

        @Override
        public List<QueueCopyResponse> sendToPassive(List<QueueCopyRequest.Addressed> calls) {
            List<QueueCopyResponse> answers = new ArrayList<>();
            for (QueueCopyRequest.Addressed each : calls) {
                if (each.request() instanceof QueueCopyRequest.Put put) {
                    put.fragments().forEach(part -> changes.add("added to " + each.queue()));
                    put.removed().forEachRange((a, b, c, d) -> changes.add("removed from " + each.queue()));
                    answers.add(new QueueCopyResponse.Stored());
                } else {
                    answers.add(new QueueCopyResponse.LiveIds(
                            MessageId.ZERO, MessageId.ZERO, new IdRangeSet(), true, QueueMode.PASSIVE));
                }
            }
            return answers;
        }

        @Override
        public void setAside(String queue, IdRangeSet ids) {
            changes.add("set aside");
        }
    }

    private static QueueCopyResponse batch(List<MessageFragment> parts, IdRangeSet removed) {
        return new QueueCopyResponse.Batch(
                parts,
                new IdRangeSet(),
                removed,
                ID,
                ID,
                new QueueCopyResponse.QueueStatus(0, 0, QueueMode.SERVING),
                List.of());
    }

    private static QueueCopyResponse oneMessage() {
        Message message = new Message("", "", new byte[2], new byte[1], true);
        return batch(
                List.of(MessageFragment.of(new MessageCopy(ID, message, null, false, 0, LiveMessage.NEVER), 0)),
                new IdRangeSet());
    }

    private void rounds(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            now += 100;
            copy.runRound(now, false);
        }
    }

    @BeforeEach
    void leaveTheSource() throws IOException {
        rounds(3);
        assertThat(copy.syncedUntilMillis()).isEqualTo(now);
        news.put("source", batch(List.of(), IdRangeSet.of(ID)));
        rounds(1);
    }

    @Test
    void aDeadLetterReachesItsTargetBeforeItLeavesItsSource() throws IOException {
        assertThat(copy.syncedUntilMillis())
                .as("the removal waits, and the lag says so")
                .isEqualTo(now - 100);
        news.put("target", oneMessage());

        rounds(1);

        assertThat(changes).containsExactly("added to target", "removed from source");
        assertThat(copy.syncedUntilMillis()).isEqualTo(now);
    }

    @Test
    void aRemovalWaitsForAQueueThatWasJustDeclared() throws IOException {
        queues.add("new");
        rounds(2);
        news.put("new", oneMessage());

        rounds(1);

        assertThat(changes).containsExactly("added to new", "removed from source");
    }

    @Test
    void removalsAreAppliedAlthoughEachRoundBringsANewQueue() throws IOException {
        deletionReceivedAt = now + 100;
        for (int round = 0; round < 10; round++) {
            queues.add("new" + round);
            rounds(1);
        }

        assertThat(changes).containsExactly("removed from source", "deleted");
        assertThat(copy.syncedUntilMillis()).isGreaterThan(now - 500);
    }

    @Test
    void aRemovalWaitsForANewQueueWhileADeletionIsPending() throws IOException {
        deletionReceivedAt = now;
        queues.add("new");
        rounds(2);
        news.put("new", oneMessage());

        rounds(1);

        assertThat(changes).containsExactly("added to new", "removed from source", "deleted");
    }

    @Test
    void aCopyThatLacksOldMessagesIsNotComplete() throws IOException {
        QueueCopyResponse.QueueStatus queueStatus = new QueueCopyResponse.QueueStatus(5, 5, QueueMode.SERVING);
        news.put(
                "target",
                new QueueCopyResponse.Batch(
                        List.of(), new IdRangeSet(), new IdRangeSet(), MessageId.ZERO, ID, queueStatus, List.of()));
        rounds(1);
        assertThat(copy.syncedUntilMillis()).isZero();

        rounds(1);

        assertThat(copy.syncedUntilMillis()).isEqualTo(now);
    }

    @Test
    void aMessageThatWasNeverSentHoldsTheLagBackLikeARemoval() throws IOException {
        rounds(1);
        QueueCopyResponse.QueueStatus queueStatus = new QueueCopyResponse.QueueStatus(0, 0, QueueMode.SERVING);
        news.put(
                "source",
                new QueueCopyResponse.Batch(
                        List.of(), IdRangeSet.of(ID), new IdRangeSet(), ID, ID, queueStatus, List.of()));

        rounds(1);

        assertThat(copy.syncedUntilMillis()).isEqualTo(now - 100);
    }

    @Test
    void anUnknownMessageIsSetAsideBeforeItIsRemoved() throws IOException {
        news.put("target", new QueueCopyResponse.SessionEnded());
        rounds(1);
        news.put(
                "target",
                new QueueCopyResponse.Compared(MessageId.ZERO, new IdRangeSet(), IdRangeSet.of(ID), new IdRangeSet()));

        rounds(1);

        assertThat(changes).containsExactly("set aside", "removed from target");
    }

    @Test
    void aDeadLetterWaitsForAFailingQueueHoweverLongItTakes() throws IOException {
        deadLettering.add("source");
        for (int round = 0; round < 400; round++) {
            news.put("target", new QueueCopyResponse.Refused("it has no leader"));
            rounds(1);
        }
        assertThat(changes).isEmpty();

        rounds(2);

        assertThat(changes).containsExactly("removed from source");
    }

    @Test
    void aDeadLetterThatLeavesDuringAnAlarmMakesTheCopyIncomplete() throws IOException {
        deadLettering.add("source");
        MessageId next = new MessageId(1, 2);
        QueueCopyResponse.QueueStatus queueStatus = new QueueCopyResponse.QueueStatus(1, 1, QueueMode.SERVING);
        news.put(
                "target",
                new QueueCopyResponse.Batch(
                        List.of(), new IdRangeSet(), new IdRangeSet(), ID, next, queueStatus, List.of()));

        copy.runRound(++now, true);

        assertThat(changes).containsExactly("removed from source");
        assertThat(copy.syncedUntilMillis()).isZero();
        rounds(1);
        assertThat(copy.syncedUntilMillis()).isEqualTo(now);
    }

    @Test
    void aQueueThatKeepsFailingHoldsTheOthersUpOnlyForAWhile() throws IOException {
        for (int round = 0; round < 400; round++) {
            assertThat(changes.isEmpty()).as("round %d", round).isEqualTo(round <= 300);
            news.put("target", new QueueCopyResponse.Refused("it has no leader"));
            rounds(1);
        }

        assertThat(copy.syncedUntilMillis()).as("the lag still counts it").isLessThan(now - 39_000);
    }

    @Test
    void aQueueThatIsComparedButNeverPulledCountsAsFailing() throws IOException {
        for (int round = 0; round < 400; round++) {
            assertThat(changes.isEmpty()).as("round %d", round).isEqualTo(round <= 300);
            targetPulls.add(new QueueCopyResponse.Refused("it has a binary key"));
            rounds(1);
            assertThat(copy.progress()).anyMatch(progress -> progress.error() != null);
        }

        targetPulls.clear();
        rounds(2);

        assertThat(copy.progress()).allMatch(progress -> progress.error() == null);
    }

    @Test
    void aBatchWithoutBudgetDoesNotRestartTheFailureTimer() throws IOException {
        QueueCopyResponse.QueueStatus status = new QueueCopyResponse.QueueStatus(1, 1, QueueMode.SERVING);
        for (int i = 0; i < 200; i++) {
            targetPulls.add(new QueueCopyResponse.Refused("it has a binary key"));
            targetPulls.add(new QueueCopyResponse.Batch(
                    List.of(), new IdRangeSet(), new IdRangeSet(), ID, ID.next(), status, List.of()));
        }

        rounds(400);

        assertThat(changes).containsExactly("removed from source");
    }
}

package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.GroupSnapshot;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order in which groups deliver to consumers, gets and moves. */
class MessageGroupsTest extends MessageGroupsFixture {
    private static final Map<String, Object> FAIR = Map.of("x-message-group-mode", "fair");

    @Test
    void deliversOneMessageOfEachGroupAndAllThatHaveNoKey() {
        group(Map.of());
        publish("A1", "A2", "-1", "B1", "-2", "B2", "C1");
        Client client = queue.consume(0);
        assertThat(got(client)).containsExactly("A1", "-1", "B1", "-2", "C1");

        ack(client, "B1");
        ack(client, "A1");

        assertThat(got(client)).endsWith("C1", "B2", "A2");
    }

    @Test
    void releasesTheSuccessorOnlyWhenTheAckIsOnDiskAndAsksForAFlushOnce() {
        group(Map.of());
        publish("A1", "A2");
        Client client = queue.consume(0);
        queue.leader.pollFlushNeeded();
        holdCommits();

        ack(client, "A1");
        MessageId end = new MessageId(queue.epoch, queue.index);
        queue.inside(() -> queue.leader.onCommitted(end, MessageId.ZERO, end));
        assertThat(queue.leader.pollFlushNeeded()).isTrue();
        publish("B1");

        assertThat(queue.leader.pollFlushNeeded()).isFalse();
        assertThat(got(client)).containsExactly("A1", "B1");
        releaseCommits();
        assertThat(got(client)).endsWith("A2");
    }

    @Test
    void holdsANewMessageOfAnEmptiedGroupUntilTheAckIsOnDisk() {
        group(Map.of());
        publish("A1");
        Client client = queue.consume(0);
        holdCommits();
        ack(client, "A1");

        publish("A2");

        assertThat(got(client)).containsExactly("A1");
        releaseCommits();
        assertThat(got(client)).containsExactly("A1", "A2");
    }

    @Test
    void keepsAGroupBusyDuringARetryAndReportsIt() {
        Map<String, Object> arguments = new HashMap<>(RETRY);
        arguments.put("x-delayed-retry-min", 90_000);
        group(arguments);
        publish("A1", "A2", "A3");
        Client client = queue.consume(1);

        settle(client, "A1", Settlement.REQUEUE);
        publish("B1");
        ack(client, "B1");
        assertThat(snapshot().blocked()).isNull();
        advance(60_000);

        GroupSnapshot.Group stuck = new GroupSnapshot.Group("A", 2, 60_000, true);
        assertThat(snapshot()).isEqualTo(new GroupSnapshot(true, 1, 0, 0, null, stuck, stuck));
        advance(30_000);
        assertThat(got(client)).containsExactly("A1", "B1", "A1");

        settle(client, "A1", Settlement.REQUEUE);
        advance(90_000);
        assertThat(got(client)).containsExactly("A1", "B1", "A1", "A1");
        assertThat(snapshot().blocked()).isEqualTo(new GroupSnapshot.Group("A", 2, 180_000, true));
    }

    @Test
    void freesAGroupWhoseDeadLetterHasNoTarget() {
        group(Map.of("x-dead-letter-exchange", "x"));
        queue.inside(() -> queue.leader.setReplicatingDeadLetters(true));
        publish("A1", "A2");
        Client client = queue.consume(0);
        holdCommits();

        settle(client, "A1", Settlement.REJECT);
        assertThat(got(client)).containsExactly("A1");
        releaseCommits();

        assertThat(got(client)).containsExactly("A1", "A2");
        assertThat(queue.state.live().deadLetterCount()).isOne();
    }

    @Test
    void waitsForAllMessagesThatWereUnackedWhenThePolicyArrived() {
        publish("A1", "A2", "A3");
        Client first = queue.consume(2);
        group(Map.of());
        Client second = queue.consume(0);

        ack(first, "A2");
        assertThat(second.got).isEmpty();
        ack(first, "A1");

        assertThat(first.got.size() + second.got.size()).isEqualTo(3);
    }

    @Test
    void deliversEverythingAndFreesTheMemoryWhenThePolicyIsRemoved() {
        group(Map.of());
        publish("A1", "A2", "A3");
        Client client = queue.consume(0);

        queue.configure(Map.of());

        assertThat(got(client)).containsExactly("A1", "A2", "A3");
        assertThat(queue.groupMemory.usedBytes()).isZero();
    }

    @Test
    void waitsForTheRemovalOfAMessageThatWasNeverIndexed() {
        List<MessageId> ids = publish("A1", "A2");
        pageOut();
        group(Map.of());
        Client client = queue.consume(0);
        holdCommits();

        queue.inside(() -> queue.leader.settle(IdRangeSet.of(ids.get(0)), MessageOutcome.ACKED));
        advance(100);

        assertThat(client.got).isEmpty();
        releaseCommits();
        advance(100);
        assertThat(got(client)).containsExactly("A2");
    }

    @Test
    void newIndexWaitsForEarlierRemovals() {
        publish("A1");
        Client client = queue.consume(0);
        holdCommits();
        ack(client, "A1");

        group(Map.of());
        publish("A2");

        assertThat(got(client)).containsExactly("A1");
        releaseCommits();
        assertThat(got(client)).containsExactly("A1", "A2");
    }

    @Test
    void findsANewKeyBehindAPagedBacklogAfterAFailover() {
        group(Map.of());
        publish(series("A", 20_000));
        queue.failOver(settings(Map.of()));
        publish("B1");
        pageOut();
        queue.failOver(settings(Map.of()));
        Client client = queue.consume(0);

        advance(1_000);

        assertThat(got(client)).containsExactly("A1", "B1");
        assertThat(queue.reads).isLessThan(100);
    }

    @Test
    void moveReadsAPagedBusyGroupInBatches() {
        group(Map.of());
        publish(series("A", 1_001));
        queue.consume(0);
        pageOut();
        Client move = queue.client(SubscriptionOptions.forMove(), queue.loop);

        IntStream.range(0, 1_000).forEach(i -> get(move));
        advance(10_000);

        assertThat(move.got).hasSize(1_000);
        assertThat(queue.reads).isLessThan(10);
    }

    @Test
    void federationSeesNoBacklogInMessagesThatWaitForTheirGroup() {
        group(Map.of());
        publish("A1", "A2");
        queue.consume(0);

        queue.inside(() -> assertThat(queue.leader.demand(null).ready()).isZero());
    }

    @Test
    void getWaitsForTheCommitButNotForABusyGroup() {
        group(Map.of());
        publish("A1", "A2");
        Client client = queue.client(LeaderFixture.passive(false), queue.loop);
        assertThat(get(client)).isCompletedWithValue(1L);
        assertThat(get(client)).isCompletedWithValue(-1L);
        holdCommits();

        ack(client, "A1");
        CompletableFuture<Long> next = get(client);
        assertThat(next).isNotDone();
        releaseCommits();

        assertThat(next).isCompletedWithValue(0L);
    }

    @Test
    void moveTakesTheMessagesOfABusyGroup() {
        group(Map.of());
        publish("A1", "A2", "A3");
        queue.consume(0);
        Client move = queue.client(SubscriptionOptions.forMove(), queue.loop);

        get(move);
        get(move);

        assertThat(got(move)).containsExactly("A2", "A3");
    }

    @Test
    void purgeKeepsTheGroupOfAnUnackedMessageBusy() {
        group(Map.of());
        publish(series("A", 10_000));
        publish("B1", "B2");
        Client client = queue.consume(1);

        queue.inside(queue.leader::purge);
        Client other = queue.consume(0);
        publish("A0", "B3");
        assertThat(got(other)).containsExactly("B3");
        ack(other, "B3");
        queue.inside(queue.leader::purge);
        ack(client, "A1");

        assertThat(queue.groupMemory.usedBytes()).isZero();
    }

    @Test
    void reservesOnlyTheStartOfABusyBacklog() {
        group(Map.of());
        queue.inside(() -> queue.leader.configure(new DuplicateSettings(DuplicateSettings.Claims.ALWAYS, null)));
        List<MessageId> ids = publish(series("A", 1_000));
        Client client = queue.consume(10);

        releaseCommits();
        releaseCommits();

        assertThat(got(client)).containsExactly("A1");
        assertThat(queue.state.reservation().upTo()).isLessThan(ids.get(20));
    }

    @Test
    void fairGroupsTakeTurnsAndARequeueReturnsToTheFront() {
        group(FAIR);
        publish("A1", "A2", "A3", "A4", "-1", "-2", "B1");
        Client client = queue.consume(1);

        settle(client, "A1", Settlement.REQUEUE);
        queue.inside(() -> client.onDelivery = number -> client.subscription.settle(number, number, Settlement.ACK));
        ack(client, "-1");

        assertThat(got(client)).containsExactly("A1", "-1", "B1", "A1", "-2", "A2", "A3", "A4");
    }

    @Test
    void fairGroupDoesNotWaitBehindAnUncommittedMessage() {
        group(FAIR);
        Deduplication waitsForCommits = new Deduplication("id", 10, Deduplication.UNSET);
        queue.inside(
                () -> queue.leader.configure(new DuplicateSettings(DuplicateSettings.Claims.NEVER, waitsForCommits)));
        publish("A1", "A2", "A3");
        Client client = queue.consume(1);
        releaseCommits();
        holdCommits();

        publish("B1");
        ack(client, "A1");
        ack(client, "A2");

        assertThat(got(client)).containsExactly("A1", "A2", "A3");
    }

    @Test
    void readsKeysOfEveryTypeAndLength() {
        String longKey = "k".repeat(10_000);
        assertThat(List.of(7, 7L, "7", new byte[] {'7'}))
                .allSatisfy(key -> assertThat(keyOf(key)).isEqualTo("7"));
        assertThat(List.of("", List.of(1), Map.of("a", 1)))
                .allSatisfy(key -> assertThat(keyOf(key)).isEmpty());
        assertThat(keyOf(longKey + 1))
                .hasSizeLessThan(270)
                .isEqualTo(keyOf(longKey + 1))
                .isNotEqualTo(keyOf(longKey + 2));
        assertThat(keyOf(new byte[] {-1, 1})).isEqualTo("ff01");
        assertThat(GroupKeys.of(message("A1"), "routing_key")).isEqualTo("q");
        assertThat(GroupKeys.of(message("A1"), "correlation_id")).isEmpty();
    }

    private static String keyOf(Object key) {
        return GroupKeys.of(message("", key, null), "key");
    }
}

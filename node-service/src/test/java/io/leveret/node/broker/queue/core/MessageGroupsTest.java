package io.leveret.node.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.GroupSnapshot;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message "A1" has the key A, and "-1" has none. */
class MessageGroupsTest {
    private static final Map<String, Object> FAIR = Map.of("x-message-group-mode", "fair");
    private static final Map<String, Object> RETRY =
            Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 5_000);

    private final LeaderFixture queue = new LeaderFixture();

    private static QueueSettings settings(Map<String, Object> arguments) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.put("x-message-group-header", "key");
        return QueueSettings.of(all, Map.of());
    }

    private void group(Map<String, Object> arguments) {
        queue.inside(() -> queue.leader.configure(settings(arguments)));
    }

    private static Message message(String text, Object key, String expiration) {
        var properties = MessageProperties.builder().changeHeaders(Set.of(), Map.of("key", key));
        byte[] header = (expiration == null ? properties : properties.expiration(expiration)).toBytes();
        return new Message("", "q", header, text.getBytes(UTF_8), true);
    }

    private static Message message(String text) {
        return message(text, text.substring(0, 1).replace("-", ""), null);
    }

    private List<MessageId> publish(List<Message> messages) {
        List<MessageId> ids = new ArrayList<>();
        queue.inside(() -> messages.forEach(message -> ids.add(queue.leader.publish(message, null, 0, false))));
        return ids;
    }

    private List<MessageId> publish(String... texts) {
        return publish(List.of(texts).stream().map(MessageGroupsTest::message).toList());
    }

    private static String[] series(String key, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> key + i).toArray(String[]::new);
    }

    private static List<String> got(Client client) {
        return client.got.stream()
                .map(entry -> entry.substring(entry.indexOf(':') + 1).replace("!", ""))
                .toList();
    }

    private void settle(Client client, String text, Settlement settlement) {
        long number = got(client).lastIndexOf(text) + 1L;
        queue.inside(() -> client.subscription.settle(number, number, settlement));
    }

    private void ack(Client client, String text) {
        settle(client, text, Settlement.ACK);
    }

    private void advance(long millis) {
        queue.loop.advanceMillis(millis);
        queue.inside(() -> {});
    }

    private void holdCommits() {
        queue.heldAt = queue.index;
    }

    private void releaseCommits() {
        queue.heldAt = -1;
        queue.commit(queue.index);
    }

    private void pageOut() {
        queue.fsync();
        queue.detachAll();
    }

    private GroupSnapshot snapshot() {
        List<GroupSnapshot> result = new ArrayList<>();
        queue.inside(
                () -> result.add(queue.leader.statistics().observation().flow().groups()));
        return result.get(0);
    }

    private CompletableFuture<Long> get(Client client) {
        List<CompletableFuture<Long>> result = new ArrayList<>();
        queue.inside(() -> result.add(queue.leader.get(client.subscription).toCompletableFuture()));
        return result.get(0);
    }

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

    @ParameterizedTest
    @ValueSource(strings = {"drop-head", "reject-publish"})
    void idleConsumersBesideABusyGroupDoNotLiftALengthLimit(String overflow) {
        group(Map.of("x-max-length", 100, "x-overflow", overflow));
        Client client = queue.consume(0);

        publish(series("A", 300));
        assertThat(queue.leader.readyCount()).isEqualTo(100);
        publish("B1");
        assertThat(queue.leader.readyCount()).isEqualTo(100);
        ack(client, "A1");

        assertThat(got(client)).containsExactly("A1", "B1", overflow.equals("drop-head") ? "A201" : "A2");
    }

    @Test
    void overflowSparesTheMessageThatOnlyWaitsForACommit() {
        Map<String, Object> arguments = new HashMap<>(RETRY);
        arguments.put("x-max-length", 3);
        group(arguments);
        Client client = queue.consume(0);
        publish("R1", "A1", "A2");
        holdCommits();
        ack(client, "A1");
        publish("A3", "A4", "A5", "A6");
        settle(client, "R1", Settlement.REQUEUE);
        publish("A7", "A8");

        releaseCommits();

        assertThat(got(client)).containsExactly("R1", "A1", "A2");
        assertThat(queue.leader.readyCount()).isEqualTo(3);
    }

    @Test
    void deliversTheSparedMessageAfterAnOverflowOfSeveralTurns() {
        group(Map.of());
        Client client = queue.consume(0);
        publish(series("A", 3 * BatchLimits.DEFAULT.removalsPerTurn()));
        queue.commit(queue.index); // uncommitted publishes would allow all removals in one turn
        holdCommits();
        ack(client, "A1");
        group(Map.of("x-max-length", 3));

        releaseCommits();

        assertThat(got(client)).containsExactly("A1", "A2");
        assertThat(queue.leader.readyCount()).isEqualTo(3);
    }

    @Test
    void ttlOfZeroDeliversOnlyWhatCanGoStraightToAConsumer() {
        group(Map.of("x-message-ttl", 0));
        Client client = queue.consume(0);

        publish("A1", "A2", "B1", "A3");
        advance(10);

        assertThat(got(client)).containsExactly("A1", "B1");
        assertThat(queue.leader.readyCount()).isZero();
    }

    @Test
    void removesTheExpiredMessagesOfAGroupBehindTheHeadInOneCommit() {
        group(Map.of());
        publish("A1", "A2", "B1");
        publish(List.of(message("B2", "B", "10"), message("B3", "B", "10"), message("B4")));
        Client client = queue.consume(0);
        advance(20);
        holdCommits();

        ack(client, "B1");
        queue.commit(queue.index);
        assertThat(got(client)).containsExactly("A1", "B1");
        queue.commit(queue.index);

        assertThat(got(client)).containsExactly("A1", "B1", "B4");
    }

    @Test
    void deliversAMessageThatExpiresWhileItOnlyWaitsForACommit() {
        group(Map.of("x-message-ttl", 100));
        publish("A1", "A2");
        Client client = queue.consume(1);
        advance(99);
        holdCommits();

        ack(client, "A1");
        advance(5);
        releaseCommits();

        assertThat(got(client)).containsExactly("A1", "A2");
    }

    @ParameterizedTest
    @CsvSource({"x-max-length, 100000, 100000", "x-message-ttl, 100000, 100000", "x-message-ttl, 0, 2000"})
    void overloadedGroupKeepsItsPaceAndItsLimit(String limit, int value, int maxReady) {
        group(Map.of(limit, value));
        Client client = queue.client(LeaderFixture.options(0, true), queue.loop);
        holdCommits();

        // Ten publishes overlap each commit of 10 ms, for long enough that the waits could pass for an excessive lag.
        for (int step = 0; step < 25_000; step++) {
            long inFlight = queue.index;
            publish(series("A", 10));
            advance(10);
            queue.heldAt = inFlight;
            queue.commit(inFlight);
        }

        assertThat(client.got.size()).isGreaterThan(24_000);
        assertThat(queue.leader.readyCount()).isLessThan(maxReady + 2_000L);
    }

    @Test
    void getDoesNotWaitWhileABusyGroupFillsTheIndexAndOverflows() {
        queue.groupMemory = new GroupMemory(0, () -> false);
        queue.failOver(settings(Map.of("x-max-length", 1_000)));
        publish(series("A", 1_000));
        Client client = queue.client(LeaderFixture.passive(false), queue.loop);
        get(client);
        holdCommits();

        publish("A0", "A0");

        assertThat(get(client)).isCompletedWithValue(-1L);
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
    void waitsWithoutMemoryAndKeepsTheOrder() {
        queue.groupMemory = new GroupMemory(0, () -> false);
        queue.failOver(settings(Map.of()));
        publish(series("A", 1_000));
        publish("B1");
        pageOut();
        Client client = queue.consume(0);
        advance(3_000);
        assertThat(got(client)).containsExactly("A1");
        assertThat(snapshot().memoryWaitMillis()).isEqualTo(3_000);
        assertThat(snapshot().unindexed()).isGreaterThan(500);

        for (String text : series("A", 1_000)) {
            ack(client, text);
            advance(10);
        }

        assertThat(got(client)).hasSize(1_001);
        assertThat(got(client)).filteredOn(text -> !text.equals("B1")).containsExactly(series("A", 1_000));
        assertThat(snapshot().memoryWaitMillis()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ordered", "fair"})
    void indexesFurtherMessagesAsSoonAsRemovalsFreeMemory(String mode) {
        queue.groupMemory = new GroupMemory(0, () -> false);
        queue.failOver(settings(Map.of("x-message-group-mode", mode)));
        publish(IntStream.range(0, 200).mapToObj(i -> message("m" + i, i, null)).toList());

        Client client = queue.client(LeaderFixture.options(0, true), queue.loop);

        assertThat(client.got).hasSize(200);
    }

    @Test
    void endsAGetWhenTheAwaitedCommitFreesNoMemory() {
        queue.groupMemory = new GroupMemory(0, () -> false);
        queue.failOver(settings(Map.of()));
        List<MessageId> ids = publish(series("A", 1_000));
        queue.consume(1);
        holdCommits();
        queue.inside(() -> queue.leader.settle(IdRangeSet.of(ids.get(999)), MessageOutcome.MOVED));
        CompletableFuture<Long> result = get(queue.client(LeaderFixture.passive(false), queue.loop));

        releaseCommits();

        assertThat(result).isCompletedWithValue(-1L);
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

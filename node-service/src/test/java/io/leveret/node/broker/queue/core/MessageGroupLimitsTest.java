package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Message groups with length limits, TTLs and a full index. */
class MessageGroupLimitsTest extends MessageGroupsFixture {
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
}

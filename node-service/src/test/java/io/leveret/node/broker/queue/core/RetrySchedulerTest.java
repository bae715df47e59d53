package io.leveret.node.broker.queue.core;

import static io.leveret.node.broker.queue.core.LeaderFixture.passive;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.MessageStatus;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetrySchedulerTest {
    private static final MessageId FIRST = new MessageId(2, 1);

    private final LeaderFixture queue = new LeaderFixture();
    private final long start = queue.loop.currentTimeMillis();

    /** Returns the settings of a classic queue with delays of 100, 200, 400 … ms, and further policy keys. */
    private static QueueSettings settings(Object... keysAndValues) {
        Map<String, Object> policy = new HashMap<>(
                Map.of("delayed-retry-type", "all", "delayed-retry-min", 100, "delayed-retry-multiplier", 2));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            policy.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return QueueSettings.of(Map.of(), policy);
    }

    private void configure(Object... keysAndValues) {
        queue.inside(() -> queue.leader.configure(settings(keysAndValues)));
    }

    private <T> T query(Supplier<T> supplier) {
        List<T> result = new ArrayList<>();
        queue.inside(() -> result.add(supplier.get()));
        return result.get(0);
    }

    private void settleLast(Client client, Settlement settlement) {
        queue.inside(() -> client.subscription.settle(client.got.size(), client.got.size(), settlement));
    }

    /** Publishes messages, and has each fail once. No consumer remains. */
    private void failOnce(String... texts) {
        queue.publish(texts);
        Client client = queue.consume(0);
        queue.inside(client.subscription::close);
    }

    private void expectDeliveryIn(long millis, Client client) {
        int count = client.got.size();
        queue.loop.advanceMillis(millis - 1);
        assertThat(client.got).hasSize(count);
        queue.loop.advanceMillis(1);
        assertThat(client.got).hasSize(count + 1);
    }

    @Test
    void aMessageBacksOffAndIsDeadLetteredAtTheLimit() {
        configure("delivery-limit", 3, "dead-letter-exchange", "dlx");
        queue.publish("a");
        Client client = queue.consume(1);
        List<Map<String, Object>> headers = new ArrayList<>();
        client.onMessage = message -> headers.add(MessageProperties.of(message).headers());
        for (long delay : List.of(100L, 200L, 400L)) {
            settleLast(client, Settlement.RETURN);
            expectDeliveryIn(delay, client);
        }
        settleLast(client, Settlement.REQUEUE);

        assertThat(client.got).containsExactly("1:a", "2:a!", "3:a!", "4:a!");
        assertThat(headers.get(2)).isEqualTo(Map.of("x-delivery-count", 3L, "x-acquired-count", 3L));
        assertThat(queue.deadLetters).containsExactly(FIRST + ":a DELIVERY_LIMIT after 4");
    }

    @Test
    void aRetryingMessageTakesNoPrefetchAndGoesFirstWhenItIsDue() {
        configure();
        queue.publish("a", "b", "c");
        Client client = queue.consume(1);
        settleLast(client, Settlement.REQUEUE);
        assertThat(query(queue.leader::counts)).isEqualTo(new QueueCounts(1, 1, 1, 1));
        assertThat(query(queue.leader::statistics).unackedBytes()).isOne();

        queue.loop.advanceMillis(100);
        settleLast(client, Settlement.ACK);

        assertThat(client.got).containsExactly("1:a", "2:b", "3:a!");
    }

    @ParameterizedTest
    @CsvSource({
        "failed, REQUEUE, 1",
        "failed, RETURN, 0",
        "returned, REQUEUE, 0",
        "returned, RETURN, 1",
        "disabled, RETURN, 0"
    })
    void theTypeSelectsWhatIsDelayedButEveryRequeueCounts(String type, Settlement settlement, int retrying) {
        configure("delayed-retry-type", type);
        queue.publish("a");
        settleLast(queue.consume(1), settlement);

        assertThat(query(queue.leader::counts).retrying()).isEqualTo(retrying);
        assertThat(query(() -> queue.leader.status(FIRST)).deliveryCount()).isOne();
    }

    @Test
    void theNextLeaderKeepsTheDueTime() {
        configure();
        failOnce("a");
        queue.loop.advanceMillis(30);
        queue.failOver(settings());

        Client client = queue.consume(1);
        expectDeliveryIn(70, client);
        settleLast(client, Settlement.REQUEUE);
        expectDeliveryIn(200, client);
    }

    @Test
    void theNextLeaderDoesNotDeliverAMessageThatHasExceededTheLimit() {
        configure("delivery-limit", 0, "dead-letter-exchange", "dlx");
        failOnce("a");
        queue.failOver(settings("delivery-limit", 0, "dead-letter-exchange", "dlx"));

        assertThat(queue.consume(1).got).isEmpty();
        assertThat(queue.deadLetters).hasSize(2).containsOnly(FIRST + ":a DELIVERY_LIMIT after 1");
    }

    @Test
    void aLowerMaximumShortensTheWaitAndDisablingEndsIt() {
        configure("delayed-retry-min", 60_000);
        failOnce("a");
        Client client = queue.consume(1);
        configure("delayed-retry-max", 500);
        expectDeliveryIn(500, client);

        settleLast(client, Settlement.REQUEUE);
        queue.inside(() -> queue.leader.configure(QueueSettings.NONE));
        assertThat(client.got).containsExactly("1:a!", "2:a!");
    }

    @Test
    void aShortenedWaitIsReplicated() {
        configure("delayed-retry-min", 60_000);
        failOnce("a");
        queue.inside(() -> queue.leader.configure(new DuplicateSettings(DuplicateSettings.Claims.ALWAYS, null)));
        queue.events.clear();

        configure("delayed-retry-max", 500);

        assertThat(queue.events).singleElement().asString().contains(new RequeueState(1, start + 500).toString());
    }

    @Test
    void retryingMessagesCountForTheLengthLimitAndTheOldestIsDropped() {
        configure("max-length", 2, "dead-letter-exchange", "dlx");
        failOnce("a", "b");
        queue.publish("c");
        assertThat(queue.deadLetters).containsExactly(FIRST + ":a OVERFLOW after 1");

        configure("max-length", 2, "overflow", "reject-publish");
        assertThat(query(() -> queue.leader.publish(LeaderFixture.message("d"), null, 0, false)))
                .isNull();
        queue.loop.advanceMillis(100);
        assertThat(queue.consume(0).got).containsExactly("1:b!", "2:c");
    }

    @Test
    void aPurgeRemovesRetryingMessages() {
        configure();
        failOnce("a", "b");

        assertThat(query(queue.leader::purge)).isEqualTo(2);
        queue.loop.advanceMillis(100);
        assertThat(queue.consume(0).got).isEmpty();
        assertThat(query(queue.leader::statistics).retries()).isEqualTo(QueueStatistics.Retries.NONE);
    }

    @Test
    void theTtlIsCheckedWhenTheRetryIsDue() {
        configure("message-ttl", 50, "dead-letter-exchange", "dlx");
        failOnce("a");
        Client client = queue.consume(1);
        queue.loop.advanceMillis(99);
        assertThat(queue.deadLetters).isEmpty();
        queue.loop.advanceMillis(1);

        assertThat(client.got).isEmpty();
        assertThat(queue.deadLetters).containsExactly(FIRST + ":a EXPIRED after 1");
    }

    @Test
    void anOperatorCanTakeARetryingMessageAndGiveItBack() {
        configure();
        failOnce("a");
        queue.loop.advanceMillis(10);
        failOnce("b");
        MessageStatus waiting = new MessageStatus(MessageStatus.State.RETRYING, 1, start + 100, true, false);
        assertThat(query(() -> queue.leader.status(FIRST))).isEqualTo(waiting);
        assertThat(query(queue.leader::statistics).retries())
                .isEqualTo(new QueueStatistics.Retries(2, 2, start + 100, start + 110));

        MessageId second = FIRST.next();
        assertThat(query(() -> queue.leader.take(second))).isTrue();
        assertThat(query(() -> queue.leader.take(second))).isFalse();
        assertThat(query(queue.leader::statistics).retries())
                .isEqualTo(new QueueStatistics.Retries(1, 1, start + 100, start + 100));
        queue.inside(() -> queue.leader.settle(IdRangeSet.of(second), MessageOutcome.ACKED));
        assertThat(query(() -> queue.leader.status(second))).isNull();

        assertThat(query(() -> queue.leader.take(FIRST))).isTrue();
        assertThat(query(() -> queue.leader.status(FIRST)).state()).isEqualTo(MessageStatus.State.UNACKED);
        queue.inside(() -> queue.leader.giveBack(FIRST));
        assertThat(query(() -> queue.leader.status(FIRST))).isEqualTo(waiting);
        expectDeliveryIn(90, queue.consume(0));
    }

    @Test
    void anOperatorsGetIsCountedButNotDelayedAndAMoveIsNeither() {
        configure();
        queue.publish("a");
        for (SubscriptionOptions options :
                List.of(SubscriptionOptions.forMove(), SubscriptionOptions.forInspection(), passive(false))) {
            Client client = queue.client(options, queue.loop);
            queue.inside(() -> queue.leader.get(client.subscription));
            queue.inside(client.subscription::close);
            assertThat(client.got).hasSize(1);
        }

        assertThat(queue.state.requeues(FIRST)).isEqualTo(new RequeueState(2, start + 200));
    }

    @Test
    void aRestoredMessageKeepsItsCountAndDueTime() {
        configure();
        SavedMessage saved = new SavedMessage(LeaderFixture.message("a"), null, new RequeueState(2, start + 150));
        queue.inside(() -> queue.leader.restore(saved, new PublishId(1, 1, 1, 1)));

        Client client = queue.consume(1);
        expectDeliveryIn(150, client);
        settleLast(client, Settlement.REQUEUE);
        expectDeliveryIn(400, client);
    }

    @Test
    void manyWaitingRetriesNeedNoTurnUntilTheyAreDueAndThenKeepTheirOrder() {
        configure("delayed-retry-min", 60_000);
        String[] texts = new String[100_000];
        Arrays.setAll(texts, String::valueOf);
        failOnce(texts);
        Client client = queue.consume(0);

        queue.loop.advanceMillis(59_999);
        assertThat(query(queue.leader::statistics).idleSinceMillis()).isEqualTo(start);
        queue.loop.advanceMillis(1);

        assertThat(client.got).hasSize(texts.length);
        assertThat(client.got.stream().map(got -> got.substring(got.indexOf(':') + 1, got.length() - 1)))
                .isEqualTo(List.of(texts));
    }

    @Test
    void theScheduleOfABacklogTakesNoMemoryPerMessage() {
        int count = 200_000;
        queue.publish(Collections.nCopies(count, "a").toArray(String[]::new));
        for (int index = 1; index <= count; index++) {
            queue.state.requeueCounts().set(queue.epoch, index, new RequeueState(1, start + 1_000 + index / 20));
        }
        LiveHeap heap = new LiveHeap();
        queue.failOver(settings());
        assertThat(heap.bytesPer(count)).isLessThan(3);
        assertThat(queue.state.live().retryingCount()).isEqualTo(count);
        queue.loop.advanceMillis(1_000 + count / 20);
        assertThat(queue.state.live().readyCount()).isEqualTo(count);
    }

    @ParameterizedTest
    @CsvSource({"1", "2", "3"})
    void eachOfManyMessagesBecomesReadyAtItsOwnTime(long seed) {
        Random random = new Random(seed);
        configure();
        queue.publish(Collections.nCopies(300, "a").toArray(String[]::new));
        Map<MessageId, Long> dueTimes = new HashMap<>();
        for (int step = 1; step <= 3_000; step++) {
            MessageId id = new MessageId(FIRST.epoch(), 1 + random.nextInt(300));
            RequeueState requeues = new RequeueState(step, queue.loop.currentTimeMillis() + 1 + random.nextInt(100));
            if (random.nextInt(30) == 0) {
                queue.inside(() -> queue.leader.settle(IdRangeSet.of(id), MessageOutcome.DELETED));
            } else {
                queue.inside(() -> queue.leader.restoreRequeues(IdRangeSet.of(id), requeues));
                dueTimes.put(id, requeues.dueAtMillis());
            }
            queue.loop.advanceMillis(random.nextInt(2));
            LiveMessages live = queue.state.live();
            dueTimes.entrySet()
                    .removeIf(due -> due.getValue() <= queue.loop.currentTimeMillis() || !live.contains(due.getKey()));
            assertThat(live.retryingCount()).isEqualTo(dueTimes.size());
            if (step % 100 == 0) {
                assertThat(query(() -> queue.leader.statistics().retries()))
                        .isEqualTo(new QueueStatistics.Retries(
                                dueTimes.size(),
                                dueTimes.size(),
                                Collections.min(dueTimes.values()),
                                Collections.max(dueTimes.values())));
            }
        }
    }
}

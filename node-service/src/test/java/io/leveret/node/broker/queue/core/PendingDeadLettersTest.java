package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.deadletter.DeadLetterRouter;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.diagnosis.DeadLetterBlockage;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import io.leveret.node.broker.vhost.StoredQueue;
import io.leveret.node.broker.vhost.TestPublishing;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SecureRandomness;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a leader with the production forwarder, beyond all its windows. Routing keys name the target queues. */
class PendingDeadLettersTest {
    private static final int BURST = 5_000;
    private static final Map<String, Object> FULL = Map.of("x-max-length", 1, "x-overflow", "reject-publish");
    private static final Map<String, Object> AT_LEAST_ONCE = Map.of("dead-letter-strategy", "at-least-once");
    private static final VhostName VHOST = new VhostName("/");

    private final LeaderFixture source = new LeaderFixture();
    private final InMemoryDefinitions definitions = new InMemoryDefinitions();
    private final Map<QueueName, StoredQueue> targets = new HashMap<>();
    private QueueSettings settings;

    @BeforeEach
    void connect() {
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        declare("source", Map.of());
        VirtualHosts vhosts = new VirtualHosts(new VhostServices(
                definitions, targets::get, source.loop, new SecureRandomness(), TestPublishing.alone()));
        source.sink = new DeadLetterRouter(vhosts, definitions, source.loop)
                .createSink(QueueName.of("/", "source"), new DeadLetterSource(7, 1), source.loop);
        configure(Map.of());
    }

    private void configure(Map<String, Object> keys) {
        Map<String, Object> policy = new HashMap<>(keys);
        policy.put("dead-letter-exchange", "");
        definitions.agree(new DefinitionChange.PutPolicy(
                new PolicyDefinition(VHOST, "p", "^source$", ApplyTo.QUEUES, 0, policy)));
        settings = QueueSettings.of(Map.of(), policy);
        source.inside(() -> source.leader.configure(settings));
    }

    private StoredQueue declare(String name, Map<String, Object> arguments) {
        QueueName queue = QueueName.of("/", name);
        definitions.agree(
                new DefinitionChange.DeclareQueue(new QueueDefinition(queue, true, false, false, arguments), null));
        targets.put(queue, new StoredQueue(queue));
        return targets.get(queue);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    /** Publishes messages that expire once their bodies are only on disk. */
    private void expire(List<String> bodies, String key, String... ccKeys) {
        byte[] header = MessageProperties.builder()
                .expiration("1")
                .headers(Map.of("CC", List.of(ccKeys)))
                .toBytes();
        source.inside(() -> bodies.forEach(body -> source.leader.publish(
                new Message("", key, header, body.getBytes(StandardCharsets.UTF_8), true), null, 0, false)));
        source.inside(source::fsync);
        source.detachAll();
        elapse();
    }

    private void elapse() {
        source.loop.advanceMillis(10_000);
    }

    private static List<String> bodies(StoredQueue target) {
        return target.messages.stream().map(LeaderFixture::text).toList();
    }

    private long pending() {
        return source.state.live().deadLetterCount();
    }

    @Test
    void deadLetterWaitsUntilItsPublishAndItsDeathAreOnDisk() {
        StoredQueue target = declare("target", Map.of());
        source.inside(() -> source.leader.setReplicatingDeadLetters(true));
        source.heldAt = 0;
        expire(List.of("a"), "target");
        assertThat(pending()).isEqualTo(1);

        source.commit(1);
        elapse();
        assertThat(target.messages).isEmpty();

        source.commit(2);
        elapse();
        assertThat(bodies(target)).containsExactly("a");
    }

    @Test
    void leaderlessTargetBlocksNeitherDeliveriesNorOtherTargets() {
        StoredQueue down = declare("down", Map.of());
        StoredQueue up = declare("up", Map.of());
        down.hasLeader = false;
        expire(numbers(BURST), "down", "up");
        assertThat(bodies(up)).isEqualTo(numbers(BURST));
        assertThat(pending()).isEqualTo(BURST);
        assertThat(source.memory.pool().bytes()).isZero();
        source.publish("live");
        assertThat(source.consume(1).got).containsExactly("1:live");

        down.hasLeader = true;
        elapse();
        assertThat(bodies(down)).isEqualTo(numbers(BURST));
        assertThat(up.messages).hasSize(BURST);
        assertThat(pending()).isZero();
    }

    @Test
    void unresponsiveTargetBlocksNoOtherTarget() {
        StoredQueue frozen = declare("frozen", Map.of());
        StoredQueue up = declare("up", Map.of());
        frozen.isStalled = true;
        expire(numbers(BURST), "frozen");
        expire(numbers(BURST), "up");
        assertThat(up.messages).hasSize(BURST);
        assertThat(source.memory.pool().bytes(MessagePool.Use.DEAD_LETTERS)).isZero();
        assertThat(source.memory.pool().bytes(MessagePool.Use.STALLED)).isPositive();
        source.inside(frozen::recover);
        elapse();
        assertThat(bodies(frozen)).isEqualTo(numbers(BURST));
    }

    @Test
    void orderIsKeptIfOnlyTheLaterOnesWaitForASecondTarget() {
        StoredQueue first = declare("first", Map.of());
        StoredQueue second = declare("second", Map.of());
        first.hasLeader = false;
        expire(numbers(BURST).subList(0, BURST / 2), "first", "second");
        second.hasLeader = false;
        expire(numbers(BURST).subList(BURST / 2, BURST), "first", "second");
        first.hasLeader = true;
        elapse();
        assertThat(bodies(first)).isEqualTo(numbers(BURST));
        second.hasLeader = true;
        elapse();
        assertThat(bodies(second)).isEqualTo(numbers(BURST));
        assertThat(pending()).isZero();
    }

    @Test
    void refusedMessageIsRetriedInOrderWhileItsOtherTargetIsUnresponsive() {
        configure(AT_LEAST_ONCE);
        StoredQueue full = declare("full", FULL);
        StoredQueue frozen = declare("frozen", Map.of());
        full.isRefusing = true;
        frozen.isStalled = true;
        expire(numbers(1), "full", "frozen");
        full.isRefusing = false;
        full.messages.clear();
        expire(List.of("1"), "full", "frozen");
        assertThat(bodies(full)).isEqualTo(numbers(2));
        assertThat(pending()).isEqualTo(2);
        source.inside(frozen::recover);
        elapse();
        assertThat(bodies(frozen)).isEqualTo(numbers(2));
        assertThat(pending()).isZero();
    }

    @Test
    void orderIsKeptForEachTargetWhicheverIsAway() {
        for (int seed = 0; seed < 2; seed++) {
            Random random = new Random(seed);
            Map<String, List<String>> expected = new TreeMap<>();
            List<StoredQueue> queues = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                queues.add(declare("q" + seed + i, Map.of()));
            }
            for (String round : numbers(15)) {
                queues.forEach(queue -> queue.hasLeader = random.nextInt(3) == 0);
                String[] keys = random.ints(2, 0, queues.size())
                        .mapToObj(i -> queues.get(i).name().value())
                        .distinct()
                        .toArray(String[]::new);
                List<String> bodies = numbers(random.nextInt(300)).stream()
                        .map(number -> round + "." + number)
                        .toList();
                expire(bodies, keys[0], keys);
                for (String key : keys) {
                    expected.computeIfAbsent(key, any -> new ArrayList<>()).addAll(bodies);
                }
            }
            queues.forEach(queue -> queue.hasLeader = true);
            elapse();
            queues.forEach(queue -> assertThat(bodies(queue))
                    .isEqualTo(expected.get(queue.name().value())));
            assertThat(pending()).isZero();
        }
    }

    @Test
    void targetsThatLackTheSameMessagesShareTheReads() {
        List<String> keys = numbers(20);
        List<StoredQueue> queues =
                keys.stream().map(key -> declare(key, Map.of())).toList();
        queues.forEach(queue -> queue.hasLeader = false);
        expire(numbers(1_000), "0", keys.toArray(String[]::new));
        queues.forEach(queue -> queue.hasLeader = true);
        elapse();
        queues.forEach(queue -> assertThat(bodies(queue)).isEqualTo(numbers(1_000)));
        assertThat(source.reads).as("four reads per pass over the backlog").isLessThan(30);
    }

    @Test
    void redeclaredTargetGetsWhatAnotherTargetTakesFirst() {
        configure(AT_LEAST_ONCE);
        StoredQueue other = declare("other", Map.of());
        StoredQueue deleted = declare("target", Map.of());
        other.hasLeader = false;
        deleted.hasLeader = false;
        expire(numbers(BURST), "other", "target");
        deleted.isDeleted = true;
        StoredQueue redeclared = declare("target", Map.of());
        other.hasLeader = true;
        elapse();
        assertThat(bodies(redeclared)).isEqualTo(numbers(BURST));
        assertThat(bodies(other).stream().distinct()).isEqualTo(numbers(BURST));
        assertThat(pending()).isZero();
    }

    @Test
    void targetThatLosesItsLeaderFreesMemoryAndIsNotFull() {
        StoredQueue target = declare("target", FULL);
        target.isStalled = true;
        expire(numbers(10), "target");
        assertThat(source.memory.pool().bytes()).isPositive();
        target.hasLeader = false;
        elapse();
        assertThat(source.memory.pool().bytes()).isZero();
        assertThat(pending()).isEqualTo(10);
    }

    @Test
    void confirmOfDeletedTargetDoesNotCount() {
        configure(AT_LEAST_ONCE);
        StoredQueue deleted = declare("target", Map.of());
        deleted.isStalled = true;
        expire(numbers(300), "target");
        deleted.isDeleted = true;
        targets.clear();
        source.inside(deleted::recover);
        elapse();
        assertThat(pending()).isEqualTo(300);

        declare("unrelated", Map.of());
        StoredQueue redeclared = declare("target", Map.of());
        elapse();
        assertThat(bodies(redeclared)).isEqualTo(numbers(300));
    }

    @Test
    void fullTargetIsProbedWithOneMessage() {
        configure(AT_LEAST_ONCE);
        StoredQueue target = declare("target", FULL);
        target.isRefusing = true;
        expire(numbers(BURST), "target");
        assertThat(bodies(target)).containsOnly("0").hasSizeLessThan(20);
        target.messages.clear();
        target.isRefusing = false;
        elapse();
        assertThat(bodies(target)).isEqualTo(numbers(BURST));
    }

    @Test
    void messageThatCanNeverFitDoesNotBlockSmallerOnes() {
        configure(AT_LEAST_ONCE);
        StoredQueue target = declare("target", Map.of("x-max-length-bytes", 3, "x-overflow", "reject-publish"));
        target.isRefusing = true;
        expire(List.of("large", "s"), "target");
        assertThat(bodies(target)).contains("s");
        assertThat(pending()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CONFIRMED", "OUT_OF_ORDER"})
    void atMostOnceDiscardsOnlyIfTheTargetIsFull(PublishOutcome refusal) {
        StoredQueue target = declare("target", FULL);
        target.isRefusing = true;
        target.refusal = refusal;
        expire(numbers(5), "target");
        assertThat(pending()).isEqualTo(refusal == PublishOutcome.FULL ? 0 : 5);
    }

    @Test
    void changeOfTheStrategyReopensTheChannelsAndLosesNothing() {
        StoredQueue target = declare("target", Map.of());
        expire(List.of("0"), "target");
        assertThat(target.lastPublisher.isOrdered()).isFalse();
        configure(AT_LEAST_ONCE);
        expire(List.of("1"), "target");
        assertThat(target.lastPublisher.isOrdered()).isTrue();
        assertThat(target.closedPublishers).isOne();
        assertThat(bodies(target)).isEqualTo(numbers(2));
    }

    @Test
    void newRouteReleasesMessagesBehindUnroutableOnes() {
        configure(AT_LEAST_ONCE);
        expire(numbers(BURST), "never");
        expire(numbers(3), "later");
        source.loop.advanceMillis(60_000);
        int reads = source.reads;
        elapse();
        assertThat(source.reads).as("reads while the definitions are unchanged").isEqualTo(reads);
        StoredQueue later = declare("later", Map.of());
        elapse();
        assertThat(later.messages).hasSize(3);
        assertThat(pending()).isEqualTo(BURST);
    }

    @Test
    void policyChangeRedirectsCyclingAndBlockedMessages() {
        configure(AT_LEAST_ONCE);
        declare("down", Map.of()).hasLeader = false;
        StoredQueue other = declare("other", Map.of());
        expire(numbers(3), "source");
        expire(numbers(BURST), "down");
        definitions.agree(new DefinitionChange.DeletePolicy(VHOST, "p"));
        elapse();
        assertThat(pending()).isEqualTo(BURST + 3);
        configure(Map.of("dead-letter-routing-key", "other"));
        elapse();
        assertThat(other.messages).hasSize(BURST + 3);
    }

    @Test
    void everyRefusedPublishReachesItsTarget() {
        configure(Map.of("max-length", 0, "overflow", "reject-publish-dlx"));
        StoredQueue target = declare("q", Map.of());
        target.hasLeader = false;
        source.inside(() -> numbers(BURST)
                .forEach(body -> assertThat(source.leader.publish(LeaderFixture.message(body), null, 0, false))
                        .isNull()));
        target.hasLeader = true;
        elapse();
        assertThat(bodies(target)).isEqualTo(numbers(BURST));
    }

    @Test
    void rejectionIsStoredOnceTheFlagIsEnabledAndSurvivesFailover() {
        StoredQueue target = declare("q", Map.of());
        target.hasLeader = false;
        source.publish("rejected", "held");
        Client client = source.consume(0);
        source.inside(() -> client.subscription.settle(1, 1, Settlement.REJECT));
        assertThat(source.events).isEmpty();
        assertThat(source.state.auxiliary().isEmpty()).isTrue();

        source.inside(() -> source.leader.setReplicatingDeadLetters(true));
        RecordWriter out = new RecordWriter();
        source.state.auxiliaryForCut().write(out);
        source.state.setAuxiliary(AuxiliaryState.read(new RecordReader(out.toByteArray())));
        source.failOver(settings);
        assertThat(source.consume(0).got).containsExactly("1:held!");
        target.hasLeader = true;
        elapse();
        assertThat(target.messages)
                .singleElement()
                .satisfies(message -> assertThat(MessageProperties.of(message).headers())
                        .containsEntry("x-last-death-reason", "rejected"));
    }

    @Test
    void restoredDeadLetterIsNotDelivered() {
        StoredQueue target = declare("q", Map.of());
        Client client = source.consume(0);
        SavedMessage saved =
                new SavedMessage(LeaderFixture.message("a"), null, new RequeueState(0, RequeueState.Death.REJECTED));
        source.inside(() -> source.leader.restore(saved, new PublishId(0, 1, 1, 1)));
        assertThat(client.got).isEmpty();
        assertThat(bodies(target)).containsExactly("a");
    }

    @Test
    void copiedDeadLetterLeavesAfterPromotion() {
        StoredQueue target = declare("q", Map.of());
        source.set(ServingState.Reason.NO_MAJORITY, true);
        source.publish("a");
        source.inside(() -> source.leader.restoreRequeues(
                source.state.live().ids(), new RequeueState(0, RequeueState.Death.REJECTED)));
        assertThat(target.messages).isEmpty();
        source.set(ServingState.Reason.NO_MAJORITY, false);
        assertThat(bodies(target)).containsExactly("a");
    }

    @Test
    void exhaustedMessageOutlivesItsPolicyAndLeader() {
        configure(
                Map.of("dead-letter-strategy", "at-least-once", "delayed-retry-type", "disabled", "delivery-limit", 0));
        source.inside(() -> source.leader.setReplicatingDeadLetters(true));
        source.publish("a");
        Client client = source.consume(1);
        source.inside(() -> client.subscription.settle(1, 1, Settlement.REQUEUE));
        definitions.agree(new DefinitionChange.DeletePolicy(VHOST, "p"));
        source.failOver(QueueSettings.of(Map.of("x-queue-type", "quorum", "x-delivery-limit", 0), Map.of()));
        elapse();
        assertThat(pending()).isOne();
    }

    @Test
    void newRouteEndsThePauseAfterALargeSweep() {
        configure(AT_LEAST_ONCE);
        expire(Collections.nCopies(20, "x".repeat(1 << 20)), "later");
        declare("unrelated", Map.of());
        source.loop.advanceMillis(1_000);
        StoredQueue later = declare("later", Map.of());
        source.loop.advanceMillis(1_500);
        assertThat(later.messages).hasSize(20);
    }

    @Test
    void moveTakesParkedMessagesAndMayGiveThemBack() {
        StoredQueue target = declare("target", Map.of());
        target.hasLeader = false;
        expire(numbers(2), "target");
        MessageId first = source.state.live().first().id();
        source.inside(() -> {
            assertThat(source.leader.take(first)).isTrue();
            assertThat(source.leader.take(first.next())).isTrue();
            source.leader.settle(IdRangeSet.of(first), MessageOutcome.ACKED);
            source.leader.giveBack(first.next());
        });
        elapse();
        assertThat(pending()).isOne();
        target.hasLeader = true;
        expire(List.of("new"), "target");
        assertThat(bodies(target)).containsExactly("1", "new");
    }

    @Test
    void repeatAfterAChangeOfTheRouteIsFlagged() {
        StoredQueue up = declare("up", Map.of());
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        expire(numbers(3), "up", "down");
        assertThat(up.redelivered).isEmpty();
        configure(Map.of("dead-letter-routing-key", "up"));
        elapse();
        assertThat(up.messages).hasSize(6);
        assertThat(up.redelivered).isEqualTo(up.messages.subList(3, 6));
    }

    @Test
    void firstCopyThatHadToWaitIsNotFlagged() {
        declare("up", Map.of());
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        expire(numbers(3), "up", "down");
        down.hasLeader = true;
        elapse();
        assertThat(down.messages).hasSize(3);
        assertThat(down.redelivered).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repeatAfterAMoveHasGivenItBackIsFlagged(boolean wasConfirmed) {
        StoredQueue target = declare("target", Map.of());
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        target.isStalled = !wasConfirmed;
        expire(numbers(1), "target", "down");
        target.hasLeader = false;
        target.isStalled = false;
        elapse();
        MessageId id = source.state.live().first().id();
        source.inside(() -> assertThat(source.leader.take(id)).isTrue());
        target.hasLeader = true;
        down.hasLeader = true;
        elapse();
        source.inside(() -> source.leader.giveBack(id));
        elapse();
        assertThat(target.messages).hasSize(2);
        assertThat(target.redelivered).containsExactly(target.messages.get(1));
        assertThat(down.messages).hasSize(1);
    }

    @Test
    void possibleRepeatKeepsItsFlagWhenItOverflows() {
        configure(Map.of("max-length", 0));
        StoredQueue target = declare("q", Map.of());
        source.inside(() -> {
            source.leader.publish(LeaderFixture.message("new"), null, 0, false);
            source.leader.publish(LeaderFixture.message("resent"), null, 0, true);
        });
        elapse();
        assertThat(bodies(target)).containsExactly("new", "resent");
        assertThat(target.redelivered).containsExactly(target.messages.get(1));
    }

    @Test
    void blockageNamesItsCauseUntilItEnds() {
        configure(AT_LEAST_ONCE);
        DeadLetterSink sink = source.sink;
        List<DeadLetterForwarder> opened = new ArrayList<>();
        source.sink = store -> {
            opened.add(sink.open(store));
            return opened.get(0);
        };
        expire(numbers(1), "target");
        DeadLetterForwarder forwarder = opened.get(0);
        assertThat(forwarder.blockage().kind()).isEqualTo(DeadLetterBlockage.Kind.NO_ROUTE);
        assertThat(forwarder.blockage().millis()).isBetween(9_000L, 10_000L);

        StoredQueue target = declare("target", FULL);
        target.hasLeader = false;
        elapse();
        assertThat(forwarder.blockage().kind()).isEqualTo(DeadLetterBlockage.Kind.TARGET_UNAVAILABLE);

        target.hasLeader = true;
        target.isRefusing = true;
        elapse();
        assertThat(forwarder.blockage().kind()).isEqualTo(DeadLetterBlockage.Kind.TARGET_FULL);
        assertThat(forwarder.blockage().queue()).isEqualTo("target");
        assertThat(forwarder.blockage().millis()).isBetween(29_000L, 30_000L);

        target.isRefusing = false;
        elapse();
        assertThat(forwarder.blockage()).isNull();
    }

    @Test
    void refusalIsCountedAfterWaitingForAnotherTarget() {
        declare("full", FULL).isRefusing = true;
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        expire(numbers(3), "full", "down");
        down.hasLeader = true;
        elapse();
        assertThat(source.leader.ledger().outcomes().discarded()).containsExactly(entry("target_full", 3L));
    }
}

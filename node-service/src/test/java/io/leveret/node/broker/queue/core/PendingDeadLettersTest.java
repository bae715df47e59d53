package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.diagnosis.DeadLetterBlockage;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import io.leveret.node.broker.vhost.StoredQueue;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PendingDeadLettersTest extends DeadLetterSourceFixture {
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
    void nextLeaderSendsADeadLetterWhoseReasonIsNoLongerListed() {
        StoredQueue target = declare("target", Map.of());
        target.hasLeader = false;
        source.inside(() -> source.leader.setReplicatingDeadLetters(true));
        expire(List.of("a"), "target");

        configure(Map.of("dead-letter-reasons", "rejected"));
        source.failOver(settings);
        expire(List.of("b"), "target");
        target.hasLeader = true;
        elapse();

        assertThat(bodies(target)).containsExactly("a");
        assertThat(source.state.live().count()).isZero();
    }

    @Test
    void repeatedRequeueBeyondTheLimitIsDiscardedIfItsReasonIsNotListed() {
        StoredQueue target = declare("target", Map.of());
        configure(Map.of(
                "dead-letter-routing-key", "target",
                "dead-letter-reasons", "rejected",
                "delayed-retry-type", "disabled",
                "delivery-limit", 1L));
        source.publish("a");

        source.inside(() -> source.leader.restoreRequeues(
                IdRangeSet.of(source.state.live().first().id()), new RequeueState(2, RequeueState.Death.EXHAUSTED)));
        elapse();

        assertThat(source.state.live().count()).isZero();
        assertThat(target.messages).isEmpty();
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

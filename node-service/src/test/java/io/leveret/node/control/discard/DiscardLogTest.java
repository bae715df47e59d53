package io.leveret.node.control.discard;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.discard.DiscardPage;
import io.leveret.node.broker.discard.DiscardTotal;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiscardLogTest {
    private static final long MINUTE = 60_000;
    private static final QueueName ORDERS = new QueueName(LogNode.VHOST, "orders");

    private final LogNode a = new LogNode(1);
    private final LogNode b = new LogNode(2);

    private void advance(long millis) {
        a.advance(millis);
        b.advance(millis);
    }

    private void exchangePages() {
        b.log.merge(a.page());
        a.log.merge(b.page());
    }

    @Test
    void countsNothingTwiceInAnyOrderOfPages() {
        a.discard("orders", 30);
        DiscardPage early = a.page();
        a.discard("orders", 20);
        b.discard("orders", 7);

        List.of(early, a.page(), early, a.page()).forEach(b.log::merge);
        exchangePages();

        assertThat(List.of(a, b)).allMatch(node -> node.onlyTotal().count() == 57);
        assertThat(a.log.recentOfThisNode().totals().get(0).count()).isEqualTo(50);
        assertThat(b.log.samples(ORDERS)).hasSize(6);
    }

    @Test
    void agesDoNotDependOnWallClocks() {
        b.wallMillis += 24 * 60 * MINUTE;
        a.discard("orders", 1);
        advance(59 * MINUTE);
        exchangePages();
        assertThat(b.wallMillis - b.onlyTotal().lastAtMillis()).isEqualTo(59 * MINUTE);

        advance(2 * MINUTE);
        assertThat(b.counts()).isEmpty();
        b.log.sweep();
        exchangePages();
        assertThat(b.page().records()).isEmpty();
        a.discard("orders", 2);
        assertThat(a.onlyTotal().count()).isEqualTo(2);
    }

    @Test
    void aRunContinuesUnderTheNextLeader() {
        for (LogNode leader : List.of(a, a, b, b)) {
            exchangePages();
            assertThat(b.log.recent().totals()).noneMatch(total -> total.isSustained());
            advance(25_000);
            leader.discard("orders", 1);
        }
        assertThat(b.onlyTotal().isSustained()).isTrue();
        advance(2 * MINUTE);
        assertThat(b.onlyTotal().isSustained()).isFalse();
    }

    @Test
    void anAcknowledgementCoversOnlyThePastAndEndsItsBurst() {
        a.discard("orders", 5_000);
        exchangePages();
        a.discard("orders", 3);
        assertThat(b.log.acknowledge(key -> key.name().equals("other"))).isFalse();
        assertThat(b.log.acknowledge(key -> true)).isTrue();
        exchangePages();
        assertThat(a.onlyTotal().unacknowledged()).isEqualTo(3);

        for (int round = 0; round < 50; round++) {
            advance(DiscardTotal.BURST_MILLIS / 5);
            a.discard("orders", 100);
        }
        exchangePages();
        assertThat(b.onlyTotal().unacknowledged()).isEqualTo(5_003);
        assertThat(b.onlyTotal().burst()).isBetween(300L, 503L);
    }

    @Test
    void aBurstIsNeitherSplitNorForgotten() {
        for (int round = 0; round < 15; round++) {
            a.discard("orders", 100);
            advance(DiscardTotal.BURST_MILLIS / 30);
        }
        advance(30 * MINUTE);
        a.discard("orders", 1);
        assertThat(a.onlyTotal().burst()).isEqualTo(1_500);
    }

    @Test
    void manySmallLossesDoNotEvictALargeOne() {
        a.discard("orders", 1_000);
        for (int i = 0; i < 50_000; i++) {
            a.declare("small-" + i);
            a.discard("small-" + i, 1);
        }

        assertThat(a.counts()).containsEntry("queue orders maxlen", 1_000L).hasSizeBetween(50, 200);
        exchangePages();
        assertThat(b.log.recent().incompleteVhosts()).containsExactly(LogNode.VHOST);
        advance(61 * MINUTE);
        b.log.sweep();
        exchangePages();
        assertThat(b.log.recent().incompleteVhosts()).isEmpty();
    }

    @Test
    void temporaryQueuesDoNotEvictALoss() {
        a.discard("orders", 1);
        a.lose("orders", MessageOutcome.QUEUE_EXPIRED, 2);
        for (int i = 0; i < 1_000; i++) {
            for (String queue : List.of("reply-" + i, "amq.gen-" + i)) {
                a.declare(queue);
                a.lose(queue, MessageOutcome.QUEUE_AUTO_DELETED, 10);
            }
        }

        assertThat(a.counts())
                .containsEntry("deleted_queue orders maxlen", 1L)
                .containsEntry("deleted_queue orders queue_expired", 2L)
                .containsEntry("deleted_queue amq.gen-* queue_auto_deleted", 10_000L);
        assertThat(a.log.recent().incompleteVhosts()).isEmpty();
    }

    @Test
    void anUncountedLossIsAcknowledgedOnceForAllNodes() {
        a.loseUncounted("orders");
        assertThat(a.onlyTotal()).matches(total -> total.hasUncountedLoss() && total.count() == 0);
        a.log.acknowledge(key -> true);
        b.loseUncounted("orders");
        exchangePages();
        assertThat(List.of(a, b)).noneMatch(node -> node.onlyTotal().hasUncountedLoss());

        a.declare("orders");
        a.loseUncounted("orders");
        assertThat(a.onlyTotal().hasUncountedLoss()).isTrue();
    }

    @Test
    void aLeaderThatReturnsReplacesTheUnknownCount() {
        b.loseUncounted("orders");
        a.loseUncounted("orders").accept(5);
        exchangePages();

        assertThat(List.of(a.onlyTotal(), b.onlyTotal()))
                .allMatch(total -> !total.hasUncountedLoss() && total.count() == 5);
    }

    @Test
    void acknowledgedLossesOfDeletedQueuesDoNotEvictANewOne() {
        for (int i = 0; i < 1_000; i++) {
            a.declare("lost-" + i);
            a.loseUncounted("lost-" + i);
        }
        a.log.acknowledge(key -> true);
        a.discard("orders", 10);

        assertThat(a.counts()).containsEntry("queue orders maxlen", 10L);
    }

    @Test
    void aNewQueueOrExchangeInheritsNothing() {
        ExchangeName exchange = new ExchangeName(LogNode.VHOST, "amq.direct");
        a.discard("orders", 1);
        a.drop();
        assertThat(a.log.samples(exchange)).hasSize(1);

        a.apply(new DefinitionChange.DeleteQueue(ORDERS));
        a.declare("orders");
        a.apply(new DefinitionChange.DeleteLost(List.of(), List.of(exchange)));

        assertThat(a.counts()).isEmpty();
        assertThat(a.log.samples(ORDERS)).isEmpty();
        assertThat(a.log.samples(exchange)).isEmpty();
    }

    @Test
    void aNewVhostGetsNothingFromANodeThatLags() {
        a.drop();
        a.declare("unused");
        a.lose("unused", MessageOutcome.QUEUE_EXPIRED, 2);
        b.declare("unused");
        b.lose("unused", MessageOutcome.QUEUE_EXPIRED, 0);
        exchangePages();
        assertThat(b.counts()).hasSize(2);

        b.replaceVhost();
        b.drop();
        exchangePages();
        a.replaceVhost();

        assertThat(List.of(a.counts(), b.counts())).containsOnly(Map.of("exchange amq.direct unroutable", 1L));
    }

    @Test
    void aNewVhostGetsNothingThroughASnapshot() {
        a.drop();
        b.drop();
        b.skipReplacementOfVhost();

        assertThat(b.log.merge(a.page())).isFalse();
        assertThat(b.counts()).isEmpty();
        b.drop();
        a.replaceVhost();
        exchangePages();
        assertThat(a.onlyTotal().count()).isEqualTo(1);
    }
}

package io.leveret.node.broker.queue.core;

import static io.leveret.node.broker.queue.core.LeaderFixture.message;
import static io.leveret.node.broker.queue.core.LeaderFixture.options;
import static io.leveret.node.broker.queue.core.LeaderFixture.passive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.LeaderFixture.Client;
import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class QueueLeaderTest {
    private final LeaderFixture queue = new LeaderFixture();

    @Test
    void deliversInOrderAndSettlesOncePerBatch() {
        Client client = queue.consume(0);
        queue.publish("a", "b", "c");
        assertThat(client.got).containsExactly("1:a", "2:b", "3:c");
        queue.inside(() -> {
            client.subscription.settle(1, 1, Settlement.ACK);
            client.subscription.settle(3, 3, Settlement.ACK);
            client.subscription.settle(2, 2, Settlement.ACK);
        });
        assertThat(queue.events).containsExactly("Settled[ids=[2/1..3], reason=ACKED]");
        assertThat(queue.state.live().count()).isZero();
    }

    @Test
    void consumersTakeTurns() {
        Client one = queue.consume(0);
        Client two = queue.consume(0);
        Client three = queue.consume(0);
        queue.publish("a", "b", "c", "d");
        queue.publish("e");
        assertThat(one.got).containsExactly("1:a", "2:d");
        assertThat(two.got).containsExactly("1:b", "2:e");
        assertThat(three.got).containsExactly("1:c");
    }

    @Test
    void prefetchLimitsUnackedMessages() {
        Client client = queue.consume(2);
        queue.publish("a", "b", "c", "d");
        assertThat(client.got).containsExactly("1:a", "2:b");
        queue.inside(() -> client.subscription.settle(2, 2, Settlement.ACK));
        assertThat(client.got).endsWith("3:c").hasSize(3);
        queue.inside(() -> client.subscription.settle(1, 3, Settlement.REJECT));
        assertThat(client.got).endsWith("4:d").hasSize(4);
        assertThat(queue.events.get(1)).contains("REJECTED").contains("[2/1 2/3]");
    }

    @Test
    void requeuedMessagesReturnToTheirPlaceWithTheRedeliveredFlag() {
        Client client = queue.consume(3);
        queue.publish("a", "b", "c", "d");
        queue.inside(() -> client.subscription.settle(2, 3, Settlement.REQUEUE));
        assertThat(client.got).containsExactly("1:a", "2:b", "3:c", "4:b!", "5:c!");
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        assertThat(client.got).endsWith("6:d");
        assertThat(queue.events).hasSize(1);
    }

    @Test
    void messagesReturnedUnseenAreNotFlagged() {
        Client client = queue.consume(0);
        Client other = queue.consume(1);
        client.onDelivery = number -> {
            client.subscription.pause();
            client.subscription.returnUndelivered(number);
        };
        queue.publish("a", "b");
        assertThat(client.got).containsExactly("1:a");
        assertThat(other.got).containsExactly("1:a");
        client.onDelivery = null;
        queue.inside(() -> client.subscription.resume());
        assertThat(client.got).containsExactly("1:a", "2:b");
    }

    @Test
    void cancelFlagsInFlightDeliveriesThatWereOvertaken() {
        Client cancelled = queue.consume(0);
        Client other = queue.consume(0);
        queue.publish("a", "b", "c", "d");
        queue.inside(() -> cancelled.subscription.cancel(1));
        assertThat(other.got).containsExactly("1:b", "2:d", "3:c!");
    }

    @Test
    void aPausedConsumerGetsNothingAndOthersGetEverything() {
        Client one = queue.consume(0);
        Client two = queue.consume(0);
        queue.inside(() -> one.subscription.pause());
        queue.publish("a", "b");
        assertThat(one.got).isEmpty();
        assertThat(two.got).hasSize(2);
        queue.inside(() -> one.subscription.resume());
        queue.publish("c", "d");
        assertThat(one.got).containsExactly("1:d");
    }

    @Test
    void aConsumerWithAFullSocketGetsNothingUntilItResumes() {
        Client client = queue.consume(0);
        client.isWritable = false;
        queue.publish("a");
        assertThat(client.got).isEmpty();
        client.isWritable = true;
        queue.inside(() -> client.subscription.resume());
        assertThat(client.got).containsExactly("1:a");
    }

    @Test
    void consumersWithAHigherPriorityComeFirst() {
        Client low = queue.consume(0);
        Client high = queue.client(
                new SubscriptionOptions("id", "tag", false, false, 2, false, Map.of("x-priority", 10)), queue.loop);
        queue.publish("a", "b", "c");
        assertThat(high.got).containsExactly("1:a", "2:b");
        assertThat(low.got).containsExactly("1:c");
        queue.inside(() -> high.subscription.settle(1, 2, Settlement.ACK));
        queue.publish("d");
        assertThat(high.got).endsWith("3:d");
    }

    @Test
    void anExclusiveConsumerExcludesOthers() {
        SubscriptionOptions exclusive = new SubscriptionOptions("id", "tag", false, true, 0, false, Map.of());
        Client client = queue.client(exclusive, queue.loop);
        assertThatThrownBy(() -> queue.consume(0)).isInstanceOf(SubscriptionRefusedException.class);
        queue.client(passive(true), queue.loop);
        queue.inside(() -> client.subscription.cancel());
        queue.consume(0);
        assertThatThrownBy(() -> queue.client(exclusive, queue.loop)).isInstanceOf(SubscriptionRefusedException.class);
    }

    @Test
    void noAckDeliveriesAreSettledWhenTheyAreSent() {
        Client client = queue.client(options(1, true), queue.loop);
        queue.publish("a", "b", "c");
        assertThat(client.got).containsExactly("1:a", "2:b", "3:c");
        assertThat(queue.events).containsExactly("Settled[ids=[2/1..3], reason=ACKED]");
        queue.inside(() -> client.subscription.close());
        assertThat(queue.state.live().count()).isZero();
    }

    @Test
    void getTakesOneMessageAndReturnsTheRemainingCount() {
        queue.publish("a", "b");
        Client client = queue.client(passive(false), queue.farLoop);
        assertThat(client.got).isEmpty();
        assertThat(get(client)).isEqualTo(1);
        assertThat(get(client)).isEqualTo(0);
        assertThat(get(client)).isEqualTo(-1);
        assertThat(client.got).containsExactly("1:a", "2:b");
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.REQUEUE));
        assertThat(get(client)).isEqualTo(0);
        assertThat(client.got).endsWith("3:a!");
    }

    @Test
    void aConsumerThatWaitsComesBeforeAGet() {
        Client consumer = queue.consume(0);
        Client client = queue.client(passive(true), queue.loop);
        queue.inside(() -> {
            queue.leader.publish(LeaderFixture.message("a"), null, 0, false);
            queue.leader.get(client.subscription);
        });
        assertThat(consumer.got).containsExactly("1:a");
        assertThat(client.got).isEmpty();
    }

    @Test
    void aMessageThatComesBackTooOftenLeavesAQuorumQueue() {
        queue.configure(Map.of("x-queue-type", "quorum", "x-delivery-limit", 2, "x-dead-letter-exchange", "dlx"));
        Client client = queue.consume(0);
        List<Object> counts = new ArrayList<>();
        client.onMessage =
                message -> counts.add(MessageProperties.of(message).headers().getOrDefault("x-delivery-count", "none"));
        client.onDelivery = number -> client.subscription.settle(number, number, Settlement.REQUEUE);
        queue.publish("a");
        assertThat(client.got).containsExactly("1:a", "2:a!", "3:a!");
        assertThat(counts).containsExactly("none", 1L, 2L);
        assertThat(queue.deadLetters).singleElement().asString().endsWith(":a DELIVERY_LIMIT");
    }

    private long get(Client client) {
        List<Long> answers = new ArrayList<>();
        int before = client.got.size();
        queue.inside(() -> {
            CompletionStage<Long> stage = queue.leader.get(client.subscription);
            stage.thenAccept(left -> {
                client.executor.assertInExecutor();
                assertThat(client.got).hasSize(left < 0 ? before : before + 1);
                answers.add(left);
            });
        });
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    @Test
    void cancelledConsumersMayStillSettleAndClosedOnesRequeue() {
        Client client = queue.consume(0);
        queue.publish("a", "b");
        queue.inside(() -> client.subscription.cancel());
        assertThat(queue.consumersLeft).isEqualTo(1);
        queue.publish("c");
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        assertThat(queue.state.live().count()).isEqualTo(2);
        queue.inside(() -> client.subscription.close());
        assertThat(queue.consumersLeft).isEqualTo(1);
        Client next = queue.consume(0);
        assertThat(next.got).containsExactly("1:b!", "2:c");
        queue.inside(() -> client.subscription.settle(2, 2, Settlement.ACK));
        assertThat(queue.state.live().count()).isEqualTo(2);
    }

    @Test
    void inheritedMessagesAreRedelivered() {
        LeaderFixture inherited = new LeaderFixture(QueueSettings.NONE, Long.MAX_VALUE, 2);
        inherited.publish("new");
        Client client = inherited.consume(0);
        assertThat(client.got).containsExactly("1:old1!", "2:old2!", "3:new");
    }

    @Test
    void aMergedMessageIsDeliveredAtItsOldPlace() {
        queue.publish("a", "b");
        Client client = queue.consume(1);
        queue.inside(() -> {
            MessageId id = new MessageId(1, 7);
            LiveMessage entry = LiveMessage.of(id, QueueFixtures.published(message("old"), null, 0, false));
            queue.state.live().add(entry.asRedelivered());
            queue.leader.onMerged(id);
            client.subscription.settle(1, 1, Settlement.ACK);
        });
        assertThat(client.got).containsExactly("1:a", "2:old!");
    }

    @Test
    void purgeKeepsUnackedMessages() {
        Client client = queue.consume(1);
        queue.publish("a", "b", "c");
        queue.inside(() -> assertThat(queue.leader.purge()).isEqualTo(2));
        assertThat(queue.events).containsExactly("Purged[ids=[2/2..3]]");
        queue.inside(() -> assertThat(queue.leader.counts()).isEqualTo(new QueueCounts(0, 1, 1)));
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.REQUEUE));
        assertThat(client.got).containsExactly("1:a", "2:a!");
    }

    @Test
    void dropHeadDropsTheOldestReadyMessage() {
        queue.configure(Map.of("x-max-length", 2));
        Client client = queue.consume(1);
        queue.publish("a", "b", "c", "d");
        assertThat(queue.events).containsExactly("Settled[ids=[2/2], reason=OVERFLOW]");
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        assertThat(client.got).containsExactly("1:a", "2:c");
    }

    @Test
    void rejectPublishRefusesMessagesBeyondTheLimit() {
        queue.configure(Map.of("x-max-length-bytes", 5, "x-overflow", "reject-publish"));
        queue.inside(() -> {
            assertThat(queue.leader.publish(message("abc"), null, 0, false)).isNotNull();
            assertThat(queue.leader.publish(message("abc"), null, 0, false)).isNull();
            assertThat(queue.leader.publish(message("de"), null, 0, false)).isNotNull();
        });
        Client client = queue.consume(0);
        queue.inside(() -> {
            assertThat(queue.leader.publish(message("fghij"), null, 0, false)).isNotNull();
            assertThat(queue.leader.publish(message("klmno"), null, 0, false)).isNotNull();
        });
        assertThat(client.got).containsExactly("1:abc", "2:de", "3:fghij", "4:klmno");
    }

    @Test
    void mqttSessionWaitsForDeliveriesOfItsPreviousConnection() {
        SubscriptionOptions session =
                new SubscriptionOptions("id", "mqtt-subscription-cqos1", false, false, 1, false, Map.of());
        queue.client(passive(false), queue.loop);
        Client previous = queue.client(session, queue.loop);
        queue.publish("a", "b");
        Client current = queue.client(session, queue.loop);
        queue.inside(() -> previous.subscription.cancel());
        assertThat(current.got).isEmpty();
        queue.inside(() -> previous.subscription.close());
        assertThat(current.got).containsExactly("1:a!");
    }

    @Test
    void theNextConsumerReplacesTheSingleActiveOne() {
        queue.configure(Map.of("x-single-active-consumer", true));
        Client one = queue.consume(1);
        Client two = queue.consume(1);
        queue.publish("a", "b");
        assertThat(one.got).containsExactly("1:a");
        assertThat(two.got).isEmpty();
        queue.inside(() -> one.subscription.close());
        assertThat(two.got).containsExactly("1:a!");
    }

    @Test
    void theSingleActiveConsumerStaysAndTheHighestPriorityReplacesIt() {
        queue.configure(Map.of("x-single-active-consumer", true));
        Client active = queue.consume(1);
        Client low = queue.consume(1);
        SubscriptionOptions preferred =
                new SubscriptionOptions("id", "tag", false, false, 1, false, Map.of("x-priority", 5));
        Client high = queue.client(preferred, queue.loop);
        Client later = queue.client(preferred, queue.loop);
        queue.inside(() -> low.subscription.close());
        queue.publish("a", "b");
        assertThat(active.got).containsExactly("1:a");
        queue.inside(() -> active.subscription.cancel());
        assertThat(high.got).as("unacked messages stay with their consumer").containsExactly("1:b");
        assertThat(later.got).isEmpty();
        queue.inside(() -> active.subscription.settle(1, 1, Settlement.ACK));
        queue.inside(() -> high.subscription.close());
        assertThat(later.got).containsExactly("1:b!");
    }

    @Test
    void aRemoteSubscriberGetsBatchesWithinItsWindow() {
        LeaderFixture far = new LeaderFixture();
        Client client = new Client(far.farLoop);
        far.loop.inside(() -> client.subscription = far.leader.subscribe(client, options(0, false), null));
        int count = 4 * BatchLimits.DEFAULT.deliveriesInFlight();
        far.loop.inside(() -> {
            for (int i = 0; i < count; i++) {
                far.leader.publish(message("m" + i), null, 0, false);
            }
        });
        far.loop.runAll();
        assertThat(far.farLoop.waiting())
                .as("one batch per turn")
                .isEqualTo(BatchLimits.DEFAULT.deliveriesInFlight() / BatchLimits.DEFAULT.deliveriesPerTurn());
        assertThat(far.state.live().readyCount()).isEqualTo(count - BatchLimits.DEFAULT.deliveriesInFlight());
        far.farLoop.runAll();
        assertThat(client.got).hasSize(BatchLimits.DEFAULT.deliveriesInFlight());
        ManualExecutor.settle(far.loop, far.farLoop);
        assertThat(client.got).hasSize(count).endsWith(count + ":m" + (count - 1));
    }

    @Test
    void theBytesInFlightToARemoteSubscriberAreBounded() {
        Client client = new Client(queue.farLoop);
        queue.loop.inside(() -> client.subscription = queue.leader.subscribe(client, options(0, false), null));
        String large = "x".repeat((int) SubscriptionState.MAX_IN_FLIGHT_BYTES / 4);
        queue.loop.inside(() -> {
            for (int i = 0; i < 12; i++) {
                queue.leader.publish(message(large), null, 0, false);
            }
        });
        queue.loop.runAll();
        queue.farLoop.runAll();
        assertThat(client.got).hasSize(4);
        ManualExecutor.settle(queue.loop, queue.farLoop);
        assertThat(client.got).hasSize(12);
    }

    @Test
    void aTurnIsBoundedSoThatOtherQueuesAreServed() {
        Client client = new Client(queue.loop);
        client.onDelivery = number -> client.subscription.settle(number, number, Settlement.ACK);
        for (int i = 0; i < 3 * BatchLimits.DEFAULT.deliveriesPerTurn(); i++) {
            queue.publish("m");
        }
        queue.loop.inside(() -> client.subscription = queue.leader.subscribe(client, options(10, false), null));
        assertThat(client.got).hasSize(BatchLimits.DEFAULT.deliveriesPerTurn());
        assertThat(queue.loop.waiting()).isEqualTo(1);
        queue.loop.runAll();
        assertThat(client.got).hasSize(3 * BatchLimits.DEFAULT.deliveriesPerTurn());
        assertThat(queue.state.live().count()).isZero();
    }

    @Test
    void aLeaderThatIsClosedSettlesNothing() {
        Client client = queue.consume(1);
        Client getter = queue.client(passive(false), queue.loop);
        queue.publish("a", "b");
        queue.set(ServingState.Reason.NO_MAJORITY, true);
        List<Throwable> failures = new ArrayList<>();
        queue.inside(() -> queue.leader.get(getter.subscription).whenComplete((left, e) -> failures.add(e)));
        queue.inside(() -> queue.leader.close());
        assertThat(failures).hasSize(1).first().isInstanceOf(QueueUnavailableException.class);
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        queue.inside(() -> client.subscription.close());
        assertThat(client.got).containsExactly("1:a");
        assertThat(queue.events).isEmpty();
        assertThat(queue.consumersLeft).isZero();
        assertThat(queue.state.live().readyCount()).isEqualTo(2);
    }

    @Test
    void deletionNotifiesTheConsumers() {
        Client near = queue.consume(0);
        Client far = queue.client(options(0, false), queue.farLoop);
        queue.inside(() -> queue.leader.cancelAndClose(Subscriber.CancelReason.QUEUE_DELETED));
        assertThat(near.got).containsExactly("QUEUE_DELETED");
        assertThat(far.got).containsExactly("QUEUE_DELETED");
    }

    @Test
    void aPausedLeaderDeliversNothing() {
        Client client = queue.consume(0);
        queue.set(ServingState.Reason.NO_MAJORITY, true);
        queue.publish("a");
        assertThat(client.got).isEmpty();
        queue.set(ServingState.Reason.NO_MAJORITY, false);
        assertThat(client.got).containsExactly("1:a");
    }

    @Test
    void statisticsCountFromTheBeginningOfTheLeadership() {
        Client client = queue.consume(1);
        queue.publish("a", "bb");
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.REQUEUE));
        queue.inside(() -> client.subscription.settle(2, 2, Settlement.ACK));
        queue.inside(() -> {
            QueueStatistics figures = queue.leader.statistics();
            assertThat(figures.published()).isEqualTo(2);
            assertThat(figures.delivered()).isEqualTo(3);
            assertThat(figures.redelivered()).isEqualTo(1);
            assertThat(figures.acked()).isEqualTo(1);
            assertThat(figures.ready()).isZero();
            assertThat(figures.unacked()).isEqualTo(1);
            assertThat(figures.unackedBytes()).isEqualTo(2);
            assertThat(figures.consumers()).hasSize(1);
        });
    }

    @Test
    void thePurgeOfScatteredIdsIsAShortEvent() {
        int count = 3 * SettleBatch.MAX_RANGES;
        for (int i = 0; i < count; i++) {
            queue.publish("a");
            queue.index++;
        }
        MessageId held = new MessageId(queue.epoch, queue.index - 101);
        queue.inside(() -> assertThat(queue.leader.take(held)).isTrue());
        queue.inside(() -> assertThat(queue.leader.purge()).isEqualTo(count - 1));
        assertThat(queue.state.live().ids()).isEqualTo(IdRangeSet.of(held));
        assertThat(queue.events).hasSize(1);
        assertThat(queue.events.get(0).split(" ", -1).length).isEqualTo(SettleBatch.MAX_RANGES + 1);
    }
}

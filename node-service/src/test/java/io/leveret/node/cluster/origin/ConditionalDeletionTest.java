package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.DeletionRequest.Status;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.QueueRestore;
import io.leveret.node.cluster.replication.leader.RestorePage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Races between a deletion's check and its effect. Node a leads the queue. */
@Timeout(120)
class ConditionalDeletionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final QueueName QUEUE = new QueueName(ClusterFixture.VHOST, "q");
    private static final DeletionRequest IF_EMPTY = new DeletionRequest(false, true, "guest");
    private static final DeletionRequest IF_UNUSED = new DeletionRequest(true, false, "guest");

    private final CompletableFuture<Void> metadataResumed = new CompletableFuture<>();

    @TempDir
    private Path directory;

    private ClusterFixture cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterFixture(directory, "a", "b", "c");
        cluster.link("a", "b");
        cluster.link("a", "c");
        cluster.link("b", "c");
    }

    @AfterEach
    void stop() {
        metadataResumed.complete(null);
        cluster.close();
    }

    private void declare(String... replicas) {
        cluster.declare("q", replicas);
        cluster.enable(Feature.ATOMIC_DELETION, Feature.QUEUE_USAGE);
    }

    private CompletionStage<Status> delete(DeletionRequest request) {
        return cluster.node("b").queue("q").deleteIf(request).thenApply(DeletionRequest.Result::status);
    }

    private boolean exists(QueueName queue) {
        return cluster.metadata.image().placement(queue) != null;
    }

    private void moveToB() {
        QueuePlacement queue = cluster.placement("q");
        cluster.metadata.apply(new ClusterCommand.Move(List.of(
                new ClusterCommand.Move.Step(queue.incarnation(), new NodeName("b"), queue.epoch(), queue.version()))));
    }

    @Test
    void refusalLeavesQueueInService() {
        declare("a");
        TestPublisher publisher = cluster.node("c").publisher("q", 0);
        publisher.publish(1, "m", true);
        await().until(() -> publisher.confirmed.size() == 1);
        assertThat(delete(IF_EMPTY)).succeedsWithin(TIMEOUT).isEqualTo(Status.NOT_EMPTY);

        TestSubscriber consumer = cluster.node("c").subscriber("q", 0).start(2);
        assertThat(delete(IF_UNUSED)).succeedsWithin(TIMEOUT).isEqualTo(Status.IN_USE);

        publisher.publish(1, "m", true);
        await().untilAsserted(() -> assertThat(consumer.bodies()).containsExactly("m1", "m2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void leaderTakesNoMessagesOrConsumersAfterCheck(String clientNode) {
        declare("a");
        cluster.node("a").hearNothingUntil(metadataResumed);
        cluster.node("c").hearNothingUntil(metadataResumed);
        delete(new DeletionRequest(true, true, "guest"));
        await().until(() -> !exists(QUEUE));

        ClusterFixture.Member node = cluster.node(clientNode);
        QueueHandle queue = node.queue("q");
        TestSubscriber consumer = node.subscriber("q", 0);
        SubscriptionOptions options = new SubscriptionOptions("id", "tag", false, false, 1, false, Map.of());
        CompletionStage<Subscription> subscription = CompletableFuture.completedFuture(consumer)
                .thenComposeAsync(subscriber -> queue.subscribe(subscriber, options), consumer.executor());
        TestPublisher publisher = node.publisher("q", 0);
        publisher.publish(1, "m", true);
        await().until(() -> publisher.isStallReported || !publisher.confirmed.isEmpty());
        metadataResumed.complete(null);

        assertThat(subscription).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("no queue");
        publisher.publish(1, "m", true);
        await().untilAsserted(() -> assertThat(publisher.refused).containsExactlyInAnyOrder(1L, 2L));
        assertThat(publisher.confirmed).isEmpty();
    }

    @Test
    void leaderRestoresNothingAfterProposingAutoDeletion() {
        cluster.declare(new QueueDefinition(QUEUE, true, false, true, Map.of()), List.of(new NodeName("a")));
        QueuePlacement placement = cluster.placement("q");
        TestSubscriber consumer = cluster.node("a").subscriber("q", 0).start(1);
        LocalReplica leader = cluster.node("a").replicas.replica(placement.incarnation());
        cluster.node("a").hearNothingUntil(metadataResumed);
        consumer.close();
        await().until(() -> !exists(QUEUE));

        SavedMessage saved =
                new SavedMessage(new Message("", "q", new byte[2], new byte[1], true), null, RequeueState.NONE);
        assertThat(QueueRestore.put(leader, placement.epoch(), new RestorePage(1, 1, List.of(saved))))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("being deleted");
    }

    @Test
    void deposedLeaderCannotDelete() {
        declare("a", "b");
        QueuePlacement checked = cluster.placement("q");
        moveToB();

        cluster.metadata.apply(new ClusterCommand.DeleteChecked(checked.incarnation(), checked.epoch(), true));

        assertThat(exists(QUEUE)).isTrue();
    }

    @Test
    void countsConsumerThatHasNotReachedNewLeader() {
        declare("a", "b");
        cluster.node("c").subscriber("q", 0).start(1);
        cluster.node("c").hearNothingUntil(metadataResumed);
        moveToB();
        await().until(() -> cluster.placement("q").isOpened());

        assertThat(delete(IF_UNUSED)).succeedsWithin(TIMEOUT).isEqualTo(Status.IN_USE);
    }

    @Test
    void keepsQueueOfNextOwnerWithoutFeatureFlag() {
        QueueDefinition queue = new QueueDefinition(QUEUE, false, true, false, Map.of());
        QueueOwner first = new QueueOwner(new NodeName("a"), 1, 1);
        QueueOwner next = new QueueOwner(new NodeName("b"), 1, 1);
        Definitions lagging = cluster.node("a").store();
        assertThat(lagging.submit(new DefinitionChange.DeclareQueue(queue, first)))
                .succeedsWithin(TIMEOUT);
        cluster.node("a").hearNothingUntil(metadataResumed);
        cluster.node("b").store().submit(new DefinitionChange.DeleteQueue(QUEUE));
        assertThat(cluster.node("b").store().submit(new DefinitionChange.DeclareQueue(queue, next)))
                .succeedsWithin(TIMEOUT);

        CompletionStage<?> deletion = lagging.submit(new DefinitionChange.DeleteQueueIfOwner(QUEUE, first));
        metadataResumed.complete(null);

        assertThat(deletion).succeedsWithin(TIMEOUT);
        assertThat(cluster.metadata.image().definitions().owner(QUEUE)).isEqualTo(next);
    }

    @Test
    void deletesDelayQueueOnlyIfEmptyAndOrphaned() {
        cluster.enable(Feature.ATOMIC_DELETION);
        ExchangeDefinition present = declareDelayQueue("present");
        cluster.metadata.apply(new ClusterCommand.Define(new DefinitionChange.DeclareExchange(present)));
        QueueName waiting = DelayQueue.nameFor(declareDelayQueue("waiting").name());
        TestPublisher publisher = cluster.node("a").publisher(waiting.value(), 0);
        // The headers property with x-delay set to Integer.MAX_VALUE.
        byte[] header = HexFormat.of().parseHex("20000000000d07782d64656c6179497fffffff");
        publisher.executor().execute(() -> publisher.publishOne(new Message("waiting", "", header, new byte[1], true)));
        await().until(() -> publisher.confirmed.size() == 1);
        QueueName empty = DelayQueue.nameFor(declareDelayQueue("empty").name());

        await().atMost(TIMEOUT).until(() -> !exists(empty));

        assertThat(List.of(waiting, DelayQueue.nameFor(present.name()))).allMatch(this::exists);
    }

    private ExchangeDefinition declareDelayQueue(String name) {
        ExchangeDefinition exchange = new ExchangeDefinition(
                new ExchangeName(ClusterFixture.VHOST, name), DelayQueue.TYPE, true, true, false, Map.of());
        cluster.declare(DelayQueue.of(exchange), List.of(new NodeName("a"), new NodeName("b"), new NodeName("c")));
        return exchange;
    }

    @Test
    void ifSettledCountsUnackedMessages() {
        declare("a");
        TestSubscriber consumer = cluster.node("c").subscriber("q", 0).start(1);
        cluster.node("c").publisher("q", 0).publish(1, "m", true);
        await().until(() -> consumer.bodies().size() == 1);
        assertThat(delete(new DeletionRequest(false, true, true, "guest")))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(Status.NOT_EMPTY);
    }
}

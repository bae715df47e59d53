package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue neither expires nor is auto-deleted because a live node is silent, late or unreachable. */
@Timeout(120)
class UnusedQueueClusterTest {
    private static final Duration EXPIRY = Duration.ofSeconds(2);
    private static final Map<String, Object> EXPIRES = Map.of("x-expires", EXPIRY.toMillis());

    @TempDir
    private Path directory;

    private ClusterFixture cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterFixture(directory, "a", "b", "c");
        cluster.policy(".*", Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
        cluster.link("a", "b");
        cluster.link("a", "c");
        cluster.link("b", "c");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void declareAutoDelete() {
        cluster.declare(
                new QueueDefinition(new QueueName(ClusterFixture.VHOST, "q"), true, false, true, Map.of()),
                List.of(new NodeName("a"), new NodeName("b")));
    }

    private boolean exists() {
        return cluster.metadata.image().placement(new QueueName(ClusterFixture.VHOST, "q")) != null;
    }

    private void assertStaysFor(Duration time) {
        await().during(time).atMost(time.plusSeconds(5)).until(this::exists);
    }

    private void awaitDeletion() {
        await().atMost(Duration.ofSeconds(60)).until(() -> !exists());
    }

    private void assertReceives(TestSubscriber consumer) {
        cluster.node("b").publisher("q", 0).publish(1, "m", true);
        await().until(() -> consumer.bodies().contains("m1"));
        assertThat(consumer.cancels).isEmpty();
    }

    private void moveToB() {
        QueuePlacement queue = cluster.placement("q");
        cluster.metadata.apply(new ClusterCommand.Move(List.of(
                new ClusterCommand.Move.Step(queue.incarnation(), new NodeName("b"), queue.epoch(), queue.version()))));
        await().until(() -> cluster.placement("q").isOpened());
    }

    @ParameterizedTest(name = "flag enabled: {0}")
    @ValueSource(booleans = {true, false})
    void aQueueOutlastsATakeOverFromTheNodeOfItsConsumer(boolean isEnabled) {
        if (isEnabled) {
            cluster.enable(Feature.QUEUE_USAGE);
        }
        cluster.declare("q", true, EXPIRES, "a", "b", "c");
        TestSubscriber consumer = cluster.node("a").subscriber("q", 0).start(1);
        cluster.node("a").freeze();
        cluster.metadata.apply(new ClusterCommand.TakeOver(new NodeName("a"), 1));
        assertThat(cluster.leader("q")).isEqualTo("b");

        assertStaysFor(EXPIRY.plusSeconds(3));
        cluster.node("a").thaw();
        assertReceives(consumer);

        consumer.close();
        awaitDeletion();
    }

    @Test
    void theExpiryStartsWhenTheSilentNodeIsRecordedAsDown() {
        cluster.enable(Feature.QUEUE_USAGE);
        cluster.declare("q", true, Map.of("x-expires", 4000L), "a", "b", "c");
        TestSubscriber consumer = cluster.node("a").subscriber("q", 0).start(1);
        cluster.node("a").freeze();
        cluster.metadata.apply(new ClusterCommand.TakeOver(new NodeName("a"), 1));
        assertStaysFor(Duration.ofSeconds(2));

        long down = System.nanoTime();
        cluster.metadata.apply(new ClusterCommand.NodeDown(new NodeName("a"), 1));
        awaitDeletion();
        assertThat(Duration.ofNanos(System.nanoTime() - down)).isGreaterThanOrEqualTo(Duration.ofSeconds(4));

        cluster.node("a").thaw();
        await().untilAsserted(
                        () -> assertThat(consumer.cancels).containsExactly(Subscriber.CancelReason.QUEUE_DELETED));
    }

    @Test
    void aResumedLeaderCountsADeclarationThatWaitedForIt() {
        cluster.enable(Feature.QUEUE_USAGE);
        cluster.declare("q", true, EXPIRES, "a");
        QueueHandle queue = cluster.node("b").queue("q");
        queue.counts().toCompletableFuture().join();
        cluster.node("a").freeze();
        // The leader will not even find the declaration in its socket.
        cluster.link("b", "a").close("broken by the test");
        CompletionStage<QueueCounts> declared = queue.counts();
        assertStaysFor(EXPIRY.plusSeconds(1));

        cluster.node("a").thaw();
        assertThat(declared).succeedsWithin(Duration.ofSeconds(30));
        assertReceives(cluster.node("b").subscriber("q", 0).start(1));
    }

    @Test
    void anAutoDeleteQueueOutlastsABrokenLinkToItsConsumer() {
        cluster.enable(Feature.QUEUE_USAGE);
        declareAutoDelete();
        TestSubscriber consumer = cluster.node("c").subscriber("q", 0).start(1);
        cluster.node("c").freeze();
        cluster.link("a", "c").close("broken by the test");

        assertStaysFor(Duration.ofSeconds(6));
        cluster.node("c").thaw();
        assertReceives(consumer);

        consumer.close();
        awaitDeletion();
    }

    @ParameterizedTest(name = "consumer on {0}")
    @ValueSource(strings = {"a", "c"})
    void anAutoDeleteQueueWaitsForAConsumerThatAPauseDisconnected(String node) {
        cluster.enable(Feature.QUEUE_USAGE);
        declareAutoDelete();
        TestSubscriber consumer = cluster.node(node).subscriber("q", 0).start(1);
        cluster.node(node).majority(false);
        consumer.close();
        // The leader checks again after five seconds, which is then within the grace time.
        assertStaysFor(Duration.ofSeconds(4));

        long resumed = System.nanoTime();
        cluster.node(node).majority(true);
        awaitDeletion();
        assertThat(Duration.ofNanos(System.nanoTime() - resumed)).isGreaterThan(ClusterFixture.AUTO_DELETE_GRACE);
    }

    @Test
    void anAutoDeleteQueueWaitsForAConsumerWhoseNodeLearnsOfAMoveLate() {
        cluster.enable(Feature.QUEUE_USAGE);
        declareAutoDelete();
        TestSubscriber late = cluster.node("c").subscriber("q", 0).start(1);
        cluster.node("c").store().cutOff();
        moveToB();

        cluster.node("b").subscriber("q", 0).start(1).close();
        assertStaysFor(Duration.ofSeconds(1));
        assertThat(cluster.node("b").queue("q").counts()).succeedsWithin(Duration.ofSeconds(30));
        cluster.node("c").store().catchUp();
        assertReceives(late);

        late.close();
        awaitDeletion();
    }
}

package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.OriginMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue "source" on node a dead-letters each message to "target" on node b, which refuses some. */
class DeadLetterClusterTest {
    private ClusterFixture cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new ClusterFixture(directory, each -> each.willGrace = Duration.ofSeconds(1), "a", "b", "c");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private TestPublisher declareSource(String strategy) {
        cluster.declare(
                "source",
                true,
                Map.of(
                        "x-message-ttl",
                        0,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "target",
                        "x-dead-letter-strategy",
                        strategy),
                "a");
        cluster.node("a").queue("target");
        return cluster.node("a").publisher("source", 0);
    }

    private QueueStatistics statistics(String queue) {
        return await().until(
                        () -> cluster.node("a")
                                .queue(queue)
                                .statistics()
                                .toCompletableFuture()
                                .join(),
                        statistics -> statistics != null);
    }

    private void enableReasons(boolean isEnabled) {
        if (isEnabled) {
            cluster.enable(Feature.REFUSAL_REASONS);
        }
    }

    private void declareShortTarget() {
        cluster.policy(
                "^target$",
                Map.of(
                        "ha-mode", "all",
                        "ha-sync-mode", "automatic",
                        "ha-min-in-sync", 3,
                        "max-length", 1_000,
                        "overflow", "reject-publish"));
        cluster.declare("target", "b", "a", "c");
        cluster.awaitInSync("target", "a", "b", "c");
        cluster.kill("c");
        cluster.awaitInSync("target", "a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void targetThatIsShortOfMirrorsIsNotFull(boolean hasReasons) throws IOException {
        enableReasons(hasReasons);
        declareShortTarget();
        declareSource("at-most-once").publish(100, "m", true);
        await().until(() -> statistics("target").ready() > 0);
        // Results arrive in order, so the refusal of this publish follows that of the first dead letter.
        TestPublisher later = cluster.node("a").publisher("target", 0);
        later.publish(1, "later", true);
        await().until(() -> later.refused.size() == 1);
        assertThat(later.lastOutcome).isEqualTo(hasReasons ? PublishOutcome.TOO_FEW_REPLICAS : PublishOutcome.UNKNOWN);

        cluster.start("c");
        await().until(() -> statistics("source").messages() == 0);
        assertThat(cluster.outcomes("a", "source").discarded()).isEmpty();
        assertThat(statistics("target").ready()).isEqualTo(101);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullTargetDiscardsAtMostOnce(boolean hasReasons) {
        enableReasons(hasReasons);
        cluster.declare("target", true, Map.of("x-max-length", 10, "x-overflow", "reject-publish"), "b");
        declareSource("at-most-once").publish(2_000, "m", true);
        await().untilAsserted(() ->
                assertThat(cluster.outcomes("a", "source").discarded()).containsExactly(entry("target_full", 1_990L)));
        assertThat(statistics("target").ready()).isEqualTo(10);
    }

    @Test
    void resendOfARefusedPublishIsFlaggedAlthoughTheQueueHasDrained() {
        cluster.declare("target", "b");
        Map<String, Object> arguments = Map.of(
                "x-max-length",
                1,
                "x-message-ttl",
                300,
                "x-overflow",
                "reject-publish-dlx",
                "x-dead-letter-exchange",
                "",
                "x-dead-letter-routing-key",
                "target");
        cluster.declare("source", true, arguments, "b");
        TestSubscriber consumer = cluster.node("b").subscriber("target", 0).start(0);
        cluster.node("b").queue("source");
        QueuePlacement placement = cluster.placement("source");
        LocalReplica replica =
                await().until(() -> cluster.node("b").replicas.replica(placement.incarnation()), Objects::nonNull);
        statistics("source");
        ChannelKey channel = new ChannelKey(99, 1, 1);
        long epoch = placement.epoch();
        Message refused = ClusterFixture.message("refused", true);
        replica.executor()
                .execute(() -> List.of(
                                new OriginMessage.Open(channel, epoch, 1, 0, 0),
                                new OriginMessage.Publish(
                                        channel, epoch, 1, 1, 1, 0, ClusterFixture.message("first", true), false),
                                new OriginMessage.Publish(channel, epoch, 1, 2, 1, 0, refused, false))
                        .forEach(replica::onOriginMessage));
        await().until(() -> consumer.deliveries.size() == 2);

        replica.executor()
                .execute(() -> List.of(
                                new OriginMessage.Open(channel, epoch, 2, 0, 0),
                                new OriginMessage.Publish(channel, epoch, 2, 2, 2, epoch, refused, false))
                        .forEach(replica::onOriginMessage));
        await().until(() -> consumer.deliveries.size() == 3);
        assertThat(consumer.deliveries)
                .map(TestSubscriber.Delivery::isRedelivered)
                .containsExactly(false, false, true);
    }

    @Test
    void deadLetterThatFitsDoesNotOvertakeARefusedOne() {
        enableReasons(true);
        cluster.declare("target", true, Map.of("x-max-length-bytes", 10, "x-overflow", "reject-publish"), "b");
        TestPublisher publisher = declareSource("at-least-once");
        List<String> bodies = List.of("first.", "second", "3", "4");
        publisher
                .executor()
                .execute(() -> bodies.forEach(body -> publisher.publishOne(ClusterFixture.message(body, true))));
        await().until(() -> !cluster.outcomes("b", "target").declined().isEmpty());

        TestSubscriber consumer =
                cluster.node("b").subscriber("target", 0).acking().start(1);
        await().until(() -> consumer.deliveries.size() == bodies.size());
        assertThat(consumer.bodies()).isEqualTo(bodies);
    }

    @Test
    void refusedPublishThatIsResentBecomesAFlaggedDeadLetter() {
        cluster.declare("target", "b");
        cluster.declare(
                "source",
                true,
                Map.of(
                        "x-max-length", 0,
                        "x-overflow", "reject-publish-dlx",
                        "x-dead-letter-exchange", "",
                        "x-dead-letter-routing-key", "target"),
                "b");
        TestSubscriber consumer = cluster.node("b").subscriber("target", 0).start(0);
        cluster.node("b").queue("source");
        QueuePlacement placement = cluster.placement("source");
        LocalReplica replica =
                await().until(() -> cluster.node("b").replicas.replica(placement.incarnation()), Objects::nonNull);
        statistics("source");
        // What an origin sends if its link breaks before the nack arrives. No node has this number.
        ChannelKey channel = new ChannelKey(99, 1, 1);
        long epoch = placement.epoch();
        Message message = ClusterFixture.message("m", true);
        replica.executor()
                .execute(() -> List.of(
                                new OriginMessage.Open(channel, epoch, 1, 0, 0),
                                new OriginMessage.Publish(channel, epoch, 1, 1, 1, 0, message, false),
                                new OriginMessage.Open(channel, epoch, 2, 0, 0),
                                new OriginMessage.Publish(channel, epoch, 2, 1, 1, epoch, message, false))
                        .forEach(replica::onOriginMessage));

        await().until(() -> consumer.deliveries.size() == 2);
        assertThat(consumer.deliveries)
                .map(TestSubscriber.Delivery::isRedelivered)
                .containsExactly(false, true);
    }

    @Test
    void refusedPublishNamesAFullQueue() {
        enableReasons(true);
        cluster.declare("target", true, Map.of("x-max-length", 0, "x-overflow", "reject-publish"), "b");
        TestPublisher publisher = cluster.node("a").publisher("target", 0);
        publisher.publish(1, "m", true);
        await().until(() -> publisher.refused.size() == 1);
        assertThat(publisher.lastOutcome).isEqualTo(PublishOutcome.FULL);
    }
}

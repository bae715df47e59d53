package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node keeps and knows about the publishers of a queue. */
class PublisherStateTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void anEvictedOriginClosesAndItsPublisherContinues(String node) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.policy("", Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
            cluster.declare("one", "a", "b");
            cluster.declare("two", "a", "b");
            cluster.node(node).directory.limitPublisherState(() -> 1);
            TestPublisher one = cluster.node(node).publisher("one", 0);
            TestPublisher two = cluster.node(node).publisher("two", 1);
            ClusterQueue first = (ClusterQueue) cluster.node(node).queue("one");

            for (int round = 1; round <= 3; round++) {
                int total = 100 * round;
                one.publish(100, "m", true);
                await().until(() -> one.published.get() == total);
                two.publish(100, "m", true);
                await().until(() -> one.confirmed.size() == total && two.confirmed.size() == total);
                await().until(() -> !first.hasLocalClients());
            }

            assertThat(first.counts().toCompletableFuture().join().ready()).isEqualTo(300);
            assertThat(one.answeredTwice).isEmpty();
        }
    }

    @Test
    void aQueueIsStalledWhileItsLeaderDoesNotRespond() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.declare("q", "a");
            TestPublisher publisher = cluster.node("b").publisher("q", 0);
            publisher.publish(1, "m", false);
            await().until(() -> publisher.confirmed.size() == 1);

            cluster.node("a").freeze();
            publisher.publish(1, "m", false);
            await().until(() ->
                    publisher.isStallReported && cluster.node("b").queue("q").isStalled());

            cluster.node("a").thaw();
            await().until(() -> publisher.confirmed.size() == 2);
            assertThat(cluster.node("b").queue("q").isStalled()).isFalse();
        }
    }
}

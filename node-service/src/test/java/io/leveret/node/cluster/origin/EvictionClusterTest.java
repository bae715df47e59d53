package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.cluster.metadata.ClusterCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Evictions with real links, and the default lag and backoff. Node a leads. */
@Timeout(120)
class EvictionClusterTest {
    @TempDir
    private Path directory;

    private ClusterFixture cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterFixture(directory, "a", "b", "c");
        cluster.policy(".*", Map.of("ha-mode", "all"));
        cluster.enable(Feature.EARLY_FAILOVER);
        for (String each : List.of("b", "c")) {
            await().until(() -> cluster.link("a", each).roundTripNanos() != null);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void publishAndAwait(TestPublisher publisher) {
        int before = publisher.confirmed.size();
        publisher.publish(1, "m", true);
        await().atMost(Duration.ofSeconds(15))
                .until(() -> publisher.confirmed.size() > before || !publisher.refused.isEmpty());
        assertThat(publisher.refused).isEmpty();
    }

    private void assertConfirmsWaitFor(String node, TestPublisher publisher) {
        int before = publisher.confirmed.size();
        cluster.node(node).freeze();
        publisher.publish(1, "m", true);
        await().during(Duration.ofMillis(1500)).until(() -> publisher.confirmed.size() == before);
        assertThat(cluster.placement("q").isInSync(new NodeName(node))).isTrue();
        cluster.node(node).thaw();
        await().until(() -> publisher.confirmed.size() > before);
    }

    @ParameterizedTest(name = "flag enabled: {0}")
    @ValueSource(booleans = {true, false})
    void theLastCopyInAnotherZoneIsNotEvicted(boolean isEnabled) {
        Map.of("a", "east", "b", "east", "c", "west")
                .forEach((node, zone) -> cluster.metadata.apply(new ClusterCommand.Define(
                        new DefinitionChange.SetRelease(node, new InternalState.Release("1", 1, List.of(), zone)))));
        cluster.enable(isEnabled ? Feature.ZONE_AWARE_EVICTION : Feature.REPLICA_PLACEMENT);
        cluster.declare("q", "a", "b", "c");
        TestPublisher publisher = cluster.node("a").publisher("q", 0);
        publishAndAwait(publisher);

        assertConfirmsWaitFor("c", publisher);

        cluster.node("b").freeze();
        publishAndAwait(publisher);
        cluster.awaitInSync("q", "a", "c");
        await().until(() -> cluster.node("a").replicas.context().totals.evictions(new NodeName("b")) > 0);
        assertThat(cluster.node("a").replicas.context().totals.evictions(new NodeName("c")))
                .isZero();
    }

    @Test
    void minInSyncOfAllNodesForbidsConfirmsWithFewerCopies() {
        cluster.policy(".*", Map.of("ha-mode", "all", "ha-min-in-sync", 3L));
        cluster.declare("q", "a", "b", "c");
        TestPublisher publisher = cluster.node("a").publisher("q", 0);
        publishAndAwait(publisher);

        assertConfirmsWaitFor("c", publisher);

        cluster.kill("c");
        publisher.publish(1, "m", true);
        await().until(() -> publisher.refused.size() == 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"killed", "stopped"})
    void aBackOffCausesNoNackWhenTheLeaderIs(String end) {
        cluster.declare("q", true, Map.of("x-queue-type", "quorum"), "a", "b", "c");
        TestPublisher publisher = cluster.node("b").publisher("q", 0);
        publishAndAwait(publisher);
        cluster.node("c").freeze();
        publishAndAwait(publisher);
        cluster.awaitInSync("q", "a", "b");

        // The new leader has to decide before it has heard from c.
        if (end.equals("stopped")) {
            cluster.node("a")
                    .replicas
                    .stop(Duration.ofSeconds(20).toNanos(), () -> {})
                    .toCompletableFuture()
                    .join();
        }
        cluster.kill("a");
        publisher.publish(10, "m", true);
        cluster.awaitHeld(12, "q", "b");
        await().during(Duration.ofMillis(300)).until(publisher.refused::isEmpty);
        cluster.node("c").thaw();

        await().until(() -> publisher.confirmed.size() + publisher.refused.size() == 12);
        assertThat(publisher.refused).isEmpty();
        cluster.awaitHeld(12, "q", "c");
    }
}

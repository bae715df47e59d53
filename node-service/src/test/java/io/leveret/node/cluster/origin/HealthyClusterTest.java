package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.Message;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterCommand.AddReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterCommand.RemoveReplica;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster without faults never waits for a tick, whichever node learns of a change last. */
class HealthyClusterTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int STEPS = 25;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomChangesCompleteWithoutTicks(long seed) throws Exception {
        Random random = new Random(seed);
        try (ClusterFixture cluster = new ClusterFixture(directory, TimeUnit.HOURS.toMillis(1), "a", "b", "c")) {
            cluster.policy("", Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
            cluster.declare("other", "a", "b", "c");
            String queue = "";
            for (int step = 0; step < STEPS; step++) {
                String late = NODES.get(random.nextInt(NODES.size()));
                CompletableFuture<Boolean> told = new CompletableFuture<>();
                cluster.node(late).hearNothingUntil(told);
                List<String> shuffled = new ArrayList<>(NODES);
                Collections.shuffle(shuffled, random);
                if (step % 8 == 0) {
                    queue = "q" + step;
                    cluster.declare(
                            queue, shuffled.subList(0, 1 + random.nextInt(3)).toArray(String[]::new));
                } else {
                    cluster.metadata.apply(change(cluster.placement(queue), shuffled, random.nextBoolean()));
                }
                // These round trips let the messages of the other nodes arrive first.
                NODES.forEach(each -> confirmOne(cluster, each, "other"));
                told.complete(true);

                QueuePlacement placement = cluster.placement(queue);
                cluster.awaitInSync(
                        queue,
                        placement.replicas().stream()
                                .map(each -> each.node().value())
                                .toArray(String[]::new));
                confirmOne(cluster, shuffled.get(2), queue);
            }
        }
    }

    @Test
    void anIdleLazyQueueLetsGoOfItsLastBody() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a")) {
            cluster.policy("", Map.of("queue-mode", "lazy"));
            cluster.declare("q", "a");
            WeakReference<byte[]> body = publishLarge(cluster.node("a").publisher("q", 0));
            cluster.awaitHeld(1, "q", "a");
            await().until(() -> {
                System.gc();
                return body.get() == null;
            });
        }
    }

    private static WeakReference<byte[]> publishLarge(TestPublisher publisher) {
        Message message = ClusterFixture.message("x".repeat(1 << 20), true);
        publisher.executor().execute(() -> publisher.publishOne(message));
        return new WeakReference<>(message.body());
    }

    private static ClusterCommand change(QueuePlacement now, List<String> shuffled, boolean isMove) {
        NodeName node = shuffled.stream()
                .map(NodeName::new)
                .filter(each -> !each.equals(now.leader()))
                .findFirst()
                .orElseThrow();
        if (!now.inSync().contains(node)) {
            return new AddReplica(List.of(new AddReplica.Step(now.incarnation(), node, now.version())));
        }
        return isMove
                ? new Move(List.of(new Move.Step(now.incarnation(), node, now.epoch(), now.version())))
                : new RemoveReplica(List.of(new RemoveReplica.Step(now.incarnation(), node, now.version(), false)));
    }

    private static void confirmOne(ClusterFixture cluster, String node, String queue) {
        TestPublisher publisher = cluster.node(node).publisher(queue, 0);
        publisher.publish(1, "m", true);
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(() -> !publisher.confirmed.isEmpty());
        assertThat(publisher.confirmed).hasSize(1);
    }
}

package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/** Waits for the conditions of a round, and adds them to its timeline. Not thread-safe. */
final class RoundWaiter {
    static final String QUEUES = "/api/queues/%2F";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** After one timeout the round has failed, and only needs to count its losses. */
    private static final Duration LATER_TIMEOUT = Duration.ofSeconds(20);

    private final Broker broker;
    private final BrokerCluster cluster;
    private final Scene scene;
    private final List<String> problems;
    private boolean hasTimedOut;

    /** @param problems receives the timeouts */
    RoundWaiter(Broker broker, BrokerCluster cluster, Scene scene, List<String> problems) {
        this.broker = broker;
        this.cluster = cluster;
        this.scene = scene;
        this.problems = problems;
    }

    boolean hasTimedOut() {
        return hasTimedOut;
    }

    /** Ignores queues that are declared meanwhile, because the newest one always lacks statistics. */
    void awaitHealthy() {
        await("all nodes accept clients", () -> {
            for (int node = 1; node <= Scene.NODES; node++) {
                assertThat(cluster.isUsable(node)).as("rabbit%d", node).isTrue();
            }
        });
        Set<String> awaited = new HashSet<>();
        await("all replicas are in sync", () -> {
            JsonNode queues = cluster.get(QUEUES);
            if (awaited.isEmpty()) {
                queues.forEach(queue -> awaited.add(queue.path("name").asString()));
            }
            assertThat(queues.valueStream()
                            .filter(queue -> !queue.path("exclusive").asBoolean(false) && !isInSync(queue))
                            .map(queue -> queue.path("name").asString())
                            .filter(awaited::contains))
                    .isEmpty();
        });
    }

    private boolean isInSync(JsonNode queue) {
        int synchronised = queue.path("synchronised_slave_nodes").size();
        return switch (broker) {
            case LEVERET, LEVERET_1_1 -> synchronised == Scene.NODES - 1;
            // A queue that is declared while a node starts may never get a mirror there.
            case RABBITMQ_3 ->
                synchronised > 0 && synchronised == queue.path("slave_nodes").size();
            case RABBITMQ_4 ->
                queue.path("online").size() > 1
                        && queue.path("online").size() == queue.path("members").size();
        };
    }

    /** Records a timeout as a problem, so that the round still reports its losses. */
    void await(String condition, ThrowingRunnable assertion) {
        ConditionFactory wait = Awaitility.await(condition)
                .atMost(hasTimedOut ? LATER_TIMEOUT : TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .ignoreExceptions();
        try {
            wait.untilAsserted(assertion);
            scene.says(condition);
        } catch (ConditionTimeoutException e) {
            scene.says("timed out: " + condition);
            problems.add(String.valueOf(e.getMessage()));
            hasTimedOut = true;
        }
    }
}

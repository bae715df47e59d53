package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.routing.QueueOptions;
import io.leveret.system.routing.RoutingHistory;
import io.leveret.system.routing.RoutingWorkload;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/**
 * Runs the applications through one fault, and checks what they received. It expects an empty vhost. Not thread-safe.
 */
final class RoutingRound {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** After one timeout the round has failed, and only needs to count its losses. */
    private static final Duration LATER_TIMEOUT = Duration.ofSeconds(20);
    /** How long all queues must be empty before a missing message counts as lost. Queue statistics lag by up to five seconds. */
    private static final Duration DRAINED_FOR = Duration.ofSeconds(8);

    private static final String QUEUES = "/api/queues/%2F";

    private final PlannedRound<RoutingFault> plan;
    private final BrokerCluster cluster;
    private final Scene scene;
    private final RoutingHistory history = new RoutingHistory();
    private final List<String> problems = new ArrayList<>();
    private boolean hasTimedOut;
    private long lastBacklog;

    RoutingRound(PlannedRound<RoutingFault> plan, Testbed testbed) {
        this.plan = plan;
        cluster = testbed.cluster();
        scene = new Scene(cluster, testbed.lab(), new Random(plan.seed()), List.of());
    }

    RoutingOutcome run() throws Exception {
        boolean canMirror = plan.broker().canMirror();
        if (canMirror) {
            cluster.policy("all", ".*", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        }
        QueueOptions options = new QueueOptions(!canMirror, plan.fault().queueExpiry());
        long started = System.nanoTime();
        try (RoutingWorkload workload = new RoutingWorkload(cluster, Scene.NODES, options, plan.seed(), history)) {
            awaitCoverage(workload, started);
            awaitHealthy();
            long struck = System.nanoTime();
            scene.says("the fault starts at " + LocalTime.now() + ", which is 0 s in the violations");
            strike(struck);
            awaitHealthy();
            awaitCoverage(workload, System.nanoTime());
            long end = System.nanoTime();
            workload.stop();
            await(
                    "all publishes are confirmed or nacked",
                    () -> assertThat(workload.awaitsConfirms()).isFalse());
            RoutingHistory.Result result = drain(struck);
            return new RoutingOutcome(
                    plan,
                    result,
                    problems,
                    history.longestConfirmPause(struck, end),
                    history.longestBindPause(struck, end));
        }
    }

    /** What the round has done so far, and when. */
    String timeline() {
        return scene.story();
    }

    /** Whether the cluster may be too broken for another round. */
    boolean hasTimedOut() {
        return hasTimedOut;
    }

    private void strike(long struck) throws Exception {
        plan.fault().strike(scene, this::awaitHealthy);
        scene.crashed().forEach(node -> problems.add("rabbit" + node + " ended by itself"));
        long ended = System.nanoTime();
        if (plan.fault() == RoutingFault.KILL_ALL) {
            history.onOutage(struck, ended);
        } else {
            problems.addAll(history.newBindingGaps(struck, ended).stream()
                    .map(gap -> gap + " during the fault")
                    .toList());
        }
        scene.heal();
    }

    private void awaitCoverage(RoutingWorkload workload, long from) {
        await(
                "all applications work",
                () -> assertThat(workload.coverageGaps(from)).isEmpty());
    }

    /** Ignores queues that are declared meanwhile, because the newest one always lacks statistics. */
    private void awaitHealthy() {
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
                            .filter(queue -> !isInSync(queue))
                            .map(queue -> queue.path("name").asString())
                            .filter(awaited::contains))
                    .isEmpty();
        });
    }

    private boolean isInSync(JsonNode queue) {
        int synchronised = queue.path("synchronised_slave_nodes").size();
        return switch (plan.broker()) {
            case LEVERET, LEVERET_1_1 -> synchronised == Scene.NODES - 1;
            // A queue that is declared while a node starts may never get a mirror there.
            case RABBITMQ_3 ->
                synchronised > 0 && synchronised == queue.path("slave_nodes").size();
            case RABBITMQ_4 ->
                queue.path("online").size() > 1
                        && queue.path("online").size() == queue.path("members").size();
        };
    }

    /** Waits until nothing is missing, or until the queues have nothing more to deliver. */
    private RoutingHistory.Result drain(long origin) {
        lastBacklog = System.nanoTime();
        RoutingHistory.Result[] result = new RoutingHistory.Result[1];
        await("the queues are drained", () -> {
            result[0] = history.check(origin);
            if (result[0].lost() + result[0].lostDeadLetters() > 0) {
                if (cluster.get(QUEUES)
                        .valueStream()
                        .anyMatch(queue -> queue.path("messages").asInt(-1) != 0)) {
                    lastBacklog = System.nanoTime();
                }
                assertThat(Duration.ofNanos(System.nanoTime() - lastBacklog))
                        .as("time without a backlog")
                        .isGreaterThan(DRAINED_FOR);
            }
        });
        return result[0];
    }

    /** Records a timeout as a problem, so that the round still reports its losses. */
    private void await(String condition, ThrowingRunnable assertion) {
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

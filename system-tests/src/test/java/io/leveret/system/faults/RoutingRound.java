package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.routing.QueueOptions;
import io.leveret.system.routing.RoutingHistory;
import io.leveret.system.routing.RoutingWorkload;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Runs the applications through one fault, and checks what they received. It expects an empty vhost. Not thread-safe.
 */
final class RoutingRound {
    /** How long all queues must be empty before a missing message counts as lost. Queue statistics lag by up to five seconds. */
    private static final Duration DRAINED_FOR = Duration.ofSeconds(8);

    private final PlannedRound<RoutingFault> plan;
    private final BrokerCluster cluster;
    private final Scene scene;
    private final RoutingHistory history = new RoutingHistory();
    private final List<String> problems = new ArrayList<>();
    private final RoundWaiter waiter;
    private long lastBacklog;

    RoutingRound(PlannedRound<RoutingFault> plan, Testbed testbed) {
        this.plan = plan;
        cluster = testbed.cluster();
        scene = new Scene(cluster, testbed.lab(), new Random(plan.seed()), List.of());
        waiter = new RoundWaiter(plan.broker(), cluster, scene, problems);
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
            waiter.awaitHealthy();
            long struck = System.nanoTime();
            scene.says("the fault starts at " + LocalTime.now() + ", which is 0 s in the violations");
            strike(struck);
            waiter.awaitHealthy();
            awaitCoverage(workload, System.nanoTime());
            long end = System.nanoTime();
            workload.stop();
            waiter.await(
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
        return waiter.hasTimedOut();
    }

    private void strike(long struck) throws Exception {
        plan.fault().strike(scene, waiter::awaitHealthy);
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
        waiter.await(
                "all applications work",
                () -> assertThat(workload.coverageGaps(from)).isEmpty());
    }

    /** Waits until nothing is missing, or until the queues have nothing more to deliver. */
    private RoutingHistory.Result drain(long origin) {
        lastBacklog = System.nanoTime();
        RoutingHistory.Result[] result = new RoutingHistory.Result[1];
        waiter.await("the queues are drained", () -> {
            result[0] = history.check(origin);
            if (result[0].lost() + result[0].lostDeadLetters() > 0) {
                if (cluster.get(RoundWaiter.QUEUES)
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
}

package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Pause;
import io.leveret.system.workload.History;
import io.leveret.system.workload.ResendingWorkload;
import io.leveret.system.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.databind.JsonNode;

/** One fault, with the queues and clients that see it. Not thread-safe. */
final class Round {
    private static final int QUEUES = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final long CALM_MILLIS = 3_000;

    private final BrokerCluster cluster;
    private final Broker broker;
    private final Fault fault;
    private final long seed;
    private final Map<String, Integer> mirrors = new TreeMap<>();
    private final History history = new History();
    private final List<String> problems = new ArrayList<>();
    private final Scene scene;

    /** @param seed decides what the fault does and when, and is part of the names of the queues */
    Round(BrokerCluster cluster, Lab lab, Broker broker, Fault fault, long seed) {
        this.cluster = cluster;
        this.broker = broker;
        this.fault = fault;
        this.seed = seed;
        for (int i = 0; i < QUEUES; i++) {
            mirrors.put("all." + seed + "." + i, 2);
            mirrors.put("two." + seed + "." + i, 1);
        }
        scene = new Scene(cluster, lab, new Random(seed), List.copyOf(mirrors.keySet()));
    }

    Outcome run() throws Exception {
        policies();
        declare();
        awaitWhole();
        try (Workload load = new Workload(cluster, Scene.NODES, scene.queues(), history);
                ResendingWorkload resends = broker == Broker.LEVERET
                        ? new ResendingWorkload(cluster, Scene.NODES, "resends." + seed)
                        : null) {
            Awaitility.await("messages flow").until(() -> history.confirmed() > 100);
            calm();
            long struck = System.nanoTime();
            fault.strike(scene);
            scene.crashed().forEach(node -> problems.add("rabbit" + node + " ended by itself"));
            scene.heal();
            long wholeMillis = recover();
            calm();
            long end = System.nanoTime();
            load.stopPublishing();
            attempt(() -> Awaitility.await("all publishes are answered")
                    .atMost(PATIENCE)
                    .until(load::isAnswered));
            attempt(this::awaitEmpty);
            judge(struck);
            if (resends != null) {
                attempt(() -> judgeResends(resends));
            }
            long gapMillis = scene.queues().stream()
                    .mapToLong(queue -> history.longestGapMillis(queue, struck, end))
                    .max()
                    .orElse(0);
            scene.says(
                    history.confirmed() + " messages confirmed; longest time without a confirm: " + gapMillis + " ms");
            Timeline timeline = Timeline.of(broker.title(), history, scene.events(), end);
            return new Outcome(broker, fault, seed, problems, gapMillis, wholeMillis, scene.story(), timeline);
        }
    }

    /** Waits until all is as before the fault. Returns how long that took, in milliseconds, or -1. */
    private long recover() throws Exception {
        long healed = System.nanoTime();
        attempt(() -> Awaitility.await("the policies are back")
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(this::policies));
        if (!attempt(this::awaitWhole)) {
            scene.says("not whole");
            return -1;
        }
        long millis = millisSince(healed);
        scene.says("whole again after " + millis + " ms");
        return millis;
    }

    private void judge(long struck) {
        problems.addAll(history.problems(struck));
        for (Scene.Isolation each : scene.isolations()) {
            problems.addAll(history.splitBrains(each.node(), each.from(), each.to()));
        }
    }

    private void judgeResends(ResendingWorkload resends) throws Exception {
        Awaitility.await("all resends are confirmed").atMost(PATIENCE).until(resends::finish);
        problems.addAll(resends.problems());
        scene.says(resends.summary());
    }

    private interface Step {
        void run() throws Exception;
    }

    /** A step that takes too long is a problem, and the round goes on. Returns whether it was in time. */
    private boolean attempt(Step step) throws Exception {
        try {
            step.run();
            return true;
        } catch (ConditionTimeoutException e) {
            problems.add(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static void calm() {
        Pause.millis(CALM_MILLIS);
    }

    private void policies() throws Exception {
        cluster.policy("all", "^all\\\\.", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        cluster.policy("two", "^two\\\\.", "{\"ha-mode\":\"exactly\",\"ha-params\":2,\"ha-sync-mode\":\"automatic\"}");
    }

    private void declare() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (String queue : scene.queues()) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
        }
    }

    private void awaitWhole() {
        Awaitility.await("all nodes accept clients, and all mirrors are in sync")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (int node = 1; node <= Scene.NODES; node++) {
                        assertThat(cluster.isUsable(node))
                                .as("rabbit%d accepts clients", node)
                                .isTrue();
                    }
                    for (var each : mirrors.entrySet()) {
                        JsonNode queue = cluster.get("/api/queues/%2F/" + each.getKey());
                        assertThat(queue.path("synchronised_slave_nodes").size())
                                .as("mirrors in sync of %s, whose leader is %s", each.getKey(), queue.path("node"))
                                .isEqualTo(each.getValue());
                    }
                });
    }

    private void awaitEmpty() {
        Awaitility.await("all queues are empty")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (String each : scene.queues()) {
                        assertThat(cluster.get("/api/queues/%2F/" + each)
                                        .path("messages")
                                        .asInt(-1))
                                .as("messages in %s", each)
                                .isZero();
                    }
                    assertThat(millisSince(history.lastDelivery())).isGreaterThan(CALM_MILLIS / 2);
                });
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}

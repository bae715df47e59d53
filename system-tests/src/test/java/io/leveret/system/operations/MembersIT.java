package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.Schedule;
import io.leveret.system.workload.History;
import io.leveret.system.workload.Workload;
import io.leveret.testing.SourceHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A cluster grows from three nodes to five and shrinks to three, under more than 2,000 confirmed messages a second. It does
 * so once undisturbed, and once with a kill in each change. The test prints the rate and the slowest confirm.
 * {@code -Dmembers.seed} repeats who is killed when.
 */
@Tag("members")
@Order(Schedule.LATE)
class MembersIT {
    private static final long SEED = Long.getLong("members.seed", SourceHash.value());
    private static final List<String> QUEUES = List.of("all.1", "all.2", "all.3", "two.1", "two.2", "two.3");
    private static final int PER_TURN = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    /** About as long as each change takes on two cores. */
    private static final int JOIN_MILLIS = 10_000;

    private static final int LEAVE_MILLIS = 6_000;

    private final Random random = new Random(SEED);
    private final History history = new History();
    private final List<Integer> members = new ArrayList<>(List.of(1, 2, 3));
    private final ExecutorService operator = Executors.newSingleThreadExecutor(task -> new Thread(task, "operator"));
    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        System.out.println("-Dmembers.seed=" + SEED);
        cluster = Cluster.startWithSpares("members", 3, 2, Map.of("LEVERET_JAVA_OPTS", "-Xmx512m"));
        cluster.policy("all", "^all", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        cluster.policy("two", "^two", "{\"ha-mode\":\"exactly\",\"ha-params\":2,\"ha-sync-mode\":\"automatic\"}");
        for (int i = 0; i < QUEUES.size(); i++) {
            try (Connection connection = cluster.connect(members.get(i % members.size()))) {
                Channel channel = connection.createChannel();
                channel.queueDeclare(QUEUES.get(i), true, false, false, null);
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        operator.shutdownNow();
        cluster.close();
    }

    @Test
    void theClusterGrowsAndShrinksAndLosesNothing() throws Exception {
        growAndShrink(false);
    }

    @Test
    void aKillInEachChangeLosesNothing() throws Exception {
        growAndShrink(true);
    }

    private void growAndShrink(boolean isKilling) throws Exception {
        Collections.shuffle(members, random);
        int leavingFounder = members.get(2);
        try (Workload load = new Workload(cluster, List.copyOf(members.subList(0, 2)), QUEUES, PER_TURN, history)) {
            await("messages flow").atMost(PATIENCE).until(() -> history.confirmed() > 2_000);
            long begin = System.nanoTime();
            long before = history.confirmed();

            add(4, isKilling);
            add(5, isKilling);
            remove(leavingFounder, isKilling);
            remove(4 + random.nextInt(2), isKilling);

            double seconds = (System.nanoTime() - begin) / 1e9;
            long confirmed = history.confirmed() - before;
            load.stopPublishing();
            await("all publishes are answered").atMost(PATIENCE).until(load::isAnswered);
            System.out.printf(
                    "with kills: %s; %.0f confirmed messages a second for %.0f s; slowest confirm: %d ms%n",
                    isKilling, confirmed / seconds, seconds, history.slowestConfirmMillis(begin));
            await("all confirmed messages arrive, see " + cluster.directory())
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(history.missing()).isZero());
            assertThat(history.problems(begin)).isEmpty();
        }
    }

    private void add(int node, boolean isKilling) throws Exception {
        System.out.println("rabbit" + node + " joins");
        cluster.launch(node);
        members.add(node);
        if (isKilling) {
            killWithin(JOIN_MILLIS, node);
        }
        awaitWhole();
    }

    private void remove(int node, boolean isKilling) throws Exception {
        System.out.println("rabbit" + node + " leaves");
        Future<Boolean> attempt = operator.submit(
                () -> cluster.ctl(node, "drain", "--sync", "-t", "20").code() == 0 && leave(node));
        boolean isKilled = isKilling && killWithin(LEAVE_MILLIS, node);
        // As docs/operating/clustering.md says: repeat the commands, unless the node ends because it is forgotten.
        if (!attempt.get() || isKilled) {
            assertThat(isKilling).as("the first attempt succeeds without kills").isTrue();
            await("rabbit" + node + " leaves, see " + cluster.directory())
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> !cluster.isRunning(node) || leave(node));
        }
        cluster.kill(node);
        members.remove(Integer.valueOf(node));
        awaitWhole();
    }

    private boolean leave(int node) throws Exception {
        return cluster.ctl(node, "stop_app").code() == 0
                && cluster.ctl(node, "reset").code() == 0;
    }

    /** Kills the node that changes, any one, or all, and starts them again. Returns whether the first was among them. */
    private boolean killWithin(int millis, int changing) throws Exception {
        int delay = random.nextInt(millis);
        List<Integer> victims = List.of(
                        List.of(changing), List.of(members.get(random.nextInt(members.size()))), List.copyOf(members))
                .get(random.nextInt(3));
        Pause.millis(delay);
        System.out.println("  kill -9 " + victims + " after " + delay + " ms");
        for (int each : victims) {
            cluster.kill(each);
        }
        for (int each : victims) {
            cluster.launch(each);
        }
        return victims.contains(changing);
    }

    /** Also proves that there is one cluster: all members serve, and each has a copy in sync of the same queues. */
    private void awaitWhole() {
        members.forEach(cluster::awaitUsable);
        await("the cluster has the nodes " + members + " and all mirrors, see " + cluster.directory())
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    assertThat(cluster.get("/api/nodes").valueStream())
                            .map(each -> Cluster.number(each.path("name").asString()))
                            .containsExactlyInAnyOrderElementsOf(members);
                    for (JsonNode queue : cluster.get("/api/queues")) {
                        boolean isOnAll = queue.path("name").asString().startsWith("all");
                        assertThat(queue.path("synchronised_slave_nodes").size())
                                .as("mirrors in sync of %s", queue.path("name"))
                                .isEqualTo(isOnAll ? members.size() - 1 : 1);
                    }
                });
    }
}

package io.leveret.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Balancer;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.Requirement;
import io.leveret.system.harness.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * Runs small applications of widespread frameworks on one cluster, while its nodes are stopped or killed in turn. All
 * work that the broker has accepted must be done, and no application may stand still for long.
 *
 * <p>The applications follow their frameworks' guides, and use mirrored queues. {@code celery} has four queues, {@code
 * acks_late}, retries, countdowns and RPC results. {@code symfony} runs Messenger behind HAProxy, with delay queues and
 * a failure transport. {@code oslo} makes calls, casts and notifications as OpenStack does. {@code nestjs} uses direct
 * reply-to and manual acks. {@code spring} is Spring Cloud Stream with two consumer groups, retries and a dead-letter
 * queue. {@code masstransit} is MassTransit's topology, declared by pika.
 *
 * <p>In the output, "failed" counts repeated sends and requests. Messages on their way to Symfony's failure transport
 * may be missing, because Messenger removes a redelivered message from its queue before it sends it there.
 */
@Timeout(value = 1, unit = TimeUnit.DAYS)
@Tag("applications")
@Order(Schedule.EARLY)
class ApplicationsIT {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("applications.minutes", 2));
    private static final List<String> NAMES =
            List.of(System.getProperty("applications", "celery,symfony,oslo,nestjs,spring,masstransit")
                    .split(","));
    private static final int NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** Clients wait up to ten seconds for a response, and a process that ended needs some more to start again. */
    private static final long MAX_PAUSE_MILLIS = 60_000;

    private static final long CALM_SECONDS = 10;

    private final List<Application> applications = new ArrayList<>();
    private final ScheduledExecutorService supervisor =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "supervisor of the applications"));

    @BeforeAll
    static void checkRequirements() throws Exception {
        Requirement.needs("haproxy", Balancer.PROGRAM, "-v");
        String directory = BrokerCluster.HOME + "/system-tests/src/test/applications/";
        for (String name : NAMES) {
            Requirement.met(
                    name + " is not ready: run " + directory + "install", directory + "install", "--check", name);
        }
    }

    @AfterEach
    void stop() throws Exception {
        supervisor.shutdownNow();
        assertThat(supervisor.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        for (Application each : applications) {
            each.stop();
        }
    }

    @Test
    void allAcceptedWorkIsDone() throws Exception {
        try (Cluster cluster = Cluster.start("applications", NODES);
                Balancer balancer = Balancer.before(cluster, Path.of("src/test/clients/haproxy/haproxy.cfg"))) {
            cluster.policy("ha", ".*", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
            launch(cluster, balancer);
            Awaitility.await("all applications work, see " + cluster.directory())
                    .atMost(PATIENCE)
                    .until(this::allWork);
            restartNodes(cluster);
            long end = System.currentTimeMillis();
            for (Application each : applications) {
                each.stopClients();
            }
            awaitAllDone();
            List<String> problems = new ArrayList<>();
            for (Application each : applications) {
                problems.addAll(judge(each, end));
            }
            assertThat(problems).as("see " + cluster.directory()).isEmpty();
        }
    }

    private void launch(Cluster cluster, Balancer balancer) throws IOException {
        Map<String, String> environment = Map.of(
                "BROKERS",
                IntStream.rangeClosed(1, NODES)
                        .mapToObj(node -> "127.0.0.1:" + cluster.amqpPort(node))
                        .collect(Collectors.joining(",")),
                "BALANCER",
                "127.0.0.1:" + balancer.port());
        for (String name : NAMES) {
            applications.add(new Application(name, cluster.directory(), environment));
        }
        supervisor.scheduleWithFixedDelay(() -> applications.forEach(Application::revive), 0, 1, TimeUnit.SECONDS);
    }

    private boolean allWork() throws IOException {
        for (Application each : applications) {
            List<Ledger.Flow> flows = each.ledger().flows(System.currentTimeMillis());
            if (flows.isEmpty() || flows.stream().anyMatch(flow -> flow.done() == 0)) {
                return false;
            }
        }
        return true;
    }

    /** Stops one node, kills the next, and so on. Each time the cluster becomes whole again first. */
    private static void restartNodes(Cluster cluster) throws Exception {
        long start = System.nanoTime();
        for (int turn = 0; System.nanoTime() - start < DURATION.toNanos(); turn++) {
            awaitWhole(cluster);
            Pause.millis(1_000L * CALM_SECONDS);
            int node = turn % NODES + 1;
            boolean isKilled = turn % 2 == 1;
            System.out.printf(
                    "%5d s  %s rabbit%d%n",
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start), isKilled ? "kill -9" : "stop", node);
            if (isKilled) {
                cluster.kill(node);
            } else {
                cluster.stop(node);
            }
            cluster.restart(node);
        }
        awaitWhole(cluster);
    }

    private static void awaitWhole(Cluster cluster) {
        Awaitility.await("all mirrors are in sync, see " + cluster.directory())
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (JsonNode each : cluster.get("/api/queues")) {
                        assertThat(each.path("synchronised_slave_nodes").size())
                                .as("mirrors in sync of %s", each.path("name"))
                                .isEqualTo(each.path("exclusive").asBoolean() ? 0 : NODES - 1);
                    }
                });
    }

    /** Waits until no accepted work is left. If some never ends, the judgement names it. */
    private void awaitAllDone() {
        try {
            Awaitility.await("all accepted work is done")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> flows().allMatch(Ledger.Flow::isComplete));
        } catch (ConditionTimeoutException e) {
            System.out.println(e.getMessage());
        }
    }

    private Stream<Ledger.Flow> flows() throws IOException {
        List<Ledger.Flow> all = new ArrayList<>();
        for (Application each : applications) {
            all.addAll(each.ledger().flows(System.currentTimeMillis()));
        }
        return all.stream();
    }

    /** Prints the statistics, and returns the violations. */
    private static List<String> judge(Application application, long end) throws IOException {
        List<String> problems = new ArrayList<>();
        List<Ledger.Flow> flows = application.ledger().flows(end);
        System.out.printf("%s, %d processes started again%n", application.name(), application.restarts());
        for (Ledger.Flow each : flows) {
            System.out.println("  " + each);
            if (!each.isComplete()) {
                problems.add(application.name() + " never did these " + each.name() + ": " + each.missing());
            }
            if (each.pauseMillis() > MAX_PAUSE_MILLIS) {
                problems.add(application.name() + " did no " + each.name() + " for " + each.pauseMillis() + " ms");
            }
        }
        return problems;
    }
}

package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Schedule;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code docker-compose.yml} and Testcontainers with a real Docker engine. {@link ContainersIT} has the tests that take longer. */
@Tag("containers")
@Order(Schedule.LATE)
class ComposeIT {
    private static final String NETWORK = "leveret_cluster";
    private static final int NODES_AND_ADMIN = 4;

    @AutoClose
    private static DockerEngine engine;

    @BeforeAll
    static void start() throws Exception {
        engine = DockerEngine.withBuiltJars();
    }

    /** Nothing is pulled, and the empty /run and home leave Testcontainers no other engine to fall back to. */
    @Test
    void testcontainersStartsTheImageAsRabbitMq(@TempDir Path home) throws Exception {
        engine.docker("build", "--tag", "leveret", Cluster.HOME.toString());
        engine.docker("network", "create", "tests");
        try {
            engine.run(
                    Map.of(
                            "TESTCONTAINERS_RYUK_DISABLED", "true",
                            "TESTCONTAINERS_CHECKS_DISABLE", "true",
                            "TESTCONTAINERS_HOST_OVERRIDE", engine.address()),
                    "unshare",
                    "--mount",
                    "sh",
                    "-ec",
                    "mount -t tmpfs run /run; exec java \"$@\"",
                    "java",
                    "-XX:TieredStopAtLevel=1",
                    "-Duser.home=" + home,
                    "-cp",
                    System.getProperty("java.class.path"),
                    TestcontainersJob.class.getName(),
                    "tests");
        } finally {
            engine.docker("network", "prune", "--force");
        }
        engine.tell("Testcontainers");
    }

    @Test
    void containersKeepTheirMessagesWhenAddressesChange() throws Exception {
        try (ComposeProject project = ComposeProject.ours(engine, "docker-compose.yml")) {
            project.compose("up", "--detach");
            project.awaitHealthy(NODES_AND_ADMIN);
            engine.tell("healthy");
            project.mirrorEverywhere();
            project.publish();
            project.awaitMirrors(2);
            engine.tell("published");
            for (int port : List.of(5673, 5674)) {
                try (Connection direct = Cluster.connectTo(engine.address(), port)) {
                    assertThat(direct.createChannel().messageCount(ComposeProject.QUEUE))
                            .isEqualTo(ComposeProject.MESSAGES);
                }
            }
            killTheLeader(project);
            replaceAll(project);
            String node1 = project.container("node1");
            engine.await("another node counts the messages")
                    .untilAsserted(() -> assertThat(
                                    engine.docker("exec", node1, "rabbitmqctl", "-n", "rabbit@node2", "list_queues"))
                            .containsPattern(ComposeProject.QUEUE + "\\s+" + ComposeProject.MESSAGES));
        }
    }

    /** Another node still has the messages. The killed node returns with a new address, and the others find it. */
    private void killTheLeader(ComposeProject project) throws Exception {
        String killed = project.container(project.leader());
        engine.docker("kill", killed);
        project.assertAllMessagesAreThere();
        engine.tell("read after the kill");

        String taker = engine.docker("run", "--detach", "--network", NETWORK, "leveret", "sleep", "600");
        engine.docker("start", killed);
        project.awaitHealthy(NODES_AND_ADMIN);
        project.awaitMirrors(2);
        engine.docker("rm", "--force", taker.strip());
        engine.tell("in sync again");
    }

    /** Removes all containers. New ones have other addresses and the same messages. */
    private void replaceAll(ComposeProject project) throws Exception {
        Set<String> before = addresses();
        project.down();
        engine.tell("down");
        engine.docker("network", "create", "taker");
        project.compose("up", "--detach", "balancer");
        engine.tell("healthy again");
        assertThat(addresses()).doesNotContainAnyElementsOf(before);
        project.assertAllMessagesAreThere();
    }

    private Set<String> addresses() throws Exception {
        String all = engine.docker(
                "network", "inspect", "--format", "{{range .Containers}}{{.IPv4Address}} {{end}}", NETWORK);
        return Set.of(all.strip().split(" "));
    }
}

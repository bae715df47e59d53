package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds the image from the sources, and runs it with our other compose files and with two that were written for RabbitMQ.
 */
@Tag("containers")
@Order(Schedule.LATE)
class ContainersIT {
    @AutoClose
    private static DockerEngine engine;

    @TempDir
    private Path directory;

    @BeforeAll
    static void build() throws Exception {
        engine = DockerEngine.withMaven();
        ComposeProject.ours(engine, "docker-compose.yml").compose("build");
        engine.tell("built");
    }

    @Test
    void aSingleContainerNeedsNoSettingsAndOutlivesItsAdmin() throws Exception {
        try (ComposeProject project = ComposeProject.ours(engine, "deploy/compose/single.yml")) {
            project.compose("up", "--detach");
            project.awaitHealthy(1);
            project.publish();
            String container = project.container("leveret");
            try (Connection connection = project.connect()) {
                engine.docker("exec", container, "sh", "-c", "kill -9 $(pgrep -f 'admin-ui[.]jar')");
                project.awaitNodes(1);
                assertThat(connection.isOpen()).isTrue();
            }
            project.compose("stop");
            assertThat(engine.docker("wait", container).strip()).isEqualTo("0");
            project.down();
            project.compose("up", "--detach");
            project.assertAllMessagesAreThere();
        }
    }

    @Test
    void rootHandsAMountedDirectoryToTheUserOfTheNode() throws Exception {
        String said = engine.docker(
                "run",
                "--rm",
                "--user=root",
                "--hostname=localhost",
                "--volume=" + directory + ":/var/lib/rabbitmq",
                "leveret",
                "bash",
                "-ec",
                """
                rabbitmq-plugins enable --offline rabbitmq_management
                rabbitmq-server -detached
                rabbitmqctl stop_app
                rabbitmqctl start_app
                rabbitmqctl wait /var/lib/rabbitmq/mnesia/rabbit@localhost.pid
                ps -o user= -C java
                rabbitmqctl shutdown""");
        assertThat(said.lines()).contains("rabbitmq").doesNotContain("root");
    }

    @Test
    void theClusterGrowsToFiveNodesAndLosesTwo() throws Exception {
        try (ComposeProject project = ComposeProject.ours(engine, "docker-compose.yml")) {
            fill(project);
            String first = project.container("node1");
            project.add(Cluster.HOME.resolve("deploy/compose/five-nodes.yml"));
            project.compose("up", "--detach");
            project.awaitMirrors(4);
            engine.tell("five nodes in sync");
            assertThat(project.container("node1")).isEqualTo(first);

            String leader = project.leader();
            project.compose("kill", leader, leader.equals("node1") ? "node2" : "node1");
            project.assertAllMessagesAreThere();
            project.down();
            project.compose("up", "--detach");
            project.awaitMirrors(4);
            project.assertAllMessagesAreThere();
        }
    }

    @Test
    void twoNodesWithAWitnessLoseOne() throws Exception {
        try (ComposeProject project = ComposeProject.ours(engine, "docker-compose.yml")) {
            project.add(Cluster.HOME.resolve("deploy/compose/witness.yml"));
            fill(project, 1);
            project.compose("kill", project.leader());
            project.assertAllMessagesAreThere();
        }
    }

    @Test
    void everyQueryOfTheDashboardReturnsSeries() throws Exception {
        List<String> queries = JsonMapper.shared()
                .readTree(Cluster.HOME.resolve("deploy/grafana/leveret.json"))
                .findValuesAsString("expr");
        assertThat(queries).isNotEmpty();
        try (ComposeProject project = ComposeProject.ours(engine, "docker-compose.yml")) {
            project.compose("--profile", "monitoring", "up", "--detach", "prometheus");
            fill(project);
            String prometheus = project.container("prometheus");
            engine.await("Prometheus has series for all queries").untilAsserted(() -> {
                assertThat(series(prometheus, "up == 1").values()).hasSize(4);
                for (String query : queries) {
                    assertThat(series(prometheus, query).values()).as(query).isNotEmpty();
                }
            });
            engine.tell(queries.size() + " queries have series");
        }
    }

    /** Fills in the variables as Grafana does when "All" is chosen. */
    private static JsonNode series(String prometheus, String query) throws Exception {
        String filled = query.replaceAll("\\$__\\w+", "1m").replaceAll("=~?\"\\$\\w+\"", "=~\".*\"");
        String answer = engine.docker(
                "exec",
                prometheus,
                "curl",
                "-fsS",
                "--data-urlencode",
                "query=" + filled,
                "localhost:9090/api/v1/query");
        return JsonMapper.shared().readTree(answer).at("/data/result");
    }

    private static void fill(ComposeProject project) throws Exception {
        fill(project, 2);
    }

    private static void fill(ComposeProject project, int mirrors) throws Exception {
        project.compose("up", "--detach");
        project.awaitNodes(3);
        project.mirrorEverywhere();
        project.publish();
        project.awaitMirrors(mirrors);
        engine.tell("three nodes in sync");
    }

    @Test
    void nodesFindEachOtherByRabbitMqConfBehindHaproxy() throws Exception {
        try (ComposeProject project = writtenForRabbitMq("haproxy")) {
            project.compose("up", "--detach");
            project.awaitNodes(3);
            engine.tell("three nodes by rabbitmq.conf");
            project.publish();
            project.awaitMirrors(2);
            String browser = project.container("balancer");
            engine.await("three admins serve one login")
                    .untilAsserted(() -> assertThat(engine.docker("exec", browser, "sh", "-ec", """
                    at() { host=$1; shift; curl -fsS -b /tmp/cookies -c /tmp/cookies --connect-to ::$host:15672 "$@"; }
                    token=$(at mq1 http://pages/login | sed -n 's/.*name="_csrf" value="\\([^"]*\\).*/\\1/p')
                    at mq2 http://pages/login -d "username=admin&password=hare-in-clover&_csrf=$token"
                    at mq3 http://pages/queues"""))
                            .contains(ComposeProject.QUEUE));
            project.compose("kill", project.leader());
            project.assertAllMessagesAreThere();
        }
    }

    @Test
    void aScriptResetsAndJoinsNodesAtEveryStart() throws Exception {
        try (ComposeProject project = writtenForRabbitMq("join")) {
            upAndJoin(project);
            project.publish();
            project.awaitMirrors(2);
            project.down();
            upAndJoin(project);
            project.awaitMirrors(2);
            project.assertAllMessagesAreThere();
        }
    }

    /** The script has ended when the server has taken its place as the first process. */
    private static void upAndJoin(ComposeProject project) throws Exception {
        project.compose("up", "--detach");
        for (String service : List.of("rabbit2", "rabbit3")) {
            String container = project.container(service);
            engine.await("the script of " + service + " has ended")
                    .untilAsserted(() -> engine.docker(
                            "exec",
                            container,
                            "sh",
                            "-c",
                            "grep -q serve /proc/1/cmdline && rabbitmqctl await_startup"));
        }
        project.awaitNodes(3);
        engine.tell("three nodes by join_cluster");
    }

    /** Copies a directory, and changes the name of the image and nothing else. */
    private ComposeProject writtenForRabbitMq(String name) throws Exception {
        engine.run(Map.of(), "cp", "-r", "src/test/docker/rabbitmq/" + name, directory.toString());
        Path file = directory.resolve(name).resolve("docker-compose.yml");
        Files.writeString(file, Files.readString(file).replaceAll("image: rabbitmq:.*", "image: leveret"));
        return new ComposeProject(engine, file, "admin", "hare-in-clover");
    }
}

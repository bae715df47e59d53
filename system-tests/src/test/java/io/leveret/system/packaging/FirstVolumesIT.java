package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import io.leveret.testing.ErrorLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Today's {@code docker-compose.yml} on the volumes of release 0.1.0. */
@Tag("containers")
class FirstVolumesIT {
    private static final Map<String, String> SECRET = Map.of("LEVERET_SECRET", Cluster.SECRET);
    private static final int NODES_AND_ADMIN = 4;

    /** The nodes of 0.1.0 do not start with a host name as their interface, although its file gives them one. */
    private static final String BY_ADDRESS = """
            services:
              node1: &node
                entrypoint: [bash, -c, "LEVERET_CLUSTER_INTERFACE=$$(hostname -i) exec run-node"]
              node2: *node
              node3: *node
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private DockerEngine engine;

    @Test
    void theVolumesOfTheFirstReleaseOpenWithTheirNames() throws Exception {
        // That release logs it when a heartbeat reaches a starting node.
        ErrorLines.expect("ERROR.*Failed appendEntries");
        Path former = Release.of("0.1.0").build();
        engine = DockerEngine.withBuiltJars();
        engine.docker("tag", "base", "eclipse-temurin:17-jre");
        ComposeProject old = new ComposeProject(engine, former.resolve("docker-compose.yml"), "guest", "guest");
        old.add(Files.writeString(directory.resolve("addresses.yml"), BY_ADDRESS));
        old.compose(SECRET, "up", "--detach");
        old.awaitHealthy(NODES_AND_ADMIN);
        old.mirrorEverywhere();
        old.publish();
        old.awaitMirrors(2);
        old.compose(SECRET, "down");
        engine.tell("filled by the first release");

        try (ComposeProject project = ComposeProject.ours(engine, "docker-compose.yml")) {
            assertThatThrownBy(() -> project.compose("up", "--detach")).isInstanceOf(AssertionError.class);
            assertThat(project.compose("logs", "secret")).contains("Set LEVERET_SECRET");

            project.compose(SECRET, "up", "--detach");
            project.awaitHealthy(NODES_AND_ADMIN);
            project.awaitMirrors(2);
            project.assertAllMessagesAreThere();
            assertThat(engine.docker("exec", project.container("node2"), "rabbitmqctl", "cluster_status"))
                    .contains("Cluster status of node rabbit2@node2", "rabbit1@node1", "rabbit3@node3");
            assertThat(engine.docker(
                            "exec", project.container("admin"), "grep", "-rl", "ha-all", "/var/lib/rabbitmq/admin"))
                    .contains("history");
        }
    }
}

package io.leveret.ctl.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code bin/leveret} does without a running node. The system tests have the rest. */
class LocalCommandTest {
    @TempDir
    Path data;

    private String run(String words) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        int status =
                LocalCommand.run(data, List.of(words.split(" ")), Map.of("LEVERET_DATA", data.toString()), out, out);
        return status + " " + said.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill rabbit1", "stop admin", "start rabbit1", "remove rabbit1", "add", "status"})
    void aCommandFailsWithoutACluster(String words) {
        assertThat(run(words)).startsWith("1 leveret: there is no cluster in " + data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop"})
    void endingAStoppedProcessSucceedsAndAnUnknownOneFails(String verb) throws IOException {
        new ClusterDirectory(data).writeNodeCount(3);

        assertThat(run(verb + " rabbit2@localhost")).startsWith("0 rabbit2 is not running");
        assertThat(run(verb + " admin")).startsWith("0 admin is not running");
        assertThat(run(verb + " rabbit7")).startsWith("1 leveret: the cluster has no rabbit7");
        assertThat(run(verb + " hare")).startsWith("1 leveret: there is no node 'hare'");
        assertThat(run(verb + " rabbit1 rabbit2")).startsWith("64 usage");
    }

    @Test
    void downSucceedsWhenNothingRuns() throws IOException {
        assertThat(run("down")).startsWith("0 leveret: there is no cluster");
        new ClusterDirectory(data).writeNodeCount(1);
        assertThat(run("down")).isEqualTo("0 ");
    }

    @Test
    void downStopsTheTraining() throws Exception {
        new ClusterDirectory(data).writeNodeCount(1);
        Process training = new ProcessBuilder("/bin/sh", "-c", "read line", "bin/prepare-node").start();
        try {
            Files.writeString(
                    Files.createDirectory(data.resolve("training")).resolve("node.pid"), training.pid() + "\n");

            assertThat(run("down")).isEqualTo("0 ");
            assertThat(training.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            training.destroy();
        }
    }

    @Test
    void anotherProgramWithTheIdOfAFormerNodeIsLeftAlone() throws IOException {
        new ClusterDirectory(data).writeNodeCount(1);
        Process other = new ProcessBuilder("cat").start();
        try {
            Files.writeString(Files.createDirectory(data.resolve("rabbit1")).resolve("node.pid"), other.pid() + "\n");

            assertThat(run("status")).startsWith("0 rabbit1 is stopped");
            assertThat(run("down")).isEqualTo("0 ");
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroy();
        }
    }

    @Test
    void laterSettingsComeOnTopOfThoseOfUpWhichKeepNoSecret() throws IOException {
        Path file = data.resolve("settings");
        Map<String, String> first = Map.of(
                "LEVERET_HEARTBEAT",
                "7",
                "RABBITMQ_DEFAULT_PASS",
                " zwölf\n=#\\",
                "LEVERET_SECRET",
                "hidden",
                "PATH",
                "/bin");
        SavedEnvironment.of(first, data).store(file);

        assertThat(SavedEnvironment.of(Map.of("LEVERET_HEARTBEAT", "9"), Path.of("/"))
                        .mergeWithSaved(file))
                .isEqualTo(new SavedEnvironment(
                        Map.of("LEVERET_HEARTBEAT", "9", "RABBITMQ_DEFAULT_PASS", " zwölf\n=#\\"), data));
    }
}

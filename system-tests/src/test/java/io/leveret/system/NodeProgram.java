package io.leveret.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * The packaged node, unpacked, with an archive of the classes that a start loads. The tests start nodes a hundred times, and
 * each start takes half of the CPU time with it.
 */
final class NodeProgram {
    private static final Path FOLDER = BrokerCluster.HOME.resolve("system-tests/target/node");
    private static final long PATIENCE_SECONDS = 180;

    private NodeProgram() {}

    /** The jar to start. {@code bin/run-node} finds the archive beside it. */
    static synchronized String jar() throws IOException {
        Path packaged = Path.of(Cluster.jar("node-service"));
        Path jar = FOLDER.resolve(packaged.getFileName());
        Path archive = archive(jar);
        boolean isNew = Files.exists(archive)
                && Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(packaged)) > 0;
        if (!isNew) {
            try {
                Files.deleteIfExists(archive);
                unpack(packaged);
                train(jar, archive);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        return jar.toString();
    }

    private static Path archive(Path jar) {
        return Path.of(jar.toString().replaceFirst("\\.jar$", ".jsa"));
    }

    private static void unpack(Path packaged) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "java",
                        "-Djarmode=tools",
                        "-jar",
                        packaged.toString(),
                        "extract",
                        "--force",
                        "--destination",
                        FOLDER.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as("unpacking %s", packaged).isZero();
    }

    /** Starts a node alone and stops it again. Java writes the archive at its end. */
    private static void train(Path jar, Path archive) throws IOException, InterruptedException {
        int[] ports = FreePorts.find(6);
        Path log = FOLDER.resolve("training.log");
        Map<String, String> environment = new HashMap<>();
        environment.put("LEVERET_NODE_NAME", Cluster.name(1));
        environment.put(
                "LEVERET_INITIAL_MEMBERS",
                Cluster.name(1) + "=127.0.0.1:" + ports[0] + ":" + ports[1] + ":" + ports[2] + ":" + ports[3]);
        environment.put("LEVERET_AMQP_PORT", String.valueOf(ports[4]));
        environment.put("LEVERET_METRICS_PORT", String.valueOf(ports[5]));
        environment.put("LEVERET_SECRET", "a secret for the training");
        environment.put(
                "LEVERET_DATA", Files.createTempDirectory(FOLDER, "training").toString());
        environment.put("LEVERET_JAR", jar.toString());
        environment.put("LEVERET_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1 -XX:ArchiveClassesAtExit=" + archive);
        ProcessBuilder builder = new ProcessBuilder(
                List.of(BrokerCluster.HOME.resolve("bin/run-node").toString()));
        builder.environment().putAll(environment);
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            Awaitility.await("the node starts, see " + log)
                    .atMost(Duration.ofSeconds(PATIENCE_SECONDS))
                    .until(() -> Files.readString(log).contains("accepts clients"));
            process.destroy();
            assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}

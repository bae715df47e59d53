package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On Java 25 a node starts from the AOT cache that bin/prepare-node has written, and also when the cache does not fit. */
@Tag("scripts")
class AotCacheIT {
    @TempDir
    static Path prepared;

    private static String java25 = "";

    /** @param remarks the output of the launcher and the JVM, as opposed to the node's log */
    private record Start(boolean usesCache, List<String> remarks) {}

    @BeforeAll
    static void prepare() throws Exception {
        java25 = run("system-tests/src/test/java-25").strip();
        String packaged = Programs.packaged(BrokerCluster.HOME, "node-service").toString();
        assertThat(run("env", "JAVA_HOME=" + java25, "bin/prepare-node", packaged, prepared.toString()))
                .isEmpty();
    }

    @Test
    void aNodeUsesTheCacheWithoutAWarning() throws Exception {
        assertThat(start("aot", "")).isEqualTo(new Start(true, List.of()));
    }

    @Test
    void optionsThatRuleOutTheCacheCauseNoWarning() throws Exception {
        assertThat(start("aot-headers", "-XX:+UseCompactObjectHeaders")).isEqualTo(new Start(false, List.of()));
    }

    @Test
    void aChangedJarRunsWithoutTheCache() throws Exception {
        Path jar = prepared.resolve("node-service.jar");
        FileTime built = Files.getLastModifiedTime(jar);
        Files.setLastModifiedTime(jar, FileTime.from(built.toInstant().minusSeconds(60)));
        try {
            Start start = start("aot-changed", "");
            assertThat(start.usesCache()).isFalse();
            assertThat(start.remarks()).singleElement().asString().contains("or has changed");
        } finally {
            Files.setLastModifiedTime(jar, built);
        }
    }

    private static Start start(String name, String options) throws Exception {
        Map<String, String> settings = Map.of(
                "JAVA_HOME",
                java25,
                "LEVERET_JAR",
                prepared.resolve("node-service.jar").toString(),
                "LEVERET_JAVA_OPTS",
                "-XX:TieredStopAtLevel=4 " + options);
        try (Cluster cluster = Cluster.startWithoutAdmin(name, 1, settings);
                Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.confirmSelect();
            channel.basicPublish("", queue, null, new byte[7]);
            channel.waitForConfirmsOrDie(60_000);
            assertThat(channel.basicGet(queue, true).getBody()).hasSize(7);

            List<String> output = Files.readAllLines(cluster.directory().resolve("rabbit1.log"));
            assertThat(output).anyMatch(line -> line.contains(" on Java 25"));
            Path maps = Path.of("/proc/" + cluster.process("rabbit1").pid() + "/maps");
            return new Start(
                    Files.readString(maps).contains("node-service.aot"),
                    output.stream()
                            .filter(line -> !line.matches("\\d{4}-\\d\\d-\\d\\dT.*"))
                            .toList());
        }
    }

    private static String run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(BrokerCluster.HOME.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}

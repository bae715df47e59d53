package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The packaged node after {@code bin/prepare-node}. The tests start nodes a hundred times. */
public final class NodeProgram {
    private static final Path FOLDER = BrokerCluster.HOME.resolve("system-tests/target/node");

    private NodeProgram() {}

    /** The jar to start. {@code bin/run-node} finds the archive beside it. */
    public static synchronized String jar() throws IOException {
        Path packaged = Path.of(Cluster.jar("node-service"));
        Path archive = FOLDER.resolve("node-service.jsa");
        if (!Files.exists(archive)
                || Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(packaged)) < 0) {
            Process process = new ProcessBuilder(
                            BrokerCluster.HOME.resolve("bin/prepare-node").toString(),
                            packaged.toString(),
                            FOLDER.toString())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(archive).as(output).exists();
        }
        return FOLDER.resolve("node-service.jar").toString();
    }
}

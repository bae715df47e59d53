package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.settings.NodeHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link NodeHost} reads the owner file without the node's codec. */
class OwnerFileTest {
    @Test
    void configuredDirectoryKeepsFallbackName(@TempDir Path dir) throws IOException {
        Files.createDirectories(MetadataDirectory.resolve(dir));
        MemberFiles.forDataDirectory(dir).store(new MemberFiles.Owner(new NodeName("rabbit@localhost"), "127.0.0.1:1"));

        NodeHost host = NodeHost.select(Map.of("LEVERET_JOIN", "mq2", "LEVERET_DATA", dir.toString()));

        assertThat(host.name()).startsWith("localhost");
    }
}

package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.StoredNode;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commit 3aa213d wrote {@code golden/format-1-mirrored-metadata.zip} on one of three nodes. Mirrors were removed and
 * added, each node was killed, one with a transient queue under when-synced, and one returned with a corrupt journal.
 * The log is complete, and the snapshot is that of the last stop.
 */
class V1MetadataConverterTest {
    @TempDir
    private Path directory;

    private Path group;

    @BeforeEach
    void unpack() throws IOException {
        StoredNode.unpack("format-1-mirrored-metadata.zip", directory.resolve("old"));
        group = settings("old").groupDirectory(0);
        Files.move(MetadataDirectory.listGroups(settings("old").dir()).get(0), group);
    }

    private MetadataSettings settings(String data) {
        NodeName node = new NodeName("rabbit1@localhost");
        return MetadataSettings.of(
                node,
                List.of(new MetadataSettings.Voter(node, "127.0.0.1", 1)),
                "127.0.0.1",
                MetadataDirectory.resolve(directory.resolve(data)),
                data,
                Duration.ofSeconds(1));
    }

    /** Otherwise a node that was stopped and one that has crashed would disagree. */
    @Test
    void theConvertedLogLeadsToTheConvertedSnapshot() throws IOException {
        ClusterImage fromSnapshot = V1MetadataConverter.convert(settings("old"), settings("stopped"));
        FileTree.delete(group.resolve("sm"));
        ClusterImage fromLog = V1MetadataConverter.convert(settings("old"), settings("crashed"));

        assertThat(fromLog.placements()).isEqualTo(fromSnapshot.placements()).hasSize(5);
        assertThat(SnapshotCodec.encode(fromLog)).isEqualTo(SnapshotCodec.encode(fromSnapshot));
        assertThat(fromLog.placements().values())
                .allSatisfy(each -> assertThat(each.replicas())
                        .allMatch(replica -> replica.generation() == each.incarnation()
                                && replica.generation() < fromLog.lastReplicaGeneration));
    }

    @Test
    void aLogWithoutASnapshotIsRecognisedUntilItIsConverted() throws IOException {
        FileTree.delete(group.resolve("sm"));
        assertThat(V1MetadataConverter.containsV1Metadata(settings("old").dir()))
                .isTrue();
        V1MetadataConverter.convert(settings("old"), settings("new"));
        assertThat(V1MetadataConverter.containsV1Metadata(settings("new").dir()))
                .isFalse();
    }
}

package io.leveret.node.upgrade;

import static io.leveret.node.StoredNode.bodies;
import static io.leveret.node.StoredNode.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.leveret.node.StoredNode;
import io.leveret.node.runtime.FileTree;
import io.leveret.testing.ErrorLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commit 3aa213d wrote {@code golden/format-1-node.zip}, with journal files of 64 KiB. The queue "old" reached the segments,
 * and "again" was deleted and declared again. After a stop and a start, "young" was declared, and the node was killed.
 */
class DataUpgradeTest {
    @TempDir
    private Path data;

    private StoredNode node;
    private Map<String, Integer> original;

    @BeforeEach
    void unpack() throws IOException {
        FileTree.delete(data);
        StoredNode.unpack("format-1-node.zip", data);
        node = node == null ? new StoredNode(data) : node;
        original = files(data);
    }

    private static List<String> published(String queue, int from, int until) {
        return IntStream.range(from, until)
                .mapToObj(i -> (queue + " " + i + ";").repeat(40))
                .toList();
    }

    private static void expectWhole(Channel channel) throws IOException {
        assertThat(bodies(channel, "old")).isEqualTo(published("old", 100, 300));
        assertThat(bodies(channel, "again")).isEqualTo(published("again", 0, 10));
        assertThat(bodies(channel, "young")).isEqualTo(published("young", 0, 20));
        assertThat(bodies(channel, "churn")).isEmpty();
    }

    @Test
    void aVolumeOfTheFirstComposeFileOpensWholeAndKeepsItsOriginal() throws Exception {
        assertThat(original.keySet()).anyMatch(each -> each.contains("segment-"));
        node.name("rabbit@node1");
        node.settings.remove("LEVERET_DATA");
        node.settings.put("LEVERET_STATE_DIR", data.toString());

        node.run(channel -> {
            expectWhole(channel);
            channel.queueDeclare("new", true, false, false, Map.of());
            channel.confirmSelect();
            channel.basicPublish("", "new", MessageProperties.PERSISTENT_BASIC, "1".getBytes(StandardCharsets.UTF_8));
            channel.waitForConfirmsOrDie(60_000);
        });
        node.run(channel -> {
            expectWhole(channel);
            assertThat(bodies(channel, "new")).containsExactly("1");
        });
        assertThat(files(data.resolve("format-1"))).isEqualTo(original);
    }

    @Test
    void aNodeThatNeverWroteASnapshotOpensWhole() throws Exception {
        for (Path each : FileTree.list(data)) {
            if (each.getFileName().toString().startsWith("snapshot.")) {
                Files.delete(each);
            }
        }
        node.run(DataUpgradeTest::expectWhole);
    }

    @Test
    void aKillAfterAnyStepLeadsToTheSameDirectory() throws IOException {
        node.upgrade().run();
        Map<String, Integer> converted = files(data);
        int steps = new DirectorySwap(data).steps().size();
        for (int done = 0; done < steps; done++) {
            unpack();
            for (DirectorySwap.Step step : node.upgrade().prepare().subList(0, done)) {
                step.run();
            }
            if (done == 0) {
                Files.write(StoredNode.last(data.resolve("converting"), "segment-.*"), new byte[3]);
            }
            // An earlier release reads the identity first. It must find all of its data, or stop.
            Map<String, Integer> now = files(data);
            assertThat(DirectorySwap.isUnfinished(data)
                            || now.entrySet().containsAll(original.entrySet())
                            || now.entrySet().containsAll(converted.entrySet()))
                    .isTrue();
            node.upgrade().run();
            assertThat(files(data)).as("after %d steps", done).isEqualTo(converted);
            assertThat(data.resolve("converting")).doesNotExist();
        }
    }

    @Test
    void aSecondConversionKeepsBothOriginals() throws IOException {
        StoredNode.unpack("format-1-node.zip", data.resolve("format-1"));
        node.upgrade().run();
        assertThat(files(data.resolve("format-1"))).isEqualTo(original);
        assertThat(files(data.resolve("format-1.2"))).isEqualTo(original);
    }

    @Test
    void metadataThatTheLastReleaseTookForCorruptComesBack() throws Exception {
        Files.move(StoredNode.last(data, "current").getParent(), data.resolve("metadata-damaged-7"));
        Files.writeString(data.resolve("metadata/begun"), "lost");
        node.run(DataUpgradeTest::expectWhole);
    }

    @Test
    void corruptionInTheOriginalCostsOnlyTheMessageThatItHits() throws Exception {
        ErrorLines.expect("is corrupt");
        String hit = published("old", 150, 151).get(0);
        for (Path each : FileTree.list(data.resolve("journal"))) {
            if (each.toString().contains("segment-")) {
                String bytes = Files.readString(each, StandardCharsets.ISO_8859_1);
                Files.writeString(each, bytes.replace(hit, hit.replace('o', 'c')), StandardCharsets.ISO_8859_1);
            }
        }
        node.run(channel -> assertThat(bodies(channel, "old"))
                .isEqualTo(published("old", 100, 300).stream()
                        .filter(each -> !each.equals(hit))
                        .toList()));
    }

    @Test
    void corruptMetadataChangesNothing() throws IOException {
        Files.write(StoredNode.last(data, "snapshot\\.[0-9_]+"), new byte[100]);
        original = files(data);
        expectRefusal("metadata is corrupt");
    }

    @Test
    void anotherSecretChangesNothing() throws IOException {
        node.settings.put("LEVERET_SECRET", "not the secret that it had");
        expectRefusal("another secret");
    }

    @Test
    void anotherNameChangesNothing() throws IOException {
        node.name("rabbit2@node2");
        expectRefusal("it belongs to rabbit1@node1, not to rabbit2@node2");
    }

    @Test
    void aStandbyConvertsNothing() throws IOException {
        node.settings.put("LEVERET_STANDBY", "true");
        expectRefusal("once without LEVERET_STANDBY");
    }

    private void expectRefusal(String words) throws IOException {
        assertThatThrownBy(() -> node.run(channel -> {})).hasMessageContaining(words);
        assertThat(files(data)).isEqualTo(original);
    }
}

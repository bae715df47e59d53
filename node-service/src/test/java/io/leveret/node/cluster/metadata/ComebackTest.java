package io.leveret.node.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ForceBootReport.Fate;
import io.leveret.node.cluster.metadata.ForceBootReport.Line;
import io.leveret.node.cluster.metadata.Standing.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComebackTest {
    private static final UUID STORE = new UUID(1, 2);
    private static final Copy ORDERS = new Copy("/", "orders", 10, 3);
    private static final Map<Long, Long> HELD = Map.of(3L, 7L);

    @TempDir
    Path folder;

    private MetadataSettings settings;
    private Comeback comeback;

    @BeforeEach
    void open() {
        NodeName self = new NodeName("b");
        settings = MetadataSettings.of(
                self, List.of(new MetadataSettings.Voter(self, "b", 1)), "b", folder, "test", Duration.ofSeconds(1));
        comeback = new Comeback(settings);
    }

    private static Standing cluster(int generation, Copy... copies) {
        return new Standing("a", "id", generation, true, List.of("a"), STORE, 5, List.of(copies), List.of());
    }

    private Path log(int generation, String mark) throws IOException {
        return Files.createDirectories(GroupFormation.groupFolder(settings, generation)
                .resolve("current")
                .resolve(mark));
    }

    @Test
    void messagesOfAQueueThatTheSurvivorNeverKnewAreGivenUpOnlyWithConsent() throws IOException {
        assertThat(comeback.judge(cluster(1), List.of(ORDERS), Map.of()).isOpen())
                .isFalse();
        assertThatThrownBy(() -> comeback.judge(cluster(1), List.of(ORDERS), HELD))
                .hasMessageContainingAll("keeps its data", "'orders'", "abandon-unknown-queues");
        Files.createFile(folder.resolve("abandon-unknown-queues"));
        assertThat(comeback.judge(cluster(1), List.of(ORDERS), HELD).lines())
                .containsExactly(new Line(ORDERS, Fate.ABANDONED, 7, 0));
    }

    @Test
    void aStreamIsNeverMergedIntoAnotherQueue() {
        assertThatThrownBy(() -> comeback.judge(cluster(1, new Copy("/", "other", 10, 3)), List.of(ORDERS), HELD))
                .hasMessageContaining("the same id");
    }

    @Test
    void aNodeThatHasServedAfterAnotherForcedStartKeepsItsLog() throws IOException {
        GenerationFile.write(folder, 1);
        Path own = log(1, "own");
        comeback.recorded(6);
        assertThatThrownBy(() -> comeback.prepare(cluster(2), STORE, HELD))
                .hasMessageContaining("another forced start");
        assertThat(own).exists();
    }

    @Test
    void theFormerLogOutlivesInterruptedReturns() throws IOException {
        log(0, "own");
        for (int generation = 1; generation <= 2; generation++) {
            comeback.prepare(cluster(generation), STORE, HELD);
            assertThat(MetadataFolder.hasLog(folder)).isFalse();
            assertThat(MetadataFolder.awaitsLog(folder)).isTrue();
            log(generation, "partial");
        }
        comeback.undo();
        assertThat(GroupFormation.groupFolder(settings, 2)
                        .resolve("current")
                        .toFile()
                        .list())
                .containsExactly("own");
    }

    @Test
    void theFormerLogIsGoneOnceTheJournalMayChange() throws IOException {
        log(0, "own");
        comeback.prepare(cluster(1), STORE, HELD);
        Path whole = log(1, "whole");
        assertThat(comeback.caughtUp()).isTrue();
        comeback.undo();
        assertThat(whole).exists();
    }
}

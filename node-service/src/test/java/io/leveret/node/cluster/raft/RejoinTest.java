package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.MajorityReport;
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

class RejoinTest {
    private static final UUID STORE = new UUID(1, 2);

    private static final Map<Long, Long> HELD = Map.of(3L, 7L);

    @TempDir
    Path folder;

    private MetadataSettings settings;
    private Rejoin comeback;

    @BeforeEach
    void open() {
        NodeName self = new NodeName("b");
        settings = MetadataSettings.of(
                self, List.of(new MetadataSettings.Voter(self, "b", 1)), "b", folder, "test", Duration.ofSeconds(1));
        comeback = new Rejoin(settings);
    }

    private static MajorityReport cluster(int generation) {
        return new MajorityReport("a", "id", generation, true, List.of("a"), STORE, 5, List.of(), List.of());
    }

    private Path log(int generation, String mark) throws IOException {
        return Files.createDirectories(GroupFormation.groupFolder(settings, generation)
                .resolve("current")
                .resolve(mark));
    }

    @Test
    void aNodeThatHasServedAfterAnotherForcedStartHasAnotherHistory() throws IOException {
        GenerationFile.write(folder, 1);
        assertThat(comeback.hasOtherHistory(cluster(2))).isFalse();
        comeback.recorded(6);
        assertThat(comeback.hasOtherHistory(cluster(2))).isTrue();
    }

    @Test
    void theFormerLogOutlivesInterruptedReturns() throws IOException {
        log(0, "own");
        for (int generation = 1; generation <= 2; generation++) {
            comeback.prepare(cluster(generation), HELD);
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
        comeback.prepare(cluster(1), HELD);
        Path whole = log(1, "whole");
        comeback.caughtUp();
        comeback.undo();
        assertThat(whole).exists();
        assertThat(comeback.isReturning()).as("until the node is up").isTrue();
        comeback.recorded(6);
        assertThat(comeback.isReturning()).isFalse();
    }
}

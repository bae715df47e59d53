package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.raft.MemberState.JoinState;
import io.leveret.node.cluster.raft.MemberState.LogState;
import io.leveret.node.cluster.raft.MemberState.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every combination of the markers, also those that no crash leaves. */
class MemberStateTest {
    private static final NodeName SELF = new NodeName("b");
    private static final List<NodeName> FORGOTTEN = List.of(new NodeName("c"));
    private static final Map<JoinState, String> WORDS = Map.of(
            JoinState.WITH_VOTERS, "with voters",
            JoinState.JOINING, "joining",
            JoinState.EMPTY, "empty",
            JoinState.JOINED, "joined",
            JoinState.LOST, "lost");

    private static Stream<MemberState> all() {
        List<MemberState> all = new ArrayList<>();
        for (LogState log : LogState.values()) {
            for (JoinState joinState : JoinState.values()) {
                for (int bits = 0; bits < 16; bits++) {
                    all.add(new MemberState(
                            (bits & 1) > 0,
                            2,
                            log,
                            joinState,
                            (bits & 2) > 0,
                            (bits & 4) > 0,
                            (bits & 8) > 0 ? FORGOTTEN : null));
                }
            }
        }
        return all.stream();
    }

    private static Stream<MemberState> in(Stage... stages) {
        return all().filter(each -> List.of(stages).contains(each.stage()));
    }

    /** The names and contents are spelled out here, because all releases have written them. */
    @Test
    void eachStateIsReadFromTheFilesOfTheReleases(@TempDir Path scratch) throws IOException {
        for (MemberState each : all().toList()) {
            Path directory =
                    Files.createDirectory(Files.createTempDirectory(scratch, "").resolve("metadata"));
            MetadataSettings settings = MetadataSettings.of(
                    SELF, List.of(new MetadataSettings.Voter(SELF, "b", 1)), "b", directory, "test", Duration.ZERO);
            Files.writeString(directory.resolve("generation"), "2\n");
            Files.writeString(directory.resolve("forced"), each.forcedBootRemovals() == null ? "3\nc" : "2\nc");
            if (each.joinState() != JoinState.NONE) {
                Files.writeString(directory.resolve("begun"), WORDS.get(each.joinState()));
            }
            if (each.isResetting()) {
                Files.createFile(directory.resolveSibling("resetting"));
            }
            if (each.isOutdated()) {
                Files.createFile(directory.resolve("outdated"));
            }
            if (each.hasRetiredLog()) {
                Files.createDirectories(directory.resolve("left-behind/log/current"));
            }
            if (each.log() == LogState.UNFORMATTED) {
                Files.createDirectory(settings.groupDirectory(2));
            } else if (each.log() != LogState.NONE) {
                Path group = settings.groupDirectory(Map.of(LogState.OWN, 2, LogState.PREVIOUS, 1, LogState.FOREIGN, 7)
                        .get(each.log()));
                Files.createFile(
                        Files.createDirectories(group.resolve("current")).resolve("raft-meta.conf"));
            }
            assertThat(settings.readState()).isEqualTo(each);
        }
    }

    @Test
    void exactlyTheOwnLogOfANodeThatHasJoinedVotes() {
        assertThat(in(Stage.VOTER))
                .containsExactlyElementsOf(
                        all().filter(each -> !each.isResetting() && each.joinState() != JoinState.EMPTY)
                                .filter(each -> each.log() == LogState.OWN || each.log() == LogState.UNFORMATTED)
                                .toList());
    }

    @Test
    void onlyAForcedStartLetsALogVoteWithoutAskingThePeers() {
        assertThat(all().filter(MemberState::needsAdmission))
                .containsExactlyElementsOf(in(Stage.VOTER)
                        .filter(each -> each.forcedBootRemovals() == null)
                        .toList());
        assertThat(in(Stage.FORCING))
                .isNotEmpty()
                .allMatch(each -> each.forcedBootRemovals() != null || each.log() == LogState.PREVIOUS);
    }

    @Test
    void aNodeThatKnowsOfAClusterWithALogFoundsNone() {
        assertThat(in(Stage.NEW))
                .isNotEmpty()
                .allMatch(each -> each.log() == LogState.NONE && !each.hasRetiredLog() && !each.awaitsLog())
                .noneMatch(each -> List.of(JoinState.JOINING, JoinState.EMPTY, JoinState.LOST)
                        .contains(each.joinState()));
    }

    @Test
    void noLogIsBegunBesideAnother() {
        assertThat(in(Stage.NEW, Stage.JOINING, Stage.RETURNING, Stage.LOST))
                .allMatch(each -> each.log() == LogState.NONE);
    }

    @Test
    void aNodeWhoseMessagesWaitForALogIsNotTakenForEmpty() {
        assertThat(in(Stage.RETURNING, Stage.LOST)).isNotEmpty().allMatch(MemberState::awaitsLog);
        assertThat(in(Stage.RETURNING)).allMatch(MemberState::isReturning);
        assertThat(in(Stage.NEW, Stage.JOINING)).noneMatch(each -> each.awaitsLog() || each.hasLog());
    }

    @Test
    void nothingCountsOnceAResetHasBegun() {
        assertThat(all().filter(MemberState::isResetting))
                .allMatch(each -> each.stage() == Stage.RESETTING && !each.hasLog() && !each.awaitsLog());
    }
}

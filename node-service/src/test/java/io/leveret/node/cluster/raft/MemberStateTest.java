package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.raft.MemberState.Entry;
import io.leveret.node.cluster.raft.MemberState.Log;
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
    private static final Map<Entry, String> WORDS = Map.of(
            Entry.WITH_VOTERS, "with voters",
            Entry.JOINING, "joining",
            Entry.EMPTY, "empty",
            Entry.JOINED, "joined",
            Entry.LOST, "lost");

    private static Stream<MemberState> all() {
        List<MemberState> all = new ArrayList<>();
        for (Log log : Log.values()) {
            for (Entry entry : Entry.values()) {
                for (int bits = 0; bits < 16; bits++) {
                    all.add(new MemberState(
                            (bits & 1) > 0,
                            2,
                            log,
                            entry,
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
            Path folder =
                    Files.createDirectory(Files.createTempDirectory(scratch, "").resolve("metadata"));
            MetadataSettings settings = MetadataSettings.of(
                    SELF, List.of(new MetadataSettings.Voter(SELF, "b", 1)), "b", folder, "test", Duration.ZERO);
            Files.writeString(folder.resolve("generation"), "2\n");
            Files.writeString(folder.resolve("forced"), each.forced() == null ? "3\nc" : "2\nc");
            if (each.entry() != Entry.NONE) {
                Files.writeString(folder.resolve("begun"), WORDS.get(each.entry()));
            }
            if (each.isResetting()) {
                Files.createFile(folder.resolveSibling("resetting"));
            }
            if (each.isOutdated()) {
                Files.createFile(folder.resolve("outdated"));
            }
            if (each.hasFormerLog()) {
                Files.createDirectories(folder.resolve("left-behind/log/current"));
            }
            if (each.log() == Log.UNFORMATTED) {
                Files.createDirectory(settings.group(2));
            } else if (each.log() != Log.NONE) {
                Path group = settings.group(
                        Map.of(Log.OWN, 2, Log.PREVIOUS, 1, Log.FOREIGN, 7).get(each.log()));
                Files.createFile(
                        Files.createDirectories(group.resolve("current")).resolve("raft-meta.conf"));
            }
            assertThat(settings.state()).isEqualTo(each);
        }
    }

    @Test
    void exactlyTheOwnLogOfANodeThatHasJoinedVotes() {
        assertThat(in(Stage.VOTER))
                .containsExactlyElementsOf(all().filter(each -> !each.isResetting() && each.entry() != Entry.EMPTY)
                        .filter(each -> each.log() == Log.OWN || each.log() == Log.UNFORMATTED)
                        .toList());
    }

    @Test
    void onlyAForcedStartLetsALogVoteWithoutAskingThePeers() {
        assertThat(all().filter(MemberState::needsAdmission))
                .containsExactlyElementsOf(
                        in(Stage.VOTER).filter(each -> each.forced() == null).toList());
        assertThat(in(Stage.FORCING))
                .isNotEmpty()
                .allMatch(each -> each.forced() != null || each.log() == Log.PREVIOUS);
    }

    @Test
    void aNodeThatKnowsOfAClusterWithALogFoundsNone() {
        assertThat(in(Stage.NEW))
                .isNotEmpty()
                .allMatch(each -> each.log() == Log.NONE && !each.hasFormerLog() && !each.awaitsLog())
                .noneMatch(
                        each -> List.of(Entry.JOINING, Entry.EMPTY, Entry.LOST).contains(each.entry()));
    }

    @Test
    void noLogIsBegunBesideAnother() {
        assertThat(in(Stage.NEW, Stage.JOINING, Stage.RETURNING, Stage.LOST)).allMatch(each -> each.log() == Log.NONE);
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

package io.leveret.node.cluster.raft;

import static io.leveret.node.cluster.raft.MemberState.Stage.FORCING;
import static io.leveret.node.cluster.raft.MemberState.Stage.JOINING;
import static io.leveret.node.cluster.raft.MemberState.Stage.LEARNER;
import static io.leveret.node.cluster.raft.MemberState.Stage.LOST;
import static io.leveret.node.cluster.raft.MemberState.Stage.NEW;
import static io.leveret.node.cluster.raft.MemberState.Stage.RESETTING;
import static io.leveret.node.cluster.raft.MemberState.Stage.RETURNING;
import static io.leveret.node.cluster.raft.MemberState.Stage.VOTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.raft.MemberState.JoinState;
import io.leveret.node.cluster.raft.MemberState.Stage;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.testing.ErrorLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills each change of the membership after each of its steps. A test names the stages that a start may then find, in their
 * order, and checks what that start does with them.
 */
class MemberCrashTest {
    private static final NodeName SELF = new NodeName("b");
    private static final NodeName GONE = new NodeName("c");
    private static final List<Voter> VOTERS = Stream.of("a", "b", "c")
            .map(each -> new Voter(new NodeName(each), each, 1))
            .toList();
    private static final Roster CLUSTER = new Roster(
            "three", Stream.of("a=a", "b=b", "c=c").map(MemberAddress::parse).toList());
    private static final Roster ALONE = new Roster("one", List.of(MemberAddress.parse("b=b")));

    @TempDir
    private Path scratch;

    private Path data;

    @BeforeEach
    void createDirectory() throws IOException {
        data = scratch.resolve("data");
        NodeIdentity.incrementBoot(data, new SecureRandomness(), new SystemClock());
    }

    private static MetadataSettings settings(Path data) {
        return MetadataSettings.of(SELF, VOTERS, "b", MetadataDirectory.resolve(data), "test", Duration.ZERO);
    }

    private static MemberState state(Path data) throws IOException {
        return settings(data).readState();
    }

    private static Path group(Path data) throws IOException {
        return settings(data).groupDirectory(state(data).generation());
    }

    private static MajorityReport survivor(int generation) {
        return new MajorityReport(
                "a", "three", generation, true, List.of("a"), new UUID(1, 2), 5, List.of(), List.of());
    }

    /** As {@link GroupFormation} and Ratis do it. @param name tells this log from others */
    private static void beginLog(Path data, JoinState how, String name) throws IOException {
        MemberFiles.forDataDirectory(data).writeJoinState(how);
        Path group = Files.createDirectory(group(data));
        Files.writeString(group.resolve("name"), name);
        Files.createDirectory(group.resolve("current"));
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        VOTERS.forEach(each -> voters.addPeers(LocalRaftServer.toRaftPeer(each).getRaftPeerProto()));
        Files.write(
                StoredLog.configurationFile(group),
                LogEntryProto.newBuilder().setConfigurationEntry(voters).build().toByteArray());
    }

    private static String nameOfLog(Path data) throws IOException {
        return Files.readString(settings(data).logDirectory().resolve("name"));
    }

    private static UUID storeId(Path data) throws IOException {
        return NodeIdentity.readLast(data).orElseThrow().storeId();
    }

    private void becomeMember() throws IOException {
        MemberFiles.forDataDirectory(data).enter(CLUSTER, false);
        beginLog(data, JoinState.WITH_VOTERS, "own");
        Files.writeString(Files.createDirectory(data.resolve("journal")).resolve("log-1"), "messages");
    }

    /** What a start does to the files before it opens Raft. */
    private static void start(Path data) throws IOException {
        new DataDirectory(data, null).finishReset(new SecureRandomness(), new SystemClock());
        ForceBoot.completePreparation(settings(data));
        MetadataDirectory.rejectForeignLog(settings(data));
    }

    /** Returns the directories after the next start, which is killed at each of its steps, too, and then repeated. */
    private List<Path> crash(CrashPoints.Change change, Stage... stages) throws IOException {
        List<Stage> found = new ArrayList<>();
        List<Path> started = new ArrayList<>();
        for (Path crashed : CrashPoints.of(data, scratch, change)) {
            Stage stage = state(crashed).stage();
            if (found.isEmpty() || found.get(found.size() - 1) != stage) {
                found.add(stage);
            }
            for (Path again : CrashPoints.of(crashed, scratch, MemberCrashTest::start)) {
                start(again);
                started.add(again);
            }
        }
        assertThat(found).containsExactly(stages);
        return started;
    }

    @Test
    void aFounderVotesOnlyOnceItHasARoster() throws IOException {
        for (Path each : crash(
                directory -> {
                    MemberFiles.forDataDirectory(directory).enter(CLUSTER, false);
                    beginLog(directory, JoinState.WITH_VOTERS, "own");
                },
                NEW,
                VOTER)) {
            assertThat(state(each).stage() == NEW
                            || MemberFiles.forDataDirectory(each).roster().isPresent())
                    .isTrue();
        }
    }

    @Test
    void aNodeThatJoinsNeverFoundsTheClusterOfItsRoster() throws IOException {
        for (Path each : crash(
                directory -> {
                    MemberFiles.forDataDirectory(directory).enter(CLUSTER, true);
                    beginLog(directory, JoinState.EMPTY, "own");
                    MemberFiles.forDataDirectory(directory).writeJoinState(JoinState.JOINED);
                },
                NEW,
                JOINING,
                LEARNER,
                VOTER)) {
            assertThat(state(each).stage() != NEW
                            || MemberFiles.forDataDirectory(each).roster().isEmpty())
                    .isTrue();
        }
    }

    @Test
    void aJoinThatHasStoredNoRosterDoesNotKeepTheNodeFromFoundingACluster() throws IOException {
        for (Path each :
                crash(directory -> MemberFiles.forDataDirectory(directory).enter(CLUSTER, true), NEW, JOINING)) {
            MemberFiles files = MemberFiles.forDataDirectory(each);
            boolean hasRoster = files.roster().isPresent();
            // update_cluster_nodes, or the end of a search.
            files.enter(hasRoster ? CLUSTER : ALONE, false);
            assertThat(state(each).stage()).isEqualTo(hasRoster ? JOINING : NEW);
        }
    }

    /** Also the end of leave, of force_reset, and of join_cluster on a forgotten node. */
    @Test
    void aResetKeepsEverythingOrNothing() throws IOException {
        becomeMember();
        for (Path each : crash(
                directory -> {
                    MemberFiles.forDataDirectory(directory).leave(CLUSTER);
                    MemberFiles.forDataDirectory(directory).startReset();
                    start(directory);
                },
                VOTER,
                RESETTING,
                NEW)) {
            boolean isKept = state(each).stage() == VOTER;
            assertThat(state(each).stage()).isIn(VOTER, NEW);
            assertThat(Files.exists(each.resolve("journal/log-1"))).isEqualTo(isKept);
            assertThat(MemberFiles.forDataDirectory(each).roster().isPresent()).isEqualTo(isKept);
            assertThat(storeId(each).equals(storeId(data))).isEqualTo(isKept);
            assertThat(isKept || MemberFiles.forDataDirectory(each).hasLeft(CLUSTER.clusterId()))
                    .isTrue();
        }
    }

    @Test
    void aRejectedClaimIsNeverAcceptedAgain() throws IOException {
        MemberFiles.forDataDirectory(data).enter(ALONE, false);
        beginLog(data, JoinState.WITH_VOTERS, "own");
        assertThat(MemberFiles.forDataDirectory(data).addClaim(ALONE, CLUSTER, GONE))
                .isTrue();
        for (Path each :
                crash(directory -> MemberFiles.forDataDirectory(directory).rejectClaim(ALONE), VOTER)) {
            MemberFiles files = MemberFiles.forDataDirectory(each);
            assertThat(files.claimAgainst(ALONE).isPresent() || !files.addClaim(ALONE, CLUSTER, GONE))
                    .isTrue();
        }
    }

    @Test
    void aRestoredDiskCopyHasALogForItsJournalAndCountsAsReturningUntilItIsUp() throws IOException {
        becomeMember();
        CrashPoints.Change catchUp = directory -> {
            MemberFiles.forDataDirectory(directory).retireLog(group(directory));
            beginLog(directory, JoinState.EMPTY, "new");
            MemberFiles.forDataDirectory(directory).writeJoinState(JoinState.JOINED);
            MemberFiles.forDataDirectory(directory).onCaughtUp();
        };
        for (Path each : crash(catchUp, VOTER, RETURNING, LEARNER, VOTER)) {
            MemberState state = state(each);
            if (nameOfLog(each).equals("new")) {
                assertThat(state.joinState()).isEqualTo(JoinState.JOINED);
            }
            assertThat(state.isReturning() || state.equals(state(data))).isTrue();
        }
        catchUp.make(data);
        assertThat(nameOfLog(data)).isEqualTo("new");
        MemberFiles.forDataDirectory(data).onBootRecorded(6);
        assertThat(state(data).isReturning()).isFalse();
    }

    @Test
    void aLogThatAForcedStartLeftBehindNeverVotesInTheNewGeneration() throws IOException {
        becomeMember();
        for (Path each : crash(
                directory -> ForceBoot.prepareRejoin(survivor(1), settings(directory), Map.of()), VOTER, RETURNING)) {
            assertThat(nameOfLog(each)).isEqualTo("own");
            assertThat(state(each).stage() == RETURNING || state(each).generation() == 0)
                    .isTrue();
        }
    }

    @Test
    void aLearnerThatIsLeftBehindAgainKeepsItsFirstLogAndGainsNoVote() throws IOException {
        becomeMember();
        ForceBoot.prepareRejoin(survivor(1), settings(data), Map.of());
        beginLog(data, JoinState.EMPTY, "partial");
        for (Path each : crash(
                directory -> ForceBoot.prepareRejoin(survivor(2), settings(directory), Map.of()), LEARNER, RETURNING)) {
            assertThat(nameOfLog(each)).isEqualTo("own");
        }
    }

    /** forget_cluster_node --offline is a force_boot with names. */
    @Test
    void aForcedStartHappensWhollyOrNotAtAll() throws IOException {
        becomeMember();
        assertForcedOrUnchanged(
                crash(directory -> ForceBoot.prepare(settings(directory), Set.of(GONE)), VOTER, FORCING, VOTER));
    }

    @Test
    void aForcedStartOfAReturningNodeDoesNotRevealItsFormerLogBeforeItCounts() throws IOException {
        becomeMember();
        ForceBoot.prepareRejoin(survivor(1), settings(data), Map.of());
        CrashPoints.Change force = directory -> ForceBoot.prepare(settings(directory), Set.of(GONE));
        assertForcedOrUnchanged(crash(force, RETURNING, FORCING, VOTER));
        beginLog(data, JoinState.EMPTY, "partial");
        assertForcedOrUnchanged(crash(force, LEARNER, FORCING, LEARNER));
    }

    private void assertForcedOrUnchanged(List<Path> started) throws IOException {
        for (Path each : started) {
            assertThat(nameOfLog(each)).isEqualTo("own");
            if (!state(each).equals(state(data))) {
                assertThat(state(each).forcedBootRemovals()).containsExactly(GONE);
                assertThat(state(each).generation()).isEqualTo(state(data).generation() + 1);
                assertThat(state(each).hasRetiredLog()).isFalse();
                assertThat(ForceBoot.countVoters(group(each))).hasValue(1);
            }
        }
    }

    @Test
    void aSecondForcedStartAlsoForgetsTheNodesOfTheFirst() throws IOException {
        becomeMember();
        ForceBoot.prepare(settings(data), Set.of(GONE));
        ForceBoot.prepare(settings(data), Set.of());
        assertThat(state(data).forcedBootRemovals()).containsExactly(GONE);
        MemberFiles.forDataDirectory(data).finishForcedBoot();
        assertThat(state(data).needsAdmission()).isTrue();
    }

    @Test
    void anInterruptedForceBootForgetsNobodyWhenAnotherNodeIsForcedInstead() throws IOException {
        becomeMember();
        for (Path each :
                crash(directory -> ForceBoot.prepare(settings(directory), Set.of(GONE)), VOTER, FORCING, VOTER)) {
            if (state(each).generation() == 0) {
                for (Path returning : CrashPoints.of(
                        each,
                        scratch,
                        directory -> ForceBoot.prepareRejoin(survivor(1), settings(directory), Map.of()))) {
                    assertThat(state(returning).forcedBootRemovals()).isNull();
                }
            }
        }
    }

    @Test
    void aNodeWhoseLogWasCorruptNeverFoundsACluster() throws IOException {
        becomeMember();
        Files.writeString(Files.createDirectory(group(data).resolve("sm")).resolve("snapshot.1_1"), "corrupt");
        ErrorLines.expect("the metadata of this node is corrupt");
        crash(
                directory -> {
                    MetadataCorruptionCheck.setAsideIfCorrupt(settings(directory), 1);
                    beginLog(directory, JoinState.EMPTY, "new");
                },
                VOTER,
                LOST,
                JOINING,
                LEARNER);
    }

    @Test
    void aRenamedNodeAsksForItsVote() throws IOException {
        becomeMember();
        MemberFiles.RenameRequest order = new MemberFiles.RenameRequest(new NodeName("z"), SELF);
        for (Path each : crash(
                directory -> {
                    MemberFiles.forDataDirectory(directory).store(order);
                    NodeRenamer.prepare(settings(directory));
                },
                VOTER,
                LEARNER)) {
            if (state(each).stage() == LEARNER) {
                assertThat(MemberFiles.forDataDirectory(each).readRenameRequest())
                        .contains(order);
            }
        }
    }

    @Test
    void aNodeThatHasServedAfterAnotherForcedStartHasAnotherHistory() throws IOException {
        becomeMember();
        ForceBoot.prepare(settings(data), Set.of());
        assertThat(MemberFiles.forDataDirectory(data).hasDivergedFrom(survivor(2)))
                .isFalse();
        MemberFiles.forDataDirectory(data).onBootRecorded(6);
        assertThat(MemberFiles.forDataDirectory(data).hasDivergedFrom(survivor(2)))
                .isTrue();
    }
}

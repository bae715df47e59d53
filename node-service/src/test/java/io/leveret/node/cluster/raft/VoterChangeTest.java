package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SystemClock;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.FileSystemUtils;

/**
 * Stops nodes in each step of a change of voters. Ratis appends two lists: a joint one with the old and the new voters,
 * and then the new one. With two nodes, each step needs both.
 */
class VoterChangeTest extends MetadataStores {
    private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";
    private static final String BEFORE_ANSWER = BEFORE_APPEND + ".logComplete";
    private static final String BEFORE_VOTE = "RaftServerImpl.requestVote";
    private static final String A = NAMES.get(0);
    private static final String B = NAMES.get(1);
    private static final String C = NAMES.get(2);

    private final AtomicBoolean isReached = new AtomicBoolean();

    /** How far the follower gets. */
    enum Step {
        JOINT_NOT_RECEIVED,
        JOINT_NOT_ANSWERED,
        NEW_NOT_RECEIVED
    }

    @AfterEach
    void letAllThrough() {
        CodeInjectionForTesting.remove(BEFORE_APPEND);
        CodeInjectionForTesting.remove(BEFORE_ANSWER);
        CodeInjectionForTesting.remove(BEFORE_VOTE);
    }

    private void holdAt(Step step) {
        AtomicBoolean isJoint = new AtomicBoolean();
        CodeInjectionForTesting.put(BEFORE_APPEND, (follower, leader, arguments) -> {
            for (LogEntryProto each : ((AppendEntriesRequestProto) arguments[1]).getEntriesList()) {
                if (each.getConfigurationEntry().getOldPeersCount() > 0) {
                    isJoint.set(true);
                    failFrom(step == Step.JOINT_NOT_RECEIVED);
                } else {
                    failFrom(each.hasConfigurationEntry() && isJoint.get());
                }
            }
            return failFrom(false);
        });
        CodeInjectionForTesting.put(
                BEFORE_ANSWER,
                (follower, leader, arguments) -> failFrom(step == Step.JOINT_NOT_ANSWERED && isJoint.get()));
    }

    private boolean failFrom(boolean isNow) {
        if (isNow || isReached.get()) {
            isReached.set(true);
            throw new IllegalStateException("held by the test");
        }
        return false;
    }

    private static void failAppendsTo(String name) {
        CodeInjectionForTesting.put(BEFORE_APPEND, (follower, leader, arguments) -> {
            if (follower.toString().equals(name)) {
                throw new IllegalStateException("held by the test");
            }
            return false;
        });
    }

    private void stopBothWhenHeld() throws IOException {
        await().untilTrue(isReached);
        stop(A);
        stop(B);
        letAllThrough();
    }

    private void awaitVoters(String asked, String... names) {
        await().untilAsserted(() ->
                assertThat(stores.get(asked).voters()).map(NodeName::value).containsExactlyInAnyOrder(names));
    }

    @ParameterizedTest
    @EnumSource
    void aSecondNodeJoins(Step step) throws Exception {
        List<Voter> both = voters.subList(0, 2);
        voters = voters.subList(0, 1);
        get(start(A));
        get(stores.get(A).submit(vhost("before")));
        voters = both;
        holdAt(step);
        start(B);
        stopBothWhenHeld();

        start(A);
        get(start(B));

        awaitVoters(A, A, B);
        assertThat(stores.get(B).image().vhosts()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void aThirdNodeJoinsAlthoughTheLeaderRestarts(Step step) throws Exception {
        List<Voter> all = voters;
        voters = all.subList(0, 2);
        start(A);
        get(start(B));
        String restarting = leader();
        voters = all;
        holdAt(step);
        CompletionStage<?> joined = start(C);
        await().untilTrue(isReached);
        stop(restarting);
        letAllThrough();

        get(start(restarting));

        get(joined);
        awaitVoters(A, A, B, C);
        assertThat(get(stores.get(C).submit(vhost("joined")))).isEqualTo(Outcome.CREATED);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINT_NOT_RECEIVED", "JOINT_NOT_ANSWERED"})
    void oneOfTwoLeaves(Step step) throws Exception {
        voters = voters.subList(0, 2);
        start(A);
        get(start(B));
        String staying = leader();
        String leaving = staying.equals(A) ? B : A;
        holdAt(step);
        resign(leaving);
        stopBothWhenHeld();

        start(leaving);
        CompletionStage<?> left = resign(leaving);
        get(start(staying));
        get(left);
        stop(leaving);

        assertThat(get(stores.get(staying).submit(vhost("alone")))).isEqualTo(Outcome.CREATED);
    }

    private CompletionStage<?> resign(String name) {
        CompletionStage<?> left = stores.get(name).voterRemoval().expectRemoval();
        stores.get(name).voterRemoval().resign();
        return left;
    }

    /** Makes C a voter that the metadata does not list, as in the middle of a join. */
    private void joinWithoutRegistering() throws Exception {
        List<Voter> all = voters;
        voters = all.subList(0, 2);
        start(A);
        get(start(B));
        List<MemberAddress> founders = MemberAddress.parseAll(A + "=a," + B + "=b");
        get(stores.get(B).propose(new ClusterCommand.PutAddress(founders.get(0), founders)));
        voters = all;
        get(start(C));
        awaitVoters(A, A, B, C);
    }

    @Test
    void aNodeThatEndsBeforeTheMetadataNamesItLosesItsVoteAndGetsItAgain() throws Exception {
        joinWithoutRegistering();

        stop(C);
        awaitVoters(A, A, B);

        get(start(C));
        awaitVoters(A, A, B, C);
    }

    @Test
    void aJoiningNodeThatStandsForElectionAfterLosingItsVoteJoinsAgain() throws Exception {
        joinWithoutRegistering();

        failAppendsTo(C);
        await().until(() -> {
            stores.get(C).transferRaftLeadership(new NodeName(A));
            return !stores.get(A).voters().contains(new NodeName(C));
        });
        letAllThrough();

        awaitVoters(A, A, B, C);
        assertThat(get(stores.get(C).submit(vhost("joined")))).isEqualTo(Outcome.CREATED);
    }

    @Test
    void aMemberThatWasRemovedInItsAbsenceStops() throws Exception {
        startAll();
        stop(C);
        settings(C).files().writeJoinState(MemberState.JoinState.JOINED);
        await().until(() -> get(stores.get(leader()).raft().removeVoter(RaftPeerId.valueOf(C))));

        start(C);

        awaitExitAsRemoved(C);
    }

    @Test
    void aRunningMemberThatMissesItsRemovalStops() throws Exception {
        startAll();
        stop(C);
        settings(C).files().writeJoinState(MemberState.JoinState.JOINED);
        get(start(C));

        failAppendsTo(C);
        await().until(() -> {
            stores.get(C).transferRaftLeadership(new NodeName(A));
            String leader = leader();
            return !leader.equals(C) && get(stores.get(leader).raft().removeVoter(RaftPeerId.valueOf(C)));
        });

        awaitExitAsRemoved(C);
    }

    private void awaitExitAsRemoved(String name) throws IOException {
        await().until(() -> !faults.isEmpty());
        stop(name);
        assertThat(faults).allMatch(each -> each.startsWith(ExitReasons.REMOVED));
        faults.clear();
    }

    @Test
    void aNodeReturnsWithItsDataUnderAnotherAddress() throws Exception {
        startAll();
        stop(C);
        voters = List.of(
                voters.get(0),
                voters.get(1),
                new Voter(new NodeName(C), "127.0.0.1", FreePorts.choose(1).get(0)));

        get(start(C));
        stop(leader());

        assertThat(get(stores.get(leader()).submit(vhost("needs the node that moved"))))
                .isEqualTo(Outcome.CREATED);
    }

    @Test
    void aFrozenProcessDoesNotTakeItsVoteBackFromACopy() throws Exception {
        Voter former = new Voter(
                new NodeName(C), BreakableNetwork.ADDRESS, voters.get(2).port());
        Voter copy = new Voter(new NodeName(C), "127.0.0.1", FreePorts.choose(1).get(0));
        FreezableClock clock = new FreezableClock();
        voters = List.of(voters.get(0), voters.get(1), former);
        BreakableNetwork network = new BreakableNetwork(List.of(former.port()));
        List<CompletionStage<?>> starts = List.of(start(A), start(B), start(C, clock));
        try (RatisMetadataStore older = stores.get(C)) {
            try (network) {
                for (CompletionStage<?> each : starts) {
                    get(each);
                }
                await().until(() -> {
                    older.transferRaftLeadership(new NodeName(A));
                    return !leader().equals(C) && older.hasMajority();
                });
                get(older.clusterUpToDate());
                CodeInjectionForTesting.put(BEFORE_VOTE, (voter, candidate, arguments) -> {
                    if (candidate.toString().equals(C)) {
                        throw new IllegalStateException("held by the test");
                    }
                    return false;
                });
                clock.freeze();
            }
            try {
                Path original = directory;
                directory = Files.createDirectory(original.resolve("copy"));
                FileSystemUtils.copyRecursively(original.resolve(C), directory.resolve(C));
                voters = List.of(voters.get(0), voters.get(1), copy);
                get(start(C));
            } finally {
                clock.thaw();
            }
            await().until(() -> !faults.isEmpty());
        }

        assertThat(faults).allMatch(each -> each.contains("a newer process of this node, at 127.0.0.1:" + copy.port()));
        faults.clear();
        assertThat(get(stores.get(C).submit(vhost("served by the copy")))).isEqualTo(Outcome.CREATED);
    }

    /** Blocks the threads that read it while it is frozen. */
    private static final class FreezableClock implements NodeClock {
        private final NodeClock system = new SystemClock();
        private volatile CompletableFuture<Boolean> thawed = CompletableFuture.completedFuture(true);

        void freeze() {
            thawed = new CompletableFuture<>();
        }

        void thaw() {
            thawed.complete(true);
        }

        @Override
        public long nanoTime() {
            thawed.join();
            return system.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return system.currentTimeMillis();
        }
    }
}

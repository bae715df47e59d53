package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.node.cluster.metadata.LogPosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test notifies the followers of commits; no leader does. */
@Timeout(120)
class FollowerCommitAdvancerTest extends MetadataStores {
    @Test
    void nobodyWaitsForAStoreThatIsClosed() {
        FollowerCommitAdvancer closing = new FollowerCommitAdvancer(() -> {});
        LogPosition entry = new LogPosition(0, 1, 7);
        CompletableFuture<?> before = closing.whenApplied(entry, 0);
        assertThat(before).isNotDone();

        closing.close();

        assertThat(before).isCompletedExceptionally();
        assertThat(closing.whenApplied(entry, 0)).as("asked after the close").isCompletedExceptionally();
    }

    @Test
    void onlyTheSameEntryOfTheSameGenerationIsCommitted() throws Exception {
        electionMin = Duration.ofMinutes(10);
        try (LocalRaftServer link =
                new LocalRaftServer(settings("a@host"), VOTER, group -> new BaseStateMachine(), () -> {})) {
            link.start();
            RaftLog log = link.division().getRaftLog();
            get(log.appendEntry(LogEntryProto.newBuilder()
                    .setTerm(2)
                    .setIndex(0)
                    .setMetadataEntry(MetadataProto.getDefaultInstance())
                    .build()));
            FollowerCommitAdvancer commits = new FollowerCommitAdvancer(() -> {});
            BarrierReads reads = new BarrierReads(link, Duration.ofMinutes(1), () -> {});
            CompletableFuture<?> foreign = commits.whenApplied(new LogPosition(1, 2, 0), 0);
            CompletableFuture<?> later = commits.whenApplied(new LogPosition(0, 2, 1), 0);
            commits.whenApplied(new LogPosition(0, 3, 0), 0);
            commits.step(link.division(), 0, reads, 0);
            assertThat(log.getLastCommittedIndex()).isNegative();

            CompletableFuture<?> same = commits.whenApplied(new LogPosition(0, 2, 0), 0);
            commits.step(link.division(), 0, reads, 0);
            await().until(() -> link.division().getInfo().getLastAppliedIndex() == 0);
            assertThat(same).isNotDone();
            commits.onApplied(new LogPosition(0, 2, 0));
            assertThat(same).isDone();
            assertThat(foreign).isNotDone();
            assertThat(later).isNotDone();

            assertThat(commits.step(
                            link.division(), 0, reads, Duration.ofSeconds(1).toNanos()))
                    .isNull();
            commits.onApplied(new LogPosition(0, 2, 1));
            assertThat(later).as("does not wait for the read").isCompleted();
            reads.close();
            assertThat(foreign).as("it has become an up-to-date read").isCompletedExceptionally();
        }
    }
}

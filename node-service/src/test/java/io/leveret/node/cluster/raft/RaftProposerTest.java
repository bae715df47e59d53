package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftProposerTest {
    private static final int PROPOSALS = 200_000;
    private static final int UNANSWERED = 3;
    private static final long PAST_HOLD = Duration.ofMillis(100).toNanos();

    @TempDir
    Path home;

    /** A Raft group that agrees at once. Another thread applies each command while the worker takes its next step. */
    private static final class QuickRaft implements RaftOperations {
        private final LinkedBlockingQueue<byte[]> written = new LinkedBlockingQueue<>();
        private RaftClientReply reply;
        private boolean isLeader = true;

        @Override
        public boolean isLeader() {
            return isLeader;
        }

        @Override
        public RaftPeerId leader() {
            return RaftPeerId.valueOf("leader");
        }

        @Override
        public CompletableFuture<RaftClientReply> write(byte[] command, RaftPeerId leader) {
            written.add(command);
            return reply == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(reply);
        }
    }

    @Test
    void proposalsThatComeDuringAnEntryShareTheNextOne() throws Exception {
        NodeName node = new NodeName("rabbit1@localhost");
        QuickRaft raft = new QuickRaft();
        NodeIdentity identity = NodeIdentity.incrementBoot(home, new SecureRandomness(), new SystemClock());
        RaftProposer proposer = new RaftProposer(node, identity, raft, Duration.ofMinutes(1), (command, point) -> {});
        for (int i = 0; i < 10; i++) {
            proposer.propose(new ClusterCommand.SetDraining(node, true), "somebody", i);
            proposer.step(i);
        }
        assertThat(raft.written).as("only the first is sent at once").hasSize(1);

        proposer.onApplied(CommandCodec.decode(raft.written.remove()).proposalId(), Outcome.CREATED);
        proposer.step(10);
        assertThat(CommandCodec.ungroup(raft.written.remove())).hasSize(9);

        proposer.propose(new ClusterCommand.SetDraining(node, false), "somebody", 11);
        assertThat(proposer.step(11)).isLessThan(PAST_HOLD);
        assertThat(raft.written).isEmpty();
        proposer.step(PAST_HOLD);
        assertThat(raft.written)
                .as("an entry that is stuck holds back no other")
                .hasSize(1);
    }

    @Test
    void aFollowerCatchesUpOncePerEntry() throws Exception {
        NodeName node = new NodeName("rabbit1@localhost");
        LogPosition entry = new LogPosition(0, 1, 2);
        QuickRaft raft = new QuickRaft();
        raft.isLeader = false;
        raft.reply = RaftClientReply.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(raft.leader())
                .setGroupId(RaftGroupId.randomId())
                .setSuccess()
                .setMessage(Message.valueOf(ByteString.copyFrom(entry.encode())))
                .build();
        NodeIdentity identity = NodeIdentity.incrementBoot(home, new SecureRandomness(), new SystemClock());
        Queue<LogPosition> awaited = new ArrayDeque<>();
        RaftProposer proposer = new RaftProposer(
                node, identity, raft, Duration.ofMinutes(1), (commands, position) -> awaited.add(position));
        for (int i = 0; i < 10; i++) {
            proposer.propose(new ClusterCommand.SetDraining(node, true), "somebody", 0);
        }

        proposer.step(0);

        assertThat(awaited).containsExactly(entry);
    }

    @Test
    void theLastProposalMayBeAppliedWhileTheNextOneIsSent() throws Exception {
        NodeName node = new NodeName("rabbit1@localhost");
        QuickRaft raft = new QuickRaft();
        NodeIdentity identity = NodeIdentity.incrementBoot(home, new SecureRandomness(), new SystemClock());
        RaftProposer proposer = new RaftProposer(node, identity, raft, Duration.ofMinutes(1), (command, point) -> {});
        ExecutorService log = Executors.newSingleThreadExecutor();
        try {
            Future<?> applying = log.submit(() -> {
                for (int i = 0; i < PROPOSALS; i++) {
                    proposer.onApplied(CommandCodec.decode(raft.written.take()).proposalId(), Outcome.CREATED);
                }
                return null;
            });
            Queue<CompletableFuture<Outcome>> answers = new ArrayDeque<>();
            for (int i = 0; i < PROPOSALS; i++) {
                answers.add(proposer.propose(new ClusterCommand.SetDraining(node, true), "somebody", i * PAST_HOLD));
                proposer.step(i * PAST_HOLD);
                if (answers.size() > UNANSWERED) {
                    assertThat(answers.remove().get(30, TimeUnit.SECONDS)).isEqualTo(Outcome.CREATED);
                }
            }
            applying.get(30, TimeUnit.SECONDS);
        } finally {
            log.shutdownNow();
        }
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic housekeeping that Ratis lacks: repairs log appenders, triggers snapshots by command count, and moves the
 * leadership off witnesses. Not thread-safe.
 */
final class RaftMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMaintenance.class);
    private static final long STEP_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private static final Duration RECENT_RESPONSE_WINDOW = Duration.ofSeconds(1);

    private final LocalRaftServer raft;
    private final long commandsPerSnapshot;
    private final AtomicReference<@Nullable NodeName> requestedSuccessor = new AtomicReference<>();
    private long lastStepNanos;
    private long snapshotIndex = -1;

    /** @param commandsPerSnapshot the snapshot interval; Ratis's own counts entries, which may hold many commands */
    RaftMaintenance(LocalRaftServer raft, long commandsPerSnapshot, long now) {
        this.raft = raft;
        this.commandsPerSnapshot = commandsPerSnapshot;
        this.lastStepNanos = now;
    }

    /** Makes the next step transfer the leadership, if this node has it. May be called from any thread. */
    void requestTransfer(NodeName successor) {
        requestedSuccessor.set(successor);
    }

    void step(ClusterImage image, long now) {
        NodeName requested = requestedSuccessor.getAndSet(null);
        if (requested != null) {
            raft.transferLeadership(RaftPeerId.valueOf(requested.value()), now);
        }
        if (now - lastStepNanos < STEP_INTERVAL_NANOS) {
            return;
        }
        lastStepNanos = now;
        repairAppenders(raft, now);
        successorIfWitness(image).ifPresent(successor -> raft.transferLeadership(successor, now));
        if (snapshotIndex < 0) {
            snapshotIndex = image.index();
        } else if (image.index() - snapshotIndex >= commandsPerSnapshot) {
            snapshotIndex = image.index();
            raft.takeSnapshot();
        }
    }

    /** Applies the workarounds in {@link LogAppenderMonitor} and {@link RaftAddressUpdater}. */
    static void repairAppenders(LocalRaftServer raft, long nowNanos) {
        RaftServer.Division division = raft.division();
        if (division == null) {
            return;
        }

        LogAppenderMonitor.resendConfiguration(division);
        if (raft.leader() != null) {
            raft.addressUpdater().update(division.getRaftConf().getCurrentPeers());
        }
        if (LogAppenderMonitor.hasLearner(division)) {
            raft.nudge();
        }
        if (LogAppenderMonitor.hasBrokenAppender(division) && raft.stepDown(nowNanos)) {
            LOG.warn("Raft log replication to a follower has stopped; transferring the Raft leadership");
        }
    }

    /**
     * If this node is a witness and the Raft leader, returns a data node to hand the leadership to, so that losing the
     * witness causes no election. Returns empty while a live node is unresponsive, because a transfer would delay the
     * failover of that node's queues.
     */
    private Optional<RaftPeerId> successorIfWitness(ClusterImage image) {
        ClusterNode localNode = image.node(new NodeName(raft.self().toString()));
        if (localNode == null || !localNode.isWitness() || !raft.isReadyLeader()) {
            return Optional.empty();
        }
        List<RaftPeerId> dataNodes = image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(node -> RaftPeerId.valueOf(node.name().value()))
                .toList();
        return dataNodes.stream().allMatch(id -> raft.hasRecentResponseFrom(id, RECENT_RESPONSE_WINDOW))
                ? dataNodes.stream().findFirst()
                : Optional.empty();
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What Ratis does not do by itself: it repairs its appends, counts commands for the next snapshot, and keeps the leadership away from witnesses. One thread. */
final class RaftMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMaintenance.class);
    private static final long APART_NANOS = Duration.ofMillis(100).toNanos();

    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(1);

    private final LocalRaftServer raft;
    private final long snapshotCommands;
    private long lastStep;
    private long snapshotIndex = -1;

    /** @param snapshotCommands Ratis counts entries, and one entry may have hundreds of commands */
    RaftMaintenance(LocalRaftServer raft, long snapshotCommands, long now) {
        this.raft = raft;
        this.snapshotCommands = snapshotCommands;
        this.lastStep = now;
    }

    void step(ClusterImage image, long now) {
        if (now - lastStep < APART_NANOS) {
            return;
        }
        lastStep = now;
        mendAppends(raft, now);
        successorOfWitness(image).ifPresent(successor -> raft.handOver(successor, now));
        if (snapshotIndex < 0) {
            snapshotIndex = image.index();
        } else if (image.index() - snapshotIndex >= snapshotCommands) {
            snapshotIndex = image.index();
            raft.takeSnapshot();
        }
    }

    /** See {@link LogAppenderMonitor} and {@link RaftAddressUpdater}. */
    static void mendAppends(LocalRaftServer raft, long nowNanos) {
        RaftServer.Division division = raft.division();
        if (division == null) {
            return;
        }

        LogAppenderMonitor.repeatVoters(division);
        if (raft.leader() != null) {
            raft.addresses().update(division.getRaftConf().getCurrentPeers());
        }
        if (LogAppenderMonitor.hasLearner(division)) {
            raft.nudge();
        }
        if (LogAppenderMonitor.areBroken(division) && raft.stepDown(nowNanos)) {
            LOG.warn("Raft log replication to a follower has stopped; transferring the Raft leadership");
        }
    }

    /**
     * A witness is small, and its end should cause no election. It keeps the leadership while a live node is silent, because a
     * handover would delay the failover of that node's queues.
     */
    private Optional<RaftPeerId> successorOfWitness(ClusterImage image) {
        ClusterNode own = image.node(new NodeName(raft.self().toString()));
        if (own == null || !own.isWitness() || !raft.isReadyLeader()) {
            return Optional.empty();
        }
        List<RaftPeerId> able = image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(each -> RaftPeerId.valueOf(each.name().value()))
                .toList();
        return able.stream().allMatch(each -> raft.isAnsweredBy(each, ANSWERED_WITHIN))
                ? able.stream().findFirst()
                : Optional.empty();
    }
}

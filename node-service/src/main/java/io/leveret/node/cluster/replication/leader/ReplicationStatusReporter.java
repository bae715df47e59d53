package io.leveret.node.cluster.replication.leader;

import io.leveret.model.NodeName;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.flow.MirrorWindows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reports a leader's commits, and the progress of its mirrors. Owned by the queue's executor. */
final class ReplicationStatusReporter {
    private final ReplicaComponents replica;
    private final ReplicaContext context;
    private final LeaderCore core;
    private final MirrorWindows windows;
    private final LastCommitTracker commitTracker;

    /** Synchronisation rate of each mirror, by node number. */
    private final Map<Integer, SyncRateMeter> syncRates = new HashMap<>();

    ReplicationStatusReporter(ReplicaComponents replica, LeaderCore core, MirrorWindows windows) {
        this.replica = replica;
        this.context = replica.context();
        this.core = core;
        this.windows = windows;
        this.commitTracker = new LastCommitTracker(context.clock.nanoTime());
    }

    void sampleCommits(long nowNanos) {
        commitTracker.sample(nowNanos, core.committed(), core.state().tailSize() > 0);
    }

    Duration commitStallTime() {
        long now = context.clock.nanoTime();
        sampleCommits(now);
        return commitTracker.stallTime(now);
    }

    ReplicationStatus status() {
        List<ReplicationStatus.Mirror> mirrors = new ArrayList<>();
        for (MirrorSession session : core.sessions()) {
            NodeName node = context.nodeNumbers().name(session.node());
            if (node != null) {
                mirrors.add(mirrorStatus(session, node));
            }
        }
        ReplicaState state = replica.state();
        long now = context.clock.nanoTime();
        sampleCommits(now);
        QueuePlacement placement = context.store.cluster().placement(replica.incarnation());
        return new ReplicationStatus(
                context.store.localNode(),
                core.epoch(),
                state.queue().live().count(),
                placement == null || placement.awaitedForMerge().isEmpty() ? 0 : state.missingCount(),
                state.tailSize(),
                commitTracker.timeSinceCommit(now),
                commitTracker.stallTime(now),
                mirrors);
    }

    private ReplicationStatus.Mirror mirrorStatus(MirrorSession session, NodeName node) {
        long missing = session.missingCount();
        LiveMessages live = replica.state().queue().live();
        long averageBytes = live.bytes() / Math.max(1, live.count());
        long events = session.unackedEvents(replica.state().end());
        long bytes = windows.unackedBytes(session);
        if (!session.isSynchronising) {
            syncRates.remove(session.node());
            return new ReplicationStatus.Mirror(node, missing, false, missing * averageBytes, 0, events, bytes);
        }
        SyncRateMeter meter = syncRates.computeIfAbsent(session.node(), key -> new SyncRateMeter());
        long messagesPerSecond = meter.sample(context.clock.nanoTime(), missing);
        return new ReplicationStatus.Mirror(
                node, missing, true, missing * averageBytes, messagesPerSecond * averageBytes, events, bytes);
    }
}

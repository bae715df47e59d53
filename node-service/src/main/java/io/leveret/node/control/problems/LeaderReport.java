package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.SyncProgress;
import io.leveret.node.metrics.QueueFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What only a queue's leader knows about its safety.
 *
 * @param behind the most messages that a mirror lacks
 * @param missing an estimate of the messages that the leader itself lacks, or 0 if unknown
 * @param detail why the leader is broken
 */
record LeaderReport(
        String vhost,
        String name,
        LeaderState state,
        long behind,
        long missing,
        @Nullable String detail) {
    private static final int MAX_BROKEN = 10_000;

    /** Reports on this node's leaders that are broken, or whose replicas differ. Broken ones come last. */
    static List<LeaderReport> collect(ClusterView cluster, LocalLeaders leaders) {
        ClusterImage image = cluster.store().cluster();
        NodeName self = cluster.store().localNode();
        List<LeaderReport> reports = new ArrayList<>();
        SyncProgress.localByQueue(cluster, image, Selection.ALL)
                .forEach((queue, progress) ->
                        reports.add(of(Objects.requireNonNull(image.placement(queue)), self, progress)));
        leaders.faults().stream()
                .filter(QueueFault::isDown)
                .limit(MAX_BROKEN)
                .forEach(fault -> reports.add(
                        new LeaderReport(fault.vhost(), fault.name(), LeaderState.BROKEN, 0, 0, fault.reason())));
        return reports;
    }

    private static LeaderReport of(QueuePlacement queue, NodeName self, Map<NodeName, MirrorProgress> progress) {
        long behind = 0;
        long missing = 0;
        for (Map.Entry<NodeName, MirrorProgress> entry : progress.entrySet()) {
            MirrorProgress replica = entry.getValue();
            long lacking = Objects.requireNonNullElse(replica.behind(), 0L);
            if (entry.getKey().equals(self)) {
                missing = lacking;
            } else if (!queue.isInSync(entry.getKey())) {
                behind = Math.max(behind, lacking);
            }
        }
        QueueName name = queue.queue();
        return new LeaderReport(
                name.vhost().value(), name.value(), SyncProgress.leaderState(queue, progress), behind, missing, null);
    }
}

package io.leveret.node.server.lifecycle;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.ForceBootReport.Line;
import io.leveret.node.cluster.metadata.ForceBootReport.QueueOutcome;
import io.leveret.node.cluster.metadata.MajorityReport.ReplicaRef;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.replication.RecoveredMessageCounts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first start after force_boot. The survivor takes over every queue of which it has a replica:
 *
 * <pre>
 * NodeDown of the others -> its own NodeUp -> ForceLeader where a policy would wait -> ForgetNode, if ordered -> report
 * </pre>
 *
 * <p>In this order each promotion is a lossy one. So all other replicas are abandoned, whatever the survivor's metadata said
 * of them, and are merged when they return. An interrupted start repeats all steps. One thread, which it blocks.
 */
final class ForcedStart {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedStart.class);

    private final RatisMetadataStore store;
    private final MetadataSettings settings;
    private final CompletableFuture<?> aborted;

    /** @param aborted ends all waiting when it fails */
    ForcedStart(RatisMetadataStore store, MetadataSettings settings, CompletableFuture<?> aborted) {
        this.store = store;
        this.settings = settings;
        this.aborted = aborted;
    }

    /**
     * Starts the replicas, by force if that was ordered.
     *
     * @param nodeUp returns when the metadata has this node as up
     */
    void run(ClusterLeave.StartupStep nodeUp, RecoveredMessageCounts found)
            throws IOException, InterruptedException, ExecutionException {
        List<NodeName> forgotten = settings.state().forced();
        if (forgotten == null) {
            nodeUp.run();
            return;
        }
        ClusterImage before = ForceBoot.begin(settings.folder(), store.cluster());
        for (ClusterNode each : store.cluster().nodes().values()) {
            if (each.isLive() && !store.voters().contains(each.name())) {
                propose(new ClusterCommand.NodeDown(each.name(), each.boot()));
            }
        }
        nodeUp.run();
        for (QueuePlacement each : store.cluster().placements().values()) {
            if (each.leader() == null && each.replica(store.localNode()) != null) {
                propose(new ClusterCommand.ForceLeader(each.incarnation()));
            }
        }
        for (NodeName each : forgotten) {
            LOG.warn("forgetting node {}", each);
            propose(new ClusterCommand.ForgetNode(each));
        }
        Map<Long, Long> held = found.held();
        List<Line> lines = before.placements().values().stream()
                .map(each -> line(each, held))
                .toList();
        lines.forEach(each -> LOG.warn("after force_boot: {}", each));
        new ForceBootReport(lines).write(settings.folder());
        settings.files().endForcedStart();
    }

    private Line line(QueuePlacement before, Map<Long, Long> held) {
        NodeName self = store.localNode();
        ReplicaRef copy = ReplicaRef.of(before, self);
        if (store.cluster().placement(before.incarnation()) == null) {
            return new Line(copy, QueueOutcome.DELETED, 0, 0);
        }
        if (before.replica(self) == null) {
            return new Line(copy, QueueOutcome.UNAVAILABLE, 0, 0);
        }
        long messages = held.getOrDefault(copy.replica(), 0L);
        boolean isWhole = before.holders().contains(self) && before.abandoned().isEmpty();
        return new Line(copy, isWhole ? QueueOutcome.CONTINUED : QueueOutcome.INCOMPLETE, messages, messages);
    }

    private void propose(ClusterCommand command) throws InterruptedException, ExecutionException {
        CompletableFuture.anyOf(aborted, store.propose(command).toCompletableFuture())
                .get();
    }
}

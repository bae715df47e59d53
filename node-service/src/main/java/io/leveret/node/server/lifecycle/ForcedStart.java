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
import io.leveret.node.cluster.replication.context.RecoveredMessageCounts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the first start after force_boot, in which this node takes over every queue that it has a replica of:
 *
 * <pre>
 * NodeDown for the others -> own NodeUp -> ForceLeader where a policy would wait -> ForgetNode, if requested -> report
 * </pre>
 *
 * <p>This order makes every promotion count as unclean. The other replicas' messages are therefore merged back when
 * their nodes return, regardless of their state in this node's metadata. An interrupted start repeats all steps.
 * Blocking, and not thread-safe.
 */
final class ForcedStart {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedStart.class);

    private final RatisMetadataStore store;
    private final MetadataSettings settings;
    private final CompletableFuture<?> aborted;

    /** @param aborted aborts all waiting when it completes exceptionally */
    ForcedStart(RatisMetadataStore store, MetadataSettings settings, CompletableFuture<?> aborted) {
        this.store = store;
        this.settings = settings;
        this.aborted = aborted;
    }

    /** Runs {@code nodeUp}, which blocks until this node is up. After a force_boot, also takes over the queues. */
    void run(ClusterLeave.StartupStep nodeUp, RecoveredMessageCounts recoveredCounts)
            throws IOException, InterruptedException, ExecutionException {
        List<NodeName> nodesToForget = settings.readState().forcedBootRemovals();
        if (nodesToForget == null) {
            nodeUp.run();
            return;
        }
        ClusterImage previousImage = ForceBoot.saveInitialImage(settings.dir(), store.cluster());
        for (ClusterNode node : store.cluster().nodes().values()) {
            if (node.isLive() && !store.voters().contains(node.name())) {
                propose(new ClusterCommand.NodeDown(node.name(), node.boot()));
            }
        }
        nodeUp.run();
        for (QueuePlacement placement : store.cluster().placements().values()) {
            if (placement.leader() == null && placement.replica(store.localNode()) != null) {
                propose(new ClusterCommand.ForceLeader(placement.incarnation()));
            }
        }
        for (NodeName node : nodesToForget) {
            LOG.warn("forgetting node {}", node);
            propose(new ClusterCommand.ForgetNode(node));
        }
        Map<Long, Long> counts = recoveredCounts.byGeneration();
        List<Line> lines = previousImage.placements().values().stream()
                .map(placement -> reportLine(placement, counts))
                .toList();
        lines.forEach(line -> LOG.warn("after force_boot: {}", line));
        new ForceBootReport(lines).write(settings.dir());
        settings.files().finishForcedBoot();
    }

    private Line reportLine(QueuePlacement previous, Map<Long, Long> counts) {
        NodeName self = store.localNode();
        ReplicaRef ref = ReplicaRef.of(previous, self);
        if (store.cluster().placement(previous.incarnation()) == null) {
            return new Line(ref, QueueOutcome.DELETED, 0, 0);
        }
        if (previous.replica(self) == null) {
            return new Line(ref, QueueOutcome.UNAVAILABLE, 0, 0);
        }
        long messages = counts.getOrDefault(ref.replica(), 0L);
        // Being a holder is not enough: the others may have released this replica after it left.
        boolean isComplete =
                previous.isInSync(self) && previous.awaitedForMerge().isEmpty();
        return new Line(ref, isComplete ? QueueOutcome.CONTINUED : QueueOutcome.INCOMPLETE, messages, messages);
    }

    private void propose(ClusterCommand command) throws InterruptedException, ExecutionException {
        CompletableFuture.anyOf(aborted, store.propose(command).toCompletableFuture())
                .get();
    }
}

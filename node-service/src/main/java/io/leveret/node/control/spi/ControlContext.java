package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.model.view.ListenerView;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.broker.move.MessageMoveManager;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The components of the running broker that the control API uses. {@code voters} supplies the nodes that count towards
 * the Raft majority, and {@code settings} holds the effective configuration, without secrets.
 */
public record ControlContext(
        MetadataStore store,
        Supplier<Set<NodeName>> voters,
        PeerLinkStatus peerLinks,
        VirtualHosts vhosts,
        QueueDirectory queues,
        Authenticator authenticator,
        Permissions permissions,
        LocalStatistics statistics,
        LocalLeaders replicas,
        Thresholds thresholds,
        Connections connections,
        Planner planner,
        MessageMoveManager moves,
        BridgeManager bridges,
        ReplicationLinks links,
        ClusterPairManager pairManager,
        List<ShovelDefinition> staticShovels,
        VhostInitializer vhostInitializer,
        Listeners listeners,
        BrokerEvents events,
        Timeline timeline,
        Map<String, String> settings,
        ListenerCertificates.Source certificates,
        String version,
        Randomness randomness,
        MessagePool memory,
        SerialExecutor executor,
        ConnectionLimit connectionLimit,
        int targetClusterSize) {

    /** The number of client connections on this node, and their limit. A negative {@code max} is unlimited. */
    public record ConnectionLimit(IntSupplier open, long max) {}

    /** The client connections of this node. */
    @FunctionalInterface
    public interface Connections {
        /** Closes a connection with reply code 320. Returns false if there is no connection with that name. */
        boolean close(String name, String reason);
    }

    /** The listeners of this node. */
    public interface Listeners {
        List<ListenerView> openListeners();

        /** Whether client ports are closed: by an operator, a drain or a pause, or because they cannot be bound. */
        boolean isSuspended();

        /** Stops or resumes accepting clients. Existing connections stay open. Completes like {@link #whenUpdated}. */
        CompletionStage<?> setSuspended(boolean isSuspended);

        /** Completes once the client ports are closed or open as required. Fails if a port is in use. */
        CompletionStage<?> whenUpdated();
    }

    /** Sets the limits at which this node raises alarms. */
    public interface Thresholds {
        /** Sets the memory limit as a fraction of the machine's memory. */
        void setMemoryLimitFraction(double fraction);

        void setMemoryLimitBytes(long bytes);

        /** Sets the free disk space below which the disk alarm is raised. */
        void setDiskLimitBytes(long bytes);

        /** Sets the minimum free disk space as a fraction or multiple of the machine's memory. */
        void setDiskLimitFraction(double fraction);
    }

    /** Controls which nodes host each queue's leader and mirrors. */
    public interface Planner {
        /**
         * Spreads replicas and leaders evenly across the nodes by queue weight. Queues of weight 0 are not moved. The
         * stage completes once the moves are planned; they then run in the background.
         */
        CompletionStage<?> rebalance(ToLongFunction<QueueName> weights, boolean movesReplicas);

        /** Returns the progress of the last rebalance that this node started, or null if there was none. */
        @Nullable
        RebalanceProgress rebalanceProgress(Supplier<ClusterImage> imageSupplier);

        /** Returns the moves that a rebalance would make, without executing them. */
        RebalancePlan rebalancePlan(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas);

        /** Cancels the rebalance, and completes with the number of replica moves cancelled. */
        CompletionStage<Integer> cancelRebalance();

        /**
         * Moves a queue's leadership to an in-sync mirror. Completes when the attempt has finished, or with false if
         * the node is not eligible to lead the queue.
         */
        CompletionStage<Boolean> moveLeader(QueueName queue, NodeName target);

        /** Returns the queues whose mirrors this node failed to assign to nodes, each with the error message. */
        Map<QueueName, String> failures();
    }
}

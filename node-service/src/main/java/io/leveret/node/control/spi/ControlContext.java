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
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the running broker that the control API uses.
 *
 * @param voters the nodes that count for the majority now
 * @param bridges the shovels and other bridges of this node
 * @param staticShovels from the configuration of this node
 * @param version the version of the product
 * @param settings the variables in effect, without secrets
 * @param certificates the certificates of the listener with TLS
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
        SerialExecutor executor) {

    /** The client connections of this node. */
    @FunctionalInterface
    public interface Connections {
        /** Closes one connection with code 320. @return false when there is no connection of that name */
        boolean close(String name, String reason);
    }

    /** The ports of this node. */
    public interface Listeners {
        /** Those that are open now. */
        List<ListenerView> openListeners();

        boolean isSuspended();

        /**
         * Closes the ports for AMQP, or opens them again. Connections stay.
         *
         * @throws IllegalStateException when a port is taken
         */
        void setSuspended(boolean isSuspended);
    }

    /** Sets the limits at which this node raises alarms. */
    public interface Thresholds {
        /** Sets the memory limit as a fraction of the machine's memory. */
        void setMemoryLimitFraction(double fraction);

        void setMemoryLimitBytes(long bytes);

        /** Sets the free disk space below which the disk alarm is raised. */
        void setDiskLimitBytes(long bytes);

        /** Sets the disk limit as a fraction, or a multiple, of the machine's memory. */
        void setDiskLimitFraction(double fraction);
    }

    /** The planner that places queues. */
    public interface Planner {
        /**
         * Spreads replicas and leaders evenly. Completes when the moves are planned; they continue in the background.
         *
         * @param weights how much each queue counts; one with 0 stays where it is
         */
        CompletionStage<?> rebalance(ToLongFunction<QueueName> weights, boolean movesReplicas);

        /** Null if this node has begun no rebalance. */
        @Nullable
        RebalanceProgress rebalanceProgress(Supplier<ClusterImage> imageSupplier);

        /** What a rebalance would do in this image. */
        RebalancePlan rebalancePlan(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas);

        /** Completes with the number of moves of replicas that were cancelled. */
        CompletionStage<Integer> cancelRebalance();

        /**
         * Moves a leader to a mirror in sync. Completes when the attempt has ended.
         *
         * @return false when nothing was tried, because the node may not lead the queue
         */
        CompletionStage<Boolean> moveLeader(QueueName queue, NodeName target);

        /** Why the mirrors of some queues cannot be planned, as far as this node plans. */
        Map<QueueName, String> failures();
    }
}

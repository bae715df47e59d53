package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.replication.context.NodeNumbers;
import io.leveret.node.cluster.replication.context.QueuePolicy;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.leader.DeletionNotice;
import io.leveret.node.cluster.replication.storage.ReplicaLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, configures and closes the replicas that the metadata assigns to this node, and passes each replica its
 * placement. Closing a replica deletes it, so callers must only pass metadata images for which
 * {@link ReplicaRetentionPolicy#mayDeleteUnassigned} is true. Owned by the executor that applies the metadata in log
 * order.
 */
final class AssignedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedReplicas.class);

    private final NodeName self;
    private final ReplicaContext context;
    private final ReplicaRegistry replicas;
    private final EarlyHelloBuffer earlyHellos;
    private final List<ReplicaLoop> loops;
    private final PolicyMatcherCache policies = new PolicyMatcherCache(LOG::warn);
    /** Replicas that were recovered from the journal and are not open yet, by generation. */
    private final Map<Long, ReplicaState> recovered = new HashMap<>();

    /** The definitions from which the replicas were last configured. */
    private DefinitionsImage configured = DefinitionsImage.EMPTY;

    private int nextLoopIndex;
    /** Number of data nodes, which determines the majority of a quorum queue. */
    private int dataNodeCount;

    AssignedReplicas(
            ReplicaContext context, ReplicaRegistry replicas, EarlyHelloBuffer earlyHellos, List<ReplicaLoop> loops) {
        this.earlyHellos = earlyHellos;
        this.self = context.store.localNode();
        this.context = context;
        this.replicas = replicas;
        this.loops = loops;
    }

    /**
     * Opens this node's replicas at startup, and deletes recovered ones that the metadata no longer assigns to it.
     * {@code recoveredState} is keyed by replica generation.
     */
    void open(Map<Long, ReplicaState> recoveredState, ClusterImage image) {
        recovered.putAll(recoveredState);
        reload(ClusterDelta.RELOAD, image);
        for (long generation : recovered.keySet()) {
            context.journal.drop(generation);
        }
        recovered.clear();
    }

    void apply(ClusterDelta delta, ClusterImage image) {
        // Apply roles and pauses first, so that a new leader never delivers from a passive vhost or a paused queue.
        if (delta.isReload() || delta.definitions().hasParameters()) {
            configureRoles(image);
            image.definitions().queuesPausedDifferently(configured).forEach(queue -> configure(queue, image));
        }
        delta.definitions().queuesUpdated().forEach(queue -> configure(queue, image));
        if (delta.isReload() || (!delta.nodes().isEmpty() && image.dataNodeCount() != dataNodeCount)) {
            reload(delta, image);
            return;
        }
        if (delta.definitions().hasParameters() && hasNewFeatureFlags(image)) {
            replicas.all().forEach(replica -> configure(replica.name(), image));
        }
        ReplicaSetFactory factory = new ReplicaSetFactory(image);
        if (!delta.nodes().isEmpty()) {
            context.setNodeNumbers(NodeNumbers.of(image));
            // Update all queues: leaders track node restarts, after which a node's old publishes are never resent.
            applyAllPlacements(delta, factory, image);
        } else {
            for (ClusterDelta.PlacementChange change : delta.placements()) {
                applyPlacement(delta, change.incarnation(), change.after(), factory, image);
            }
        }
        for (VhostName vhost : delta.definitions().policies()) {
            PolicyMatcher.affectedQueues(configured, image.definitions(), vhost)
                    .forEach(queue -> configure(queue.name(), image));
        }
        configured = image.definitions();
    }

    private boolean hasNewFeatureFlags(ClusterImage image) {
        return !configured
                .internal()
                .featureFlags()
                .equals(image.definitions().internal().featureFlags());
    }

    private void configureRoles(ClusterImage image) {
        for (VhostName vhost : image.definitions().internal().replications().keySet()) {
            if (configured.role(vhost) != image.definitions().role(vhost)) {
                image.placements(vhost).forEach(placement -> configure(placement.queue(), image));
            }
        }
    }

    private void reload(ClusterDelta delta, ClusterImage image) {
        dataNodeCount = image.dataNodeCount();
        context.setNodeNumbers(NodeNumbers.of(image));
        applyAllPlacements(delta, new ReplicaSetFactory(image), image);
        replicas.all().forEach(replica -> configure(replica.name(), image));
        configured = image.definitions();
    }

    private void applyAllPlacements(ClusterDelta delta, ReplicaSetFactory factory, ClusterImage image) {
        for (LocalReplica replica : replicas.all()) {
            if (image.placement(replica.incarnation()) == null) {
                close(replica, new DeletionNotice(delta, configured));
            }
        }
        image.placements()
                .values()
                .forEach(placement -> applyPlacement(delta, placement.incarnation(), placement, factory, image));
    }

    private void applyPlacement(
            ClusterDelta delta,
            long incarnation,
            @Nullable QueuePlacement placement,
            ReplicaSetFactory factory,
            ClusterImage image) {
        Replica assigned = placement == null ? null : placement.replica(self);
        LocalReplica replica = replicas.find(incarnation);
        if (replica != null && (assigned == null || replica.generation() != assigned.generation())) {
            close(replica, placement == null ? new DeletionNotice(delta, configured) : null);
            replica = null;
        }
        if (placement == null || assigned == null) {
            return;
        }
        LocalReplica target = replica == null ? open(placement, assigned, image) : replica;
        ReplicaSet replicaSet = factory.create(placement);
        target.executor().execute(() -> target.updatePlacement(replicaSet));
        if (replica == null) {
            target.executor().execute(() -> earlyHellos.deliverTo(target));
        }
    }

    private void close(LocalReplica replica, @Nullable DeletionNotice deletion) {
        replicas.remove(replica);
        replica.executor().execute(() -> replica.close(deletion));
    }

    private LocalReplica open(QueuePlacement placement, Replica assigned, ClusterImage image) {
        QueueDefinition definition = image.definitions().queue(placement.queue());
        if (definition == null) {
            throw new IllegalStateException("queue " + placement.queue() + " is placed and not defined");
        }
        long incarnation = placement.incarnation();
        ReplicaState recoveredState = recovered.remove(assigned.generation());
        LocalReplica replica = new LocalReplica(
                new LocalReplica.InitialState(
                        placement.queue(),
                        incarnation,
                        assigned.generation(),
                        definition.isAutoDelete(),
                        recoveredState == null ? new ReplicaState(definition.isDurable()) : recoveredState,
                        recoveredState != null,
                        policy(definition, image)),
                context,
                loops.get(nextLoopIndex++ % loops.size()));
        replicas.add(replica);
        return replica;
    }

    private void configure(QueueName queue, ClusterImage image) {
        QueuePlacement placement = image.placement(queue);
        LocalReplica replica = placement == null ? null : replicas.find(placement.incarnation());
        QueueDefinition definition = image.definitions().queue(queue);
        if (replica != null && definition != null) {
            QueuePolicy policy = policy(definition, image);
            replica.executor().execute(() -> replica.configure(policy));
        }
    }

    private QueuePolicy policy(QueueDefinition definition, ClusterImage image) {
        EffectivePolicy policy = policies.forQueue(image.definitions(), definition);
        return QueuePolicy.of(definition, policy, image.definitions(), context.settings, dataNodeCount);
    }
}

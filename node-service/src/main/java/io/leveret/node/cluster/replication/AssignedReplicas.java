package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, configures and closes the replicas that the metadata assigns to this node, and tells each replica its
 * placement. To close a replica deletes it, so it gets only images for which {@link ReplicaRetentionPolicy#mayDeleteUnassigned} holds.
 * Owned by one executor, which applies the metadata in the order of its log.
 */
final class AssignedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedReplicas.class);

    private final NodeName self;
    private final ReplicaContext context;
    private final ReplicaRegistry replicas;
    private final EarlyHelloBuffer early;
    private final List<ReplicaLoop> loops;
    private final PolicyMatcherCache policies = new PolicyMatcherCache(LOG::warn);
    /** Replicas that were read back from the journal and are not open yet, by generation. */
    private final Map<Long, ReplicaState> recovered = new HashMap<>();

    /** Has the policies with which the replicas are configured. */
    private DefinitionsImage configured = DefinitionsImage.EMPTY;

    private int nextLoop;
    /** The majority of a quorum queue depends on it. */
    private int dataNodes;

    AssignedReplicas(
            ReplicaContext context, ReplicaRegistry replicas, EarlyHelloBuffer early, List<ReplicaLoop> loops) {
        this.early = early;
        this.self = context.store.localNode();
        this.context = context;
        this.replicas = replicas;
        this.loops = loops;
    }

    /**
     * Opens all replicas of this node, and drops those that the metadata has removed since they were sorted out.
     *
     * @param found by generation
     */
    void open(Map<Long, ReplicaState> found, ClusterImage image) {
        recovered.putAll(found);
        reload(image);
        for (long generation : recovered.keySet()) {
            context.journal.drop(generation);
        }
        recovered.clear();
    }

    /** Follows a change of the metadata. */
    void apply(ClusterDelta delta, ClusterImage image) {
        // First, so that the leader of a new epoch never serves in a vhost that has become passive.
        if (delta.isReload() || delta.definitions().hasParameters()) {
            configureRoles(image);
        }
        if (delta.isReload() || (!delta.nodes().isEmpty() && image.dataNodeCount() != dataNodes)) {
            reload(image);
            return;
        }
        ReplicaSetFactory sets = new ReplicaSetFactory(image);
        if (!delta.nodes().isEmpty()) {
            context.numbers(NodeNumbers.of(image));
            // Every leader needs the boots of all nodes: what a former boot published is never sent again.
            placeAll(sets, image);
        } else {
            for (ClusterDelta.PlacementChange change : delta.placements()) {
                place(change.incarnation(), change.after(), sets, image);
            }
        }
        for (VhostName vhost : delta.definitions().policies()) {
            PolicyMatcher.queuesAffected(configured, image.definitions(), vhost)
                    .forEach(queue -> configure(queue.name(), image));
        }
        configured = image.definitions();
    }

    private void configureRoles(ClusterImage image) {
        for (VhostName vhost : image.definitions().internal().replications().keySet()) {
            if (configured.role(vhost) != image.definitions().role(vhost)) {
                image.placements(vhost).forEach(each -> configure(each.queue(), image));
            }
        }
    }

    private void reload(ClusterImage image) {
        dataNodes = image.dataNodeCount();
        context.numbers(NodeNumbers.of(image));
        placeAll(new ReplicaSetFactory(image), image);
        replicas.all().forEach(each -> configure(each.name(), image));
        configured = image.definitions();
    }

    private void placeAll(ReplicaSetFactory sets, ClusterImage image) {
        for (LocalReplica each : replicas.all()) {
            if (image.placement(each.incarnation()) == null) {
                close(each, true);
            }
        }
        image.placements().values().forEach(each -> place(each.incarnation(), each, sets, image));
    }

    private void place(
            long incarnation, @Nullable QueuePlacement placement, ReplicaSetFactory sets, ClusterImage image) {
        Replica assigned = placement == null ? null : placement.replica(self);
        LocalReplica replica = replicas.find(incarnation);
        if (replica != null && (assigned == null || replica.generation() != assigned.generation())) {
            close(replica, placement == null);
            replica = null;
        }
        if (placement == null || assigned == null) {
            return;
        }
        LocalReplica placed = replica == null ? open(placement, assigned, image) : replica;
        ReplicaSet set = sets.of(placement);
        placed.executor().execute(() -> placed.placement(set));
        if (replica == null) {
            placed.executor().execute(() -> early.passTo(placed));
        }
    }

    private void close(LocalReplica replica, boolean isDeleted) {
        replicas.remove(replica);
        replica.executor().execute(() -> replica.close(isDeleted));
    }

    private LocalReplica open(QueuePlacement placement, Replica assigned, ClusterImage image) {
        QueueDefinition definition = image.definitions().queue(placement.queue());
        if (definition == null) {
            throw new IllegalStateException("queue " + placement.queue() + " is placed and not defined");
        }
        long incarnation = placement.incarnation();
        ReplicaState found = recovered.remove(assigned.generation());
        LocalReplica replica = new LocalReplica(
                new LocalReplica.InitialState(
                        placement.queue(),
                        incarnation,
                        assigned.generation(),
                        definition.isAutoDelete(),
                        found == null ? new ReplicaState(definition.isDurable()) : found,
                        found != null,
                        policy(definition, image)),
                context,
                loops.get(nextLoop++ % loops.size()));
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
        return QueuePolicy.of(
                        definition, policies.forQueue(image.definitions(), definition), context.settings, dataNodes)
                .in(image.definitions().role(definition.name().vhost()));
    }
}

package io.leveret.node.cluster.metadata;

import io.leveret.model.ExchangeName;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.cluster.metadata.ClusterDelta.PlacementChange;
import io.leveret.node.cluster.metadata.ClusterImage.ClientResults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Builds the next {@link ClusterImage} while one log entry is applied, and collects the changes. Not thread-safe. */
public final class ClusterEdit {
    /** Outcomes kept per node to deduplicate retried proposals. Exceeds the number that can be in flight. */
    static final int MAX_RESULTS_PER_CLIENT = 4096;

    static final int GENERATION_SHIFT = 48;

    DefinitionsImage definitions = DefinitionsImage.EMPTY;
    TreePMap<NodeName, ClusterNode> nodes = TreePMap.empty();
    TreePMap<NodeName, MemberAddress> addresses = TreePMap.empty();
    TreePMap<QueueName, QueuePlacement> placements = TreePMap.empty();
    TreePMap<Long, QueueName> queuesByIncarnation = TreePMap.empty();
    TreePMap<ExchangeName, Long> transientExchanges = TreePMap.empty();
    TreePMap<NodeName, ClientResults> results = TreePMap.empty();
    NodeLoads loads = NodeLoads.NONE;
    TreePMap<String, TaskOwner> tasks = TreePMap.empty();
    int lastNodeNumber;
    long lastReplicaGeneration;
    int generation;
    boolean isFormed;
    long index;

    /** Whether the command is from a version 1 log, and so follows {@link V1MetadataRules}. */
    boolean isV1Command;

    /** See {@link ClusterDelta#isDeliberateDeletion}. */
    boolean isDeliberateDeletion;

    final Set<NodeName> changedNodes = new TreeSet<>();
    private final List<DefinitionsDelta> definitionDeltas = new ArrayList<>();
    private final Map<Long, PlacementChange> placementChanges = new LinkedHashMap<>();
    private final List<Promotion> promotions = new ArrayList<>();
    private final Map<VhostName, PolicyMatcher> matchers = new HashMap<>();

    /** Starts from empty cluster metadata. */
    ClusterEdit() {}

    public ClusterEdit(ClusterImage base, long entryIndex) {
        definitions = base.definitions;
        nodes = base.nodes;
        addresses = base.addresses;
        placements = base.placements;
        queuesByIncarnation = base.queuesByIncarnation;
        transientExchanges = base.transientExchanges;
        results = base.results;
        loads = base.loads;
        tasks = base.tasks;
        lastNodeNumber = base.lastNodeNumber;
        lastReplicaGeneration = base.lastReplicaGeneration;
        generation = base.generation;
        isFormed = base.isFormed;
        index = entryIndex;
    }

    ClusterImage image() {
        return new ClusterImage(this);
    }

    ClusterDelta delta(@Nullable ClusterCommand command) {
        return new ClusterDelta(
                false,
                DefinitionsDelta.merge(definitionDeltas),
                Set.copyOf(changedNodes),
                List.copyOf(placementChanges.values()),
                List.copyOf(promotions),
                isDeliberateDeletion,
                changedNodes.isEmpty() && placementChanges.isEmpty() ? null : command);
    }

    /** Returns an id greater than {@code number}, and greater than any id issued before the last force_boot. */
    long nextAbove(long number) {
        return Math.max(number, ((long) generation << GENERATION_SHIFT)) + 1;
    }

    /** Allocates the generation of a new, empty replica: an id that is unique across all queues. */
    long nextReplicaGeneration() {
        lastReplicaGeneration = nextAbove(lastReplicaGeneration);
        return lastReplicaGeneration;
    }

    /** Returns the unique id (incarnation) for a queue that the current log entry creates. */
    long incarnation() {
        return ((long) generation << GENERATION_SHIFT) + index;
    }

    boolean isLive(NodeName name) {
        ClusterNode node = nodes.get(name);
        return node != null && node.isLive();
    }

    void put(MemberAddress member) {
        addresses = addresses.plus(member.name(), member);
    }

    void remove(NodeName node) {
        nodes = nodes.minus(node);
        addresses = addresses.minus(node);
        results = results.minus(node);
        changedNodes.add(node);
    }

    void put(ClusterNode node) {
        nodes = nodes.plus(node.name(), node);
        changedNodes.add(node.name());
    }

    @Nullable
    QueuePlacement placement(long incarnation) {
        QueueName name = queuesByIncarnation.get(incarnation);
        return name == null ? null : placements.get(name);
    }

    void put(QueuePlacement placement) {
        QueuePlacement before = placements.get(placement.queue());
        placements = placements.plus(placement.queue(), placement);
        queuesByIncarnation = queuesByIncarnation.plus(placement.incarnation(), placement.queue());
        recordChange(placement.queue(), placement.incarnation(), before, placement);
    }

    void addPromotion(Promotion promotion) {
        promotions.add(promotion);
    }

    /** Returns the mirroring policy derived from the queue's ha-* keys, or null if it has none. */
    public @Nullable MirroringPolicy mirroringPolicy(QueueName name) {
        QueueDefinition queue = definitions.queue(name);
        if (queue == null) {
            return null;
        }
        PolicyMatcher matcher = matchers.computeIfAbsent(
                name.vhost(),
                vhost -> new PolicyMatcher(
                        definitions.policies(vhost).values(),
                        definitions.operatorPolicies(vhost).values()));
        // Version 1 of the metadata format had no quorum queues, and ignored x-queue-type.
        return (isV1Command && queue.type().replicatesByMajority()
                        ? matcher.forQueue(name.value())
                        : matcher.forQueue(definitions, queue))
                .mirroring();
    }

    boolean isDurable(QueueName name) {
        QueueDefinition queue = definitions.queue(name);
        return queue != null && queue.isDurable();
    }

    /** Applies a definition change, and removes the placements of any queues that it deletes. */
    Outcome applyDefinitionChange(DefinitionChange change) {
        DefinitionChange.AppliedChange applied = change.applyTo(definitions);
        accept(applied);
        return applied.outcome();
    }

    void accept(DefinitionChange.AppliedChange applied) {
        definitions = applied.image();
        DefinitionsDelta delta = applied.delta();
        definitionDeltas.add(delta);
        matchers.keySet().removeAll(delta.policies());
        delta.queuesDeleted().forEach(queue -> removePlacement(queue.name()));
        for (ExchangeDefinition exchange : delta.exchangesDeclared()) {
            if (!exchange.isDurable()) {
                transientExchanges = transientExchanges.plus(exchange.name(), index);
            }
        }
        for (ExchangeDefinition exchange : delta.exchangesDeleted()) {
            transientExchanges = transientExchanges.minus(exchange.name());
        }
    }

    private void removePlacement(QueueName name) {
        QueuePlacement before = placements.get(name);
        if (before != null) {
            placements = placements.minus(name);
            queuesByIncarnation = queuesByIncarnation.minus(before.incarnation());
            recordChange(name, before.incarnation(), before, null);
        }
    }

    private void recordChange(
            QueueName name, long incarnation, @Nullable QueuePlacement before, @Nullable QueuePlacement after) {
        adjustLoads(before, -1);
        adjustLoads(after, 1);
        PlacementChange previous = placementChanges.get(incarnation);
        QueuePlacement original = previous == null ? before : previous.before();
        placementChanges.put(incarnation, new PlacementChange(name, incarnation, original, after));
    }

    private void adjustLoads(@Nullable QueuePlacement placement, int delta) {
        if (placement != null) {
            loads = loads.plus(placement.leader(), placement.nodes(), delta);
        }
    }
}

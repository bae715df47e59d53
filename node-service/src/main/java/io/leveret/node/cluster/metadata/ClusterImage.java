package io.leveret.node.cluster.metadata;

import io.leveret.model.ExchangeName;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable snapshot of the cluster metadata as of one log entry. Each snapshot depends only on the previous one and
 * the next entry, so all nodes that have applied the same entries have the same snapshot. The maps are persistent,
 * because copying 50,000 queues would cost more than the change itself.
 */
public final class ClusterImage {
    public static final ClusterImage EMPTY = new ClusterEdit().image();

    /** Outcome of a command that threw. It is replicated state, so it omits the node-specific exception message. */
    private static final Outcome INTERNAL_ERROR_OUTCOME = Outcome.refused(
            RefusalKind.PRECONDITION_FAILED,
            "the change cannot be applied because of an internal error, and has no effect: see the log of any node");

    final DefinitionsImage definitions;
    final TreePMap<NodeName, ClusterNode> nodes;
    final TreePMap<NodeName, MemberAddress> addresses;
    final TreePMap<QueueName, QueuePlacement> placements;
    final TreePMap<Long, QueueName> queuesByIncarnation;
    /** Exchanges that are not durable, with the log index of their declaration. */
    final TreePMap<ExchangeName, Long> transientExchanges;

    public final TreePMap<NodeName, ClientResults> results;
    final NodeLoads loads;
    final TreePMap<String, TaskOwner> tasks;

    final int lastNodeNumber;
    /** The generation (a cluster-wide unique id) that was assigned to the most recently created replica. */
    public final long lastReplicaGeneration;

    final int generation;
    final boolean isFormed;
    final long index;

    ClusterImage(ClusterEdit edit) {
        this.definitions = edit.definitions;
        this.nodes = edit.nodes;
        this.addresses = edit.addresses;
        this.placements = edit.placements;
        this.queuesByIncarnation = edit.queuesByIncarnation;
        this.transientExchanges = edit.transientExchanges;
        this.results = edit.results;
        this.loads = edit.loads;
        this.tasks = edit.tasks;
        this.lastNodeNumber = edit.lastNodeNumber;
        this.lastReplicaGeneration = edit.lastReplicaGeneration;
        this.generation = edit.generation;
        this.isFormed = edit.isFormed;
        this.index = edit.index;
    }

    /** The outcomes of one node's most recent proposals, kept so that a retry is not applied twice. */
    public record ClientResults(UUID storeId, long boot, long floor, TreePMap<Long, Outcome> byNumber) {}

    /** The result of applying a command. If that threw, the command is refused, and {@code error} is set. */
    public record Applied(
            ClusterImage image,
            Outcome outcome,
            ClusterDelta delta,
            @Nullable RuntimeException error) {
        Applied(ClusterImage image, Outcome outcome, ClusterDelta delta) {
            this(image, outcome, delta, null);
        }
    }

    public DefinitionsImage definitions() {
        return definitions;
    }

    public boolean isEnabled(Feature feature) {
        return definitions.isEnabled(feature);
    }

    /** Returns all nodes that have ever started and are still members, by name. */
    public SortedMap<NodeName, ClusterNode> nodes() {
        return nodes;
    }

    /** Returns the members' addresses, by name. A node's address is recorded before the node is up. */
    public SortedMap<NodeName, MemberAddress> addresses() {
        return addresses;
    }

    /**
     * Returns the mirrored queues that could lose messages if the node left permanently: either no other live node has
     * an in-sync replica, or the node may hold messages that the leader lacks.
     */
    public List<QueueName> queuesDependingOn(NodeName node) {
        return NodeRules.queuesDependingOn(new ClusterEdit(this, index), node);
    }

    /** Whether the node belongs to the cluster, even if it has never been up. */
    public boolean isMember(NodeName name) {
        return nodes().containsKey(name) || addresses.containsKey(name);
    }

    public @Nullable ClusterNode node(NodeName name) {
        return nodes.get(name);
    }

    public boolean hasTransientExchanges() {
        return !transientExchanges.isEmpty();
    }

    /** Whether the node is in maintenance mode. */
    public boolean isDraining(NodeName name) {
        ClusterNode node = nodes.get(name);
        return node != null && node.isDraining();
    }

    /** Returns the zone that the node last announced, even if it is down, or null if it has none. */
    public @Nullable String zone(NodeName name) {
        InternalState.Release release = definitions.internal().releases().get(name.value());
        return release == null ? null : release.zone();
    }

    /** Returns the nodes of each zone, by zone name. Nodes without a zone are omitted. */
    public SortedMap<String, List<NodeName>> zones() {
        SortedMap<String, List<NodeName>> zones = new TreeMap<>();
        for (NodeName node : nodes.keySet()) {
            String zone = zone(node);
            if (zone != null) {
                zones.computeIfAbsent(zone, key -> new ArrayList<>()).add(node);
            }
        }
        return zones;
    }

    /** Returns the number of non-witness nodes, whether running or not. */
    public int dataNodeCount() {
        return dataNodeCount(nodes().values());
    }

    static int dataNodeCount(Collection<ClusterNode> nodes) {
        return (int) nodes.stream().filter(node -> !node.isWitness()).count();
    }

    public boolean isLive(NodeName name) {
        ClusterNode node = nodes.get(name);
        return node != null && node.isLive();
    }

    /** Returns the live nodes other than {@code self}, sorted by name. */
    public List<NodeName> otherLiveNodes(NodeName self) {
        return nodes.keySet().stream()
                .filter(node -> isLive(node) && !node.equals(self))
                .toList();
    }

    /** Returns the placements of all queues, sorted by vhost and name. */
    public NavigableMap<QueueName, QueuePlacement> placements() {
        return placements;
    }

    public Collection<QueuePlacement> placements(VhostName vhost) {
        // The empty name sorts before all others.
        return placements.tailMap(new QueueName(vhost, "")).values().stream()
                .takeWhile(placement -> placement.queue().vhost().equals(vhost))
                .toList();
    }

    public @Nullable QueuePlacement placement(QueueName queue) {
        return placements.get(queue);
    }

    /** Returns the placement of a queue incarnation, or null if it has been deleted. */
    public @Nullable QueuePlacement placement(long incarnation) {
        QueueName name = queuesByIncarnation.get(incarnation);
        return name == null ? null : placements.get(name);
    }

    public NodeLoad load(NodeName name) {
        return loads.of(name);
    }

    /** Returns how many of the queues led by {@code leader} have their oldest mirror on the other node. */
    public int successorCount(NodeName leader, NodeName mirror) {
        return loads.successorCount(leader, mirror);
    }

    /** Returns the owner of each cluster-wide singleton task. The map instance changes only when an owner does. */
    public SortedMap<String, TaskOwner> tasks() {
        return tasks;
    }

    /** Whether listeners must be notified of this image. A delta does not record changes of addresses and tasks. */
    public boolean differsObservably(ClusterImage before, ClusterDelta delta) {
        return !delta.equals(ClusterDelta.NONE) || !addresses.equals(before.addresses) || !tasks.equals(before.tasks);
    }

    /** Returns the cluster generation, which increases whenever force_boot starts a node without a majority. */
    public int generation() {
        return generation;
    }

    /** Whether the cluster's initial vhost and user have been created. */
    public boolean isFormed() {
        return isFormed;
    }

    /** Returns the index of the last applied command. It may exceed the Raft index of the command's log entry. */
    public long index() {
        return index;
    }

    /** Applies a command without checking whether it is a retry of an earlier proposal. */
    public Applied apply(long entryIndex, ClusterCommand command) {
        return applyRule(entryIndex, command, (edit, outcome) -> {});
    }

    /**
     * Applies a command. This is deterministic, so a command that throws does so on every node, and all nodes refuse
     * it. An {@link Error} is not caught: running out of memory or stack affects only one node, which must stop rather
     * than diverge.
     */
    @SuppressWarnings("IllegalCatch") // a logged command that throws would otherwise stop every node on every restart
    private Applied applyRule(long entryIndex, ClusterCommand command, BiConsumer<ClusterEdit, Outcome> recorder) {
        ClusterEdit edit = new ClusterEdit(this, entryIndex);
        Outcome outcome;
        RuntimeException error = null;
        try {
            outcome = CommandRules.apply(edit, command);
        } catch (RuntimeException e) {
            edit = new ClusterEdit(this, entryIndex);
            outcome = INTERNAL_ERROR_OUTCOME;
            error = e;
        }
        recorder.accept(edit, outcome);
        return new Applied(edit.image(), outcome, edit.delta(command), error);
    }

    /** Applies a command unless this proposal was already applied, in which case the original outcome is returned. */
    public Applied apply(long entryIndex, ProposalId id, ClusterCommand command) {
        ClusterEdit edit = new ClusterEdit(this, entryIndex);
        ClientResults client = results.get(id.node());
        boolean isSameStore = client != null && client.storeId().equals(id.storeId());
        if (client != null && isSameStore && id.boot() < client.boot()) {
            // The proposing node has restarted since, so no one awaits the outcome, and retries cannot be detected.
            Outcome outcome = Outcome.refused(RefusalKind.STALE, "proposed by an earlier boot");
            return new Applied(edit.image(), outcome, ClusterDelta.NONE);
        }
        if (client != null && isSameStore && id.boot() == client.boot()) {
            Outcome previous = client.byNumber().get(id.number());
            if (previous != null || id.number() < client.floor()) {
                return new Applied(edit.image(), previous == null ? Outcome.UNCHANGED : previous, ClusterDelta.NONE);
            }
        } else {
            client = new ClientResults(id.storeId(), id.boot(), 0, TreePMap.empty());
        }
        ClientResults proposer = client;
        return applyRule(
                entryIndex,
                command,
                (next, outcome) -> next.results = next.results.plus(id.node(), withOutcome(proposer, id, outcome)));
    }

    private static ClientResults withOutcome(ClientResults client, ProposalId id, Outcome outcome) {
        TreePMap<Long, Outcome> byNumber = client.byNumber().plus(id.number(), outcome);
        long floor = Math.max(client.floor(), id.floor());
        while (byNumber.firstKey() < floor && byNumber.size() > 1) {
            byNumber = byNumber.minusFirstEntry();
        }
        while (byNumber.size() > ClusterEdit.MAX_RESULTS_PER_CLIENT) {
            byNumber = byNumber.minusFirstEntry();
        }
        return new ClientResults(client.storeId(), client.boot(), floor, byNumber);
    }
}

package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.discard.DiscardSamples;
import io.leveret.node.broker.discard.OutcomeRegistry;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.queue.core.KeyMemory;
import io.leveret.node.broker.queue.core.MemoryBudget;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.core.MirrorEviction;
import io.leveret.node.cluster.replication.flow.AdmissionScheduler;
import io.leveret.node.cluster.replication.flow.PeerBacklogTracker;
import io.leveret.node.cluster.replication.flow.SyncScheduler;
import io.leveret.node.cluster.replication.storage.DeliveredIdsFile;
import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.NodeClock;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** State and services shared by all replicas of a node. Thread-safe. */
public final class ReplicaContext {
    public final MetadataStore store;
    public final Journal journal;
    public final NodeClock clock;
    /** Limits the message bodies of all queues. */
    public final MemoryBudget memoryBudget;

    public final ProposalBatcher proposals;
    public final ReplicationSettings settings;
    public final BodyFetcher bodyFetcher;
    public final RebuildRequester rebuildRequester;
    public final FailureHistory failureHistory;
    public final LeaderTotals totals = new LeaderTotals();
    public final MessageLossTracker lossTracker = new MessageLossTracker();
    public final DeliveredIdsFile deliveredIdsFile = new DeliveredIdsFile();
    public final RecoveredMessageCounts recoveredCounts = new RecoveredMessageCounts();
    public final RecoveredPromotions recoveredPromotions = new RecoveredPromotions();
    public final KeyMemory keyMemory = new KeyMemory(HeapBudget.DEDUPLICATION_KEYS.bytes());
    public final IndexMemory indexMemory = new IndexMemory();
    public final DeletionLog deletionLog;
    public final OutcomeRegistry outcomes;
    public final PeerBacklogTracker peerBacklog;
    public final AdmissionScheduler admissionScheduler = new AdmissionScheduler(HeapBudget.REPLICATION_WINDOW.bytes());
    public final SyncScheduler syncScheduler = new SyncScheduler();
    /** Removes lagging mirrors from the in-sync set before their ack deadline expires. Null if disabled. */
    public final @Nullable MirrorEviction eviction;

    private final PeerTransport transport;
    private volatile NodeNumbers nodeNumbers;

    private volatile boolean isMajorityLost;

    // These depend on the replicas, so they are created later. Each is set once, before the replicas start.
    private volatile @Nullable DeadLetterSinkFactory deadLetterSinkFactory;
    private volatile @Nullable DeliveryMemory deliveryMemory;
    private volatile @Nullable Origins origins;
    private volatile Removal.@Nullable Listener removals;

    /** The services through which leaders reach the nodes of their publishers and consumers. */
    public record Origins(OriginSink sink, UsageSource usage, ClaimSource claims) {}

    public ReplicaContext(
            MetadataStore store,
            Journal journal,
            PeerTransport transport,
            NodeClock clock,
            ReplicationSettings settings,
            ProposalBatcher proposals,
            BodyFetcher bodyFetcher,
            RebuildRequester rebuildRequester) {
        this.store = store;
        this.journal = journal;
        this.transport = transport;
        this.clock = clock;
        this.memoryBudget = new MemoryBudget(settings.maxBodyBytes());
        this.proposals = proposals;
        this.settings = settings;
        this.failureHistory = new FailureHistory(settings.failureBackoffNanos());
        this.bodyFetcher = bodyFetcher;
        this.rebuildRequester = rebuildRequester;
        this.nodeNumbers = NodeNumbers.of(store.cluster());
        this.deletionLog =
                new DeletionLog(store.localNode(), store.boot(), LoggerFactory.getLogger(DeletionLog.class)::warn);
        this.outcomes = new OutcomeRegistry(
                store::image,
                clock,
                new DiscardSamples(HeapBudget.DISCARD_SAMPLES.bytes()),
                DiscardLogUpdater.newLog(store, clock));
        this.peerBacklog = new PeerBacklogTracker(clock::nanoTime);
        this.eviction = settings.mirrorLagNanos() == 0
                ? null
                : new MirrorEviction(
                        settings.mirrorLagNanos(),
                        new MirrorLinks(store, node -> nodeNumbers().name(node), this::link, peerBacklog, totals),
                        clock::nanoTime);
    }

    public Removal.Listener removals() {
        return Objects.requireNonNull(removals, "the removal listener is not set");
    }

    public void setRemovalListener(Removal.Listener listener) {
        removals = listener;
    }

    public NodeNumbers nodeNumbers() {
        return nodeNumbers;
    }

    public void setNodeNumbers(NodeNumbers newNumbers) {
        nodeNumbers = newNumbers;
    }

    public int localNodeNumber() {
        return nodeNumbers.number(store.localNode());
    }

    /** Returns whether the message may be sent with {@link io.leveret.node.cluster.peer.PeerOutbox#sendShared}. */
    public boolean mayShareBody(Message message) {
        return message.isShared() && store.cluster().isEnabled(Feature.SHARED_BODIES);
    }

    public boolean isMajorityLost() {
        return isMajorityLost;
    }

    public void setMajorityLost(boolean isLost) {
        isMajorityLost = isLost;
    }

    /** Throws unless all collaborators are set, so that the node fails at startup, and not at their first use. */
    public void requireCollaborators() {
        deadLetterSinkFactory();
        deliveryMemory();
        origins();
        removals();
    }

    public DeadLetterSinkFactory deadLetterSinkFactory() {
        return Objects.requireNonNull(deadLetterSinkFactory, "the dead-letter sink factory is not set");
    }

    public void setDeadLetterSinkFactory(DeadLetterSinkFactory factory) {
        deadLetterSinkFactory = factory;
    }

    public DeliveryMemory deliveryMemory() {
        return Objects.requireNonNull(deliveryMemory, "the delivery memory is not set");
    }

    public void setDeliveryMemory(DeliveryMemory memory) {
        deliveryMemory = memory;
    }

    public Origins origins() {
        return Objects.requireNonNull(origins, "the origins are not set");
    }

    public void setOrigins(Origins services) {
        origins = services;
    }

    /** Returns the open link to a node, or null. */
    public @Nullable PeerLink link(int node) {
        NodeName name = nodeNumbers.name(node);
        return name == null ? null : transport.link(name);
    }
}

package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.queue.core.KeyMemory;
import io.leveret.node.broker.queue.core.MemoryBudget;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.core.MirrorEviction;
import io.leveret.node.cluster.replication.flow.AdmissionScheduler;
import io.leveret.node.cluster.replication.flow.PeerBacklogTracker;
import io.leveret.node.cluster.replication.flow.SyncScheduler;
import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** State and services shared by all replicas of a node. Thread-safe. */
final class ReplicaContext {
    final MetadataStore store;
    final Journal journal;
    final NodeClock clock;
    final MemoryBudget memoryBudget;
    final ProposalBatcher proposals;
    final ReplicationSettings settings;
    final BodyFetcher bodyFetcher;
    final RebuildRequester rebuildRequester;
    final FailureHistory failureHistory;
    final LeaderTotals totals = new LeaderTotals();
    final MessageLossTracker lossTracker = new MessageLossTracker();
    final DeliveredIdsFile deliveredIdsFile = new DeliveredIdsFile();
    final RecoveredMessageCounts recoveredCounts = new RecoveredMessageCounts();
    final RecoveredPromotions recoveredPromotions = new RecoveredPromotions();
    final KeyMemory keyMemory = new KeyMemory(HeapBudget.DEDUPLICATION_KEYS.bytes());
    final DeletionLog deletionLog;
    final PeerBacklogTracker peerBacklog;
    final AdmissionScheduler admissionScheduler = new AdmissionScheduler(HeapBudget.REPLICATION_WINDOW.bytes());
    final SyncScheduler syncScheduler = new SyncScheduler();
    /** Removes lagging mirrors from the in-sync set before their ack deadline expires. Null if disabled. */
    final @Nullable MirrorEviction eviction;

    private final PeerTransport transport;
    private volatile NodeNumbers nodeNumbers;

    private volatile boolean isPaused;
    /** Set once by {@link LocalReplicas#setDeadLetterSinkFactory}. */
    private volatile DeadLetterSinkFactory deadLetterSinkFactory = (queue, source, executor) -> DeadLetterSink.NONE;

    /** Set once by {@link LocalReplicas#setDeliveryMemory}. */
    private volatile DeliveryMemory deliveryMemory = DeliveryMemory.standalone();
    /** Set once by {@link LocalReplicas#setOriginSink}. */
    private volatile OriginSink originSink = (incarnation, executor, message) -> {};

    /** Set once by {@link LocalReplicas#setUsageSource}. */
    private volatile UsageSource usageSource = incarnation -> CompletableFuture.completedFuture(UsageSource.UNKNOWN);

    /** Set once by {@link LocalReplicas#setClaimSource}. */
    private volatile ClaimSource claimSource = (incarnation, epoch, node) -> CompletableFuture.completedFuture(null);

    ReplicaContext(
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
        this.peerBacklog = new PeerBacklogTracker(clock::nanoTime);
        this.eviction = settings.mirrorLagNanos() == 0
                ? null
                : new MirrorEviction(
                        settings.mirrorLagNanos(),
                        new MirrorLinks(store, node -> nodeNumbers().name(node), this::link, peerBacklog, totals),
                        clock::nanoTime);
    }

    NodeNumbers nodeNumbers() {
        return nodeNumbers;
    }

    void setNodeNumbers(NodeNumbers newNumbers) {
        nodeNumbers = newNumbers;
    }

    int localNodeNumber() {
        return nodeNumbers.number(store.localNode());
    }

    /** Returns whether the message may be sent with {@link io.leveret.node.cluster.peer.PeerOutbox#sendShared}. */
    boolean mayShareBody(Message message) {
        return message.isShared() && new FeatureFlags(store.cluster()).isEnabled(Feature.SHARED_BODIES);
    }

    /** Returns whether this node is paused because it has no Raft majority. */
    boolean isPaused() {
        return isPaused;
    }

    void setPaused(boolean paused) {
        isPaused = paused;
    }

    DeadLetterSinkFactory deadLetterSinkFactory() {
        return deadLetterSinkFactory;
    }

    void setDeadLetterSinkFactory(DeadLetterSinkFactory factory) {
        deadLetterSinkFactory = factory;
    }

    DeliveryMemory deliveryMemory() {
        return deliveryMemory;
    }

    void setDeliveryMemory(DeliveryMemory memory) {
        deliveryMemory = memory;
    }

    OriginSink originSink() {
        return originSink;
    }

    void setOriginSink(OriginSink sink) {
        originSink = sink;
    }

    UsageSource usageSource() {
        return usageSource;
    }

    void setUsageSource(UsageSource source) {
        usageSource = source;
    }

    ClaimSource claimSource() {
        return claimSource;
    }

    void setClaimSource(ClaimSource source) {
        claimSource = source;
    }

    /** Returns the open link to a node, or null. */
    @Nullable
    PeerLink link(int node) {
        NodeName name = nodeNumbers.name(node);
        return name == null ? null : transport.link(name);
    }
}

package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.DeliveryMemory;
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

/** What all replicas of a node share. Any thread. */
final class ReplicaContext {
    final MetadataStore store;
    final Journal journal;
    final NodeClock clock;
    final MemoryBudget budget;
    final ProposalBatcher proposals;
    final ReplicationSettings settings;
    final ReplicaBodyFetcher rescue;
    final RebuildRequests rebuilds;
    final FailureHistory faults;
    final LeaderTotals totals = new LeaderTotals();
    final MessageLossTracker lost = new MessageLossTracker();
    final DeliveredIdsFile deliveredAtStop = new DeliveredIdsFile();
    final RecoveredMessageCounts found = new RecoveredMessageCounts();
    final DeletionLog deletions;
    final PeerBacklogTracker unanswered;
    final AdmissionScheduler admission = new AdmissionScheduler(HeapBudget.REPLICATION_WINDOW.bytes());
    final SyncScheduler sync = new SyncScheduler();
    /** Null if mirrors always get their deadline. */
    final @Nullable MirrorEviction eviction;

    private final PeerTransport transport;
    /** Changes with the metadata. */
    private volatile NodeNumbers numbers;

    private volatile boolean isPaused;
    /** Set once by {@link LocalReplicas#deadLetterThrough}. */
    private volatile DeadLetterSinkFactory deadLetters = DeadLetterSinkFactory.DROPPING;

    /** Set once by {@link LocalReplicas#setDeliveryMemory}. */
    private volatile DeliveryMemory deliveryMemory = DeliveryMemory.standalone();
    /** Set once by {@link LocalReplicas#answerThrough}. */
    private volatile OriginSink origins = (incarnation, from, message) -> {};

    /** Set once by {@link LocalReplicas#queryUsageThrough}. */
    private volatile UsageSource usage = incarnation -> CompletableFuture.completedFuture(UsageSource.UNKNOWN);

    ReplicaContext(
            MetadataStore store,
            Journal journal,
            PeerTransport transport,
            NodeClock clock,
            ReplicationSettings settings,
            ProposalBatcher proposals,
            ReplicaBodyFetcher rescue,
            RebuildRequests rebuilds) {
        this.store = store;
        this.journal = journal;
        this.transport = transport;
        this.clock = clock;
        this.budget = new MemoryBudget(settings.bodyBytesMax());
        this.proposals = proposals;
        this.settings = settings;
        this.faults = new FailureHistory(settings.faultPauseNanos());
        this.rescue = rescue;
        this.rebuilds = rebuilds;
        this.numbers = NodeNumbers.of(store.cluster());
        this.deletions =
                new DeletionLog(store.localNode(), store.boot(), LoggerFactory.getLogger(DeletionLog.class)::warn);
        this.unanswered = new PeerBacklogTracker(clock::nanoTime);
        this.eviction = settings.mirrorLagNanos() == 0
                ? null
                : new MirrorEviction(
                        settings.mirrorLagNanos(),
                        new MirrorLinks(store, node -> numbers().name(node), this::link, unanswered, totals),
                        clock::nanoTime);
    }

    NodeNumbers numbers() {
        return numbers;
    }

    void numbers(NodeNumbers now) {
        numbers = now;
    }

    /** The number of this node. */
    int self() {
        return numbers.number(store.localNode());
    }

    /** Whether the message may be sent with {@link io.leveret.node.cluster.peer.PeerOutbox#sendShared}. */
    boolean mayShareBody(Message message) {
        return message.isShared() && new FeatureFlags(store.cluster()).isEnabled(Feature.SHARED_BODIES);
    }

    /** Whether this node has no Raft majority. */
    boolean isPaused() {
        return isPaused;
    }

    void pause(boolean isPausedNow) {
        isPaused = isPausedNow;
    }

    DeadLetterSinkFactory deadLetters() {
        return deadLetters;
    }

    void deadLetters(DeadLetterSinkFactory sinks) {
        deadLetters = sinks;
    }

    DeliveryMemory deliveryMemory() {
        return deliveryMemory;
    }

    void setDeliveryMemory(DeliveryMemory memory) {
        deliveryMemory = memory;
    }

    OriginSink origins() {
        return origins;
    }

    void origins(OriginSink sink) {
        origins = sink;
    }

    UsageSource usage() {
        return usage;
    }

    void usage(UsageSource source) {
        usage = source;
    }

    /** The open link to a node, or null. */
    @Nullable
    PeerLink link(int node) {
        NodeName name = numbers.name(node);
        return name == null ? null : transport.link(name);
    }
}

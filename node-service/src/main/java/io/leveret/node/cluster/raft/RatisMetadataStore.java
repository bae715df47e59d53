package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.AuthoredChange;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ChangeProposer;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.ConnectionEpochs;
import io.leveret.node.cluster.metadata.DefinitionLimits;
import io.leveret.node.cluster.metadata.IsolatingListener;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.metadata.ProposalId;
import io.leveret.node.cluster.metadata.ReplicaSelector;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Metadata store backed by Ratis. A single worker thread submits proposals, performs reads and monitors the group. The
 * metadata is updated on Ratis's apply thread. Listeners run and stages complete on that thread, so they must not
 * block.
 *
 * <pre>
 * new --start()--> forming --(there is a leader, and this node has caught up)--> serving --close()--> closed
 * </pre>
 *
 * <p>{@link #start} completes at "serving". If Ratis closes the group unexpectedly, the node stops, because it would
 * otherwise continue with stale metadata.
 */
public final class RatisMetadataStore implements MetadataStore, AutoCloseable {
    private static final long FAST_POLL_NANOS = Duration.ofMillis(100).toNanos();

    private static final long IDLE_POLL_NANOS = Duration.ofMillis(500).toNanos();
    private static final long FORMATION_POLL_NANOS = Duration.ofMillis(250).toNanos();

    private final MetadataSettings settings;
    private final NodeIdentity identity;
    private final ChangeProposer changeProposer;
    private final NodeClock clock;
    private final FaultHandler faultHandler;
    /** The current metadata. Written only by the apply thread. */
    private volatile ClusterImage image = ClusterImage.EMPTY;

    private volatile LogPosition definitionsVersion = new LogPosition(0, 0, -1);

    private final List<MetadataListener> earlyListeners = new CopyOnWriteArrayList<>();
    private final List<MetadataListener> listeners = new CopyOnWriteArrayList<>();

    private final CompletableFuture<@Nullable Void> started = new CompletableFuture<>();
    private final FollowerCommitAdvancer commits = new FollowerCommitAdvancer(this::wake);
    private final LocalRaftServer raft;
    private final GroupFormation formation;
    private final RaftProposer proposer;
    private final BarrierReads reads;
    private final MajorityMonitor majority;
    private volatile @Nullable Worker worker;

    private final RaftMaintenance maintenance;
    private final VoterRemoval voterRemoval;
    private final Queue<NodeName> pendingReconnects = new ConcurrentLinkedQueue<>();
    private final ElectionTrigger elections;
    private final List<Runnable> electionListeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasNewLeader = new AtomicBoolean();
    private volatile MetadataPropagation propagation = new MetadataPropagation.Local(this::cluster);
    private volatile Consumer<AuthoredChange> ownChangeListener = change -> {};
    private volatile boolean isClosing;

    /**
     * Opens the storage and binds the address. Nothing is sent before {@link #start}.
     *
     * @throws IOException if the address is in use, or the data is corrupt and no other node has a copy; the node must
     *     not start in that case
     */
    public RatisMetadataStore(
            MetadataSettings settings,
            NodeIdentity identity,
            ReplicaSelector selector,
            NodeClock clock,
            FaultHandler faultHandler)
            throws IOException {
        this.settings = settings;
        this.identity = identity;
        this.changeProposer = new ChangeProposer(this, selector, this::propose);
        this.clock = clock;

        this.faultHandler = faultHandler;
        this.voterRemoval = new VoterRemoval(settings, faultHandler, clock.nanoTime());
        FileTree.createDirectories(settings.dir());

        ForceBoot.completePreparation(settings);
        MetadataDirectory.rejectForeignLog(settings);
        MetadataCorruptionCheck.setAsideIfCorrupt(settings, identity.boot());
        MemberState state = settings.readState();
        SnapshotConfiguration.completeInstall(settings.groupDirectory(state.generation()));
        this.raft = new LocalRaftServer(
                settings,
                state,
                group -> new MetadataStateMachine(new StateMachineCallbacks(), faultHandler),
                commits::onLogWritten);
        this.maintenance = new RaftMaintenance(raft, settings.snapshotEntries(), clock.nanoTime());
        this.elections = new ElectionTrigger(raft, settings, this::wake, clock.nanoTime());
        this.formation = new GroupFormation(settings, state, raft);
        this.proposer = new RaftProposer(settings.node(), identity, raft, settings.proposalTimeout(), this::catchUp);
        this.reads = new BarrierReads(raft, settings.proposalTimeout(), this::wake);
        this.majority = new MajorityMonitor(
                raft, reads, new MajorityState(settings.pauseAfter(), clock.nanoTime()), this::onCaughtUp);
    }

    /** Joins the Raft group. Completes once caught up with a majority, which may need other nodes to start first. */
    public CompletionStage<@Nullable Void> start() throws IOException {
        raft.start();
        worker = Worker.start("metadata", this::step, faultHandler);
        return started;
    }

    /**
     * Called when a node becomes reachable again, to reopen the Raft connections to it. After a partition, TCP backoff
     * can stall an old connection for as long as the partition lasted. May be called from any thread.
     */
    public void onNodeReachable(NodeName node) {
        pendingReconnects.add(node);
        wake();
    }

    /** Called from any thread when a node's process exits. Triggers an election if it was the Raft leader. */
    public void onProcessExited(NodeName node) {
        elections.onProcessExited(node);
    }

    /** Enables early elections when the Raft leader stops responding. May be called from any thread. */
    public void enableLeaderSilenceDetection(ElectionPeers peers) {
        elections.enableSilenceDetection(peers);
    }

    @Override
    public void onNodeSilent(NodeName node) {
        elections.onNodeSilent(node);
    }

    /** Completes with whether this node agrees to an early election. May be called from any thread. */
    public CompletionStage<Boolean> onElectionPoll(Candidacy candidate) {
        return elections.onPolled(candidate);
    }

    /** Makes one attempt to transfer the Raft leadership, if this node has it. May be called from any thread. */
    public void transferRaftLeadership(NodeName successor) {
        maintenance.requestTransfer(successor);
        wake();
    }

    private void wake() {
        Worker current = worker;
        if (current != null) {
            current.wakeUp();
        }
    }

    private long step() {
        try {
            if (!raft.isGroupClosed() || isClosing) {
                return stepWithRaft();
            }
        } catch (IllegalStateException e) {
            // Ratis may have closed its log concurrently, which is handled below.
            if (!raft.isGroupClosed()) {
                throw e;
            }
        }
        if (!isClosing) {
            voterRemoval.onRaftStopped(clock.nanoTime());
        }
        return IDLE_POLL_NANOS;
    }

    private long stepWithRaft() {
        for (NodeName node = pendingReconnects.poll(); node != null; node = pendingReconnects.poll()) {
            raft.reconnect(RaftPeerId.valueOf(node.value()));
        }
        if (!formation.step()) {
            return FORMATION_POLL_NANOS;
        }
        long now = clock.nanoTime();
        formation.markJoinedIfRecorded(image);
        if (hasCaughtUp()) {
            formation.onCaughtUp();
        }
        maintenance.step(image, now);
        voterRemoval.step(raft, formation, image, hasMajority(), now);
        if (hasNewLeader.getAndSet(false)) {
            // Resend to the new leader now, because requests to the old one would take seconds to time out.
            proposer.resend(now);
            reads.resend(now);
            electionListeners.forEach(Runnable::run);
        }
        long waitNanos = elections.step(now, this::voters);
        majority.step(now);
        boolean isStable = majority.hasMajority() && raft.leader() != null;
        waitNanos = minDelay(Math.min(waitNanos, isStable ? IDLE_POLL_NANOS : FAST_POLL_NANOS), proposer.step(now));
        waitNanos = minDelay(waitNanos, commits.step(raft.division(), formation.generation(), reads, now));
        return minDelay(waitNanos, reads.step(now));
    }

    public VoterRemoval voterRemoval() {
        return voterRemoval;
    }

    @Override
    public CompletionStage<?> whenVoterRemoved(NodeName node) {
        return voterRemoval.whenVoterRemoved(node);
    }

    private static long minDelay(long nanos, @Nullable Long otherNanos) {
        return otherNanos == null ? nanos : Math.min(nanos, otherNanos);
    }

    /**
     * Suspends this node, for example because its disk hangs, or lets it catch up and rejoin. A suspended node gives up
     * the Raft leadership and behaves as if it had no majority. May be called from any thread.
     */
    public void suspend(boolean suspended) {
        majority.setSuspended(suspended);
        wake();
    }

    /** Returns whether the other voters form a majority without this node. */
    public boolean hasMajorityWithoutSelf() {
        int voters = raft.currentVoters().size();
        return voters - 1 > voters / 2;
    }

    /** Completes startup once this node has caught up with a majority. Returns true if already started. */
    private boolean onCaughtUp() {
        if (started.isDone()) {
            return true;
        }
        try {
            BootCheck.verifyBoot(settings, identity, image, formation.hadLog());
            raiseGeneration();
        } catch (IOException e) {
            started.completeExceptionally(e);
        }
        return false;
    }

    /** Records the new cluster generation after a forced boot. Must precede other commands, or ids could be reused. */
    private void raiseGeneration() {
        int generation = formation.generation();
        if (cluster().generation() >= generation) {
            started.complete(null);
            return;
        }
        propose(new ClusterCommand.RaiseGeneration(generation)).whenComplete((outcome, failure) -> {
            if (cluster().generation() >= generation) {
                started.complete(null);
            } else if (!isClosing) {
                raiseGeneration();
            }
        });
    }

    /**
     * State machine callbacks, run on the apply thread. Listeners are notified before a proposal completes, so the
     * proposer always sees the effect of its command.
     */
    private final class StateMachineCallbacks implements MetadataStateMachine.Listener {
        @Override
        public Runnable onCommandApplied(
                LogPosition entry, ProposalId id, Outcome outcome, ClusterDelta delta, ClusterImage next) {
            DefinitionsImage before = image.definitions();
            ClusterNode localNode = image.node(settings.node());
            if (localNode != null && localNode.boot() == identity.boot() && !next.isMember(localNode.name())) {
                voterRemoval.onSelfRemoved();
            }
            if (!before.equals(next.definitions())
                    || image.generation() != next.generation()
                    || !ConnectionEpochs.areSame(image, next)) {
                definitionsVersion = entry;
            }
            if (next.differsObservably(image, delta)) {
                publishImage(delta, next);
            } else {
                image = next;
            }
            String author = before.equals(next.definitions()) ? null : proposer.author(id);
            if (author != null) {
                ownChangeListener.accept(new AuthoredChange(author, delta.definitions(), before, next.definitions()));
            }

            delta.nodes().stream().filter(node -> next.node(node) == null).forEach(voterRemoval::onNodeRemoved);
            return () -> {
                if (proposer.onApplied(id, outcome) && proposer.hasQueued()) {
                    wake();
                }
            };
        }

        private void publishImage(ClusterDelta delta, ClusterImage next) {
            earlyListeners.forEach(listener -> listener.onMetadataChanged(delta, next));
            image = next;
            listeners.forEach(listener -> listener.onMetadataChanged(delta, next));
        }

        @Override
        public void onEntryApplied(LogPosition entry) {
            commits.onApplied(entry);
        }

        @Override
        public void onSnapshotLoaded(LogPosition position, ClusterImage next) {
            definitionsVersion = position;
            publishImage(ClusterDelta.RELOAD, next);
            commits.onApplied(position);
            // Skipped for the initial snapshot, which is loaded before this store has started.
            if (worker != null) {
                proposer.onImageReloaded(next);
            }
        }

        @Override
        public void onLeaderElected() {
            hasNewLeader.set(true);
            wake();
        }

        @Override
        public CompletionStage<ByteBuffer> onLeaseRenewal(ByteBuffer request) {
            return propagation.onLeaseRenewal(request);
        }

        @Override
        public void onUnexpectedClose() {
            if (!isClosing) {
                voterRemoval.onExcluded(
                        "this node was removed from the Raft group. If the cluster has forgotten this node,"
                                + " start it again and use join_cluster or reset, which keep its messages");
            }
        }
    }

    @Override
    public ClusterImage cluster() {
        return image;
    }

    @Override
    public DefinitionsImage image() {
        return image.definitions();
    }

    /**
     * Applies a committed entry locally without delay. Also issues a quorum read, which makes the Raft leader
     * announce the commit to all followers. Definition changes skip that read, as they use {@link #whenPropagated}.
     */
    private void catchUp(List<ClusterCommand> commands, LogPosition position) {
        whenApplied(position);
        if (!commands.stream().allMatch(ClusterCommand::isDefinitionChange)) {
            clusterUpToDate();
        }
    }

    /** Returns the last entry that this node has applied. May be called from any thread. */
    public LogPosition lastApplied() {
        return commits.lastApplied();
    }

    /** Returns the last entry that changed the definitions or the {@link ConnectionEpochs}. Updated before the change is visible. Thread-safe. */
    public LogPosition definitionsVersion() {
        return definitionsVersion;
    }

    /** Whether this node has no Raft log to vote with, and waits to join its cluster. May be called from any thread. */
    public boolean isWaitingToJoin() {
        return formation.awaitsLeader();
    }

    /** Returns whether this process has ever caught up with a majority. May be called from any thread. */
    public boolean hasCaughtUp() {
        return started.isDone() && !started.isCompletedExceptionally();
    }

    /** Completes when this node has applied the given committed entry. Fails without a majority. Thread-safe. */
    public CompletionStage<?> whenApplied(LogPosition position) {
        return commits.whenApplied(position, clock.nanoTime());
    }

    @Override
    public CompletionStage<Outcome> propose(ClusterCommand command) {
        CompletionStage<Outcome> result = propose(command, INTERNAL_AUTHOR);
        if (command.blocksConfirms()) {
            result.thenRun(() -> propagation.announce(lastApplied()));
        }
        return result;
    }

    @Override
    public CompletionStage<Outcome> propose(ClusterCommand command, String author) {
        CompletableFuture<Outcome> result = proposer.propose(command, author, clock.nanoTime());
        wake();
        return result;
    }

    /** Sends a renewal of the routing lease to a voter, bypassing the log. Fails unless it is granted. Thread-safe. */
    public CompletionStage<ByteBuffer> sendLeaseRenewal(NodeName voter, ByteBuffer request) {
        return raft.query(RaftPeerId.valueOf(voter.value()), request);
    }

    /** Sets how changes are propagated to other nodes. Call once, before {@link #start}. It depends on this store. */
    public void setPropagation(MetadataPropagation newPropagation) {
        propagation = newPropagation;
    }

    @Override
    public @Nullable DefinitionsImage currentImage() {
        ClusterImage current = propagation.currentImage();
        return current == null ? null : current.definitions();
    }

    @Override
    public CompletionStage<?> whenCurrent() {
        return propagation.whenCurrent();
    }

    @Override
    public CompletionStage<?> whenPropagated() {
        return propagation.whenPropagated();
    }

    /**
     * Sets the listener for changes that this node has proposed. Must be called only once. Each change is reported by
     * at most one node. It is not reported if that node exits before applying it, or catches up from a snapshot.
     *
     * @param listener called in order on the apply thread; must not block
     */
    public void setOwnChangeListener(Consumer<AuthoredChange> listener) {
        ownChangeListener = listener;
    }

    /** Submits a change, and completes only when it is visible on all nodes. Internal commands do not wait for that. */
    @Override
    public CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        return changeProposer.submit(change, author).thenCompose(this::propagate);
    }

    @Override
    public CompletionStage<Outcome> declareAll(List<DefinitionChange> declarations, String author) {
        return changeProposer.declareAll(declarations, author).thenCompose(this::propagate);
    }

    private CompletionStage<Outcome> propagate(Outcome outcome) {
        return outcome.isRefused()
                ? CompletableFuture.completedFuture(outcome)
                : whenPropagated().thenApply(ignored -> outcome);
    }

    @Override
    public CompletionStage<ClusterImage> clusterUpToDate() {
        CompletableFuture<@Nullable Void> barrier = reads.request(clock.nanoTime());
        wake();
        return barrier.thenApply(ignored -> cluster());
    }

    @Override
    public CompletionStage<DefinitionsImage> fetchLatest() {
        return clusterUpToDate().thenApply(ClusterImage::definitions);
    }

    @Override
    public void addListener(MetadataListener listener) {
        listeners.add(new IsolatingListener(listener));
    }

    @Override
    public void addEarlyListener(MetadataListener listener) {
        earlyListeners.add(new IsolatingListener(listener));
    }

    @Override
    public void addListener(DefinitionsListener listener) {
        listeners.add(new IsolatingListener((delta, next) -> {
            DefinitionsDelta definitions = delta.definitions();
            if (!definitions.equals(DefinitionsDelta.NONE)) {
                listener.onChanged(definitions, next.definitions());
            }
        }));
    }

    @Override
    public void addMajorityListener(MajorityListener listener) {
        majority.addListener(listener);
    }

    @Override
    public DefinitionLimits limits() {
        return changeProposer.limits();
    }

    @Override
    public NodeName localNode() {
        return settings.node();
    }

    @Override
    public long boot() {
        return identity.boot();
    }

    @Override
    public UUID storeId() {
        return identity.storeId();
    }

    @Override
    public @Nullable NodeName raftLeader() {
        RaftPeerId leader = raft.leader();
        return leader == null ? null : new NodeName(leader.toString());
    }

    @Override
    public void addRaftLeaderListener(Runnable task) {
        electionListeners.add(task);
    }

    @Override
    public boolean isRaftLeader() {
        return raft.isLeader();
    }

    @Override
    public boolean hasRecentResponseFrom(NodeName node) {
        return raft.hasRecentResponseFrom(RaftPeerId.valueOf(node.value()), settings.maxElectionTimeout());
    }

    /** Returns whether this node is the Raft leader and has had no response from the peer for this long. */
    public boolean isUnresponsive(NodeName node, Duration timeout) {
        return raft.isLeader() && !raft.hasRecentResponseFrom(RaftPeerId.valueOf(node.value()), timeout);
    }

    @Override
    public boolean hasMajority() {
        return majority.hasMajority();
    }

    LocalRaftServer raft() {
        return raft;
    }

    GroupFormation formation() {
        return formation;
    }

    public Set<NodeName> voters() {
        return raft.currentVoters().stream()
                .map(peer -> new NodeName(peer.getId().toString()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Closes the store. Pending requests fail with an unknown outcome. */
    @Override
    public void close() throws IOException {
        isClosing = true;
        Worker current = worker;
        if (current != null) {
            current.close();
        }
        elections.close();
        proposer.close();
        commits.close();
        reads.close();
        raft.close();
    }
}

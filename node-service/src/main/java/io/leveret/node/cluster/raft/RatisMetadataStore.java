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
 * The metadata store on Ratis. One worker thread proposes, reads and watches. The image changes on the applying thread
 * of Ratis. Listeners run and stages complete on that thread, so they must not block.
 *
 * <pre>
 * new --start()--> forming --(there is a leader, and this node has caught up)--> serving --close()--> closed
 * </pre>
 *
 * <p>{@link #start} completes at "serving". If Ratis ends this node's membership in the group by itself, the node
 * stops, because it would continue with old metadata.
 */
public final class RatisMetadataStore implements MetadataStore, AutoCloseable {
    private static final long BUSY_NANOS = Duration.ofMillis(100).toNanos();

    private static final long CALM_NANOS = Duration.ofMillis(500).toNanos();
    private static final long FORMING_NANOS = Duration.ofMillis(250).toNanos();

    private final MetadataSettings settings;
    private final NodeIdentity identity;
    private final ChangeProposer placing;
    private final NodeClock clock;
    private final FaultHandler faults;
    /** Written by the applying thread. */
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

    private final RaftMaintenance upkeep;
    private final VoterRemoval removal;
    private final Queue<NodeName> reachable = new ConcurrentLinkedQueue<>();
    private final ElectionTrigger elections;
    private final List<Runnable> electionListeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isElected = new AtomicBoolean();
    private volatile MetadataPropagation propagation = new MetadataPropagation.Local(this::cluster);
    private volatile Consumer<AuthoredChange> ownChanges = change -> {};
    private volatile boolean isClosing;

    /**
     * Opens the data and binds the address. Sends nothing before {@link #start}.
     *
     * @throws IOException when the address is in use, or the data is damaged and no other node has it; then the node
     *     must not start
     */
    public RatisMetadataStore(
            MetadataSettings settings,
            NodeIdentity identity,
            ReplicaSelector choice,
            NodeClock clock,
            FaultHandler faults)
            throws IOException {
        this.settings = settings;
        this.identity = identity;
        this.placing = new ChangeProposer(this, choice, this::propose);
        this.clock = clock;

        this.faults = faults;
        this.removal = new VoterRemoval(settings, faults, clock.nanoTime());
        FileTree.createFolders(settings.folder());

        ForceBoot.finish(settings);
        MetadataDirectory.refuseForeign(settings);
        MetadataCorruptionCheck.setAside(settings, identity.boot());
        MemberState state = settings.state();
        this.raft = new LocalRaftServer(
                settings,
                state,
                group -> new MetadataStateMachine(new StateMachineCallbacks(), faults),
                commits::written);
        this.upkeep = new RaftMaintenance(raft, settings.snapshotEntries(), clock.nanoTime());
        this.elections = new ElectionTrigger(raft, settings, this::wake, clock.nanoTime());
        this.formation = new GroupFormation(settings, state, raft);
        this.proposer = new RaftProposer(settings.node(), identity, raft, settings.proposalDeadline(), this::catchUp);
        this.reads = new BarrierReads(raft, settings.proposalDeadline(), this::wake);
        this.majority = new MajorityMonitor(
                raft, reads, new MajorityState(settings.pauseAfter(), clock.nanoTime()), this::caughtUp);
    }

    /**
     * Joins the group. The stage completes when this node has caught up with a majority. This can take until enough
     * other nodes have started.
     */
    public CompletionStage<@Nullable Void> start() throws IOException {
        raft.start();
        worker = Worker.start("metadata", this::step, faults);
        return started;
    }

    /**
     * A node can be reached again, so Raft gets new connections to it. After a partition TCP uses an old connection only
     * after a pause, which is up to as long as the partition was. Any thread.
     */
    public void reachableAgain(NodeName node) {
        reachable.add(node);
        wake();
    }

    /** The process of a node has ended. If it was the Raft leader, the others elect another one at once. Any thread. */
    public void processEnded(NodeName node) {
        elections.processEnded(node);
    }

    /** From now on a silent Raft leader is replaced right after the election timeout. Any thread. */
    public void replaceSilentLeaders() {
        elections.watchSilence();
    }

    private void wake() {
        Worker running = worker;
        if (running != null) {
            running.ring();
        }
    }

    private long step() {
        try {
            if (!raft.hasEnded() || isClosing) {
                return stepWithRaft();
            }
        } catch (IllegalStateException e) {
            // Ratis may close its log during a step.
            if (!raft.hasEnded()) {
                throw e;
            }
        }
        if (!isClosing) {
            removal.raftEnded(clock.nanoTime());
        }
        return CALM_NANOS;
    }

    private long stepWithRaft() {
        for (NodeName each = reachable.poll(); each != null; each = reachable.poll()) {
            raft.reconnect(RaftPeerId.valueOf(each.value()));
        }
        if (!formation.step()) {
            return FORMING_NANOS;
        }
        long now = clock.nanoTime();
        formation.noteIfRecorded(image);
        upkeep.step(image, now);
        removal.step(raft, formation, image, hasMajority(), now);
        if (isElected.getAndSet(false)) {
            // What was sent to a silent leader would fail only after seconds.
            proposer.resend(now);
            reads.resend(now);
            electionListeners.forEach(Runnable::run);
        }
        long wait = elections.step(now, this::voters);
        majority.step(now);
        boolean isCalm = majority.hasMajority() && raft.leader() != null;
        wait = sooner(Math.min(wait, isCalm ? CALM_NANOS : BUSY_NANOS), proposer.step(now));
        wait = sooner(wait, commits.step(raft.division(), formation.generation(), reads, now));
        return sooner(wait, reads.step(now));
    }

    /** The way out of the Raft group. */
    public VoterRemoval removal() {
        return removal;
    }

    @Override
    public CompletionStage<?> voteEnded(NodeName node) {
        return removal.voteEnded(node);
    }

    private static long sooner(long nanos, @Nullable Long other) {
        return other == null ? nanos : Math.min(nanos, other);
    }

    /**
     * Suspends this node, for example because its disk hangs: it gives up the Raft leadership, and counts as without a
     * majority. Any thread.
     *
     * @param isSuspendedNow false: the node catches up with the majority, and belongs to it again
     */
    public void suspend(boolean isSuspendedNow) {
        majority.suspend(isSuspendedNow);
        wake();
    }

    /** Whether the other voters are a majority without this node. */
    public boolean isDispensable() {
        int voters = raft.members().size();
        return voters - 1 > voters / 2;
    }

    /** Finishes the start, once this node has caught up with a majority. Returns whether it had started before. */
    private boolean caughtUp() {
        if (started.isDone()) {
            return true;
        }
        try {
            BootCheck.whenCaughtUp(settings, identity, image, formation.hadLog());
            raiseGeneration();
        } catch (IOException e) {
            started.completeExceptionally(e);
        }
        return false;
    }

    /**
     * Raises the generation after a forced start, before anything else. Otherwise ids could be reused that the lost
     * metadata had given out.
     */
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
     * The callbacks of the state machine, on the applying thread. Listeners run before answers, so a caller with an
     * answer sees its effect.
     */
    private final class StateMachineCallbacks implements MetadataStateMachine.Listener {
        @Override
        public Runnable applied(
                LogPosition entry, ProposalId op, Outcome outcome, ClusterDelta delta, ClusterImage next) {
            DefinitionsImage before = image.definitions();
            ClusterNode own = image.node(settings.node());
            if (own != null && own.boot() == identity.boot() && !next.isMember(own.name())) {
                removal.forgottenItself();
            }
            if (!before.equals(next.definitions()) || image.generation() != next.generation()) {
                definitionsVersion = entry;
            }
            boolean hasChanged =
                    !delta.equals(ClusterDelta.NONE) || !image.addresses().equals(next.addresses());
            if (hasChanged) {
                show(delta, next);
            } else {
                image = next;
            }
            String author = before.equals(next.definitions()) ? null : proposer.author(op);
            if (author != null) {
                ownChanges.accept(new AuthoredChange(author, delta.definitions(), before, next.definitions()));
            }

            delta.nodes().stream().filter(each -> next.node(each) == null).forEach(removal::forgotten);
            return () -> {
                if (proposer.applied(op, outcome) && proposer.hasWaiting()) {
                    wake();
                }
            };
        }

        private void show(ClusterDelta delta, ClusterImage next) {
            earlyListeners.forEach(each -> each.changed(delta, next));
            image = next;
            listeners.forEach(each -> each.changed(delta, next));
        }

        @Override
        public void reached(LogPosition entry) {
            commits.applied(entry);
        }

        @Override
        public void reloaded(LogPosition at, ClusterImage next) {
            definitionsVersion = at;
            show(ClusterDelta.RELOAD, next);
            commits.applied(at);
            // The first image is loaded while this store is constructed.
            if (worker != null) {
                proposer.reloaded(next);
            }
        }

        @Override
        public void elected() {
            isElected.set(true);
            wake();
        }

        @Override
        public void closedByItself() {
            if (!isClosing) {
                removal.excluded("this node was removed from the Raft group. If the cluster has forgotten this node,"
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

    /** A barrier makes the Raft leader tell all followers of a commit. Of definitions they hear by {@link #whenPropagated}. */
    private void catchUp(ClusterCommand command, LogPosition point) {
        reach(point);
        if (!(command instanceof ClusterCommand.Define || command instanceof ClusterCommand.Declare)) {
            clusterUpToDate();
        }
    }

    /** The last entry that this node has applied. Any thread. */
    public LogPosition applied() {
        return commits.applied();
    }

    /** The last entry that changed the definitions. It is updated before the change becomes visible. Any thread. */
    public LogPosition definitionsVersion() {
        return definitionsVersion;
    }

    /** Whether this process has caught up with a majority since it started. Any thread. */
    public boolean hasCaughtUp() {
        return started.isDone() && !started.isCompletedExceptionally();
    }

    /** Completes when this node has applied an entry that another node has applied; fails without a majority. Any thread. */
    public CompletionStage<?> reach(LogPosition point) {
        return commits.reach(point, clock.nanoTime());
    }

    @Override
    public CompletionStage<Outcome> propose(ClusterCommand command) {
        CompletionStage<Outcome> answer = propose(command, BY_ITSELF);
        if (command.holdsUpConfirms()) {
            answer.thenRun(() -> propagation.announce(applied()));
        }
        return answer;
    }

    private CompletionStage<Outcome> propose(ClusterCommand command, String author) {
        CompletableFuture<Outcome> answer = proposer.propose(command, author, clock.nanoTime());
        wake();
        return answer;
    }

    /** Called once, before {@link #start}. It is not an argument of the constructor, because it depends on this store. */
    public void propagateWith(MetadataPropagation linked) {
        propagation = linked;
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
     * Reports the changes that this node has proposed. A change is reported by one node of the cluster at most: by none
     * if that node ends before it has applied the change, or catches up by a whole image. Called once.
     *
     * @param listener called in order, on the applying thread, which must not be blocked
     */
    public void reportOwnChanges(Consumer<AuthoredChange> listener) {
        ownChanges = listener;
    }

    /**
     * A client that gets the answer to a change of definitions finds the change on all nodes. Internal commands do not
     * need this.
     */
    @Override
    public CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        return placing.submit(change, author)
                .thenCompose(outcome -> outcome.isRefused()
                        ? CompletableFuture.completedFuture(outcome)
                        : whenPropagated().thenApply(done -> outcome));
    }

    @Override
    public CompletionStage<ClusterImage> clusterUpToDate() {
        CompletableFuture<@Nullable Void> barrier = reads.ask(clock.nanoTime());
        wake();
        return barrier.thenApply(done -> cluster());
    }

    @Override
    public CompletionStage<DefinitionsImage> upToDate() {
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
                listener.changed(definitions, next.definitions());
            }
        }));
    }

    @Override
    public void addMajorityListener(MajorityListener listener) {
        majority.addListener(listener);
    }

    @Override
    public DefinitionLimits limits() {
        return placing.limits();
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
    public void onRaftLeader(Runnable task) {
        electionListeners.add(task);
    }

    @Override
    public boolean isRaftLeader() {
        return raft.isLeader();
    }

    @Override
    public boolean isAnsweredBy(NodeName node) {
        return raft.isAnsweredBy(RaftPeerId.valueOf(node.value()), settings.electionMax());
    }

    /** Whether this node is the Raft leader, and the other one has not answered it for so long. */
    public boolean isSilent(NodeName node, Duration time) {
        return raft.isLeader() && !raft.isAnsweredBy(RaftPeerId.valueOf(node.value()), time);
    }

    @Override
    public boolean hasMajority() {
        return majority.hasMajority();
    }

    /** The connection to Raft. */
    LocalRaftServer raft() {
        return raft;
    }

    GroupFormation formation() {
        return formation;
    }

    /** The current voters. */
    public Set<NodeName> voters() {
        return raft.members().stream()
                .map(each -> new NodeName(each.getId().toString()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Writes a snapshot at once. Snapshots are also written automatically. */
    CompletionStage<?> takeSnapshot() {
        return raft.takeSnapshot();
    }

    /** Stops everything. Requests without an answer fail with an unknown outcome. */
    @Override
    public void close() throws IOException {
        isClosing = true;
        Worker running = worker;
        if (running != null) {
            running.close();
        }
        elections.close();
        proposer.close();
        commits.close();
        reads.close();
        raft.close();
    }
}

package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterCommand.AddReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeDown;
import io.leveret.node.cluster.metadata.ClusterCommand.RemoveReplica;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves each queue's placement step by step towards what its policy requires, and records failed nodes as down. Runs on
 * every node, but acts only on the Raft leader.
 *
 * <pre>
 * metadata changes --batched--> check the affected queues --PlacementPlanner--> commands --completed--> check
 * liveness changes -----------> NodeDownDetector --up-to-date read, still absent--> NodeDown
 * </pre>
 *
 * <p>The only state is the set of queues to check. A queue is checked again if its command was refused as stale, has an
 * unknown outcome, or was lost in a change of Raft leader. Each queue has at most one step in flight. Owned by its
 * executor. At most {@link #MAX_IN_FLIGHT_STEPS} steps are in flight, of which {@link #MAX_IN_FLIGHT_ADDS} may add
 * mirrors. Each pass checks up to {@link #QUEUES_PER_PASS} queues. If more than {@link #MAX_DIRTY_QUEUES} are waiting,
 * all queues are checked instead.
 */
public final class PlacementController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementController.class);
    /** Maximum number of placement changes in flight. Keeps a command far below the size limit of a Raft entry. */
    static final int MAX_IN_FLIGHT_STEPS = 1_000;
    /** Maximum number of mirrors added at a time. Live traffic waits while the event loops set up new mirrors. */
    static final int MAX_IN_FLIGHT_ADDS = 100;
    /** Maximum number of queues checked per task, so that the event loop is busy for only a few milliseconds. */
    static final int QUEUES_PER_PASS = 500;

    static final int MAX_DIRTY_QUEUES = 10_000;

    private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();
    /** Liveness check interval while a node is unreachable. Short, because clients may be waiting for a failover. */
    private static final long ABSENCE_CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private static final long REBALANCER_TICK_NANOS = Duration.ofMillis(200).toNanos();
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final PlacementSettings settings;
    private final LeaderMover mover;
    private final Rebalancer rebalancer;
    private final NodeDownDetector detector;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    private final Set<QueueName> dirtyQueues = new LinkedHashSet<>();
    private final Map<Long, PlacementStep> inFlightSteps = new HashMap<>();
    /** Planning errors by queue. A failed queue is left unchanged, and retried at each check. Read from any thread. */
    private final Map<QueueName, String> failures = new ConcurrentHashMap<>();

    private final Set<NodeName> pendingReports = new HashSet<>();
    /** Set when metadata changes may have been missed, so that all queues must be checked. Written from any thread. */
    private volatile boolean needsSweep = true;

    /** The vhosts whose policies changed since the last pass, with the definitions before the change. */
    private final Map<VhostName, DefinitionsImage> beforePolicyChange = new HashMap<>();

    private DefinitionsImage lastDefinitions = DefinitionsImage.EMPTY;
    private Map<String, List<NodeName>> lastZones = Map.of();
    private Set<String> lastMoveTasks = Set.of();
    private boolean isSweeping;
    /** The last queue that the current scan of all queues has checked, or null if the scan has just started. */
    private @Nullable QueueName sweepCursor;

    private long lastSweepNanos;
    private boolean isPassScheduled;
    private boolean isStarted;
    private boolean isLivenessCheckScheduled;
    private volatile boolean isClosed;
    private volatile Reachability reachability = Reachability.UNKNOWN;

    /**
     * Creates a controller, which is inactive until {@link #start}. {@code mover} requests a planned move from a
     * queue's leader; the request may be lost.
     */
    public PlacementController(
            MetadataStore store,
            Liveness liveness,
            SerialExecutor executor,
            NodeClock clock,
            PlacementSettings settings,
            Consumer<Move.Step> mover) {
        this.store = store;
        this.executor = executor;
        this.clock = clock;
        this.settings = settings;
        this.mover = new LeaderMover(store, executor, clock, mover);
        this.rebalancer = new Rebalancer(store, executor, this.mover, new RebalancePlanner(this::reachability));
        this.detector = new NodeDownDetector(liveness, store, settings.unseenGrace());
        store.addListener(this::onMetadataChanged);
        liveness.addChangeListener(() -> executor.execute(this::checkLiveness));
        store.addRaftLeaderListener(() -> executor.execute(this::checkLiveness));
    }

    /** Starts the controller. Must be called only once, from any thread. */
    public void start() {
        executor.execute(() -> {
            isStarted = true;
            lastSweepNanos = clock.nanoTime();
            tick();
            tickRebalancer();
        });
    }

    /** Stops proposing placement changes. Commands that were already sent may still take effect. */
    @Override
    public void close() {
        isClosed = true;
    }

    /**
     * Moves replicas and then leaders, to even out the total queue weight that each node holds and leads. Queues with
     * weight 0 stay. May run on any node. Completes once the moves are planned.
     */
    public CompletionStage<RebalanceTracker> rebalance(ToLongFunction<QueueName> weights, boolean includeReplicas) {
        return rebalancer.start(weights, includeReplicas);
    }

    /** Cancels all replica moves, and thereby any node's rebalance. Completes with the number of cancelled moves. */
    public CompletionStage<Integer> cancelRebalance() {
        return rebalancer.cancel();
    }

    /** Moves the queues' leaders to this node, if it has an in-sync mirror and the policy allows it. Thread-safe. */
    public void moveLeadersToLocalNode(List<QueueName> queues) {
        moveLeaders(queues, store.localNode());
    }

    /** Like {@link #moveLeadersToLocalNode}, for any node. Completes with the number of attempted moves. */
    public CompletionStage<Integer> moveLeaders(List<QueueName> queues, NodeName target) {
        ClusterImage image = store.cluster();
        List<QueuePlacement> placements = queues.stream()
                .map(image::placement)
                .filter(Objects::nonNull)
                .filter(placement -> hasReadablePolicy(image, placement))
                .toList();
        List<Move.Step> steps = LeaderBalancer.planMovesTo(
                target,
                new PlannedLoads(image, reachability),
                placements,
                placement -> matchers.mirroring(image.definitions(), placement.queue()));
        return mover.move(steps).thenApply(outcome -> steps.size());
    }

    /** Updates the state of the links, and checks all queues if leaders may have to move. Thread-safe. */
    public void setReachability(Reachability current) {
        executor.execute(() -> {
            boolean hasChanged = !current.equals(reachability);
            reachability = current;
            if (hasChanged && current.isHealable()) {
                startSweep();
                schedulePass(0);
            }
        });
    }

    /** Returns the last known state of the links. Thread-safe. */
    public Reachability reachability() {
        return reachability;
    }

    /** Returns an error message for each queue that cannot be planned. Empty on Raft followers. Thread-safe. */
    public Map<QueueName, String> failures() {
        return Map.copyOf(failures);
    }

    private boolean hasReadablePolicy(ClusterImage image, QueuePlacement placement) {
        return FaultIsolation.runCatching(() -> matchers.mirroring(image.definitions(), placement.queue())) == null;
    }

    private boolean isActive() {
        return isStarted && !isClosed && store.isRaftLeader() && store.hasMajority();
    }

    private void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (isClosed || delta.isNewBinding()) {
            return;
        }
        if (!store.isRaftLeader()) {
            needsSweep = true;
            if (!delta.nodes().isEmpty()) {
                executor.execute(this::checkLiveness);
            }
            return;
        }
        executor.execute(() -> markDirtyQueues(delta, image));
    }

    private void markDirtyQueues(ClusterDelta delta, ClusterImage image) {
        delta.definitions().policies().forEach(vhost -> beforePolicyChange.putIfAbsent(vhost, lastDefinitions));
        lastDefinitions = image.definitions();
        Map<String, List<NodeName>> zones = delta.definitions().hasParameters() ? image.zones() : lastZones;
        if (needsSweep || delta.isReload() || !delta.nodes().isEmpty() || !zones.equals(lastZones)) {
            needsSweep = false;
            startSweep();
        }
        markMoveChanges(image);
        if (!delta.nodes().isEmpty()) {
            checkLiveness();
        }
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            if (change.after() != null) {
                dirtyQueues.add(change.queue());
            } else {
                failures.remove(change.queue());
            }
        }
        if (dirtyQueues.size() > MAX_DIRTY_QUEUES) {
            startSweep();
        }
        schedulePass(settings.batchDelay().toNanos());
    }

    /** Schedules a check of each queue whose replica move has started or finished. */
    private void markMoveChanges(ClusterImage image) {
        Set<String> previous = lastMoveTasks;
        Set<String> current = Set.copyOf(ReplicaMove.tasks(image).keySet());
        lastMoveTasks = current;
        Stream.concat(previous.stream(), current.stream())
                .filter(task -> previous.contains(task) != current.contains(task))
                .forEach(task -> {
                    ReplicaMove move = ReplicaMove.parse(image, task);
                    QueuePlacement queue = move == null ? null : image.placement(move.incarnation());
                    if (queue != null) {
                        dirtyQueues.add(queue.queue());
                    }
                });
    }

    /** Marks the queues affected by policy changes. Rematching all queues would make a large import quadratic. */
    private void markPolicyChanges() {
        beforePolicyChange.forEach((vhost, previous) -> PolicyMatcher.affectedQueues(previous, lastDefinitions, vhost)
                .forEach(queue -> dirtyQueues.add(queue.name())));
    }

    private void startSweep() {
        // Changes may have been missed while another node was the Raft leader.
        lastDefinitions = store.cluster().definitions();
        lastZones = store.cluster().zones();
        beforePolicyChange.clear();
        dirtyQueues.clear();
        isSweeping = true;
        sweepCursor = null;
        lastSweepNanos = clock.nanoTime();
    }

    private void tick() {
        if (isClosed) {
            return;
        }
        checkLiveness();
        if (isActive()) {
            if (needsSweep
                    || clock.nanoTime() - lastSweepNanos
                            >= settings.sweepInterval().toNanos()) {
                needsSweep = false;
                startSweep();
            }
            schedulePass(0);
        } else {
            needsSweep = true;
            failures.clear();
        }
        executor.schedule(this::tick, TICK_NANOS);
    }

    private void tickRebalancer() {
        if (!isClosed) {
            executor.schedule(this::tickRebalancer, REBALANCER_TICK_NANOS);
            rebalancer.poll();
        }
    }

    private void schedulePass(long delayNanos) {
        if (!isPassScheduled && (isSweeping || !dirtyQueues.isEmpty() || !beforePolicyChange.isEmpty())) {
            isPassScheduled = true;
            executor.schedule(this::runPass, delayNanos);
        }
    }

    private void runPass() {
        isPassScheduled = false;
        if (!isActive()) {
            dirtyQueues.clear();
            isSweeping = false;
            beforePolicyChange.clear();
            needsSweep = true;
            return;
        }
        if (FaultIsolation.runCatching(this::markPolicyChanges) != null || dirtyQueues.size() > MAX_DIRTY_QUEUES) {
            startSweep();
        }
        beforePolicyChange.clear();
        long inFlightAdds = inFlightSteps.values().stream()
                .filter(PlacementStep.Add.class::isInstance)
                .count();
        int capacity = Math.min(MAX_IN_FLIGHT_STEPS - inFlightSteps.size(), MAX_IN_FLIGHT_ADDS - (int) inFlightAdds);
        if (capacity <= 0) {
            return; // completion of the in-flight steps triggers the next pass
        }
        ClusterImage image = store.cluster();
        ProposalBatch batch = new ProposalBatch(image);
        List<QueueName> queues = pollQueuesToCheck(image, Math.min(QUEUES_PER_PASS, capacity));
        for (QueueName queue : queues) {
            QueuePlacement placement = image.placement(queue);
            // A queue with a step in flight is checked again when that step completes.
            if (placement != null && !inFlightSteps.containsKey(placement.incarnation())) {
                recordPlanningResult(queue, FaultIsolation.runCatching(() -> batch.planNextStep(placement)));
            }
        }
        batch.propose();
        schedulePass(0);
    }

    private void recordPlanningResult(QueueName queue, @Nullable Throwable error) {
        if (error == null) {
            failures.remove(queue);
            return;
        }
        String reason = "its mirrors are unchanged, because placement on " + store.localNode() + " failed with "
                + FaultIsolation.describe(error);
        if (!reason.equals(failures.put(queue, reason))) {
            LOG.error("cannot plan the replica placement of queue {}", queue, error);
        }
    }

    private List<QueueName> pollQueuesToCheck(ClusterImage image, int max) {
        List<QueueName> queues = new ArrayList<>();
        for (var iterator = dirtyQueues.iterator(); iterator.hasNext() && queues.size() < max; ) {
            queues.add(iterator.next());
            iterator.remove();
        }
        if (isSweeping && queues.size() < max) {
            QueueName cursor = sweepCursor;
            var remaining =
                    cursor == null ? image.placements() : image.placements().tailMap(cursor, false);
            for (QueueName queue : remaining.keySet()) {
                if (queues.size() >= max) {
                    return queues;
                }
                queues.add(queue);
                sweepCursor = queue;
            }
            isSweeping = false;
        }
        return queues;
    }

    /** Collects the placement changes for a batch of queues, and proposes one command per kind of change. */
    private final class ProposalBatch {
        private final ClusterImage image;
        private final PlannedLoads loads;
        private final List<AddReplica.Step> adds = new ArrayList<>();
        private final List<RemoveReplica.Step> removals = new ArrayList<>();
        private final List<Move.Step> leaderMoves = new ArrayList<>();

        ProposalBatch(ClusterImage image) {
            this.image = image;
            this.loads = new PlannedLoads(image, reachability);
            inFlightSteps.forEach((incarnation, step) -> {
                QueuePlacement placement = image.placement(incarnation);
                if (placement != null) {
                    addToLoads(placement, step);
                }
            });
        }

        void planNextStep(QueuePlacement placement) {
            PlacementStep step = PlacementPlanner.nextStep(
                    loads, placement, matchers.mirroring(image.definitions(), placement.queue()));
            if (step == null) {
                return;
            }
            inFlightSteps.put(placement.incarnation(), step);
            addToLoads(placement, step);
            LOG.debug("queue {}: {}", placement.queue(), step);
            if (step instanceof PlacementStep.Add add) {
                adds.add(add.toCommandStep(placement));
            } else if (step instanceof PlacementStep.Remove remove) {
                removals.add(remove.toCommandStep(placement));
            } else if (step instanceof PlacementStep.Lead lead) {
                leaderMoves.add(lead.toCommandStep(placement));
            } else if (step instanceof PlacementStep.Force force) {
                LOG.warn(
                        "queue {} continues with an incomplete replica: its last complete one was wiped or forgotten",
                        placement.queue());
                recheckAfter(store.propose(force.toCommand(placement)), List.of(placement.incarnation()));
            }
        }

        /** Counts an in-flight step towards the nodes' loads, unless the metadata already reflects it. */
        private void addToLoads(QueuePlacement placement, PlacementStep step) {
            NodeName leader = placement.leader();
            if (step instanceof PlacementStep.Add add && placement.replica(add.node()) == null) {
                loads.recordReplicaAdded(add.node());
                NodeName successorOf = add.successorOf();
                if (successorOf != null) {
                    loads.recordSuccessor(successorOf, add.node());
                }
            } else if (step instanceof PlacementStep.Remove remove && placement.replica(remove.node()) != null) {
                loads.recordReplicaRemoved(remove.node());
            } else if (step instanceof PlacementStep.Lead lead && leader != null && !placement.isLedBy(lead.node())) {
                loads.recordLeaderMoved(leader, lead.node());
            }
        }

        void propose() {
            if (adds.size() + removals.size() + leaderMoves.size() > 0) {
                LOG.info(
                        "placement: {} mirrors to add, {} replicas to remove, {} leaders to move",
                        adds.size(),
                        removals.size(),
                        leaderMoves.size());
            }
            if (!adds.isEmpty()) {
                recheckAfter(
                        store.propose(new AddReplica(List.copyOf(adds))),
                        adds.stream().map(AddReplica.Step::incarnation).toList());
            }
            if (!removals.isEmpty()) {
                recheckAfter(
                        store.propose(new RemoveReplica(List.copyOf(removals))),
                        removals.stream().map(RemoveReplica.Step::incarnation).toList());
            }
            if (!leaderMoves.isEmpty()) {
                recheckAfter(
                        mover.move(List.copyOf(leaderMoves)),
                        leaderMoves.stream().map(Move.Step::incarnation).toList());
            }
        }
    }

    private void recheckAfter(CompletionStage<Outcome> proposal, List<Long> incarnations) {
        proposal.whenComplete(
                (outcome, failure) -> executor.execute(() -> onCompleted(incarnations, outcome, failure)));
    }

    private void onCompleted(List<Long> incarnations, @Nullable Outcome outcome, @Nullable Throwable failure) {
        boolean isOutcomeUnknown = failure != null || outcome == null;
        if (isOutcomeUnknown) {
            // There may be no majority, so an immediate retry would not help.
            executor.schedule(() -> recheck(incarnations), RETRY_NANOS);
        } else {
            recheck(incarnations);
        }
    }

    private void recheck(List<Long> incarnations) {
        ClusterImage image = store.cluster();
        for (long incarnation : incarnations) {
            inFlightSteps.remove(incarnation);
            QueuePlacement placement = image.placement(incarnation);
            if (placement != null) {
                dirtyQueues.add(placement.queue());
            }
        }
        schedulePass(settings.batchDelay().toNanos());
    }

    private void checkLiveness() {
        if (!isStarted || isClosed) {
            return;
        }
        List<NodeDown> downNodes = detector.findDownNodes(store.cluster(), clock.nanoTime());
        if (detector.isAnyAbsent() && !isLivenessCheckScheduled) {
            isLivenessCheckScheduled = true;
            executor.schedule(
                    () -> {
                        isLivenessCheckScheduled = false;
                        checkLiveness();
                    },
                    ABSENCE_CHECK_NANOS);
        }
        if (!isActive()) {
            return;
        }
        for (NodeDown down : downNodes) {
            if (pendingReports.add(down.node())) {
                reportNodeDown(down);
            }
        }
    }

    /**
     * Proposes to mark a node as down. Unless its process has certainly exited, does a quorum read first, because after
     * a freeze of this node all peers appear unreachable. The read verifies that this node is still the Raft leader,
     * and gives the peers time to reappear.
     */
    private void reportNodeDown(NodeDown command) {
        (detector.isExitConfirmed(command)
                        ? CompletableFuture.completedStage(store.cluster())
                        : store.clusterUpToDate())
                .whenComplete((image, failure) -> executor.execute(() -> {
                    if (failure != null || !isActive() || !detector.isStillAbsent(image, command)) {
                        pendingReports.remove(command.node());
                        return;
                    }
                    LOG.warn("node {} (boot {}) is unreachable: marking it as down", command.node(), command.boot());
                    store.propose(command)
                            .whenComplete((outcome, proposalFailure) -> executor.execute(() -> {
                                pendingReports.remove(command.node());
                                if (proposalFailure == null && !outcome.isRefused()) {
                                    detector.onReported(command);
                                }
                            }));
                }));
    }
}

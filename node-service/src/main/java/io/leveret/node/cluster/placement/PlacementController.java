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
 * Changes the placement of queues, step by step, until it is what the policies ask for. It also records failed nodes as
 * down. It runs on every node, and acts only on the Raft leader.
 *
 * <pre>
 * metadata changes --collected--> check the affected queues --PlacementPlanner.next--> commands --answered--> check
 * liveness changes ------------> NodeDownDetector --up-to-date read, still absent--> NodeDown
 * </pre>
 *
 * <p>The only state is the set of queues to check. After an outcome that is stale, unknown or lost with the Raft
 * leadership the queue is checked again. A queue has one step without an answer at a time. Owned by its executor.
 * Bounds: {@link #STEPS_MAX} steps without an answer, {@link #MAX_ADDS} of them additions,
 * {@link #QUEUES_PER_TURN} queues per turn, {@link #CONCERNED_MAX}
 * queues to check (beyond it all queues are checked).
 */
public final class PlacementController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementController.class);
    /** Also the maximum per command, far below the size limit of a log entry. */
    static final int STEPS_MAX = 1_000;
    /** The event loops open, compare and synchronise new mirrors in order, so live traffic waits behind each batch. */
    static final int MAX_ADDS = 100;
    /** A turn takes a few milliseconds, so the event loop can still serve its sockets. */
    static final int QUEUES_PER_TURN = 500;

    static final int CONCERNED_MAX = 10_000;

    private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();
    /** The interval while a node is absent. It is short, because clients may wait for a queue. */
    private static final long ABSENT_TICK_NANOS = Duration.ofMillis(100).toNanos();

    private static final long REBALANCER_TICK_NANOS = Duration.ofMillis(200).toNanos();
    private static final long AGAIN_NANOS = Duration.ofMillis(500).toNanos();

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final PlacementSettings settings;
    private final LeaderMover moves;
    private final Rebalancer rebalancer;
    private final NodeDownDetector absences;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    private final Set<QueueName> concerned = new LinkedHashSet<>();
    private final Map<Long, PlacementStep> underWay = new HashMap<>();
    /** Why queues cannot be planned. They stay where they are, and each check tries again. Read on any thread. */
    private final Map<QueueName, String> failures = new ConcurrentHashMap<>();

    private final Set<NodeName> reporting = new HashSet<>();
    /** An event arrived that was not processed yet. Written on any thread. */
    private volatile boolean hasMissed = true;

    /** The vhosts whose policies have changed since the last turn, with the definitions before that. */
    private final Map<VhostName, DefinitionsImage> policiesBefore = new HashMap<>();

    private DefinitionsImage collected = DefinitionsImage.EMPTY;
    private Map<String, List<NodeName>> collectedZones = Map.of();
    private Set<String> collectedMoves = Set.of();
    private boolean isSweeping;
    /** All queues up to this one were checked; null for none. */
    private @Nullable QueueName sweptTo;

    private long lastSweep;
    private boolean isTurnDue;
    private boolean isTicking;
    private boolean isWatchDue;
    private volatile boolean isClosed;

    /**
     * Does nothing before {@link #start}.
     *
     * @param moves asks the leader of a queue to begin a planned move; the request may be lost
     */
    public PlacementController(
            MetadataStore store,
            Liveness liveness,
            SerialExecutor executor,
            NodeClock clock,
            PlacementSettings settings,
            Consumer<Move.Step> moves) {
        this.store = store;
        this.executor = executor;
        this.clock = clock;
        this.settings = settings;
        this.moves = new LeaderMover(store, executor, clock, moves);
        this.rebalancer = new Rebalancer(store, executor, this.moves);
        this.absences = new NodeDownDetector(liveness, store, settings.unseenGrace());
        store.addListener(this::changed);
        liveness.onChange(() -> executor.execute(this::watch));
        store.onRaftLeader(() -> executor.execute(this::watch));
    }

    /** Starts the controller. Called once, on any thread. */
    public void start() {
        executor.execute(() -> {
            isTicking = true;
            lastSweep = clock.nanoTime();
            tick();
            tickRebalancer();
        });
    }

    /** Stops proposing. Commands that were already sent may still take effect. */
    @Override
    public void close() {
        isClosed = true;
    }

    /**
     * Moves replicas and then leaders, so that the nodes hold and lead queues of a similar weight in sum. Works on any node.
     *
     * @param weights how much each queue counts; one with 0 stays where it is
     * @return the moves, once they are planned
     */
    public CompletionStage<RebalanceTracker> rebalance(ToLongFunction<QueueName> weights, boolean movesReplicas) {
        return rebalancer.begin(weights, movesReplicas);
    }

    /** Cancels the moves of replicas, and with them the rebalance of any node. @return their number */
    public CompletionStage<Integer> cancelRebalance() {
        return rebalancer.cancel();
    }

    /** Moves the leaders of these queues to this node, where it has a mirror in sync that the policy wants. Any thread. */
    public void bringBack(List<QueueName> queues) {
        moveLeaders(queues, store.localNode());
    }

    /**
     * The same as {@link #bringBack} for any node.
     *
     * @return the number of moves that were tried, when they have ended
     */
    public CompletionStage<Integer> moveLeaders(List<QueueName> queues, NodeName to) {
        ClusterImage image = store.cluster();
        List<QueuePlacement> placed = queues.stream()
                .map(image::placement)
                .filter(Objects::nonNull)
                .filter(each -> hasKnownPolicy(image, each))
                .toList();
        List<Move.Step> steps = LeaderBalancer.towards(
                to, new PlannedLoads(image), placed, each -> matchers.mirroring(image.definitions(), each.queue()));
        return moves.move(steps).thenApply(done -> steps.size());
    }

    /** Why the next step of some queues cannot be planned, in a sentence each. Only the Raft leader knows. Any thread. */
    public Map<QueueName, String> failures() {
        return Map.copyOf(failures);
    }

    private boolean hasKnownPolicy(ClusterImage image, QueuePlacement placement) {
        return FaultIsolation.faultOf(() -> matchers.mirroring(image.definitions(), placement.queue())) == null;
    }

    private boolean leads() {
        return isTicking && !isClosed && store.isRaftLeader() && store.hasMajority();
    }

    private void changed(ClusterDelta delta, ClusterImage image) {
        if (isClosed || delta.isNewBinding()) {
            return;
        }
        if (!store.isRaftLeader()) {
            hasMissed = true;
            if (!delta.nodes().isEmpty()) {
                executor.execute(this::watch);
            }
            return;
        }
        executor.execute(() -> collect(delta, image));
    }

    private void collect(ClusterDelta delta, ClusterImage image) {
        delta.definitions().policies().forEach(vhost -> policiesBefore.putIfAbsent(vhost, collected));
        collected = image.definitions();
        Map<String, List<NodeName>> zones = delta.definitions().hasParameters() ? image.zones() : collectedZones;
        if (hasMissed || delta.isReload() || !delta.nodes().isEmpty() || !zones.equals(collectedZones)) {
            hasMissed = false;
            sweep();
        }
        collectMoves(image);
        if (!delta.nodes().isEmpty()) {
            watch();
        }
        for (ClusterDelta.PlacementChange each : delta.placements()) {
            if (each.after() != null) {
                concerned.add(each.queue());
            } else {
                failures.remove(each.queue());
            }
        }
        if (concerned.size() > CONCERNED_MAX) {
            sweep();
        }
        planTurn(settings.collect().toNanos());
    }

    /** The queues whose move has begun or ended. */
    private void collectMoves(ClusterImage image) {
        Set<String> before = collectedMoves;
        Set<String> now = Set.copyOf(ReplicaMove.tasks(image).keySet());
        collectedMoves = now;
        Stream.concat(before.stream(), now.stream())
                .filter(task -> before.contains(task) != now.contains(task))
                .forEach(task -> {
                    ReplicaMove move = ReplicaMove.parse(image, task);
                    QueuePlacement queue = move == null ? null : image.placement(move.incarnation());
                    if (queue != null) {
                        concerned.add(queue.queue());
                    }
                });
    }

    /** To match every queue with every policy again would make an import of many policies quadratic. */
    private void collectPolicies() {
        policiesBefore.forEach((vhost, before) ->
                PolicyMatcher.queuesAffected(before, collected, vhost).forEach(each -> concerned.add(each.name())));
    }

    /** Checks all queues, from the first. */
    private void sweep() {
        // Changes may have passed while another node was the Raft leader.
        collected = store.cluster().definitions();
        collectedZones = store.cluster().zones();
        policiesBefore.clear();
        concerned.clear();
        isSweeping = true;
        sweptTo = null;
        lastSweep = clock.nanoTime();
    }

    private void tick() {
        if (isClosed) {
            return;
        }
        watch();
        if (leads()) {
            if (hasMissed || clock.nanoTime() - lastSweep >= settings.recheck().toNanos()) {
                hasMissed = false;
                sweep();
            }
            planTurn(0);
        } else {
            hasMissed = true;
            failures.clear();
        }
        executor.schedule(this::tick, TICK_NANOS);
    }

    private void tickRebalancer() {
        if (!isClosed) {
            executor.schedule(this::tickRebalancer, REBALANCER_TICK_NANOS);
            rebalancer.look();
        }
    }

    private void planTurn(long delayNanos) {
        if (!isTurnDue && (isSweeping || !concerned.isEmpty() || !policiesBefore.isEmpty())) {
            isTurnDue = true;
            executor.schedule(this::turn, delayNanos);
        }
    }

    private void turn() {
        isTurnDue = false;
        if (!leads()) {
            concerned.clear();
            isSweeping = false;
            policiesBefore.clear();
            hasMissed = true;
            return;
        }
        if (FaultIsolation.faultOf(this::collectPolicies) != null || concerned.size() > CONCERNED_MAX) {
            sweep();
        }
        policiesBefore.clear();
        long adds = underWay.values().stream()
                .filter(PlacementStep.Add.class::isInstance)
                .count();
        int capacity = Math.min(STEPS_MAX - underWay.size(), MAX_ADDS - (int) adds);
        if (capacity <= 0) {
            return; // the answers to these steps start the next turn
        }
        ClusterImage image = store.cluster();
        ProposalBatch plan = new ProposalBatch(image);
        List<QueueName> queues = nextQueues(image, Math.min(QUEUES_PER_TURN, capacity));
        for (QueueName queue : queues) {
            QueuePlacement placement = image.placement(queue);
            // A queue with a step without an answer is checked again when the answer arrives.
            if (placement != null && !underWay.containsKey(placement.incarnation())) {
                note(queue, FaultIsolation.faultOf(() -> plan.look(placement)));
            }
        }
        plan.propose();
        planTurn(0);
    }

    private void note(QueueName queue, @Nullable Throwable fault) {
        if (fault == null) {
            failures.remove(queue);
            return;
        }
        String reason = "its mirrors are unchanged, because placement on " + store.localNode() + " failed with "
                + FaultIsolation.reason(fault);
        if (!reason.equals(failures.put(queue, reason))) {
            LOG.error("cannot plan the replica placement of queue {}", queue, fault);
        }
    }

    private List<QueueName> nextQueues(ClusterImage image, int max) {
        List<QueueName> queues = new ArrayList<>();
        for (var each = concerned.iterator(); each.hasNext() && queues.size() < max; ) {
            queues.add(each.next());
            each.remove();
        }
        if (isSweeping && queues.size() < max) {
            QueueName from = sweptTo;
            var rest = from == null ? image.placements() : image.placements().tailMap(from, false);
            for (QueueName each : rest.keySet()) {
                if (queues.size() >= max) {
                    return queues;
                }
                queues.add(each);
                sweptTo = each;
            }
            isSweeping = false;
        }
        return queues;
    }

    /** The proposals of one turn: one command for each kind of step. */
    private final class ProposalBatch {
        private final ClusterImage image;
        private final PlannedLoads loads;
        private final List<AddReplica.Step> adds = new ArrayList<>();
        private final List<RemoveReplica.Step> removals = new ArrayList<>();
        private final List<Move.Step> leads = new ArrayList<>();

        ProposalBatch(ClusterImage image) {
            this.image = image;
            this.loads = new PlannedLoads(image);
            underWay.forEach((incarnation, step) -> {
                QueuePlacement placement = image.placement(incarnation);
                if (placement != null) {
                    count(placement, step);
                }
            });
        }

        void look(QueuePlacement placement) {
            PlacementStep step =
                    PlacementPlanner.next(loads, placement, matchers.mirroring(image.definitions(), placement.queue()));
            if (step == null) {
                return;
            }
            underWay.put(placement.incarnation(), step);
            count(placement, step);
            LOG.debug("queue {}: {}", placement.queue(), step);
            if (step instanceof PlacementStep.Add add) {
                adds.add(add.of(placement));
            } else if (step instanceof PlacementStep.Remove remove) {
                removals.add(remove.of(placement));
            } else if (step instanceof PlacementStep.Lead lead) {
                leads.add(lead.of(placement));
            } else if (step instanceof PlacementStep.Force force) {
                LOG.warn(
                        "queue {} continues with an incomplete replica: its last complete one was wiped or forgotten",
                        placement.queue());
                await(store.propose(force.of(placement)), List.of(placement.incarnation()));
            }
        }

        /** Counts a step that the image does not contain yet. */
        private void count(QueuePlacement placement, PlacementStep step) {
            NodeName leader = placement.leader();
            if (step instanceof PlacementStep.Add add && placement.replica(add.node()) == null) {
                loads.added(add.node());
            } else if (step instanceof PlacementStep.Remove remove && placement.replica(remove.node()) != null) {
                loads.removed(remove.node());
            } else if (step instanceof PlacementStep.Lead lead && leader != null && !placement.isLedBy(lead.node())) {
                loads.moved(leader, lead.node());
            }
        }

        void propose() {
            if (adds.size() + removals.size() + leads.size() > 0) {
                LOG.info(
                        "placement: {} mirrors to add, {} replicas to remove, {} leaders to move",
                        adds.size(),
                        removals.size(),
                        leads.size());
            }
            if (!adds.isEmpty()) {
                await(
                        store.propose(new AddReplica(List.copyOf(adds))),
                        adds.stream().map(AddReplica.Step::incarnation).toList());
            }
            if (!removals.isEmpty()) {
                await(
                        store.propose(new RemoveReplica(List.copyOf(removals))),
                        removals.stream().map(RemoveReplica.Step::incarnation).toList());
            }
            if (!leads.isEmpty()) {
                await(
                        moves.move(List.copyOf(leads)),
                        leads.stream().map(Move.Step::incarnation).toList());
            }
        }
    }

    private void await(CompletionStage<Outcome> steps, List<Long> incarnations) {
        steps.whenComplete((outcome, failure) -> executor.execute(() -> answered(incarnations, outcome, failure)));
    }

    private void answered(List<Long> incarnations, @Nullable Outcome outcome, @Nullable Throwable failure) {
        boolean isUnknown = failure != null || outcome == null;
        if (isUnknown) {
            // There may be no majority, so an immediate retry would not help.
            executor.schedule(() -> lookAgain(incarnations), AGAIN_NANOS);
        } else {
            lookAgain(incarnations);
        }
    }

    private void lookAgain(List<Long> incarnations) {
        ClusterImage image = store.cluster();
        for (long incarnation : incarnations) {
            underWay.remove(incarnation);
            QueuePlacement placement = image.placement(incarnation);
            if (placement != null) {
                concerned.add(placement.queue());
            }
        }
        planTurn(settings.collect().toNanos());
    }

    private void watch() {
        if (!isTicking || isClosed) {
            return;
        }
        List<NodeDown> due = absences.look(store.cluster(), clock.nanoTime());
        if (absences.isAnyAbsent() && !isWatchDue) {
            isWatchDue = true;
            executor.schedule(
                    () -> {
                        isWatchDue = false;
                        watch();
                    },
                    ABSENT_TICK_NANOS);
        }
        if (!leads()) {
            return;
        }
        for (NodeDown each : due) {
            if (reporting.add(each.node())) {
                report(each);
            }
        }
    }

    /**
     * Asks the majority before a silent node is reported. A node that was frozen sees no other node when it wakes up. The
     * answer tells it whether it is still the Raft leader. Meanwhile it also hears which nodes are alive.
     */
    private void report(NodeDown down) {
        (absences.isProved(down) ? CompletableFuture.completedStage(store.cluster()) : store.clusterUpToDate())
                .whenComplete((image, failure) -> executor.execute(() -> {
                    if (failure != null || !leads() || !absences.isStillAbsent(image, down)) {
                        reporting.remove(down.node());
                        return;
                    }
                    LOG.warn("node {} (boot {}) is unreachable: marking it as down", down.node(), down.boot());
                    store.propose(down)
                            .whenComplete((outcome, unknown) -> executor.execute(() -> {
                                reporting.remove(down.node());
                                if (unknown == null && !outcome.isRefused()) {
                                    absences.reported(down);
                                }
                            }));
                }));
    }
}

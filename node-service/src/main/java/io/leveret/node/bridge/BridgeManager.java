package io.leveret.node.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.view.BridgeSummary;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.Planner;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.cluster.metadata.TaskOwner;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.IsolatingExecutor;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the bridges that {@link BridgeAssignment} gives this node, so that each runs on exactly one. A bridge stays
 * until its node is drained, stops, fails or loses the majority, or nobody wants it any more. Owned by one executor; any
 * thread may call the public methods.
 */
public final class BridgeManager implements MetadataListener, MajorityListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeManager.class);
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Many changes come together. */
    private static final long COLLECT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** So many bridges start at a time, because each needs a thread to open its connections. */
    private static final int STARTS_MAX = 20;

    private static final String DEFAULT_CLUSTER_NAME = "leveret";

    /**
     * What bridges need of their node.
     *
     * @param messageBytesMax a larger message stays at the other broker
     * @param memory for the messages that bridges hold
     * @param data the data directory
     * @param executor an event loop
     */
    public record Dependencies(
            MetadataStore store,
            VirtualHosts vhosts,
            Permissions permissions,
            int messageBytesMax,
            MessagePool memory,
            Path data,
            SerialExecutor executor,
            NodeClock clock,
            Randomness randomness) {}

    private final Dependencies node;
    private final List<Planner> planners;
    private final LocalBroker broker;
    private final SerialExecutor executor;
    private final RemoteConnections connections;
    private final Spool spool;
    private final PeriodicTaskRunner migrationRounds;
    private final Map<String, Bridge> running = new ConcurrentHashMap<>();
    /** Those of {@link #running} that are ending. */
    private final Set<String> stopping = new HashSet<>();
    /** Proposals without an answer. */
    private final Set<String> asked = new HashSet<>();

    private final PlanningFailureLogger failures = new PlanningFailureLogger();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final AtomicBoolean isDue = new AtomicBoolean();
    private volatile RemoteDefinitionsImporter followed = (api, vhost) -> "this node cannot import definitions";
    private boolean isServing;
    private volatile boolean areAnyPlanned;
    private final LongAdder moved = new LongAdder();
    private volatile List<BridgePlan.Kind> unplanned = List.of();
    /** Ends the suspension of a migration's bridges; null while there is none. */
    private @Nullable Cancellable suspension;

    private @Nullable SortedMap<String, TaskOwner> seenTasks;

    public BridgeManager(Dependencies node, List<Planner> planners) {
        this.node = node;
        this.planners = List.copyOf(planners);
        this.executor = node.executor();
        this.connections = new RemoteConnections(node.messageBytesMax(), node.clock());
        this.spool = new Spool(node.data());
        this.migrationRounds = new PeriodicTaskRunner(executor, node.clock());
        this.broker = new LocalBroker(
                node.vhosts(),
                node.permissions(),
                this::clusterName,
                node.store().localNode() + "/" + node.store().boot(),
                executor);
    }

    /**
     * A bridge that this node runs.
     *
     * @param held messages that its source has delivered, and still has
     * @param atMillis the time of the progress, since 1970
     */
    public record RunningBridge(
            String task, BridgePlan plan, BridgeProgress.Snapshot progress, int held, long atMillis) {}

    public RemoteConnections connections() {
        return connections;
    }

    /** Runs while this node serves clients and a migration is under way. */
    public PeriodicTaskRunner migrationRounds() {
        return migrationRounds;
    }

    /** The kind of each definition of the cluster that cannot be made into a bridge. */
    public List<BridgePlan.Kind> unplanned() {
        return unplanned;
    }

    /** The messages that this node has moved, also with bridges that have ended. */
    public long moved() {
        return moved.sum();
    }

    /** Whether any node should run a bridge. */
    public boolean areAnyPlanned() {
        return areAnyPlanned;
    }

    /** The bridges that this node runs, for each kind. */
    public List<BridgeSummary> summaries() {
        List<RunningBridge> all = here();
        return Stream.of(BridgePlan.Kind.values())
                .map(kind -> all.stream()
                        .filter(each -> each.plan().label().kind() == kind)
                        .map(each -> new BridgeSummary(
                                kind.word(),
                                1,
                                each.progress().isDown() ? 1 : 0,
                                each.progress().isBlocked() ? 1 : 0))
                        .reduce(new BridgeSummary(kind.word(), 0, 0, 0), BridgeSummary::plus))
                .toList();
    }

    /** Only a migration takes from existing queues. An auto-delete queue would be deleted with the bridge's consumer. */
    public static boolean isSuspendable(BridgePlan plan) {
        return plan.from().place() instanceof SourceSpec.ExistingQueue queue && !queue.isAutoDelete();
    }

    /** Closes the bridges of a migration on this node for this time, so that their sources requeue what they hold. */
    public void suspendMigration(Duration time) {
        executor.execute(() -> {
            if (suspension != null) {
                suspension.cancel();
            }
            suspension =
                    time.isZero() ? null : executor.schedule(() -> suspendMigration(Duration.ZERO), time.toNanos());
            arrange();
        });
    }

    /** Sets what brings the definitions of other clusters here. Called before the start. */
    public void followDefinitions(RemoteDefinitionsImporter by) {
        followed = by;
    }

    /** Begins to run bridges. Called when this node serves clients. */
    public void start() {
        spool.clear();
        node.store().addListener((MetadataListener) this);
        node.store().addMajorityListener(this);
        migrationRounds.start(() -> isServing && node.store().image().internal().migration() != null);
        serve(true);
    }

    private void serve(boolean isServingNow) {
        executor.execute(() -> {
            isServing = isServingNow;
            arrange();
        });
    }

    @Override
    public void majorityLost() {
        serve(false);
    }

    @Override
    public void majorityBack() {
        serve(true);
    }

    @Override
    public void changed(ClusterDelta delta, ClusterImage image) {
        boolean isOfInterest = delta.isReload()
                || delta.definitions().hasParameters()
                || !delta.definitions().vhostsDeleted().isEmpty()
                || !delta.nodes().isEmpty()
                || image.tasks() != seenTasks;
        seenTasks = image.tasks();
        if (isOfInterest) {
            arrangeNext();
        } else if (planners.stream().anyMatch(each -> each.isConcerned(delta))) {
            arrangeSoon();
        }
    }

    /** An arrangement visits all bridges, so the changes that arrive before it begins share one. */
    private void arrangeNext() {
        if (isQueued.compareAndSet(false, true)) {
            executor.execute(() -> {
                isQueued.set(false);
                arrange();
            });
        }
    }

    private void arrangeSoon() {
        if (isDue.compareAndSet(false, true)) {
            executor.schedule(
                    () -> {
                        isDue.set(false);
                        arrange();
                    },
                    COLLECT_NANOS);
        }
    }

    /** Starts and stops bridges as the metadata say. */
    private void arrange() {
        BridgeAssignment shares = shares();
        ClusterImage image = shares.image();
        Plans plans = Plans.of(image, planners);
        failures.note(plans);
        unplanned =
                plans.failures().stream().map(each -> each.subject().feature()).toList();
        Map<String, BridgePlan> wanted = plans.byTask();
        areAnyPlanned = !wanted.isEmpty() || !image.tasks().isEmpty();
        for (Map.Entry<String, Bridge> each : running.entrySet()) {
            BridgePlan plan = each.getValue().plan();
            BridgePlan next = wanted.get(each.getKey());
            if (isServing && next != null && next.continues(plan) && isMine(shares, each.getKey(), plan)) {
                each.getValue().goOn(next);
            } else {
                boolean isForGood = isServing
                        && (next == null
                                ? !plans.isUnknown(each.getKey())
                                : !next.from().place().equals(plan.from().place()));
                stop(each.getKey(), each.getValue(), isForGood);
            }
        }
        if (isServing) {
            startMine(shares, wanted);
            leaveUnwanted(shares, wanted);
            shares.mineOfUntaken(wanted).forEach(task -> propose(task, shares.take(task, wanted.get(task))));
        }
    }

    private BridgeAssignment shares() {
        return new BridgeAssignment(
                node.store().cluster(), node.store().localNode(), node.store().boot());
    }

    private boolean isMine(BridgeAssignment shares, String task, BridgePlan plan) {
        return (suspension == null || !isSuspendable(plan)) && shares.isMine(task, plan);
    }

    /** How many bridges still run here, although this node is drained and another can take them. */
    public long leaving() {
        BridgeAssignment shares = shares();
        return running.entrySet().stream()
                .filter(each -> shares.isPassedOn(each.getKey(), each.getValue().plan()))
                .count();
    }

    private void startMine(BridgeAssignment shares, Map<String, BridgePlan> wanted) {
        int starts = 0;
        for (Map.Entry<String, BridgePlan> each : wanted.entrySet()) {
            if (running.containsKey(each.getKey()) || !isMine(shares, each.getKey(), each.getValue())) {
                continue;
            }
            if (++starts > STARTS_MAX) {
                arrangeSoon();
                return;
            }
            start(each.getKey(), each.getValue());
        }
    }

    private void leaveUnwanted(BridgeAssignment shares, Map<String, BridgePlan> wanted) {
        shares.image().tasks().forEach((task, owner) -> {
            BridgePlan plan = wanted.get(task);
            boolean isWantedHere = plan != null && !shares.isPassedOn(task, plan);
            if (shares.isMine(owner) && !isWantedHere && !running.containsKey(task) && !ReplicaMove.isTask(task)) {
                propose(task, new ClusterCommand.LeaveTask(task, owner.node(), owner.boot()));
            }
        });
    }

    private void propose(String task, ClusterCommand command) {
        if (asked.add(task)) {
            node.store()
                    .propose(command)
                    .whenComplete((outcome, failure) -> executor.schedule(
                            () -> {
                                asked.remove(task);
                                arrangeNext();
                            },
                            failure == null && !outcome.isRefused() ? 0 : AGAIN_NANOS));
        }
    }

    private void start(String task, BridgePlan plan) {
        SerialExecutor own = new IsolatingExecutor(executor, cause -> broken(task, cause));
        BridgeContext ends = new NodeBridgeContext(
                broker.on(own), connections, node.memory(), spool, node.store(), followed, node.randomness(), moved);
        Bridge bridge = new Bridge(plan, ends, node.clock(), own, () -> planners.forEach(each -> each.done(plan)));
        running.put(task, bridge);
        bridge.start();
    }

    /** A task of one bridge has failed on the event loop. */
    private void broken(String task, Throwable cause) {
        Bridge bridge = running.get(task);
        if (bridge == null) {
            LOG.error("unexpected error while stopping {}", task, cause);
        } else {
            bridge.threw(cause);
        }
    }

    private void stop(String task, Bridge bridge, boolean isForGood) {
        if (stopping.add(task)) {
            bridge.stop(
                    isForGood,
                    () -> executor.execute(() -> {
                        stopping.remove(task);
                        running.remove(task);
                        arrangeNext();
                    }));
        }
    }

    private String clusterName() {
        return String.valueOf(node.store()
                .image()
                .globalParameters()
                .getOrDefault(DefinitionsImage.CLUSTER_NAME, DEFAULT_CLUSTER_NAME));
    }

    /** The bridges that this node runs. */
    public List<RunningBridge> here() {
        return running.entrySet().stream()
                .map(each -> new RunningBridge(
                        each.getKey(),
                        each.getValue().plan(),
                        each.getValue().progress().now(),
                        each.getValue().progress().held(),
                        node.clock().currentTimeMillis()))
                .toList();
    }

    /** Closes both ends of a bridge and opens them again. @return whether it runs on this node */
    public CompletionStage<Boolean> restart(String task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Bridge bridge = running.get(task);
                    if (bridge != null) {
                        stop(task, bridge, false);
                    }
                    return bridge != null;
                },
                executor);
    }

    /** The node that runs the bridge of a task in the metadata; null when none does. */
    public @Nullable NodeName owner(String task) {
        TaskOwner owner = node.store().cluster().tasks().get(task);
        return owner == null ? null : owner.node();
    }

    /** Stops all bridges of this node. Does not wait for them. */
    @Override
    public void close() {
        serve(false);
        migrationRounds.close();
    }
}

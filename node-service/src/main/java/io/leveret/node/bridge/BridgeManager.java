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
 * Starts and stops the bridges (such as shovels) that {@link BridgeAssignment} assigns to this node, so that each runs
 * on exactly one node. A bridge runs until it is removed, or its node is drained, stops, fails or loses contact with
 * the cluster majority. Owned by one executor; the public methods are thread-safe.
 */
public final class BridgeManager implements MetadataListener, MajorityListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeManager.class);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Delay for coalescing a burst of changes into one reconciliation. */
    private static final long COALESCE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Maximum number of bridges started per reconciliation, because each needs a thread to open its connections. */
    private static final int MAX_STARTS_PER_PASS = 20;

    private static final String DEFAULT_CLUSTER_NAME = "leveret";

    /**
     * The node services that bridges depend on. {@code executor} is an event loop.
     *
     * @param maxMessageBytes the maximum message size; a larger message stays at the remote broker
     * @param memory the pool for the messages that bridges hold
     */
    public record Dependencies(
            MetadataStore store,
            VirtualHosts vhosts,
            Permissions permissions,
            int maxMessageBytes,
            MessagePool memory,
            Path dataDir,
            SerialExecutor executor,
            NodeClock clock,
            Randomness randomness) {}

    private final Dependencies deps;
    private final List<Planner> planners;
    private final LocalBroker broker;
    private final SerialExecutor executor;
    private final RemoteConnections connections;
    private final Spool spool;
    private final PeriodicTaskRunner migrationSync;
    private final Map<String, Bridge> running = new ConcurrentHashMap<>();
    /** Keys of the bridges in {@link #running} that are being stopped. */
    private final Set<String> stopping = new HashSet<>();
    /** Keys of the bridges for which an ownership change has been proposed to Raft and is still in flight. */
    private final Set<String> pendingProposals = new HashSet<>();

    private final PlanningFailureLogger failureLog = new PlanningFailureLogger();
    private final AtomicBoolean isReconcileQueued = new AtomicBoolean();
    private final AtomicBoolean isReconcileScheduled = new AtomicBoolean();
    private volatile RemoteDefinitionsImporter importer = (api, vhost) -> "this node cannot import definitions";
    private boolean isServing;
    private volatile boolean hasPlannedBridges;
    private final LongAdder transferred = new LongAdder();
    private volatile List<Plans.Failure> planningFailures = List.of();
    /** The timer that resumes a migration's suspended bridges; null if they are not suspended. */
    private @Nullable Cancellable resumeTimer;

    private @Nullable SortedMap<String, TaskOwner> lastTasks;

    public BridgeManager(Dependencies deps, List<Planner> planners) {
        this.deps = deps;
        this.planners = List.copyOf(planners);
        this.executor = deps.executor();
        this.connections = new RemoteConnections(deps.maxMessageBytes(), deps.clock());
        this.spool = new Spool(deps.dataDir());
        this.migrationSync = new PeriodicTaskRunner(executor, deps.clock());
        this.broker = new LocalBroker(
                deps.vhosts(),
                deps.permissions(),
                this::clusterName,
                deps.store().localNode() + "/" + deps.store().boot(),
                executor);
    }

    /** A bridge on this node, with its status and unacked message count at the epoch time {@code atMillis}. */
    public record RunningBridge(
            String task, BridgePlan plan, BridgeProgress.Snapshot progress, int unackedCount, long atMillis) {}

    public RemoteConnections connections() {
        return connections;
    }

    /** Returns the periodic task that runs while this node serves clients and a migration is in progress. */
    public PeriodicTaskRunner migrationSync() {
        return migrationSync;
    }

    /** Returns the kind of each bridge definition in the cluster that could not be turned into a runnable plan. */
    public List<BridgePlan.Kind> unplannedKinds() {
        return planningFailures.stream()
                .map(failure -> failure.subject().bridgeKind())
                .toList();
    }

    public List<Plans.Failure> planningFailures() {
        return planningFailures;
    }

    /** Returns the number of messages that this node has transferred, including those of stopped bridges. */
    public long transferredCount() {
        return transferred.sum();
    }

    /** Returns whether the cluster has any bridges, on any node. */
    public boolean hasPlannedBridges() {
        return hasPlannedBridges;
    }

    /** Returns a summary of this node's bridges for each kind. */
    public List<BridgeSummary> summaries() {
        List<RunningBridge> localBridges = localBridges();
        return Stream.of(BridgePlan.Kind.values())
                .map(kind -> localBridges.stream()
                        .filter(bridge -> bridge.plan().label().kind() == kind)
                        .map(bridge -> new BridgeSummary(
                                kind.lowerCaseName(),
                                1,
                                bridge.progress().isDown() ? 1 : 0,
                                bridge.progress().isBlocked() ? 1 : 0))
                        .reduce(new BridgeSummary(kind.lowerCaseName(), 0, 0, 0), BridgeSummary::plus))
                .toList();
    }

    /**
     * Returns whether the bridge can be suspended. Only migration bridges can, and only they read an existing queue. An
     * auto-delete queue is excluded, because cancelling the bridge's consumer would delete it.
     */
    public static boolean isSuspendable(BridgePlan plan) {
        return plan.source().spec() instanceof SourceSpec.ExistingQueue queue && !queue.isAutoDelete();
    }

    /** Stops this node's migration bridges for the given duration, so that their sources requeue unacked messages. */
    public void suspendMigration(Duration duration) {
        executor.execute(() -> {
            if (resumeTimer != null) {
                resumeTimer.cancel();
            }
            resumeTimer = duration.isZero()
                    ? null
                    : executor.schedule(() -> suspendMigration(Duration.ZERO), duration.toNanos());
            reconcile();
        });
    }

    /** Sets the importer for the definitions of other clusters. Must be called before {@link #start}. */
    public void setDefinitionsImporter(RemoteDefinitionsImporter newImporter) {
        importer = newImporter;
    }

    /** Starts the bridges assigned to this node. Called once the node is ready to serve clients. */
    public void start() {
        spool.clear();
        deps.store().addListener((MetadataListener) this);
        deps.store().addMajorityListener(this);
        migrationSync.start(() -> isServing && deps.store().image().internal().migration() != null);
        setServing(true);
    }

    private void setServing(boolean serving) {
        executor.execute(() -> {
            isServing = serving;
            reconcile();
        });
    }

    @Override
    public void onMajorityLost() {
        setServing(false);
    }

    @Override
    public void onMajorityRegained() {
        setServing(true);
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        boolean isRelevant = delta.isReload()
                || delta.definitions().hasParameters()
                || !delta.definitions().vhostsDeleted().isEmpty()
                || !delta.nodes().isEmpty()
                || image.tasks() != lastTasks;
        lastTasks = image.tasks();
        if (isRelevant) {
            queueReconcile();
        } else if (planners.stream().anyMatch(planner -> planner.isAffectedBy(delta))) {
            scheduleReconcile();
        }
    }

    /** Queues a call to {@link #reconcile} unless one is already queued, since each call checks all bridges. */
    private void queueReconcile() {
        if (isReconcileQueued.compareAndSet(false, true)) {
            executor.execute(() -> {
                isReconcileQueued.set(false);
                reconcile();
            });
        }
    }

    private void scheduleReconcile() {
        if (isReconcileScheduled.compareAndSet(false, true)) {
            executor.schedule(
                    () -> {
                        isReconcileScheduled.set(false);
                        reconcile();
                    },
                    COALESCE_DELAY_NANOS);
        }
    }

    /** Starts and stops bridges to match the metadata. */
    private void reconcile() {
        BridgeAssignment assignment = currentAssignment();
        ClusterImage image = assignment.image();
        Plans plans = Plans.of(image, planners);
        failureLog.logNewFailures(plans);
        planningFailures = List.copyOf(plans.failures());
        Map<String, BridgePlan> desired = plans.byTask();
        hasPlannedBridges =
                !desired.isEmpty() || image.tasks().keySet().stream().anyMatch(BridgeAssignment::isBridgeTask);
        for (Map.Entry<String, Bridge> entry : running.entrySet()) {
            BridgePlan plan = entry.getValue().plan();
            BridgePlan newPlan = desired.get(entry.getKey());
            if (isServing
                    && newPlan != null
                    && newPlan.isCompatibleWith(plan)
                    && shouldRun(assignment, entry.getKey(), plan)) {
                entry.getValue().updatePlan(newPlan);
            } else {
                boolean isPermanent = isServing
                        && (newPlan == null
                                ? !plans.mayStillBeNeeded(entry.getKey())
                                : newPlan.source()
                                        .spec()
                                        .supersedes(plan.source().spec()));
                stop(entry.getKey(), entry.getValue(), isPermanent);
            }
        }
        if (isServing) {
            startAssigned(assignment, desired);
            releaseUnneededTasks(assignment, desired);
            assignment
                    .tasksToClaim(desired)
                    .forEach(task -> propose(task, assignment.claimCommand(task, desired.get(task))));
        }
    }

    private BridgeAssignment currentAssignment() {
        return new BridgeAssignment(
                deps.store().cluster(), deps.store().localNode(), deps.store().boot());
    }

    private boolean shouldRun(BridgeAssignment assignment, String task, BridgePlan plan) {
        return (resumeTimer == null || !isSuspendable(plan)) && assignment.isOwnedLocally(task, plan);
    }

    /** Returns how many bridges are still to be moved from this node to others while it is drained for maintenance. */
    public long pendingHandoverCount() {
        BridgeAssignment assignment = currentAssignment();
        return running.entrySet().stream()
                .filter(entry ->
                        assignment.isDelegated(entry.getKey(), entry.getValue().plan()))
                .count();
    }

    private void startAssigned(BridgeAssignment assignment, Map<String, BridgePlan> desired) {
        int started = 0;
        for (Map.Entry<String, BridgePlan> entry : desired.entrySet()) {
            if (running.containsKey(entry.getKey()) || !shouldRun(assignment, entry.getKey(), entry.getValue())) {
                continue;
            }
            if (++started > MAX_STARTS_PER_PASS) {
                scheduleReconcile();
                return;
            }
            start(entry.getKey(), entry.getValue());
        }
    }

    private void releaseUnneededTasks(BridgeAssignment assignment, Map<String, BridgePlan> desired) {
        assignment.image().tasks().forEach((task, owner) -> {
            BridgePlan plan = desired.get(task);
            boolean isNeeded = plan != null && !assignment.isDelegated(task, plan);
            if (assignment.isOwnedLocally(owner)
                    && !isNeeded
                    && !running.containsKey(task)
                    && BridgeAssignment.isBridgeTask(task)) {
                propose(task, new ClusterCommand.LeaveTask(task, owner.node(), owner.boot()));
            }
        });
    }

    private void propose(String task, ClusterCommand command) {
        if (pendingProposals.add(task)) {
            deps.store()
                    .propose(command)
                    .whenComplete((outcome, failure) -> executor.schedule(
                            () -> {
                                pendingProposals.remove(task);
                                queueReconcile();
                            },
                            failure == null && !outcome.isRefused() ? 0 : RETRY_DELAY_NANOS));
        }
    }

    private void start(String task, BridgePlan plan) {
        SerialExecutor isolated = new IsolatingExecutor(executor, cause -> onUncaughtException(task, cause));
        BridgeContext context = new NodeBridgeContext(
                broker.withExecutor(isolated),
                connections,
                deps.memory(),
                spool,
                deps.store(),
                importer,
                deps.randomness(),
                transferred);
        Bridge bridge = new Bridge(
                plan, context, deps.clock(), isolated, () -> planners.forEach(planner -> planner.onCompleted(plan)));
        running.put(task, bridge);
        bridge.start();
    }

    /** Called when a bridge's task has thrown on the event loop. */
    private void onUncaughtException(String task, Throwable cause) {
        Bridge bridge = running.get(task);
        if (bridge == null) {
            LOG.error("unexpected error while stopping {}", task, cause);
        } else {
            bridge.onUncaughtException(cause);
        }
    }

    private void stop(String task, Bridge bridge, boolean isPermanent) {
        if (stopping.add(task)) {
            bridge.stop(
                    isPermanent,
                    () -> executor.execute(() -> {
                        stopping.remove(task);
                        running.remove(task);
                        queueReconcile();
                    }));
        }
    }

    private String clusterName() {
        return String.valueOf(deps.store()
                .image()
                .globalParameters()
                .getOrDefault(DefinitionsImage.CLUSTER_NAME, DEFAULT_CLUSTER_NAME));
    }

    public List<RunningBridge> localBridges() {
        return running.entrySet().stream()
                .map(entry -> new RunningBridge(
                        entry.getKey(),
                        entry.getValue().plan(),
                        entry.getValue().progress().snapshot(),
                        entry.getValue().progress().unackedCount(),
                        deps.clock().currentTimeMillis()))
                .toList();
    }

    /** Reconnects a bridge's source and target. Completes with false if the bridge does not run on this node. */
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

    /** Returns the node to which the cluster metadata assigns the bridge, or null if it is unassigned. */
    public @Nullable NodeName owner(String task) {
        TaskOwner owner = deps.store().cluster().tasks().get(task);
        return owner == null ? null : owner.node();
    }

    /** Stops all bridges on this node, without waiting for them. */
    @Override
    public void close() {
        setServing(false);
        migrationSync.close();
    }
}

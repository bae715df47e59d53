package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.ForceBootReport.Line;
import io.leveret.node.cluster.metadata.ForceBootReport.QueueOutcome;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.MajorityReport.ReplicaRef;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MemberState;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.replication.context.RecoveredMessageCounts;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Monitors the effects of force_boot while a broker runs: see docs/operating/recovery.md. Two forced sides are never
 * merged, because both have issued the same epochs, and nothing says whose definitions win. The monitor checks once a
 * second:
 *
 * <pre>
 * no majority, and others serve in a newer generation    -> {@link #leftBehind} completes
 * a new majority, and others serve in a newer generation -> the same: nodes left behind may form a majority
 * a majority, and others serve without this node         -> logs an error: the cluster is split
 * a replica is merged after this node returns            -> updates the report
 * a member is down or disconnected                       -> contacts it, in case it serves another cluster
 * the cluster has two voters                             -> logs a warning
 * </pre>
 */
public final class ForceBootMonitor implements MajorityListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ForceBootMonitor.class);
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /** Checks before an absent member is contacted, so that most failovers finish before the HTTP client loads. */
    private static final int CONTACT_DELAY_CHECKS = 2;

    private final RatisMetadataStore store;
    private final ConditionLog problem = new ConditionLog(LOG, Level.ERROR);
    private final PeerTransport transport;
    private final RecoveredMessageCounts recoveredCounts;
    private final Roster initialRoster;

    private final MetadataSettings settings;
    private final MajorityFinder finder;
    private final CompletableFuture<RestartReason> leftBehind = new CompletableFuture<>();
    private volatile CompletableFuture<List<MajorityReport>> pendingQuery =
            CompletableFuture.completedFuture(List.of());
    private volatile @Nullable Worker worker;
    /** The outcome of force_boot for each queue. Null until the replicas have started. */
    private volatile @Nullable ForceBootReport report;

    /** Whether this node has verified, since it last gained a majority, that no peer was force-booted without it. */
    private volatile boolean isSettled;

    private boolean isFirstCheck = true;
    private boolean hadTwoVoters;
    private long checksWithAbsentMembers;

    public ForceBootMonitor(
            RatisMetadataStore store,
            PeerTransport transport,
            RecoveredMessageCounts recoveredCounts,
            Roster initialRoster,
            MetadataSettings settings,
            MajorityFinder finder) {
        this.store = store;
        this.transport = transport;
        this.recoveredCounts = recoveredCounts;
        this.initialRoster = initialRoster;

        this.settings = settings;
        this.finder = finder;
    }

    public void start(FaultHandler faultHandler) {
        worker = Worker.start("force-boot", this::step, faultHandler);
        store.addMajorityListener(this);
    }

    @Override
    public void onMajorityLost() {
        isSettled = false;
    }

    @Override
    public void onMajorityRegained() {
        isSettled = false;
        Objects.requireNonNull(worker).wakeUp();
    }

    /** Completes when the broker must be closed and started again. */
    public CompletableFuture<RestartReason> leftBehind() {
        return leftBehind;
    }

    /** Describes this node's view of the cluster, for a peer that is searching for a running majority. */
    public MajorityReport majorityReportFor(NodeName requester) throws IOException {
        if (!store.hasMajority() || store.raftLeader() == null) {
            throw new IOException("this node has no majority");
        }
        ClusterImage image = store.cluster();
        ClusterNode requesterNode = image.node(requester);
        return new MajorityReport(
                store.localNode().value(),
                initialRoster.clusterId(),
                image.generation(),
                isSettled,
                store.voters().stream().map(NodeName::value).toList(),
                requesterNode == null ? null : requesterNode.storeId(),
                requesterNode == null ? 0 : requesterNode.boot(),
                ReplicaRef.allOnNode(requester, image),
                ForceBoot.formerReplicas(settings.dir(), requester));
    }

    /** Starts the replicas once the node has caught up. Runs on the startup thread. */
    public void startReplicas(
            ClusterLeave.StartupStep reconcileReplicas, ClusterLeave.StartupStep nodeUp, CompletableFuture<?> aborted)
            throws IOException, InterruptedException, ExecutionException {
        if (!confirmNotLeftBehind()) {
            throw new ExecutionException(
                    "another node went on without this one after force_boot. Start that node first", null);
        }
        checkNotSplit();
        reconcileReplicas.run();
        settings.files().onCaughtUp();
        new ForcedStart(store, settings, aborted).run(nodeUp, recoveredCounts);
        settings.files().onBootRecorded(store.boot());
        report = ForceBootReport.read(settings.dir());
    }

    private long step() {
        try {
            ForceBootReport current = report;
            if (!store.hasMajority()) {
                // Do not search on the first check, because a starting node usually gains a majority within a second.
                if (!isFirstCheck) {
                    findSurvivor();
                }
            } else if (current != null && (isSettled || confirmNotLeftBehind())) {
                warnIfTwoVoters();
                contactAbsentMembers();
                updateMergeReport(current);
                if (store.cluster().generation() > 0
                        && store.cluster().nodes().values().stream().allMatch(ClusterNode::isLive)) {
                    ForceBoot.deleteSavedImages(settings.dir());
                }
                checkNotSplit();
            }
            problem.reset();
        } catch (IOException e) {
            problem.report("{}", e.getMessage());
        }
        isFirstCheck = false;
        return CHECK_INTERVAL_NANOS;
    }

    private List<MajorityReport> queryPeers(Set<NodeName> excluded, Predicate<MajorityReport> isSufficient) {
        List<MemberAddress> members = new ArrayList<>(initialRoster.members());
        if (report != null) {
            members.addAll(store.cluster().addresses().values());
        }
        CompletableFuture<List<MajorityReport>> responses =
                finder.query(new Roster(initialRoster.clusterId(), members), excluded, isSufficient);
        pendingQuery = responses;
        return responses.join();
    }

    /** Returns false if a peer was force-booted without this node. Only possible here with three or more voters. */
    private boolean confirmNotLeftBehind() throws IOException {
        if (store.voters().size() > 2) {
            findSurvivor();
        }
        boolean isCurrent = !leftBehind.isDone();
        isSettled = isCurrent;
        return isCurrent;
    }

    /**
     * Searches for a running node that was force-booted more recently than this one, and prefers the newest and most
     * complete. Does nothing if a peer with this node's force_boot generation is serving and has passed the same check.
     */
    private void findSurvivor() throws IOException {
        MemberState state = settings.readState();
        if (!state.hasLog() || state.forcedBootRemovals() != null) {
            return;
        }
        int localGeneration = state.generation();
        Predicate<MajorityReport> isSettledPeer =
                report -> report.generation() == localGeneration && report.isSettled();
        List<MajorityReport> servingPeers = queryPeers(Set.of(), isSettledPeer);
        if (servingPeers.stream().noneMatch(isSettledPeer)) {
            servingPeers.stream()
                    .filter(report -> report.generation() > localGeneration)
                    .max(Comparator.comparingInt(MajorityReport::generation)
                            .thenComparingInt(report -> report.formerCopies().size()))
                    // If already up, just restart: the next start recounts the messages and finds that peer again.
                    .ifPresent(survivor -> leftBehind.complete(new RestartReason(
                            survivor.node() + " went on without this node after force_boot",
                            report == null ? survivor : null,
                            false)));
        }
    }

    private void checkNotSplit() throws IOException {
        if (store.cluster().generation() == 0) {
            return;
        }
        for (MajorityReport peer : queryPeers(store.voters(), response -> false)) {
            if (peer.generation() < store.cluster().generation() && !peer.isSettled() && report != null) {
                continue; // that peer has yet to notice the force_boot, and will then rejoin
            }
            if (peer.generation() != store.cluster().generation()
                    || !peer.voters().contains(store.localNode().value())) {
                throw new IOException("force_boot has split the cluster: " + peer.node()
                        + " serves without this node."
                        + " Both keep their data. Run only one of them, and see docs/operating/recovery.md");
            }
        }
    }

    private void warnIfTwoVoters() {
        // Count the members too, to avoid a false warning while a third node is rejoining as a learner.
        boolean hasTwoVoters =
                store.voters().size() == 2 && store.cluster().addresses().size() <= 2;
        if (hasTwoVoters && !hadTwoVoters) {
            LOG.warn(
                    "this cluster has two nodes, so it stops when either does. Add a witness: see docs/operating/clustering.md");
        }
        hadTwoVoters = hasTwoVoters;
    }

    /**
     * Contacts the members that are down or disconnected. A node that lost its disk and has no peers configured forms a
     * new cluster, and this request lets it discover its original cluster. Marking it as down needs a Raft commit, which
     * a partition can delay while it keeps serving clients.
     */
    private void contactAbsentMembers() {
        ClusterImage image = store.cluster();
        List<MemberAddress> absent = image.addresses().values().stream()
                .filter(address -> !image.isLive(address.name()) || isDisconnected(address.name()))
                .toList();
        checksWithAbsentMembers = absent.isEmpty() ? 0 : checksWithAbsentMembers + 1;
        if (checksWithAbsentMembers >= CONTACT_DELAY_CHECKS) {
            finder.query(new Roster(initialRoster.clusterId(), absent), Set.of(), response -> false);
        }
    }

    private boolean isDisconnected(NodeName node) {
        return !node.equals(store.localNode()) && !transport.isConnected(node);
    }

    private void updateMergeReport(ForceBootReport current) throws IOException {
        if (!current.hasPendingMerges()) {
            return;
        }
        List<Line> lines = new ArrayList<>();
        for (Line line : current.lines()) {
            Line updated = line.outcome() == QueueOutcome.MERGING ? withMergeProgress(line) : line;
            if (!updated.equals(line)) {
                LOG.warn("after force_boot: {}", updated);
            }
            lines.add(updated);
        }
        if (!lines.equals(current.lines())) {
            ForceBootReport next = new ForceBootReport(List.copyOf(lines));
            report = next;
            next.write(settings.dir());
        }
    }

    private Line withMergeProgress(Line line) {
        ReplicaRef ref = line.queue();
        QueuePlacement queue = store.cluster().placement(ref.incarnation());
        OptionalLong merged = recoveredCounts.mergedCount(ref.replica());
        if (merged.isPresent()) {
            return new Line(ref, QueueOutcome.MERGED, line.storedMessages(), merged.getAsLong());
        }
        if (queue == null || !ReplicaRef.of(queue, store.localNode()).equals(ref)) {
            return new Line(ref, QueueOutcome.ABANDONED, line.storedMessages(), 0);
        }
        return queue.isLedBy(store.localNode())
                ? new Line(ref, QueueOutcome.RESTORED, line.storedMessages(), line.storedMessages())
                : line;
    }

    @Override
    public void close() {
        pendingQuery.complete(List.of());
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.close();
        }
    }
}

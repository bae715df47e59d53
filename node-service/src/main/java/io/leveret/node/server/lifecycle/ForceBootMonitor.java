package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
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
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MemberState;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.replication.RecoveredMessageCounts;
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

/**
 * Follows forced starts for one run of a broker: see docs/operating/recovery.md. Its thread looks once a second:
 *
 * <pre>
 * no majority, and others serve in a newer generation -> {@link #leftBehind} completes
 * a new majority, and they do -------------------------> the same: those left behind may be a majority of their own
 * a majority, and others serve without this node ------> an error in the log: the cluster is split
 * a replica is merged after a return ------------------> the report says so
 * a member is down ------------------------------------> it is called, in case it serves another cluster
 * the cluster has two voters --------------------------> a warning in the log
 * </pre>
 */
public final class ForceBootMonitor implements MajorityListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ForceBootMonitor.class);
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    /** In looks. The first question loads an HTTP client, which must not slow down the failover. */
    private static final int ABSENT_ASKED_AFTER = 2;

    private final RatisMetadataStore store;
    private final RecoveredMessageCounts found;
    private final Roster atStart;

    private final MetadataSettings settings;
    private final MajorityFinder others;
    private final CompletableFuture<RestartReason> leftBehind = new CompletableFuture<>();
    private volatile CompletableFuture<List<MajorityReport>> asked = CompletableFuture.completedFuture(List.of());
    private volatile @Nullable Worker worker;
    /** Null until the node is up. */
    private volatile @Nullable ForceBootReport report;

    /** Whether this node has looked for a survivor since it got its majority. */
    private volatile boolean isSettled;

    private boolean isFirstLook = true;
    private boolean hadTwoVoters;
    private long looksWithAbsent;
    private String lastProblem = "";

    public ForceBootMonitor(
            RatisMetadataStore store,
            RecoveredMessageCounts found,
            Roster atStart,
            MetadataSettings settings,
            MajorityFinder others) {
        this.store = store;
        this.found = found;
        this.atStart = atStart;

        this.settings = settings;
        this.others = others;
    }

    public void start(FaultHandler faults) {
        worker = Worker.start("force-boot", this::step, faults);
        store.addMajorityListener(this);
    }

    @Override
    public void majorityLost() {
        isSettled = false;
    }

    @Override
    public void majorityBack() {
        isSettled = false;
        Objects.requireNonNull(worker).ring();
    }

    /** Completes when the broker must be closed and started again. */
    public CompletableFuture<RestartReason> leftBehind() {
        return leftBehind;
    }

    /** The answer to the question of a {@link MajorityFinder}. */
    public MajorityReport standing(NodeName asking) throws IOException {
        if (!store.hasMajority() || store.raftLeader() == null) {
            throw new IOException("this node has no majority");
        }
        ClusterImage image = store.cluster();
        ClusterNode known = image.node(asking);
        return new MajorityReport(
                store.localNode().value(),
                atStart.clusterId(),
                image.generation(),
                isSettled,
                store.voters().stream().map(NodeName::value).toList(),
                known == null ? null : known.storeId(),
                known == null ? 0 : known.boot(),
                ReplicaRef.on(asking, image),
                ForceBoot.formerCopies(settings.folder(), asking));
    }

    /** Starts the replicas of a node that has caught up. On the thread of the start. */
    public void bringUp(ClusterLeave.StartupStep sortOut, ClusterLeave.StartupStep nodeUp, CompletableFuture<?> aborted)
            throws IOException, InterruptedException, ExecutionException {
        if (!settle()) {
            throw new ExecutionException(
                    "another node went on without this one after force_boot. Start that node first", null);
        }
        refuseSplit();
        sortOut.run();
        settings.files().caughtUp();
        new ForcedStart(store, settings, aborted).run(nodeUp, found);
        settings.files().recorded(store.boot());
        report = ForceBootReport.read(settings.folder());
    }

    private long step() {
        try {
            ForceBootReport current = report;
            if (!store.hasMajority()) {
                // Most starts have their majority before the second look.
                if (!isFirstLook) {
                    lookForSurvivor();
                }
            } else if (current != null && (isSettled || settle())) {
                warnOfTwoVoters();
                askAbsentMembers();
                followMerges(current);
                if (store.cluster().generation() > 0
                        && store.cluster().nodes().values().stream().allMatch(ClusterNode::isLive)) {
                    ForceBoot.allReturned(settings.folder());
                }
                refuseSplit();
            }
            lastProblem = "";
        } catch (IOException e) {
            if (!lastProblem.equals(e.getMessage())) {
                lastProblem = String.valueOf(e.getMessage());
                LOG.error("{}", lastProblem);
            }
        }
        isFirstLook = false;
        return LOOK_NANOS;
    }

    private List<MajorityReport> ask(Set<NodeName> except, Predicate<MajorityReport> isEnough) {
        List<MemberAddress> members = new ArrayList<>(atStart.members());
        if (report != null) {
            members.addAll(store.cluster().addresses().values());
        }
        CompletableFuture<List<MajorityReport>> answers =
                others.ask(new Roster(atStart.clusterId(), members), except, isEnough);
        asked = answers;
        return answers.join();
    }

    /** Returns false if this node is left behind although it has a majority. A majority of two voters lacks nobody. */
    private boolean settle() throws IOException {
        if (store.voters().size() > 2) {
            lookForSurvivor();
        }
        boolean isStaying = !leftBehind.isDone();
        isSettled = isStaying;
        return isStaying;
    }

    /** A node stays with its own generation while a settled node of that serves. Of the others, the survivor knows most. */
    private void lookForSurvivor() throws IOException {
        MemberState state = settings.state();
        if (!state.hasLog() || state.forced() != null) {
            return;
        }
        int own = state.generation();
        Predicate<MajorityReport> isOwnSide = each -> each.generation() == own && each.isSettled();
        List<MajorityReport> serving = ask(Set.of(), isOwnSide);
        if (serving.stream().noneMatch(isOwnSide)) {
            serving.stream()
                    .filter(each -> each.generation() > own)
                    .max(Comparator.comparingInt(MajorityReport::generation)
                            .thenComparingInt(each -> each.formerCopies().size()))
                    // A node that was up learns it again at its next start, when it has counted its messages anew.
                    .ifPresent(survivor -> leftBehind.complete(new RestartReason(
                            survivor.node() + " went on without this node after force_boot",
                            report == null ? survivor : null,
                            false)));
        }
    }

    private void refuseSplit() throws IOException {
        if (store.cluster().generation() == 0) {
            return;
        }
        for (MajorityReport each : ask(store.voters(), answer -> false)) {
            if (each.generation() < store.cluster().generation() && !each.isSettled() && report != null) {
                continue; // it is about to find this node, and to return
            }
            if (each.generation() != store.cluster().generation()
                    || !each.voters().contains(store.localNode().value())) {
                throw new IOException("force_boot has split the cluster: " + each.node()
                        + " serves without this node."
                        + " Both keep their data. Run only one of them, and see docs/operating/recovery.md");
            }
        }
    }

    private void warnOfTwoVoters() {
        // A third member that returns as a learner has no vote for a moment.
        boolean hasTwo =
                store.voters().size() == 2 && store.cluster().addresses().size() <= 2;
        if (hasTwo && !hadTwoVoters) {
            LOG.warn(
                    "this cluster has two nodes, so it stops when either does. Add a witness: see docs/operating/clustering.md");
        }
        hadTwoVoters = hasTwo;
    }

    /** A node that lost its disk, and whose settings name no other node, founds a cluster of its own. The question tells it of this one. */
    private void askAbsentMembers() {
        ClusterImage image = store.cluster();
        List<MemberAddress> absent = image.addresses().values().stream()
                .filter(each -> !image.isLive(each.name()))
                .toList();
        looksWithAbsent = absent.isEmpty() ? 0 : looksWithAbsent + 1;
        if (looksWithAbsent >= ABSENT_ASKED_AFTER) {
            others.ask(new Roster(atStart.clusterId(), absent), Set.of(), answer -> false);
        }
    }

    private void followMerges(ForceBootReport current) throws IOException {
        if (!current.isOpen()) {
            return;
        }
        List<Line> lines = new ArrayList<>();
        for (Line each : current.lines()) {
            Line now = each.fate() == QueueOutcome.MERGING ? progress(each) : each;
            if (!now.equals(each)) {
                LOG.warn("after force_boot: {}", now);
            }
            lines.add(now);
        }
        if (!lines.equals(current.lines())) {
            ForceBootReport next = new ForceBootReport(List.copyOf(lines));
            report = next;
            next.write(settings.folder());
        }
    }

    private Line progress(Line line) {
        ReplicaRef copy = line.queue();
        QueuePlacement queue = store.cluster().placement(copy.incarnation());
        OptionalLong merged = found.merged(copy.replica());
        if (merged.isPresent()) {
            return new Line(copy, QueueOutcome.MERGED, line.held(), merged.getAsLong());
        }
        if (queue == null || !ReplicaRef.of(queue, store.localNode()).equals(copy)) {
            return new Line(copy, QueueOutcome.ABANDONED, line.held(), 0);
        }
        return queue.isLedBy(store.localNode())
                ? new Line(copy, QueueOutcome.RESTORED, line.held(), line.held())
                : line;
    }

    @Override
    public void close() {
        asked.complete(List.of());
        Worker running = worker;
        if (running != null) {
            running.close();
        }
    }
}

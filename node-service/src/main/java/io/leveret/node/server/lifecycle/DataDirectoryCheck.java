package io.leveret.node.server.lifecycle;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.ProgressFile;
import io.leveret.node.cluster.progress.ProgressMark;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MemberState;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the peers about the data folder of this node before its Raft log may vote, and does what {@link VoteEligibility} decides: see
 * docs/operating/recovery.md. If another cluster has a claim on this node, it waits until that cluster serves, sets everything
 * aside, and joins it.
 *
 * <p>To wait here costs nothing, because the node could not serve without these peers. One thread, which it blocks, but any
 * may call {@link #calledBy} and {@link #opinionOf}.
 */
public final class DataDirectoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryCheck.class);

    private static final long ROUND_MILLIS = 200;
    /** Once enough peers have answered, a machine that is off delays the start by this. */
    private static final long STRAGGLERS_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeConfig config;
    private final ClusterJoin entry;
    private final DataDirectoryReset folder;
    private final NodeClock clock;
    /** Members that have called, because the roster may lack them or have their former address. */
    private final Map<NodeName, String> callers = new ConcurrentHashMap<>();

    private final Set<NodeName> strangers = ConcurrentHashMap.newKeySet();
    /** Release 0.3.0 calls without its address, which the roster may lack, so the start does not wait for its answer. */
    private volatile boolean isCalledByOlderRelease;

    public DataDirectoryCheck(NodeConfig config, ClusterJoin entry, DataDirectoryReset folder, NodeClock clock) {
        this.config = config;
        this.entry = entry;
        this.folder = folder;
        this.clock = clock;
    }

    /**
     * Returns when the broker may open. The caller holds the lock of the folder.
     *
     * @throws NodeRemovedException when the cluster does not have this node any more
     */
    public void awaitStart() throws IOException {
        while (true) {
            Roster own = entry.stored().orElseThrow();
            Optional<Roster> claim = entry.files().claimAgainst(own);
            if (claim.isPresent()) {
                settle(own, claim.get());
            } else if (check(own, () -> entry.files().claimAgainst(own).isPresent())) {
                return;
            }
        }
    }

    /** As {@link #awaitStart}, for a node that starts only to leave. Returns at the given time at the latest. */
    public void awaitLeaving(long endNanos) throws IOException {
        check(entry.stored().orElseThrow(), () -> clock.nanoTime() - endNanos >= 0);
    }

    private void settle(Roster own, Roster other) throws IOException {
        PeerPoller inquiry = new PeerPoller(other);
        while (entry.files().claimAgainst(own).isPresent()) {
            inquiry.round();
            Optional<PeerStartupReport> serving = inquiry.answers().values().stream()
                    .filter(each -> each.state() == PeerStartupReport.State.SERVING)
                    .findAny();
            if (serving.isEmpty()) {
                entry.pause(List.of("a majority of " + other.names()
                        + ", which count this node as a member. If that cluster is permanently lost, stop_app,"
                        + " force_boot and start_app let this node continue with its own data"));
                continue;
            }
            if (serving.get().isMember()) {
                folder.replace(
                        other, StoredMetadata.NONE, "it had formed a separate cluster beside that of " + other.names());
            }
            entry.files().removeClaim(own);
        }
    }

    /** Returns false if it has ended early. */
    private boolean check(Roster roster, DataDirectory.IoCallable<Boolean> isOver) throws IOException {
        MetadataSettings settings = folder.metadata();
        MemberState state = settings.state();
        Path log = settings.group(state.generation());
        int voters = roster.members().size() > 1 && state.needsAdmission() ? voters(log) : 0;
        if (voters <= 1) {
            return true;
        }
        NodeIdentity identity = NodeIdentity.last(config.data()).orElse(null);
        ProgressMark own = identity == null
                ? ProgressMark.NONE
                : ProgressFile.read(config.data()).ownIn(identity.boot());
        PeerPoller inquiry = new PeerPoller(roster);
        Long enoughSince = null;
        while (!isOver.run()) {
            boolean isComplete = inquiry.round();
            Map<NodeName, PeerStartupReport> answers = inquiry.answers();
            VoteEligibility verdict = VoteEligibility.of(answers.values(), state.generation(), own, voters);
            for (Map.Entry<NodeName, PeerStartupReport> each : answers.entrySet()) {
                if (verdict.isObjection() && VoteEligibility.by(each.getValue(), state.generation(), own) == verdict) {
                    if (verdict == VoteEligibility.FORGOTTEN) {
                        throw new NodeRemovedException(each.getKey().value());
                    }
                    LOG.warn(
                            "{} has seen a later state of this node than its data directory holds: the directory was restored from a snapshot, or another one has served in its place. This node does not vote until it has caught up, and its messages are merged. Messages that only the newer directory had are missing: see docs/operating/recovery.md",
                            each.getKey());
                    entry.refuseTwin(roster);
                    entry.files().giveUpLog(log);
                    if (identity != null) {
                        identity.raisedAbove(
                                Math.max(identity.boot(), each.getValue().seen().boot()));
                    }
                    return true;
                }
            }
            if (verdict == VoteEligibility.OPEN && !isCalledByOlderRelease) {
                entry.pause(List.of("a majority: " + Majority.of(voters) + " of " + roster.names()));
                continue;
            }
            enoughSince = enoughSince == null ? clock.nanoTime() : enoughSince;
            if (verdict == VoteEligibility.ADMITTED
                    || isComplete
                    || clock.nanoTime() - enoughSince >= STRAGGLERS_NANOS) {
                return true;
            }
        }
        return false;
    }

    /** A damaged log does not vote: the store sets it aside. Nor has a log any voters before its first entry. */
    private static int voters(Path log) {
        try {
            return ForceBoot.voters(log);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Asks the members of a cluster again and again, each with one question at a time. */
    private final class PeerPoller {
        private final Roster roster;
        private final Map<String, CompletableFuture<?>> asked = new HashMap<>();
        private final Map<NodeName, PeerStartupReport> answers = new ConcurrentHashMap<>();

        PeerPoller(Roster roster) {
            this.roster = roster;
        }

        /** Returns whether all have answered or refused in this round. */
        boolean round() {
            roster.members().forEach(each -> ask(each.name(), each.control()));
            callers.forEach(this::ask);
            return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
                    .thenApply(done -> true)
                    .completeOnTimeout(false, ROUND_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }

        private void ask(NodeName node, String control) {
            CompletableFuture<?> last = asked.get(control);
            if (!node.equals(config.nodeName()) && (last == null || last.isDone())) {
                asked.put(
                        control,
                        entry.others()
                                .client()
                                .opinion(control, config.self(), roster.clusterId())
                                .thenAccept(answer -> answer.ifPresent(each -> heard(node, each))));
            }
        }

        private void heard(NodeName node, PeerStartupReport opinion) {
            if (roster.clusterId().equals(opinion.clusterId()) && opinion.state() != PeerStartupReport.State.EMPTY) {
                answers.put(node, opinion);
            } else if (opinion.clusterId() != null
                    && !roster.clusterId().equals(opinion.clusterId())
                    && strangers.add(node)) {
                LOG.warn("{} belongs to another cluster than this node", node);
            }
        }

        /** Of the nodes that have metadata of this cluster. */
        Map<NodeName, PeerStartupReport> answers() {
            return Map.copyOf(answers);
        }
    }

    /**
     * See {@code MemberControl.calledBy}.
     *
     * @return whether the broker must not serve any more
     */
    public boolean calledBy(NodeName node, String clusterId, @Nullable String control) throws IOException {
        Roster own = entry.stored().orElse(null);
        if (own == null) {
            return false;
        }
        if (own.clusterId().equals(clusterId)) {
            if (control == null) {
                isCalledByOlderRelease = true;
            } else {
                callers.put(node, control);
            }
            return false;
        }
        if (entry.files().claimAgainst(own).isPresent()) {
            return true;
        }
        Optional<Roster> other = control == null || entry.files().hasLeft(clusterId)
                ? Optional.empty()
                : entry.others()
                        .client()
                        .ask(control)
                        .handle((answer, failure) -> failure == null ? answer.cluster() : Optional.<Roster>empty())
                        .join();
        if (other.isPresent() && entry.files().addClaim(own, other.get(), node)) {
            return true;
        }
        if (strangers.add(node)) {
            LOG.error(
                    "{} counts this node as a member, but this node serves another cluster. To bring it back, run stop_app, join_cluster {} and start_app on it, which set its messages aside. Otherwise run forget_cluster_node there",
                    node,
                    node);
        }
        return false;
    }

    /** @param store null while the process has no broker */
    public PeerStartupReport opinionOf(NodeName asking, @Nullable RatisMetadataStore store) throws IOException {
        Roster own = entry.stored().orElse(null);
        MemberState stored = own == null ? null : folder.metadata().state();
        if (own == null || stored == null || !stored.hasLog()) {
            return new PeerStartupReport(
                    own == null ? null : own.clusterId(),
                    0,
                    PeerStartupReport.State.EMPTY,
                    ProgressMark.NONE,
                    false,
                    false);
        }
        int generation = stored.generation();
        ProgressMark seen = ProgressFile.read(config.data()).peers().getOrDefault(asking, ProgressMark.NONE);
        if (store == null || !store.hasMajority() || store.raftLeader() == null) {
            PeerStartupReport.State state =
                    store == null ? PeerStartupReport.State.STOPPED : PeerStartupReport.State.WAITING;
            return new PeerStartupReport(own.clusterId(), generation, state, seen, false, false);
        }
        ClusterNode recorded = store.cluster().node(asking);
        boolean isVoter = store.voters().contains(asking);
        return new PeerStartupReport(
                own.clusterId(),
                generation,
                PeerStartupReport.State.SERVING,
                recorded == null ? seen : Collections.max(List.of(seen, new ProgressMark(recorded.boot(), 0))),
                store.cluster().isMember(asking) || store.cluster().addresses().isEmpty(),
                isVoter);
    }
}

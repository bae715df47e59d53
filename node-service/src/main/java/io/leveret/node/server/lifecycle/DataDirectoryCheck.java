package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.ProgressFile;
import io.leveret.node.cluster.progress.ProgressMark;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MemberFiles.Owner;
import io.leveret.node.cluster.raft.MemberState;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.server.lifecycle.DataDirectory.IoCallable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies with the peers that this node's data directory is current before the node may vote in Raft, and acts on the
 * resulting {@link VoteEligibility}: see docs/operating/recovery.md. If this node turns out to belong to another
 * cluster, it waits until that cluster is serving, saves its own messages to files, and joins it.
 *
 * <p>Only peers can detect a rollback, and an election would outrun any later check. The wait costs no availability,
 * because the node could not serve without these peers. Blocking, and not thread-safe except for {@link #onPeerContact}
 * and {@link #startupReportFor}.
 */
public final class DataDirectoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryCheck.class);

    /** How long to wait for the remaining peers once enough have responded. */
    private static final long STRAGGLER_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
    /** How long a node that can serve alone waits for a peer that can search for a duplicate of it. */
    private static final long OPTIONAL_PROBE_TIMEOUT_NANOS =
            Duration.ofSeconds(5).toNanos();
    /** Shorter than the requester's timeout, so that it gets a response. */
    private static final long QUORUM_READ_TIMEOUT_SECONDS = 3;

    private final NodeConfig config;
    private final ClusterJoin clusterJoin;
    private final DataDirectoryReset directoryReset;
    private final NodeClock clock;
    /** Addresses of members that have contacted this node. The stored member list may lack them or be outdated. */
    private final Map<NodeName, String> callerAddresses = new ConcurrentHashMap<>();

    private final Set<NodeName> reportedForeignNodes = ConcurrentHashMap.newKeySet();
    /** Whether a 0.3.0 peer has called. It sends no address and may be unreachable, so startup does not wait for it. */
    private volatile boolean isCalledByOlderRelease;

    public DataDirectoryCheck(
            NodeConfig config, ClusterJoin clusterJoin, DataDirectoryReset directoryReset, NodeClock clock) {
        this.config = config;
        this.clusterJoin = clusterJoin;
        this.directoryReset = directoryReset;
        this.clock = clock;
    }

    /**
     * Blocks until the broker may start. The caller must hold the directory lock.
     *
     * @throws NodeRemovedException if the cluster has removed this node
     */
    public void awaitStart() throws IOException {
        while (true) {
            Roster local = clusterJoin.storedRoster().orElseThrow();
            Optional<Roster> claim = clusterJoin.files().claimAgainst(local);
            if (claim.isPresent()) {
                resolveClaim(local, claim.get());
            } else if (checkWithPeers(
                    local, () -> clusterJoin.files().claimAgainst(local).isPresent())) {
                return;
            }
        }
    }

    /** Like {@link #awaitStart}, for a node that starts only to leave. Throws if it may not start by the deadline. */
    public void awaitStartForLeave(long deadlineNanos) throws IOException {
        if (!checkWithPeers(clusterJoin.storedRoster().orElseThrow(), () -> clock.nanoTime() - deadlineNanos >= 0)) {
            throw new IOException("node " + config.nodeName() + " cannot leave its cluster, and keeps its data: it"
                    + " waits for " + clusterJoin.waitReason() + ". Start the other nodes, and try again."
                    + " 'force_reset' deletes the data, even if messages are lost");
        }
    }

    private void resolveClaim(Roster local, Roster otherRoster) throws IOException {
        // A peer needs an election timeout to detect a lost majority, and the reset below cannot be undone.
        PeerPoller poller = newPoller(otherRoster, /* isLinearizable= */ true);
        while (clusterJoin.files().claimAgainst(local).isPresent()) {
            poller.poll();
            Optional<PeerStartupReport> servingPeer = poller.reports().values().stream()
                    .filter(report -> report.state() == PeerStartupReport.State.SERVING)
                    .findAny();
            if (servingPeer.isEmpty()) {
                clusterJoin.logAndSleep(List.of("a majority of " + otherRoster.names()
                        + ", which count this node as a member. If that cluster is permanently lost, stop_app,"
                        + " force_boot and start_app let this node continue with its own data"));
                continue;
            }
            if (servingPeer.get().isMember()) {
                directoryReset.resetAndRejoin(
                        otherRoster,
                        StoredMetadata.NONE,
                        "it had formed a cluster separate from that of " + otherRoster.names());
            }
            clusterJoin.files().removeClaim(local);
        }
    }

    /** Runs the checks that need other nodes. Returns false if cancelled before they have passed. */
    private boolean checkWithPeers(Roster roster, IoCallable<Boolean> isCancelled) throws IOException {
        MetadataSettings settings = directoryReset.metadataSettings();
        MemberState state = settings.readState();
        Path log = settings.groupDirectory(state.generation());
        boolean hasPeers = roster.members().size() > 1;
        int voters = hasPeers && state.stage() == MemberState.Stage.VOTER
                ? countVoters(log, roster)
                : roster.members().size();
        boolean needsPeers = voters > 1 && state.forcedBootRemovals() == null;
        PeerPoller poller = newPoller(roster, /* isLinearizable= */ false);

        Owner self = clusterJoin.localOwner();
        Owner owner = clusterJoin.files().readOwner().orElse(null);
        if (!self.equals(owner)) {
            // Without a readable owner, only a directory that has never been used is known not to be a copy.
            if (hasPeers && (owner != null || state.hasLog() || state.awaitsLog())) {
                if (!awaitNoDuplicate(poller, roster, needsPeers, isCancelled)) {
                    return false;
                }
                LOG.info(
                        "this process replaces the one that last used its data, at {}",
                        owner == null ? "an unknown address" : owner.listener());
            }
            clusterJoin.files().store(self);
        }
        return !needsPeers || !state.needsAdmission() || awaitAdmission(poller, roster, voters, isCancelled);
    }

    /** Counts the voters in the Raft log. If it does not reveal them, every member may be one. */
    private static int countVoters(Path log, Roster roster) {
        try {
            return ForceBoot.countVoters(log).orElse(roster.members().size());
        } catch (IOException e) {
            LOG.warn("cannot read the Raft voters, so this node counts all members: {}", Causes.describe(e));
            return roster.members().size();
        }
    }

    private static boolean isKnownEmpty(Path log) {
        try {
            return MetadataDirectory.isEmptyLog(log);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Waits until a member has searched for another process of this node, and throws if it found one. A node that can
     * serve without its peers waits only briefly, because they may be permanently lost. Returns false if cancelled.
     */
    private boolean awaitNoDuplicate(
            PeerPoller poller, Roster roster, boolean needsPeers, IoCallable<Boolean> isCancelled) throws IOException {
        long start = clock.nanoTime();
        while (!isCancelled.run()) {
            boolean isComplete = poller.poll();
            long waitedNanos = clock.nanoTime() - start;
            List<String> problems = new ArrayList<>(
                    List.of("a member of " + roster.names() + ", to verify that no other process runs as this node"));
            problems.addAll(poller.errors());
            Set<String> responders = poller.responders();
            if (!responders.isEmpty()
                    && (isComplete || waitedNanos >= STRAGGLER_TIMEOUT_NANOS)
                    && clusterJoin.probeForDuplicate(responders, roster.clusterId(), problems)) {
                return true;
            }
            if (!needsPeers && (isComplete || waitedNanos >= OPTIONAL_PROBE_TIMEOUT_NANOS)) {
                LOG.warn("no member can verify that no other process runs as this node. As the only voter, it starts");
                return true;
            }
            clusterJoin.logAndSleep(problems);
        }
        return false;
    }

    /** Polls the peers until their reports determine whether this node may vote. Returns false if cancelled first. */
    private boolean awaitAdmission(PeerPoller poller, Roster roster, int voters, IoCallable<Boolean> isCancelled)
            throws IOException {
        MetadataSettings settings = directoryReset.metadataSettings();
        int generation = settings.readState().generation();
        Path log = settings.groupDirectory(generation);
        // While a cluster is forming, the founders without a log wait for this node's Raft server.
        boolean isForming = isKnownEmpty(log);
        NodeIdentity identity = NodeIdentity.readLast(config.dataDirectory()).orElse(null);
        ProgressMark progress = identity == null
                ? ProgressMark.NONE
                : ProgressFile.read(config.dataDirectory()).localMarkForBoot(identity.boot());
        Long quorumReachedAt = null;
        while (!isCancelled.run()) {
            boolean isComplete = poller.poll();
            Map<NodeName, PeerStartupReport> reports = poller.reports();
            reports.values().removeIf(report -> !isForming && report.state() == PeerStartupReport.State.EMPTY);
            VoteEligibility verdict = VoteEligibility.of(reports.values(), generation, progress, voters);
            for (Map.Entry<NodeName, PeerStartupReport> entry : reports.entrySet()) {
                if (verdict.isObjection()
                        && VoteEligibility.fromReport(entry.getValue(), generation, progress) == verdict) {
                    if (verdict == VoteEligibility.FORGOTTEN) {
                        throw new NodeRemovedException(entry.getKey().value());
                    }
                    if (!awaitNoDuplicate(poller, roster, /* needsPeers= */ true, isCancelled)) {
                        return false;
                    }
                    retireStaleLog(
                            log, identity, entry.getKey(), entry.getValue().seen());
                    return true;
                }
            }
            if (verdict == VoteEligibility.UNDECIDED && !isCalledByOlderRelease) {
                List<String> problems =
                        new ArrayList<>(List.of("a majority: " + Majority.of(voters) + " of " + roster.names()));
                problems.addAll(poller.errors());
                clusterJoin.logAndSleep(problems);
                continue;
            }
            quorumReachedAt = quorumReachedAt == null ? clock.nanoTime() : quorumReachedAt;
            if (verdict == VoteEligibility.ADMITTED
                    || isComplete
                    || clock.nanoTime() - quorumReachedAt >= STRAGGLER_TIMEOUT_NANOS) {
                return true;
            }
        }
        return false;
    }

    private void retireStaleLog(Path log, @Nullable NodeIdentity identity, NodeName peer, ProgressMark seen)
            throws IOException {
        LOG.warn(
                "{} has seen a later state of this node than its data directory holds: the directory was restored from a snapshot, or another one has served in its place. This node does not vote until it has caught up, and its messages are merged. Messages that only the newer directory had are missing: see docs/operating/recovery.md",
                peer);
        clusterJoin.files().retireLog(log);
        if (identity != null) {
            identity.raiseBootAbove(Math.max(identity.boot(), seen.boot()));
        }
    }

    private PeerPoller newPoller(Roster roster, boolean isLinearizable) {
        return new PeerPoller(
                clusterJoin.majorityFinder()::client, config.self(), roster, callerAddresses, isLinearizable);
    }

    /** Handles a peer's request, and returns whether the broker must stop. See {@code MemberControl.onPeerRequest}. */
    public boolean onPeerContact(NodeName node, String clusterId, @Nullable String controlAddress) throws IOException {
        Roster local = clusterJoin.storedRoster().orElse(null);
        if (local == null) {
            return false;
        }
        if (local.clusterId().equals(clusterId)) {
            if (controlAddress == null) {
                isCalledByOlderRelease = true;
            } else {
                callerAddresses.put(node, controlAddress);
            }
            return false;
        }
        if (clusterJoin.files().claimAgainst(local).isPresent()) {
            return true;
        }
        Optional<Roster> otherRoster = controlAddress == null
                        || clusterJoin.files().hasLeft(clusterId)
                ? Optional.empty()
                : clusterJoin
                        .majorityFinder()
                        .client()
                        .discover(controlAddress)
                        .handle((response, failure) -> failure == null ? response.cluster() : Optional.<Roster>empty())
                        .join();
        if (otherRoster.isPresent() && clusterJoin.files().addClaim(local, otherRoster.get(), node)) {
            return true;
        }
        if (reportedForeignNodes.add(node)) {
            LOG.error(
                    "{} counts this node as a member, but this node serves another cluster. To bring it back, run stop_app, join_cluster {} and start_app on it, which set its messages aside. Otherwise run forget_cluster_node there",
                    node,
                    node);
        }
        return false;
    }

    /** @param store null while the process has no broker */
    public PeerStartupReport startupReportFor(
            NodeName requester, @Nullable RatisMetadataStore store, boolean isLinearizable) throws IOException {
        Roster local = clusterJoin.storedRoster().orElse(null);
        MemberState storedState =
                local == null ? null : directoryReset.metadataSettings().readState();
        if (local == null || storedState == null || !storedState.hasLog()) {
            return new PeerStartupReport(
                    local == null ? null : local.clusterId(),
                    0,
                    PeerStartupReport.State.EMPTY,
                    ProgressMark.NONE,
                    false,
                    false);
        }
        int generation = storedState.generation();
        ProgressMark seen =
                ProgressFile.read(config.dataDirectory()).peerMarks().getOrDefault(requester, ProgressMark.NONE);
        if (store == null
                || !store.hasMajority()
                || store.raftLeader() == null
                || (isLinearizable && !tryQuorumRead(store))) {
            PeerStartupReport.State state =
                    store == null ? PeerStartupReport.State.STOPPED : PeerStartupReport.State.WAITING;
            return new PeerStartupReport(local.clusterId(), generation, state, seen, false, false);
        }
        ClusterNode recorded = store.cluster().node(requester);
        boolean isVoter = store.voters().contains(requester);
        return new PeerStartupReport(
                local.clusterId(),
                generation,
                PeerStartupReport.State.SERVING,
                recorded == null ? seen : Collections.max(List.of(seen, new ProgressMark(recorded.boot(), 0))),
                store.cluster().isMember(requester)
                        || store.cluster().addresses().isEmpty(),
                isVoter);
    }

    private static boolean tryQuorumRead(RatisMetadataStore store) {
        return store.clusterUpToDate()
                .handle((image, failure) -> failure == null)
                .toCompletableFuture()
                .completeOnTimeout(false, QUORUM_READ_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}

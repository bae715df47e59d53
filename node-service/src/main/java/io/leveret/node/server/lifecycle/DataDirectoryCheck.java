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

    private static final long ROUND_MILLIS = 200;
    /** How long to wait for the remaining peers once enough have responded. */
    private static final long STRAGGLER_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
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

    /** Like {@link #awaitStart}, for a node that starts only to leave. Returns by the given deadline. */
    public void awaitStartForLeave(long deadlineNanos) throws IOException {
        checkWithPeers(clusterJoin.storedRoster().orElseThrow(), () -> clock.nanoTime() - deadlineNanos >= 0);
    }

    private void resolveClaim(Roster local, Roster otherRoster) throws IOException {
        // A peer needs an election timeout to detect a lost majority, and the reset below cannot be undone.
        PeerPoller poller = new PeerPoller(otherRoster, /* isLinearizable= */ true);
        while (clusterJoin.files().claimAgainst(local).isPresent()) {
            poller.poll();
            Optional<PeerStartupReport> servingPeer = poller.responses().values().stream()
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

    /** Polls the peers until their reports determine whether this node may vote. Returns false if cancelled first. */
    private boolean checkWithPeers(Roster roster, DataDirectory.IoCallable<Boolean> isCancelled) throws IOException {
        MetadataSettings settings = directoryReset.metadataSettings();
        MemberState state = settings.readState();
        Path log = settings.groupDirectory(state.generation());
        int voters = roster.members().size() > 1 && state.needsAdmission() ? voterCount(log) : 0;
        if (voters <= 1) {
            return true;
        }
        NodeIdentity identity = NodeIdentity.readLast(config.dataDirectory()).orElse(null);
        ProgressMark progress = identity == null
                ? ProgressMark.NONE
                : ProgressFile.read(config.dataDirectory()).localMarkForBoot(identity.boot());
        PeerPoller poller = new PeerPoller(roster, /* isLinearizable= */ false);
        Long quorumReachedAt = null;
        while (!isCancelled.run()) {
            boolean isComplete = poller.poll();
            Map<NodeName, PeerStartupReport> responses = poller.responses();
            VoteEligibility verdict = VoteEligibility.of(responses.values(), state.generation(), progress, voters);
            for (Map.Entry<NodeName, PeerStartupReport> entry : responses.entrySet()) {
                if (verdict.isObjection()
                        && VoteEligibility.fromReport(entry.getValue(), state.generation(), progress) == verdict) {
                    if (verdict == VoteEligibility.FORGOTTEN) {
                        throw new NodeRemovedException(entry.getKey().value());
                    }
                    LOG.warn(
                            "{} has seen a later state of this node than its data directory holds: the directory was restored from a snapshot, or another one has served in its place. This node does not vote until it has caught up, and its messages are merged. Messages that only the newer directory had are missing: see docs/operating/recovery.md",
                            entry.getKey());
                    clusterJoin.checkNoDuplicateNode(roster);
                    clusterJoin.files().retireLog(log);
                    if (identity != null) {
                        identity.raiseBootAbove(Math.max(
                                identity.boot(), entry.getValue().seen().boot()));
                    }
                    return true;
                }
            }
            if (verdict == VoteEligibility.UNDECIDED && !isCalledByOlderRelease) {
                clusterJoin.logAndSleep(List.of("a majority: " + Majority.of(voters) + " of " + roster.names()));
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

    /** Counts the voters in the Raft log. Returns 0 if it is empty, or corrupt and therefore never used for voting. */
    private static int voterCount(Path log) {
        try {
            return ForceBoot.countVoters(log);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Polls the members of a cluster, with at most one request in flight per member. */
    private final class PeerPoller {
        private final Roster roster;
        private final boolean isLinearizable;
        private final Map<String, CompletableFuture<?>> requests = new HashMap<>();
        private final Map<NodeName, PeerStartupReport> responses = new ConcurrentHashMap<>();

        PeerPoller(Roster roster, boolean isLinearizable) {
            this.roster = roster;
            this.isLinearizable = isLinearizable;
        }

        /** Queries all peers once. Returns whether every request completed, successfully or not, within the round. */
        boolean poll() {
            roster.members().forEach(address -> query(address.name(), address.control()));
            callerAddresses.forEach(this::query);
            return CompletableFuture.allOf(requests.values().toArray(CompletableFuture[]::new))
                    .thenApply(done -> true)
                    .completeOnTimeout(false, ROUND_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }

        private void query(NodeName node, String controlAddress) {
            CompletableFuture<?> previous = requests.get(controlAddress);
            if (!node.equals(config.nodeName()) && (previous == null || previous.isDone())) {
                requests.put(
                        controlAddress,
                        clusterJoin
                                .majorityFinder()
                                .client()
                                .fetchPeerReport(controlAddress, config.self(), roster.clusterId(), isLinearizable)
                                .thenAccept(response -> response.ifPresent(report -> onResponse(node, report))));
            }
        }

        private void onResponse(NodeName node, PeerStartupReport report) {
            if (roster.clusterId().equals(report.clusterId()) && report.state() != PeerStartupReport.State.EMPTY) {
                responses.put(node, report);
            } else if (report.clusterId() != null
                    && !roster.clusterId().equals(report.clusterId())
                    && reportedForeignNodes.add(node)) {
                LOG.warn("{} belongs to another cluster than this node", node);
            }
        }

        /** The responses from nodes that have metadata of this cluster. */
        Map<NodeName, PeerStartupReport> responses() {
            return Map.copyOf(responses);
        }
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

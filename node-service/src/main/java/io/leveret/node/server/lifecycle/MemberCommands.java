package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.discovery.AddressAnnouncement;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.MetadataSummary;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MemberState;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.NodeRenamer;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.ports.JoinCheck;
import io.leveret.node.control.spi.KnownMembers;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.tls.TlsMaterial;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the commands to join and leave a cluster, and handles peers' membership queries. Thread-safe. */
public final class MemberCommands implements MemberControl {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCommands.class);

    private static final Duration LEAVE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CONTACT_TIMEOUT = Duration.ofSeconds(30);

    /** The process that owns the broker. */
    public interface Host {
        @Nullable
        OpenBroker broker();

        /** Runs a command while preventing the broker from starting. Fails unless the broker is stopped. */
        <T> T runWhileStopped(Command<T> command);

        /** Starts a broker for one {@link ClusterLeave} attempt. Must be called within {@link #runWhileStopped}. */
        Optional<List<QueueName>> tryToLeave(Duration timeout) throws IOException, InterruptedException;
    }

    /** The broker components that serve requests from other nodes, even during startup. */
    public interface OpenBroker {
        RatisMetadataStore store();

        ForceBootMonitor forceBootMonitor();

        /** Completes when the broker must restart. Callers may complete it, which also aborts a blocked startup. */
        CompletableFuture<RestartReason> restartReason();
    }

    @FunctionalInterface
    public interface Command<T> {
        T run() throws IOException, InterruptedException;
    }

    private final NodeConfig config;
    private final String version;
    private final Host host;
    private final ProcessState state;
    private final ClusterJoin clusterJoin;
    private final DataDirectoryReset directoryReset;
    private final DataDirectoryCheck directoryCheck;
    private final DataDirectory dataDir;
    private final PeerAddressManager peerAddresses;
    private final @Nullable TlsMaterial tls;
    private final NodeClock clock = new SystemClock();

    public MemberCommands(
            NodeConfig config,
            String version,
            Host host,
            ProcessState state,
            ClusterJoin clusterJoin,
            DataDirectoryReset directoryReset,
            DataDirectoryCheck directoryCheck,
            @Nullable TlsMaterial tls) {
        this.config = config;
        this.version = version;
        this.host = host;
        this.state = state;
        this.clusterJoin = clusterJoin;
        this.directoryReset = directoryReset;
        this.directoryCheck = directoryCheck;
        this.dataDir = new DataDirectory(config.dataDirectory(), null);
        this.peerAddresses = new PeerAddressManager(config, clusterJoin, clock);
        this.tls = config.tls() != null && config.tls().isClusterTls() ? tls : null;
    }

    public PeerAddressManager peerAddresses() {
        return peerAddresses;
    }

    @Override
    public AddressAnnouncement exchangeAddresses(@Nullable AddressAnnouncement announcement) {
        return peerAddresses.exchange(announcement);
    }

    /** See {@code NodeControl.forceBoot}. */
    public void forceBoot() {
        host.runWhileStopped(() -> {
            Optional<Roster> localRoster = clusterJoin.storedRoster();
            // If the node is waiting to rejoin another cluster, only cancel that. Its own may have other members.
            if (localRoster.isEmpty() || !clusterJoin.files().rejectClaim(localRoster.get())) {
                prepareForceBoot(Set.of());
            }
            return true;
        });
    }

    private void prepareForceBoot(Set<NodeName> nodesToForget) throws IOException {
        Roster roster = clusterJoin
                .storedRoster()
                .orElseThrow(() -> new IOException(
                        "cannot force_boot: this node has no metadata. Run it on a node that has the cluster's data"));
        List<MajorityReport> servingPeers = clusterJoin
                .majorityFinder()
                .query(roster, Set.of(), report -> true)
                .join();
        if (!servingPeers.isEmpty()) {
            throw new IOException(
                    servingPeers.get(0).node() + " is still serving this cluster, so force_boot would cause a"
                            + " split brain. Start this node with start_app");
        }
        dataDir.runWithLock(() -> ForceBoot.prepare(directoryReset.metadataSettings(), nodesToForget));
    }

    @Override
    public ClusterImage storedMetadata() {
        return host.runWhileStopped(() -> ForceBoot.preview(directoryReset.metadataSettings()));
    }

    @Override
    public void forgetOffline(NodeName node) {
        if (node.equals(config.nodeName())) {
            throw new IllegalStateException("a node cannot forget itself. Run the command on the node that remains");
        }
        host.runWhileStopped(() -> {
            prepareForceBoot(Set.of(node));
            return true;
        });
    }

    @Override
    public void rename(NodeName newName) {
        host.runWhileStopped(() -> {
            if (!hasData()) {
                throw new IOException("this node has no data. Just start it under the new name");
            }
            dataDir.runWithLock(() -> NodeRenamer.requestRename(directoryReset.metadataSettings(), newName));
            return true;
        });
    }

    @Override
    public void onPeerRequest(NodeName node, String clusterId, @Nullable String controlAddress) {
        if (config.standby() == null
                && callUnchecked(() -> directoryCheck.onPeerContact(node, clusterId, controlAddress))) {
            OpenBroker broker = host.broker();
            if (broker != null) {
                broker.restartReason()
                        .complete(RestartReason.of(
                                "it serves a cluster of its own, but " + node + " counts it as a member"));
            }
        }
    }

    @Override
    public PeerStartupReport peerReport(NodeName requester, boolean isLinearizable) {
        OpenBroker broker = host.broker();
        return callUnchecked(() ->
                directoryCheck.startupReportFor(requester, broker == null ? null : broker.store(), isLinearizable));
    }

    @Override
    public MajorityReport majorityReport(NodeName requester) {
        OpenBroker broker = host.broker();
        if (broker == null || state.isStarting()) {
            throw new IllegalStateException("the broker is not running");
        }
        return callUnchecked(() -> broker.forceBootMonitor().majorityReportFor(requester));
    }

    @Override
    public ForceBootReport forceBootReport() {
        return callUnchecked(() -> ForceBootReport.read(MetadataDirectory.resolve(config.dataDirectory())));
    }

    @Override
    public KnownMembers knownMembers() {
        OpenBroker broker = host.broker();
        return new MemberStatus(config, readableRoster(), broker == null ? null : broker.store())
                .knownMembers(state.name(), version, clusterJoin.waitReason());
    }

    /** The CLI verifies the node's name with this response, and must be able to reset a node with a corrupt roster. */
    private @Nullable Roster readableRoster() {
        try {
            return clusterJoin.storedRoster().orElse(null);
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public MetadataSummary metadataSummary() {
        OpenBroker broker = host.broker();
        if (broker != null && broker.store().hasMajority()) {
            throw new IllegalStateException("this node has a majority");
        }
        return callUnchecked(() -> ForceBoot.summarize(directoryReset.metadataSettings()));
    }

    @Override
    public List<String> requiredFeatures() {
        return callUnchecked(new FeatureFile(config.dataDirectory())::read);
    }

    @Override
    public DiscoveryResponse discoveryResponse() {
        return callUnchecked(clusterJoin::discoveryResponse);
    }

    @Override
    public ResetResult reset(ResetMode mode) {
        return host.runWhileStopped(() -> {
            boolean hasOtherMembers = mode != ResetMode.FORCED
                    && hasData()
                    && clusterJoin.storedRoster().orElseThrow().members().size() > 1;
            StoredMetadata previous =
                    hasOtherMembers ? dataDir.callWithLock(directoryReset::readStoredMetadata) : StoredMetadata.NONE;
            List<QueueName> lost = hasOtherMembers ? leave() : List.of();
            ResetResult result =
                    new ResetResult(lost, dataDir.callWithLock(() -> directoryReset.reset(mode, previous)));
            LOG.info("this node was reset: it has no queues, and belongs to no cluster");
            return result;
        });
    }

    /** @throws IOException if the node has messages but no Raft log yet, and so must not be treated as empty */
    private boolean hasData() throws IOException {
        MemberState storedState = directoryReset.metadataSettings().readState();
        if (storedState.awaitsLog()) {
            throw new IOException("node " + config.nodeName()
                    + " keeps its data: it has messages, and still waits for the metadata of its"
                    + " cluster. Start it while the other nodes run, and try again."
                    + " 'force_reset' deletes the data, even if messages are lost");
        }
        return storedState.hasLog();
    }

    private List<QueueName> leave() throws IOException, InterruptedException {
        long deadlineNanos = clock.nanoTime() + LEAVE_TIMEOUT.toNanos();
        state.markLeaving();
        try {
            dataDir.runWithLock(() -> {
                clusterJoin.checkNodeName();
                directoryCheck.awaitStartForLeave(deadlineNanos);
            });
        } catch (NodeRemovedException e) {
            return List.of();
        } finally {
            clusterJoin.clearWaitReason();
            state.markStopped();
        }
        // Called for its exception: the check with the peers may just have discarded the Raft log.
        hasData();
        while (true) {
            Optional<List<QueueName>> lost =
                    host.tryToLeave(Duration.ofNanos(Math.max(0, deadlineNanos - clock.nanoTime())));
            if (lost.isPresent()) {
                return lost.get();
            }
            LOG.warn(
                    "other nodes failed while this node was leaving, so it stays in the cluster until its queues are safe");
        }
    }

    @Override
    public Optional<ResetResult> join(String controlAddress, ResetMode mode) {
        return host.runWhileStopped(() -> {
            Roster cluster = clusterJoin.fetchRoster(controlAddress, CONTACT_TIMEOUT);
            if (clusterJoin.isMemberOf(cluster)) {
                return Optional.empty();
            }
            requireConnectivity(controlAddress, cluster);
            ResetResult result = reset(mode);
            dataDir.runWithLock(() -> clusterJoin.enter(cluster, true));
            return Optional.of(result);
        });
    }

    private void requireConnectivity(String seed, Roster cluster) throws IOException, InterruptedException {
        List<MemberAddress> members = cluster.without(config.nodeName()).members();
        peerAddresses.setJoinTargets(members);
        try {
            new JoinCheck(
                            config.self(),
                            config.clusterInterface(),
                            clusterJoin.majorityFinder().client().controlClient(),
                            tls,
                            clock)
                    .await(seed, members, CONTACT_TIMEOUT);
        } finally {
            peerAddresses.setJoinTargets(List.of());
        }
    }

    @Override
    public void updateMembers(String controlAddress) {
        host.runWhileStopped(() -> {
            Roster cluster = clusterJoin.fetchRoster(controlAddress, CONTACT_TIMEOUT);
            if (!clusterJoin.isMemberOf(cluster)) {
                throw new IOException(
                        "this node is not a member of the cluster at " + controlAddress + ". Use join_cluster");
            }
            dataDir.runWithLock(() -> clusterJoin.enter(cluster, false));
            return true;
        });
    }

    public static <T> T callUnchecked(Command<T> command) {
        try {
            return command.run();
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new IllegalStateException("this node is stopping", e);
        }
    }
}

package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.cluster.discovery.ClusterSearch;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.raft.MemberFiles;
import io.leveret.node.cluster.raft.MemberFiles.Owner;
import io.leveret.node.cluster.raft.MemberFiles.RenameRequest;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.NodeRenamer;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Pause;
import io.leveret.node.runtime.Randomness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs peer discovery before the broker starts, and stores the member list. Queries peers and DNS, and passes the
 * results to {@link ClusterSearch}. Blocking, and not thread-safe except for {@link #discoveryResponse} and
 * {@link #waitReason()}.
 */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final long ROUND_MILLIS = 200;
    private static final int ID_BYTES = 16;
    private static final String SEQUENTIAL_START_HINT =
            "if this cluster has run before, start its other nodes and keep the"
                    + " settings, or this node may form a second cluster. Only for a cluster that has never run: if your tool"
                    + " starts one host at a time and waits for it, as kolla-ansible does, let the first node form the cluster"
                    + " alone. See docs/operating/clustering.md for the setting of each peer discovery method";

    private final NodeConfig config;
    private final ConditionLog waitLog = new ConditionLog(LOG, Level.INFO);
    private final MemberFiles files;
    private final MajorityFinder finder;
    private final NodeClock clock;
    private final Randomness randomness;
    private final BooleanSupplier isStopRequested;
    private volatile @Nullable ClusterSearch search;
    private volatile boolean isCheckingForDuplicate;

    private volatile String waitReason = "";

    /** @param isStopRequested aborts any wait once it returns true */
    public ClusterJoin(NodeConfig config, NodeClock clock, Randomness randomness, BooleanSupplier isStopRequested) {
        this.config = config;
        this.files = MemberFiles.forDataDirectory(config.dataDirectory());
        this.finder = new MajorityFinder(config, clock, randomness);
        this.clock = clock;
        this.randomness = randomness;
        this.isStopRequested = isStopRequested;
    }

    /** The cluster id and member list stored in the data directory, or empty for a new node. */
    public Optional<Roster> storedRoster() throws IOException {
        Optional<Roster> roster = files.roster();
        return roster.isEmpty() && MetadataDirectory.hasLog(MetadataDirectory.resolve(config.dataDirectory()))
                ? Optional.of(new Roster(Roster.NO_ID, config.members()))
                : roster;
    }

    /** Whether the data directory belongs to the given cluster, and that cluster still lists this node. */
    public boolean isMemberOf(Roster cluster) throws IOException {
        return cluster.contains(config.nodeName())
                && storedRoster()
                        .filter(localRoster -> localRoster.clusterId().equals(cluster.clusterId()))
                        .isPresent();
    }

    /** The reason why {@link #findCluster} is waiting for other nodes, or an empty string. */
    public String waitReason() {
        return waitReason;
    }

    /** See {@link io.leveret.node.control.spi.MemberControl#discoveryResponse}. */
    public DiscoveryResponse discoveryResponse() throws IOException {
        if (isCheckingForDuplicate) {
            throw new IllegalStateException(config.nodeName() + " is starting");
        }
        ClusterSearch current = search;
        if (current != null) {
            return current.localResponse();
        }
        Roster roster = storedRoster()
                .orElseThrow(() -> new IllegalStateException(config.nodeName() + " belongs to no cluster"));
        return new DiscoveryResponse(config.nodeName(), roster.clusterId(), roster.members());
    }

    /** Blocks until the node belongs to a cluster, which may require other nodes to start first. */
    public void findCluster() throws IOException {
        clearWaitReason();
        storedRoster().ifPresent(this::warnIfConfiguredPeersDiffer);
        reachabilityWarning(storedRoster().map(Roster::members).orElse(config.members()).stream()
                        .map(MemberAddress::control))
                .ifPresent(LOG::warn);
        if (storedRoster().isEmpty()) {
            findInitialCluster();
        }
        checkNodeName();
    }

    public void clearWaitReason() {
        waitReason = "";
        waitLog.reset();
    }

    /** The node's membership files. All callers must share this instance, whose lock serialises their updates. */
    MemberFiles files() {
        return files;
    }

    /** Records that this node has left its cluster: see {@link MemberFiles#leave}. */
    void leave() throws IOException {
        Optional<Roster> localRoster;
        try {
            localRoster = storedRoster();
        } catch (IOException e) {
            return; // a reset must work even if the stored member list is corrupt
        }
        if (localRoster.isPresent()) {
            files.leave(localRoster.get());
        }
    }

    private void warnIfConfiguredPeersDiffer(Roster roster) {
        List<NodeName> configuredPeers = new Roster(Roster.NO_ID, config.members())
                .without(config.nodeName())
                .names();
        boolean isMismatch = configuredPeers.isEmpty()
                ? config.discovery().impliesOtherNodes() && roster.members().size() == 1
                : configuredPeers.stream().noneMatch(roster::contains);
        if (isMismatch) {
            LOG.warn(
                    "the settings name other nodes, but the data of this node belongs to the cluster of {}, and it stays there. To move it, use join_cluster, which sets its messages aside",
                    roster.names());
        }
    }

    /** Applies a pending rename, and otherwise throws if the data directory belongs to another node. */
    public void checkNodeName() throws IOException {
        if (applyPendingRename(localOwner())) {
            return;
        }
        Owner owner = files.readOwner().orElse(null);
        if (owner != null && !owner.node().equals(config.nodeName())) {
            throw ComponentSettings.wrongOwner(
                    config, config.dataDirectory(), owner.node().value());
        }
    }

    /** This process, in the form in which a data directory records its owner. */
    Owner localOwner() {
        return new Owner(
                config.nodeName(),
                config.clusterInterface() + ":" + config.self().controlPort());
    }

    /** Runs the steps of a node rename that precede opening the metadata store. Returns false if none is pending. */
    private boolean applyPendingRename(Owner self) throws IOException {
        RenameRequest rename = files.readRenameRequest().orElse(null);
        Roster roster = storedRoster().orElseThrow();
        if (rename == null || !roster.contains(rename.from())) {
            return false;
        }
        boolean isStarted = files.readOwner()
                .filter(owner -> owner.node().equals(rename.to()))
                .isPresent();
        if (!isStarted && self.node().equals(rename.from())) {
            LOG.warn("the rename to {} is cancelled, because this node was started as {}", rename.to(), rename.from());
            files.removeRenameRequest();
        }
        if (!self.node().equals(rename.to())) {
            return false;
        }
        awaitMajorityForRename(rename, roster);
        // From this point on, the data can no longer be used under the old name.
        files.store(self);
        Roster renamed = roster.without(rename.from()).with(config.self());
        NodeRenamer.prepare(new ComponentSettings(config, renamed, "", null).metadata(config.dataDirectory()));
        files.store(renamed);
        return true;
    }

    /**
     * Waits until a majority of the nodes is running, not counting this one, so that concurrent renames cannot leave
     * the cluster without voters. The rename can still be cancelled during the wait.
     */
    private void awaitMajorityForRename(RenameRequest rename, Roster roster) throws IOException {
        int size = roster.members().size();

        while (size > 1
                && finder.query(roster, Set.of(rename.from()), response -> false)
                                .join()
                                .size()
                        <= size / 2) {
            logAndSleep(List.of("a majority must run without this node to rename it. A start as " + rename.from()
                    + " cancels the rename"));
        }
        Set<String> addresses = roster.without(rename.from()).members().stream()
                .map(MemberAddress::control)
                .collect(Collectors.toSet());
        for (Roster peerRoster : awaitPeerRosters(addresses, roster.clusterId())) {
            if (peerRoster.contains(rename.to()) || !peerRoster.contains(rename.from())) {
                throw new IOException("since rename_cluster_node, the cluster has gained another " + rename.to()
                        + " or has forgotten " + rename.from() + ". Start this node under its former name");
            }
        }
    }

    /** Fetches the member lists of the given cluster's nodes. Retries until there is one, unless there are no peers. */
    private List<Roster> awaitPeerRosters(Set<String> addresses, String clusterId) {
        while (true) {
            List<String> problems = new ArrayList<>(List.of("the member list of another node"));
            List<Roster> rosters = queryPeers(addresses, problems).stream()
                    .flatMap(response -> response.cluster().stream())
                    .filter(other -> other.clusterId().equals(clusterId))
                    .toList();
            if (!rosters.isEmpty() || addresses.isEmpty()) {
                return rosters;
            }
            logAndSleep(problems);
        }
    }

    /**
     * Throws if another process is running under this node's name. The probe goes through the given members, because on
     * a cloned machine the host name resolves to the clone.
     *
     * @param problems receives the error of each member that could not run the probe
     * @return whether any member has run it
     */
    boolean probeForDuplicate(Set<String> controlAddresses, String clusterId, List<String> problems)
            throws IOException {
        isCheckingForDuplicate = true;
        try {
            List<Optional<DiscoveryResponse>> results = collect(
                    controlAddresses, address -> finder.client().discoverVia(address, config.nodeName()), problems);
            for (Optional<DiscoveryResponse> result : results) {
                DiscoveryResponse other = result.orElse(null);
                if (other != null && other.node().equals(config.nodeName()) && clusterId.equals(other.clusterId())) {
                    throw new IOException("the data in " + config.dataDirectory() + " is a copy: " + config.nodeName()
                            + " is already running at " + other.controlAddress()
                            + ". Give this node another name and an empty data directory, or stop the other one"
                            + " permanently");
                }
            }
            return !results.isEmpty();
        } finally {
            isCheckingForDuplicate = false;
        }
    }

    private void findInitialCluster() throws IOException {
        List<String> contacts = config.discovery().contacts();
        try {
            Roster found = contacts.isEmpty()
                    ? search()
                    : fetchRoster(new TreeSet<>(contacts), Duration.ofNanos(Long.MAX_VALUE));
            enter(found, !contacts.isEmpty() || !found.contains(config.nodeName()));
        } finally {
            search = null;
        }
    }

    /** Stores this node's membership of the given cluster: see {@link MemberFiles#enter}. */
    public void enter(Roster cluster, boolean isJoining) throws IOException {
        files.enter(cluster.with(config.self()), isJoining);
        LOG.info("{} joins the cluster of {}", config.nodeName(), cluster.names());
    }

    private Roster search() {
        byte[] id = new byte[ID_BYTES];
        randomness.fill(id);
        ClusterSearch current = new ClusterSearch(
                config.nodeName(),
                config.members(),
                config.discovery().minFounders(),
                HexFormat.of().formatHex(id));
        search = current;
        long deadlineNanos = clock.nanoTime() + config.netTickTime().toNanos();
        while (true) {
            List<String> problems = new ArrayList<>();
            Set<String> addresses = new TreeSet<>(resolveDnsPeers(problems));
            // After a failed lookup, the number of nodes that have not responded is unknown.
            boolean isListComplete = problems.isEmpty();
            config.members().forEach(address -> addresses.add(address.control()));
            current.localResponse().members().forEach(address -> addresses.add(address.control()));
            addresses.remove(config.self().control());
            List<DiscoveryResponse> responses = queryPeers(addresses, problems);
            // An unresponsive address may belong to an existing cluster, or to a node that is about to start.
            boolean canSkipUnresponsive = isListComplete
                    && clock.nanoTime() - deadlineNanos >= 0
                    && current.canFormWithout(problems.size(), responses);
            if (problems.isEmpty()
                    || canSkipUnresponsive
                    || responses.stream().anyMatch(response -> response.clusterId() != null)) {
                Optional<Roster> found = current.processRound(responses);
                if (found.isPresent()) {
                    return found.get();
                }
                problems.add(current.waitReason());
            }
            boolean hasUnresponsivePeer = responses.size() < addresses.size();
            boolean isOverdue = clock.nanoTime() - deadlineNanos >= 0;
            reachabilityWarning(addresses.stream())
                    .or(() -> hasUnresponsivePeer && isOverdue ? Optional.of(SEQUENTIAL_START_HINT) : Optional.empty())
                    .ifPresent(problems::add);
            logAndSleep(problems);
        }
    }

    /**
     * Fetches the member list from the node at host:port. Retries until the timeout, as it may still be starting.
     *
     * @throws IllegalStateException if the node reports no cluster in time, or would be unable to reach this node
     */
    public Roster fetchRoster(String controlAddress, Duration timeout) {
        return fetchRoster(Set.of(controlAddress), timeout);
    }

    private Roster fetchRoster(Set<String> controlAddresses, Duration timeout) {
        long start = clock.nanoTime();
        while (true) {
            List<String> problems = new ArrayList<>();
            List<DiscoveryResponse> members = new ArrayList<>();
            for (DiscoveryResponse response : queryPeers(controlAddresses, problems)) {
                if (response.cluster().isPresent()) {
                    members.add(response);
                } else {
                    problems.add(response.node() + " is still looking for a cluster");
                }
            }
            long clusterCount = members.stream()
                    .map(DiscoveryResponse::clusterId)
                    .distinct()
                    .count();
            if (clusterCount == 1) {
                validatePeer(members.get(0));
                return members.get(0).cluster().orElseThrow();
            } else if (clusterCount > 1) {
                problems.add(0, ClusterSearch.describeConflict(members));
            }
            if (clock.nanoTime() - start >= timeout.toNanos()) {
                throw new IllegalStateException(
                        problems.get(0) + ". Check that the node is running, and listens on an address that this"
                                + " node can reach: see docs/operating/clustering.md");
            }
            logAndSleep(problems);
        }
    }

    private void validatePeer(DiscoveryResponse other) {
        if (other.node().equals(config.nodeName())) {
            throw new IllegalStateException("cannot cluster node with itself: " + other.node());
        }
        if (isLoopback(config.clusterInterface())
                && other.members().stream().noneMatch(address -> isLoopback(address.host()))) {
            throw new IllegalStateException(other.node() + " could not reach this node, which listens on "
                    + config.clusterInterface() + ". Give it another address: see docs/operating/clustering.md");
        }
    }

    /**
     * Returns a warning if the nodes at these host:port addresses cannot reach this one, because it listens on
     * loopback. This is not an error, since a sidecar may forward to loopback.
     */
    private Optional<String> reachabilityWarning(Stream<String> controlAddresses) {
        if (!isLoopback(config.clusterInterface())) {
            return Optional.empty();
        }
        return controlAddresses
                .map(hostAndPort -> hostAndPort.substring(0, hostAndPort.lastIndexOf(':')))
                .filter(host -> resolve(host)
                        .filter(address -> !address.isLoopbackAddress())
                        .isPresent())
                .findFirst()
                .map(host ->
                        "the inter-node ports of this node listen on the loopback address " + config.clusterInterface()
                                + ", which " + host
                                + " cannot reach. Set LEVERET_CLUSTER_INTERFACE to a private address of this"
                                + " machine, or map its host name to that address in /etc/hosts");
    }

    private static boolean isLoopback(String host) {
        return resolve(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    private static Optional<InetAddress> resolve(String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Resolves the discovery DNS name to control addresses, assuming that all nodes use the same port. */
    private List<String> resolveDnsPeers(List<String> problems) {
        String name = config.discovery().dnsName();
        if (name == null) {
            return List.of();
        }
        boolean isIpv6 = config.clusterInterface().contains(":");
        try {
            return Stream.of(InetAddress.getAllByName(name))
                    .map(InetAddress::getHostAddress)
                    .filter(ip -> ip.contains(":") == isIpv6)
                    .map(ip ->
                            (isIpv6 ? "[" + ip + "]" : ip) + ":" + config.self().controlPort())
                    .toList();
        } catch (UnknownHostException e) {
            problems.add("cannot resolve host " + name);
            return List.of();
        }
    }

    private List<DiscoveryResponse> queryPeers(Set<String> addresses, List<String> problems) {
        return collect(addresses, address -> finder.client().discover(address), problems);
    }

    /** Sends a request to all addresses in parallel. Returns the responses, and adds each failure to the problems. */
    private static <T> List<T> collect(
            Set<String> addresses, Function<String, CompletableFuture<T>> request, List<String> problems) {
        List<T> responses = new ArrayList<>();
        for (CompletableFuture<T> future : addresses.stream().map(request).toList()) {
            try {
                responses.add(future.join());
            } catch (CompletionException e) {
                problems.add(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            }
        }
        return responses;
    }

    MajorityFinder majorityFinder() {
        return finder;
    }

    /** Logs the reason for waiting, and sleeps briefly. Throws if the broker is being stopped. */
    void logAndSleep(List<String> problems) {
        waitReason = String.join("; ", problems);
        waitLog.report("waiting for other nodes: {}", waitReason);
        if (isStopRequested.getAsBoolean()) {
            throw new IllegalStateException("the broker was stopped during peer discovery");
        }
        try {
            Pause.sleepMillis(ROUND_MILLIS);
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new IllegalStateException("interrupted during peer discovery", e);
        }
    }
}

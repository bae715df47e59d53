package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster of a node before its broker starts, and stores it as the roster. {@link ClusterSearch} decides; this
 * class asks the other nodes and the DNS. One thread, which it blocks, but any may call {@link #greeting} and {@link #obstacle()}.
 */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final long ROUND_MILLIS = 200;
    private static final int ID_BYTES = 16;
    private static final String ONE_AT_A_TIME = "if this cluster has run before, start its other nodes and keep the"
            + " settings, or this node may form a second cluster. Only for a cluster that has never run: if your tool"
            + " starts one host at a time and waits for it, as kolla-ansible does, let the first node form the cluster"
            + " alone. See docs/operating/clustering.md for the setting of each peer discovery method";

    private final NodeConfig config;
    private final MemberFiles files;
    private final MajorityFinder others;
    private final NodeClock clock;
    private final Randomness randomness;
    private final BooleanSupplier isStopAsked;
    private volatile @Nullable ClusterSearch search;
    private volatile boolean isLookingForTwin;

    private volatile String obstacle = "";

    /** @param isStopAsked ends all waiting */
    public ClusterJoin(NodeConfig config, NodeClock clock, Randomness randomness, BooleanSupplier isStopAsked) {
        this.config = config;
        this.files = MemberFiles.in(config.data());
        this.others = new MajorityFinder(config, clock, randomness);
        this.clock = clock;
        this.randomness = randomness;
        this.isStopAsked = isStopAsked;
    }

    /** The cluster that the data folder belongs to; empty for a new node. */
    public Optional<Roster> stored() throws IOException {
        Optional<Roster> roster = files.roster();
        return roster.isEmpty() && MetadataDirectory.hasLog(MetadataDirectory.in(config.data()))
                ? Optional.of(new Roster(Roster.NO_ID, config.members()))
                : roster;
    }

    /** Whether the data folder belongs to this cluster, which still has the node as a member. */
    public boolean isMemberOf(Roster cluster) throws IOException {
        return cluster.has(config.nodeName())
                && stored().filter(own -> own.clusterId().equals(cluster.clusterId()))
                        .isPresent();
    }

    /** Why {@link #find} waits for other nodes; empty if it does not. */
    public String obstacle() {
        return obstacle;
    }

    /** See {@link io.leveret.node.control.spi.MemberControl#greeting}. */
    public DiscoveryResponse greeting() throws IOException {
        if (isLookingForTwin) {
            throw new IllegalStateException(config.nodeName() + " is starting");
        }
        ClusterSearch running = search;
        if (running != null) {
            return running.greeting();
        }
        Roster roster =
                stored().orElseThrow(() -> new IllegalStateException(config.nodeName() + " belongs to no cluster"));
        return new DiscoveryResponse(config.nodeName(), roster.clusterId(), roster.members());
    }

    /** Returns when the node belongs to a cluster. That may take until other nodes have started. */
    public void find() throws IOException {
        obstacle = "";
        stored().ifPresent(this::warnIfSettingsLeadElsewhere);
        unreachability(stored().map(Roster::members).orElse(config.members()).stream()
                        .map(MemberAddress::control))
                .ifPresent(LOG::warn);
        if (stored().isEmpty()) {
            findFirst();
        }
        claim();
    }

    /** The node waits for nobody any more. */
    public void entered() {
        obstacle = "";
    }

    /** The one instance that changes claims, because it serialises that. */
    MemberFiles files() {
        return files;
    }

    /** See {@link MemberFiles#leave}. */
    void leave() throws IOException {
        Optional<Roster> own;
        try {
            own = stored();
        } catch (IOException e) {
            return; // a reset must work with a damaged roster, too
        }
        if (own.isPresent()) {
            files.leave(own.get());
        }
    }

    private void warnIfSettingsLeadElsewhere(Roster roster) {
        List<NodeName> listed = new Roster(Roster.NO_ID, config.members())
                .without(config.nodeName())
                .names();
        boolean isElsewhere = listed.isEmpty()
                ? config.discovery().namesOthers() && roster.members().size() == 1
                : listed.stream().noneMatch(roster::has);
        if (isElsewhere) {
            LOG.warn(
                    "the settings name other nodes, but the data of this node belongs to the cluster of {}, and it stays there. To move it, use join_cluster, which sets its messages aside",
                    roster.names());
        }
    }

    /**
     * Notes this node as the owner of the data folder.
     *
     * @throws IOException when the folder is that of another node, or a copy whose original runs
     */
    public void claim() throws IOException {

        Owner self = new Owner(
                config.nodeName(),
                config.clusterInterface() + ":" + config.self().controlPort());
        if (takeNewName(self)) {
            return;
        }
        Owner last = files.owner().orElse(null);
        Roster roster = stored().orElseThrow();
        if (last != null && !last.node().equals(self.node())) {
            throw new IOException("the data in " + config.data() + " does not belong to " + self.node() + ", but to "
                    + last.node() + ". Give the node its former name, or an empty data directory");
        }
        if (self.equals(last) || !roster.has(self.node())) {
            return;
        }
        if (last != null) {
            refuseTwin(roster);
        }
        files.store(self);
    }

    /** Does the part of a {@link NodeRenamer} that comes before the store opens. Returns false if there is none to do. */
    private boolean takeNewName(Owner self) throws IOException {
        RenameRequest order = files.newName().orElse(null);
        Roster roster = stored().orElseThrow();
        if (order == null || !roster.has(order.from())) {
            return false;
        }
        boolean isBegun =
                files.owner().filter(last -> last.node().equals(order.to())).isPresent();
        if (!isBegun && self.node().equals(order.from())) {
            LOG.warn("the rename to {} is cancelled, because this node was started as {}", order.to(), order.from());
            files.removeNewName();
        }
        if (!self.node().equals(order.to())) {
            return false;
        }
        awaitMajorityFor(order, roster);
        // From here on the former name cannot use the data.
        files.store(self);
        Roster renamed = roster.without(order.from()).with(config.self());
        NodeRenamer.prepare(new ComponentSettings(config, renamed, "", null).metadata(config.data()));
        files.store(renamed);
        return true;
    }

    /** Nodes that all gave up their names at once would have no voters left. While they wait here, they can go back. */
    private void awaitMajorityFor(RenameRequest order, Roster roster) throws IOException {
        int size = roster.members().size();

        while (size > 1
                && others.ask(roster, Set.of(order.from()), answer -> false)
                                .join()
                                .size()
                        <= size / 2) {
            pause(List.of("a majority must run without this node to rename it. A start as " + order.from()
                    + " cancels the rename"));
        }
        Set<String> addresses = roster.without(order.from()).members().stream()
                .map(MemberAddress::control)
                .collect(Collectors.toSet());
        for (DiscoveryResponse each : ask(addresses, new ArrayList<>())) {
            Roster theirs = each.cluster()
                    .filter(other -> other.clusterId().equals(roster.clusterId()))
                    .orElse(roster);
            if (theirs.has(order.to()) || !theirs.has(order.from())) {
                throw new IOException("since rename_cluster_node, the cluster has gained another " + order.to()
                        + " or has forgotten " + order.from() + ". Start this node under its former name");
            }
        }
    }

    /**
     * The other members look, because on a cloned machine the host name leads to the clone.
     *
     * @throws IOException when another process answers under this node's name
     */
    void refuseTwin(Roster roster) throws IOException {
        isLookingForTwin = true;
        try {
            List<CompletableFuture<Boolean>> answers = roster.without(config.nodeName()).members().stream()
                    .map(each -> others.client()
                            .askThrough(each.control(), config.nodeName())
                            .handle((answer, failure) -> failure == null
                                    && answer.node().equals(config.nodeName())
                                    && roster.clusterId().equals(answer.clusterId())))
                    .toList();
            if (answers.stream().anyMatch(CompletableFuture::join)) {
                throw new IOException("the data in " + config.data() + " is a copy: " + config.nodeName()
                        + " is already running. Give this node another name and an empty data"
                        + " directory, or stop the other one permanently");
            }
        } finally {
            isLookingForTwin = false;
        }
    }

    private void findFirst() throws IOException {
        List<String> contacts = config.discovery().contacts();
        try {
            Roster found = contacts.isEmpty()
                    ? search()
                    : clusterOf(new TreeSet<>(contacts), Duration.ofNanos(Long.MAX_VALUE));
            enter(found, !contacts.isEmpty() || !found.has(config.nodeName()));
        } finally {
            search = null;
        }
    }

    /** See {@link MemberFiles#enter}. */
    public void enter(Roster cluster, boolean isJoining) throws IOException {
        files.enter(cluster.with(config.self()), isJoining);
        LOG.info("{} joins the cluster of {}", config.nodeName(), cluster.names());
    }

    private Roster search() {
        byte[] id = new byte[ID_BYTES];
        randomness.fill(id);
        ClusterSearch running = new ClusterSearch(
                config.nodeName(),
                config.members(),
                config.discovery().foundersMin(),
                HexFormat.of().formatHex(id));
        search = running;
        long patienceEnd = clock.nanoTime() + config.netTickTime().toNanos();
        while (true) {
            List<String> problems = new ArrayList<>();
            Set<String> addresses = new TreeSet<>(lookUp(problems));
            config.members().forEach(each -> addresses.add(each.control()));
            running.greeting().members().forEach(each -> addresses.add(each.control()));
            addresses.remove(config.self().control());
            List<DiscoveryResponse> answers = ask(addresses, problems);
            // A silent address may be that of a cluster which exists, or of a node that starts a moment later.
            boolean isGivenUp = clock.nanoTime() - patienceEnd >= 0 && running.canDoWithout(problems.size(), answers);
            if (problems.isEmpty() || isGivenUp || answers.stream().anyMatch(each -> each.clusterId() != null)) {
                Optional<Roster> found = running.round(answers);
                if (found.isPresent()) {
                    return found.get();
                }
                problems.add(running.obstacle());
            }
            boolean isAnySilent = answers.size() < addresses.size();
            boolean isOverdue = clock.nanoTime() - patienceEnd >= 0;
            unreachability(addresses.stream())
                    .or(() -> isAnySilent && isOverdue ? Optional.of(ONE_AT_A_TIME) : Optional.empty())
                    .ifPresent(problems::add);
            pause(problems);
        }
    }

    /**
     * The cluster of another node. Waits for it, because scripts start all nodes at once.
     *
     * @param control as host:port
     * @throws IllegalStateException when the node names none in time, or could not reach this node
     */
    public Roster clusterOf(String control, Duration within) {
        return clusterOf(Set.of(control), within);
    }

    private Roster clusterOf(Set<String> controls, Duration within) {
        long start = clock.nanoTime();
        while (true) {
            List<String> problems = new ArrayList<>();
            List<DiscoveryResponse> members = new ArrayList<>();
            for (DiscoveryResponse answer : ask(controls, problems)) {
                if (answer.cluster().isPresent()) {
                    members.add(answer);
                } else {
                    problems.add(answer.node() + " is still looking for a cluster");
                }
            }
            long clusters = members.stream()
                    .map(DiscoveryResponse::clusterId)
                    .distinct()
                    .count();
            if (clusters == 1) {
                checkPartner(members.get(0));
                return members.get(0).cluster().orElseThrow();
            } else if (clusters > 1) {
                problems.add(0, ClusterSearch.disagreement(members));
            }
            if (clock.nanoTime() - start >= within.toNanos()) {
                throw new IllegalStateException(
                        problems.get(0) + ". Check that the node is running, and listens on an address that this"
                                + " node can reach: see docs/operating/clustering.md");
            }
            pause(problems);
        }
    }

    private void checkPartner(DiscoveryResponse other) {
        if (other.node().equals(config.nodeName())) {
            throw new IllegalStateException("cannot cluster node with itself: " + other.node());
        }
        if (isLoopback(config.clusterInterface())
                && other.members().stream().noneMatch(each -> isLoopback(each.host()))) {
            throw new IllegalStateException(other.node() + " could not reach this node, which listens on "
                    + config.clusterInterface() + ". Give it another address: see docs/operating/clustering.md");
        }
    }

    /**
     * Why the other nodes cannot reach this one; empty if they may. It is no error, because a sidecar may forward to loopback.
     *
     * @param controls their addresses, as host:port
     */
    private Optional<String> unreachability(Stream<String> controls) {
        if (!isLoopback(config.clusterInterface())) {
            return Optional.empty();
        }
        return controls.map(each -> each.substring(0, each.lastIndexOf(':')))
                .filter(host ->
                        resolved(host).filter(each -> !each.isLoopbackAddress()).isPresent())
                .findFirst()
                .map(host ->
                        "the inter-node ports of this node listen on the loopback address " + config.clusterInterface()
                                + ", which " + host
                                + " cannot reach. Set LEVERET_CLUSTER_INTERFACE to a private address of this"
                                + " machine, or map its host name to that address in /etc/hosts");
    }

    private static boolean isLoopback(String host) {
        return resolved(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    private static Optional<InetAddress> resolved(String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** The control addresses behind the name in the DNS. All these nodes have the same ports. */
    private List<String> lookUp(List<String> problems) {
        String name = config.discovery().dnsName();
        if (name == null) {
            return List.of();
        }
        boolean isVersion6 = config.clusterInterface().contains(":");
        try {
            return Stream.of(InetAddress.getAllByName(name))
                    .map(InetAddress::getHostAddress)
                    .filter(each -> each.contains(":") == isVersion6)
                    .map(each -> (isVersion6 ? "[" + each + "]" : each) + ":"
                            + config.self().controlPort())
                    .toList();
        } catch (UnknownHostException e) {
            problems.add("cannot resolve host " + name);
            return List.of();
        }
    }

    private List<DiscoveryResponse> ask(Set<String> addresses, List<String> problems) {
        List<DiscoveryResponse> answers = new ArrayList<>();
        for (CompletableFuture<DiscoveryResponse> each :
                addresses.stream().map(address -> others.client().ask(address)).toList()) {
            try {
                answers.add(each.join());
            } catch (CompletionException e) {
                problems.add(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            }
        }
        return answers;
    }

    MajorityFinder others() {
        return others;
    }

    /** Says what the node waits for, and waits a moment. @throws IllegalStateException when the broker is stopped */
    void pause(List<String> problems) {
        String line = String.join("; ", problems);
        if (!line.equals(obstacle)) {
            obstacle = line;
            LOG.info("waiting for other nodes: {}", line);
        }
        if (isStopAsked.getAsBoolean()) {
            throw new IllegalStateException("the broker was stopped during peer discovery");
        }
        try {
            Pause.millis(ROUND_MILLIS);
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new IllegalStateException("interrupted during peer discovery", e);
        }
    }
}

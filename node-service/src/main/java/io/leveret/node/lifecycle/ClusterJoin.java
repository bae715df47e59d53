package io.leveret.node.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Claims;
import io.leveret.node.cluster.discovery.ClusterSearch;
import io.leveret.node.cluster.discovery.Greeting;
import io.leveret.node.cluster.discovery.OwnerFile;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.discovery.RosterFile;
import io.leveret.node.cluster.raft.MetadataFolder;
import io.leveret.node.cluster.raft.Renaming;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.config.PartSettings;
import io.leveret.node.control.scope.DiscoveryClient;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Pause;
import io.leveret.node.runtime.Randomness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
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

    private final NodeConfig config;
    private final RosterFile file;
    private final Claims claims;
    private final NodeClock clock;
    private final Randomness randomness;
    private final BooleanSupplier isStopAsked;
    private volatile @Nullable ClusterSearch search;
    private volatile boolean isLookingForTwin;
    private @Nullable DiscoveryClient greetings;
    private volatile String obstacle = "";

    /** @param isStopAsked ends all waiting */
    public ClusterJoin(NodeConfig config, NodeClock clock, Randomness randomness, BooleanSupplier isStopAsked) {
        this.config = config;
        this.file = new RosterFile(config.data());
        this.claims = new Claims(config.data());
        this.clock = clock;
        this.randomness = randomness;
        this.isStopAsked = isStopAsked;
    }

    /** The cluster that the data folder belongs to; empty for a new node. */
    public Optional<Roster> stored() throws IOException {
        Optional<Roster> roster = file.read();
        return roster.isEmpty() && hasLog() ? Optional.of(new Roster(Roster.NO_ID, config.members())) : roster;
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

    /** Whether this node has ever taken part in its cluster. */
    boolean hasLog() throws IOException {
        return MetadataFolder.hasLog(MetadataFolder.in(config.data()));
    }

    /**
     * As {@link #hasLog}, for commands that take a node without a log for empty.
     *
     * @throws IOException when the node has messages, but waits for the metadata that describes them
     */
    public boolean hasData() throws IOException {
        if (MetadataFolder.awaitsLog(MetadataFolder.in(config.data()))) {
            throw new IOException("node " + config.nodeName()
                    + " keeps its data: it has messages, and still waits for the metadata of its"
                    + " cluster. Start it while the other nodes run, and try again."
                    + " 'force_reset' deletes the data, even if messages are lost");
        }
        return hasLog();
    }

    /** See {@link io.leveret.node.control.scope.MemberControl#greeting}. */
    public Greeting greeting() throws IOException {
        if (isLookingForTwin) {
            throw new IllegalStateException(config.nodeName() + " is starting");
        }
        ClusterSearch running = search;
        if (running != null) {
            return running.greeting();
        }
        Roster roster =
                stored().orElseThrow(() -> new IllegalStateException(config.nodeName() + " belongs to no cluster"));
        return new Greeting(config.nodeName(), roster.clusterId(), roster.members());
    }

    /** Returns when the node belongs to a cluster. That may take until other nodes have started. */
    public void find() throws IOException {
        obstacle = "";
        stored().ifPresent(this::warnIfSettingsLeadElsewhere);
        if (stored().isEmpty()) {
            findFirst();
        }
        claim();
    }

    /** The node waits for nobody any more. */
    public void entered() {
        obstacle = "";
    }

    public Claims claims() {
        return claims;
    }

    /** An operator takes this node out of its cluster, so it does not return when that cluster calls. */
    void leave() throws IOException {
        Optional<Roster> own;
        try {
            own = stored();
        } catch (IOException e) {
            return; // a reset must work with a damaged roster, too
        }
        if (own.isPresent()) {
            claims.noteLeft(own.get().clusterId(), true);
            claims.remove(own.get());
        }
    }

    private void warnIfSettingsLeadElsewhere(Roster roster) {
        List<NodeName> listed = config.members().stream()
                .map(MemberAddress::name)
                .filter(each -> !each.equals(config.nodeName()))
                .toList();
        boolean isElsewhere = listed.isEmpty()
                ? config.discovery().namesOthers() && roster.members().size() == 1
                : listed.stream().noneMatch(roster::has);
        if (isElsewhere) {
            LOG.warn(
                    "the settings name other nodes, but the data of this node belongs to the cluster of {}, and it stays there. To move it, use join_cluster, which sets its messages aside",
                    roster.members().stream().map(MemberAddress::name).toList());
        }
    }

    /**
     * Notes this node as the owner of the data folder.
     *
     * @throws IOException when the folder is that of another node, or a copy whose original runs
     */
    public void claim() throws IOException {
        OwnerFile owners = new OwnerFile(config.data());
        OwnerFile.Owner self = new OwnerFile.Owner(
                config.nodeName(),
                config.clusterInterface() + ":" + config.self().controlPort());
        if (takeNewName(owners, self)) {
            return;
        }
        OwnerFile.Owner last = owners.read().orElse(null);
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
        owners.write(self);
    }

    /** @throws IOException when another process runs under this node's name */
    void refuseTwin(Roster roster) throws IOException {
        if (hasTwin(roster)) {
            throw new IOException("the data in " + config.data() + " is a copy: " + config.nodeName()
                    + " is already running. Give this node another name and an empty data"
                    + " directory, or stop the other one permanently");
        }
    }

    /** Does the part of a {@link Renaming} that comes before the store opens. Returns false if there is none to do. */
    private boolean takeNewName(OwnerFile owners, OwnerFile.Owner self) throws IOException {
        Path folder = MetadataFolder.in(config.data());
        Renaming order = Renaming.read(folder).orElse(null);
        Roster roster = stored().orElseThrow();
        if (order == null || !roster.has(order.from())) {
            return false;
        }
        boolean isBegun =
                owners.read().filter(last -> last.node().equals(order.to())).isPresent();
        if (!isBegun && self.node().equals(order.from())) {
            LOG.warn("the rename to {} is cancelled, because this node was started as {}", order.to(), order.from());
            Renaming.delete(folder);
        }
        if (!self.node().equals(order.to())) {
            return false;
        }
        awaitMajorityFor(order, roster);
        // From here on the former name cannot use the data.
        owners.write(self);
        Roster renamed = roster.without(order.from()).with(config.self());
        MetadataFolder.prepareNewName(new PartSettings(config, renamed, "", null).metadata(config.data()));
        file.write(renamed);
        return true;
    }

    /** Nodes that all gave up their names at once would have no voters left. While they wait here, they can go back. */
    private void awaitMajorityFor(Renaming order, Roster roster) throws IOException {
        int size = roster.members().size();
        MajorityFinder others = new MajorityFinder(config, clock, randomness);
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
        for (Greeting each : ask(addresses, new ArrayList<>())) {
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
     * Whether another process answers under this node's name. The other members look, because on a cloned machine the host
     * name leads to the clone.
     */
    private boolean hasTwin(Roster roster) {
        isLookingForTwin = true;
        try {
            List<CompletableFuture<Boolean>> answers = roster.members().stream()
                    .filter(each -> !each.name().equals(config.nodeName()))
                    .map(each -> greetings()
                            .askThrough(each.control(), config.nodeName())
                            .handle((answer, failure) -> failure == null
                                    && answer.node().equals(config.nodeName())
                                    && roster.clusterId().equals(answer.clusterId())))
                    .toList();
            return answers.stream().anyMatch(CompletableFuture::join);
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

    /** @param isJoining false: the node may be one of those that begin the log of a new cluster */
    public void enter(Roster cluster, boolean isJoining) throws IOException {
        if (isJoining) {
            MetadataFolder.prepareToJoin(MetadataFolder.in(config.data()));
        }
        file.write(cluster.with(config.self()));
        claims.noteLeft(cluster.clusterId(), false);
        LOG.info(
                "{} joins the cluster of {}",
                config.nodeName(),
                cluster.members().stream().map(MemberAddress::name).toList());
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
            List<Greeting> answers = ask(addresses, problems);
            // A silent address may be that of a cluster which exists, or of a node that starts a moment later.
            boolean isGivenUp = clock.nanoTime() - patienceEnd >= 0 && running.canDoWithout(problems.size(), answers);
            if (problems.isEmpty() || isGivenUp || answers.stream().anyMatch(each -> each.clusterId() != null)) {
                Optional<Roster> found = running.round(answers);
                if (found.isPresent()) {
                    return found.get();
                }
                problems.add(running.obstacle());
            }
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
            List<Greeting> members = new ArrayList<>();
            for (Greeting answer : ask(controls, problems)) {
                if (answer.cluster().isPresent()) {
                    members.add(answer);
                } else {
                    problems.add(answer.node() + " is still looking for a cluster");
                }
            }
            long clusters = members.stream().map(Greeting::clusterId).distinct().count();
            if (clusters == 1) {
                checkPartner(members.get(0));
                return members.get(0).cluster().orElseThrow();
            } else if (clusters > 1) {
                problems.add(
                        0,
                        "the nodes " + members.stream().map(Greeting::node).toList()
                                + " belong to different clusters. Reset those that are in the wrong one");
            }
            if (clock.nanoTime() - start >= within.toNanos()) {
                throw new IllegalStateException(
                        problems.get(0) + ". Check that the node is running, and listens on an address that this"
                                + " node can reach: see docs/operating/clustering.md");
            }
            pause(problems);
        }
    }

    private void checkPartner(Greeting other) {
        if (other.node().equals(config.nodeName())) {
            throw new IllegalStateException("cannot cluster node with itself: " + other.node());
        }
        if (isLoopback(config.clusterInterface())
                && other.members().stream().noneMatch(each -> isLoopback(each.host()))) {
            throw new IllegalStateException(other.node() + " could not reach this node, which listens on "
                    + config.clusterInterface() + ". Give it another address: see docs/operating/clustering.md");
        }
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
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

    private List<Greeting> ask(Set<String> addresses, List<String> problems) {
        List<Greeting> answers = new ArrayList<>();
        for (CompletableFuture<Greeting> each :
                addresses.stream().map(address -> greetings().ask(address)).toList()) {
            try {
                answers.add(each.join());
            } catch (CompletionException e) {
                problems.add(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            }
        }
        return answers;
    }

    /** A node that is alone asks nobody, and needs no HTTP client. Any thread. */
    synchronized DiscoveryClient greetings() {
        if (greetings == null) {
            greetings = new DiscoveryClient(config.secret(), clock, randomness, config.isTlsRequired());
        }
        return greetings;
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

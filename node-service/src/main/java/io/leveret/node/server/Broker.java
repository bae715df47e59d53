package io.leveret.node.server;

import io.leveret.model.Causes;
import io.leveret.model.QueueName;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.broker.event.DefinitionEvents;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.features.FeatureFlagManager;
import io.leveret.node.cluster.lease.LeaseService;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.metadata.TransientExchangeRestorer;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.placement.PlacementController;
import io.leveret.node.cluster.placement.PlacementSettings;
import io.leveret.node.cluster.placement.PlacementSyncTrigger;
import io.leveret.node.cluster.progress.ProgressExchange;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.StartupDefinitions;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.metrics.prometheus.BrokerMetrics;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.server.coordination.EarlyFailoverMonitor;
import io.leveret.node.server.coordination.FailureDetector;
import io.leveret.node.server.lifecycle.ClusterConnector;
import io.leveret.node.server.lifecycle.ClusterLeave;
import io.leveret.node.server.lifecycle.ClusterRestartDetector;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.node.server.lifecycle.DiskStallHandler;
import io.leveret.node.server.lifecycle.ForceBootMonitor;
import io.leveret.node.server.lifecycle.Maintenance;
import io.leveret.node.server.lifecycle.MajorityFinder;
import io.leveret.node.server.lifecycle.MemberCommands;
import io.leveret.node.server.lifecycle.RestartReason;
import io.leveret.node.server.lifecycle.StartupWaiter;
import io.leveret.node.server.lifecycle.SyncBeforeStop;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.upgrade.UnsupportedPatternCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a broker, from its start to its stop. Its parts are built and started in this order, and stopped in the reverse order:
 *
 * <pre>
 * lock, identity, journal, replicas recovered -> link -> metadata (waits for a majority) -> NodeUp applied -> AMQP
 * </pre>
 *
 * <p>The constructor opens the local parts and fails when they are unusable. {@link #start} can take until the other
 * nodes have started.
 */
final class Broker implements MemberCommands.OpenBroker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /**
     * A handshake takes about a millisecond of CPU, so few threads are enough. When many clients connect at once they
     * wait, and give up after some seconds.
     */
    private static final int TLS_THREADS = 2;

    private static final int TLS_WAITING_MAX = 5_000;
    /** Changes of definitions whose events are not published yet. Each holds an image, which shares most with the next. */
    private static final int EVENTS_WAITING_MAX = 10_000;

    private static final Duration MOVE_WITHIN = Duration.ofSeconds(15);
    private static final Duration MARKS_WITHIN = Duration.ofSeconds(5);
    private static final Duration CLIENTS_GONE_WITHIN = Duration.ofSeconds(3);
    private static final String PAUSED = "this node is paused: it has no majority of the cluster";
    private static final String DISK_HANGS = "this node is suspended: its disk is not responding";
    private static final String STOPPING = "broker forced connection closure with reason 'shutdown'";

    /** Hears when this node stops serving because it has no majority, and when it serves again. */
    @FunctionalInterface
    interface PauseListener {
        void paused(boolean isPaused);
    }

    private final NodeConfig config;
    private final ComponentSettings settings;
    private final DataDirectory data;
    private final PauseListener pauses;
    private final FaultHandler faults;
    private final NodeClock clock = new SystemClock();
    private final Randomness randomness = new SecureRandomness();
    private final CompletableFuture<Object> abandoned = new CompletableFuture<>();
    private final CloseStack opened = new CloseStack();

    private final FileJournal journal;
    private final RatisMetadataStore store;
    private final NettyPeerTransport transport;
    private final FailureDetector seen;
    private final TransientExchangeRestorer restorer;
    private final LeaseService leases;
    private final LocalReplicas replicas;
    private final DiskStallDetector diskDeadline;
    private final DiskStallHandler hangingDisk;
    private final BrokerComponents parts;
    private final ControlContext control;
    private final NodeIdentity identity;
    private final EventLoops loops;
    private final MajorityFinder others;
    private final ForceBootMonitor forceBoots;
    private final ProgressExchange progress;
    private final SetAsideStore setAside;
    private final CompletableFuture<RestartReason> restartReason = new CompletableFuture<>();
    /** What the data folder said before this start. Only queues with messages need it. */
    private StoredMetadata storedAtStart = StoredMetadata.NONE;

    private volatile @Nullable BrokerMetrics metrics;
    /**
     * @param data released when this broker is closed, or when this constructor fails
     * @throws IOException when the data directory is in use, damaged or of a newer format, or a port is taken
     */
    Broker(
            NodeConfig config,
            DataDirectory data,
            SetAsideStore setAside,
            FaultHandler faults,
            String version,
            @Nullable TlsMaterial tls,
            PauseListener pauses)
            throws IOException {
        this.config = config;
        this.data = data;
        this.setAside = setAside;
        this.pauses = pauses;
        this.faults = faults;
        this.others = new MajorityFinder(config, clock, randomness);
        boolean isComplete = false;
        try {
            loops = open(new EventLoops(config.limits().eventLoops(), faults));
            WorkerPool handshakes = open(new WorkerPool("tls", TLS_THREADS, TLS_WAITING_MAX));
            WorkerPool changes = open(new WorkerPool("events", 1, EVENTS_WAITING_MAX));
            open(data.lock());
            settings = ComponentSettings.of(config, data.path(), version, tls);
            settings.adoptSecret(data.path());
            identity = NodeIdentity.raise(data.path(), randomness, clock);
            diskDeadline = open(new DiskStallDetector(config.diskDeadline(), clock));
            journal = open(data.openJournal(clock, faults, diskDeadline));
            store = open(newStore());
            transport = open(new NettyPeerTransport(settings.peers(identity, handshakes), loops, randomness));
            seen = new FailureDetector(transport, node -> store.isSilent(node, config.netTickTime()));
            restorer = new TransientExchangeRestorer(store, loops.next());
            leases = newLeaseService();
            replicas = new LocalReplicas(new LocalReplicas.Dependencies(
                    store, journal, transport, loops.all(), clock, settings.replication(), config.role()));
            forceBoots = recoverReplicas();
            progress = open(
                    new ProgressExchange(store, journal::durablePosition, data.path(), transport, loops.next(), clock));
            parts = new BrokerComponents(
                    new BrokerComponents.Dependencies(
                            config,
                            version,
                            data.path(),
                            store,
                            store::voters,
                            journal,
                            diskDeadline,
                            transport,
                            replicas,
                            setAside,
                            settings.roster().clusterId(),
                            loops,
                            clock,
                            randomness),
                    settings.amqp(identity, handshakes),
                    opened,
                    faults);
            serveStomp(handshakes);
            hangingDisk = new DiskStallHandler(store, parts.alarms);
            if (!config.isSafeMode()) { // events are routed, by bindings and policies
                store.reportOwnChanges(new DefinitionEvents(parts.events, changes)::changed);
            }
            control = ControlApiWiring.connect(parts);
            isComplete = true;
        } finally {
            if (!isComplete) {
                opened.close();
            }
        }
    }

    private void serveStomp(WorkerPool handshakes) {
        settings.stomp(
                        handshakes,
                        files -> open(new TlsFileWatcher(files, faults)).material())
                .forEach(parts.clients::serve);
    }

    private RatisMetadataStore newStore() throws IOException {
        return new RatisMetadataStore(
                settings.metadata(data.path()), identity, settings.placement(randomness), clock, faults);
    }

    private LeaseService newLeaseService() {
        LeaseService service = new LeaseService(
                new LeaseService.Dependencies(store, transport, seen, restorer, data::isKept, loops.next(), clock),
                config.publishDeadline(),
                config.netTickTime());
        store.propagateWith(service);
        return service;
    }

    /** Reads the journal. What it has decides whether this node can return after a forced start. */
    private ForceBootMonitor recoverReplicas() {
        replicas.recover();
        if (settings.roster().members().size() > 1
                && heldAtStart().values().stream().anyMatch(each -> each > 0)) {
            storedAtStart = StoredMetadata.read(settings.metadata(data.path()));
        }

        return new ForceBootMonitor(store, replicas.found(), settings.roster(), settings.metadata(data.path()), others);
    }

    @Override
    public ForceBootMonitor forceBoots() {
        return forceBoots;
    }

    @Override
    public CompletableFuture<RestartReason> restartReason() {
        return restartReason;
    }

    /** The number of messages in each stream of the journal at the start. */
    Map<Long, Long> heldAtStart() {
        return replicas.found().held();
    }

    /** The metadata of this node, and the queues that it has known since its start. */
    StoredMetadata known() {
        StoredMetadata now = StoredMetadata.of(store.cluster());
        return metrics == null ? storedAtStart.plus(now) : now.plus(storedAtStart);
    }

    private <T extends AutoCloseable> T open(T part) {
        return opened.add(part);
    }

    /** Joins the cluster and starts to serve. Blocks until AMQP listens. */
    void start() throws IOException, InterruptedException, ExecutionException {
        if (config.isSafeMode()) {
            startInSafeMode();
            return;
        }
        // The first user and the definitions come from the other nodes, so a witness needs no such settings.
        Path file = config.isWitness() ? null : config.firstStart().definitions();
        StartupDefinitions definitions = file == null ? null : StartupDefinitions.read(file);
        watchForceBoots();
        FeatureFlagManager features = keepFeatures();
        meetCluster();
        if (!await(ClusterRestartDetector.run(store, transport, loops.next()), "the state of the other nodes")) {
            restorer.start();
        }
        if (!config.isWitness() && !store.cluster().isFormed()) {
            await(store.propose(config.firstStart().form(definitions, randomness)), "the cluster to form");
        }
        metrics = new BrokerMetrics(
                control.figures(),
                store,
                replicas,
                connections(),
                journal,
                parts.authenticator,
                parts.bridges,
                parts.links);
        startReplicas();
        restorer.start();
        store.addMajorityListener(new PauseController());
        await(features.announced(), "the cluster to record this node's feature flags");
        config.limits().applyTo(parts.memory, parts.disk);
        if (!config.isWitness()) {
            // An alarm blocks the publishers of all nodes, which would not help a witness.
            parts.disk.addListener(parts.alarms::diskIsLow);
            parts.memory.addListener(parts.alarms::memoryIsHigh);
        }
        parts.disk.start(faults);
        parts.memory.start(faults);
        diskDeadline.addListener(hangingDisk);
        diskDeadline.start(faults);
        open(data.startProbe(diskDeadline, faults));
        await(new Maintenance(store, connections(), parts.planner, loops.next()).start(), "the maintenance state");
        if (config.isWitness()) {
            LOG.info(
                    "{} is a witness: it votes. Settings for clients, definitions and shovels have no effect here",
                    config.nodeName());
            return;
        }
        if (definitions != null) {
            definitions.load(control);
            control.timeline().changed(new TimelineEntry.Action("import", "definitions", "", String.valueOf(file)));
        }
        parts.clients.start();
        parts.bridges.start();
        parts.startReplication();
        UnsupportedPatternCheck.in(store.image()).forEach(LOG::warn);
        LOG.info("{} accepts clients", config.nodeName());
    }

    /**
     * Takes part in Raft and answers the control API, and no more. The node does not propose that it is up, so it opens
     * no replica, and its journal stays as it is for the next start.
     */
    private void startInSafeMode() throws IOException, InterruptedException, ExecutionException {
        watchForceBoots();
        keepFeatures();
        meetCluster();
        LOG.warn(
                "{} is in safe mode: it runs no queues, policies, shovels or links, and accepts no clients."
                        + " Remove the faulty definition, then restart it without LEVERET_SAFE_MODE",
                config.nodeName());
    }

    private void watchForceBoots() {
        forceBoots.leftBehind().thenAccept(restartReason::complete);
        open(forceBoots).start(faults);
    }

    private FeatureFlagManager keepFeatures() {
        return open(
                new FeatureFlagManager(store, new FeatureFile(data.path()), control.version(), config.zone(), faults));
    }

    private void meetCluster() throws IOException, InterruptedException, ExecutionException {
        restartReason.thenAccept(reason -> abandoned.completeExceptionally(new IOException(reason.why())));
        parts.alarms.listenTo(transport);
        new ClusterConnector(settings, data, store, transport, progress, opened, faults)
                .make(identity, seen, restartReason, abandoned);
        leases.start();
    }

    private void startReplicas() throws IOException, InterruptedException, ExecutionException {
        if (config.isWitness() && store.cluster().load(config.nodeName()).replicas() > 0) {
            throw new IOException("LEVERET_ROLE: " + config.nodeName() + " holds queues, so it cannot become a witness."
                    + " Start it as before and reset it, or remove it with" + " forget_cluster_node");
        }
        setAside.deleteLeftovers();
        replicas.deliveredAtStop().takeFrom(data.path());
        boolean isReturning = settings.metadata(data.path()).state().isReturning();
        forceBoots.bringUp(
                () -> replicas.sortOut(storedAtStart, isReturning, setAside),
                () -> await(replicas.start(), "the cluster to record this node as up"),
                abandoned);
        PlacementController placement = open(new PlacementController(
                store,
                parts.alarms.exceptSuspended(seen),
                loops.next(),
                clock,
                PlacementSettings.standard(config.netTickTime()),
                replicas::requestMove));
        parts.planner.controller(placement);
        placement.start();
        EarlyFailoverMonitor.watch(
                store, transport, loops.next(), config.failover().leaderSilence());
        PlacementSyncTrigger.start(store, loops.next(), replicas::synchronise);
    }

    /** In place of {@link #start}: see {@link ClusterLeave#run}. The caller closes this broker with {@link #abandon}. */
    Optional<List<QueueName>> leave(Duration within) throws IOException, InterruptedException {
        keepFeatures();
        return new ClusterLeave(store, replicas, others.client(), abandoned)
                .run(
                        () -> {
                            meetCluster();
                            startReplicas();
                        },
                        within);
    }

    /** Does much of what {@link #start} does, and serves no client. */
    void rehearse() throws IOException, InterruptedException, ExecutionException {
        transport.start();
        await(store.start(), "the metadata");
    }

    private <T> T await(CompletionStage<T> stage, String what) throws InterruptedException, ExecutionException {
        new StartupWaiter(abandoned).until(stage, () -> what);
        return stage.toCompletableFuture().get();
    }

    /** A node without a majority stops serving, because the other nodes may decide otherwise without it. */
    private final class PauseController implements MajorityListener {
        @Override
        public void majorityLost() {
            String reason = hangingDisk.isSuspended() ? DISK_HANGS : PAUSED;
            connections().refuseNew(reason);
            connections().closeAll(reason);
            pauses.paused(true);
            LOG.warn("{}", reason);
        }

        @Override
        public void majorityBack() {
            LOG.info("this node has regained a majority of the cluster, and resumes service");
            connections().accept();
            pauses.paused(false);
        }
    }

    /** Empty until this node has the metadata of its cluster. */
    Optional<BrokerMetrics> metrics() {
        return Optional.ofNullable(metrics);
    }

    @Override
    public RatisMetadataStore store() {
        return store;
    }

    ControlContext controlScope() {
        return control;
    }

    /** Hears of each operation on the disk. */
    DiskStallDetector diskDeadline() {
        return diskDeadline;
    }

    ConnectionRegistry connections() {
        return parts.clients.connections();
    }

    /** Stops as planned: it closes client connections, hands over leaders, and records that this node left. */
    void stop() throws InterruptedException {
        if (abandoned.isDone() || config.isSafeMode()) {
            opened.close();
            return;
        }
        connections().refuseForGood(STOPPING);
        control.timeline().stopping();
        // A client that does not answer must not delay the handover of leaders.
        waitFor(connections().closeAll(STOPPING), CLIENTS_GONE_WITHIN, "some clients did not disconnect");
        new SyncBeforeStop(store, replicas, clock).await(config.limits().stopSync());
        waitFor(replicas.endDeliveries(), CLIENTS_GONE_WITHIN, "some queues did not stop delivering");
        // The others end their links to a node that has left.
        waitFor(progress.lastRound(), MARKS_WITHIN, "the progress of the other nodes was not saved");
        if (store.hasMajority()) {
            waitFor(
                    replicas.stop(MOVE_WITHIN.toNanos(), leases::release),
                    MOVE_WITHIN.multipliedBy(2),
                    "some queue leaders were not transferred");
        }

        replicas.deliveredAtStop().storeIn(data.path());
        opened.close();
    }

    private static void waitFor(CompletionStage<?> stage, Duration longest, String otherwise)
            throws InterruptedException {
        try {
            stage.toCompletableFuture().get(longest.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("shutdown: {} ({})", otherwise, Causes.describe(e));
        }
    }

    /** Aborts a start that is under way. A blocked {@link #start} fails. */
    void abandon() {
        abandoned.completeExceptionally(new IllegalStateException("the start was aborted"));
        opened.close();
    }
}

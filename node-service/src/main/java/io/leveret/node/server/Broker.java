package io.leveret.node.server;

import io.leveret.model.Causes;
import io.leveret.model.QueueName;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.event.DefinitionEvents;
import io.leveret.node.clients.ClientListeners;
import io.leveret.node.clients.ClientListeners.Suspension;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.features.FeatureFlagManager;
import io.leveret.node.cluster.lease.LeaseService;
import io.leveret.node.cluster.metadata.FeatureFlags;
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
import io.leveret.node.config.MqttSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.StartupDefinitions;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.metrics.prometheus.BrokerMetrics;
import io.leveret.node.metrics.prometheus.ProblemMetrics;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.server.cleanup.NodeCleanup;
import io.leveret.node.server.coordination.EarlyFailoverMonitor;
import io.leveret.node.server.coordination.ElectionLinks;
import io.leveret.node.server.coordination.FailureDetector;
import io.leveret.node.server.coordination.PartitionHealer;
import io.leveret.node.server.coordination.PauseExpiryMonitor;
import io.leveret.node.server.lifecycle.ClusterConnector;
import io.leveret.node.server.lifecycle.ClusterLeave;
import io.leveret.node.server.lifecycle.ClusterRestartDetector;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.node.server.lifecycle.DiskStallHandler;
import io.leveret.node.server.lifecycle.ForceBootMonitor;
import io.leveret.node.server.lifecycle.Maintenance;
import io.leveret.node.server.lifecycle.MajorityFinder;
import io.leveret.node.server.lifecycle.MemberCommands;
import io.leveret.node.server.lifecycle.RaftHandover;
import io.leveret.node.server.lifecycle.ReplacementMonitor;
import io.leveret.node.server.lifecycle.RestartReason;
import io.leveret.node.server.lifecycle.StartupWaiter;
import io.leveret.node.server.lifecycle.SyncBeforeStop;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsFiles;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a broker, from start to stop. Its components are created and started in this order, and stopped in
 * reverse:
 *
 * <pre>
 * lock, identity, journal, replicas recovered -> link -> metadata (waits for a majority) -> NodeUp applied -> AMQP
 * </pre>
 *
 * <p>The constructor opens the local components and fails if they are unusable. {@link #start} may block until the
 * other nodes have started.
 */
final class Broker implements MemberCommands.OpenBroker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /** A handshake takes about 1 ms of CPU, so a few threads suffice. In a burst, handshakes queue and may time out. */
    private static final int TLS_THREADS = 2;

    private static final int MAX_PENDING_HANDSHAKES = 5_000;
    /** Maximum metadata changes queued for publishing as events. Each pins a (mostly shared) metadata snapshot. */
    private static final int MAX_PENDING_EVENTS = 10_000;

    private static final Duration LEADER_MOVE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLIENT_CLOSE_TIMEOUT = Duration.ofSeconds(3);
    private static final String PAUSED_REASON = "this node is paused: it has no majority of the cluster";
    private static final String DISK_STALLED_REASON = "this node is suspended: its disk is not responding";
    private static final String SHUTDOWN_REASON = "broker forced connection closure with reason 'shutdown'";

    /** Notified when this node pauses because it has no majority, and when it resumes. */
    @FunctionalInterface
    interface PauseListener {
        void onPauseChanged(boolean isPaused);
    }

    private final NodeConfig config;
    private final ComponentSettings settings;
    private final DataDirectory dataDir;
    private final PauseListener pauseListener;
    private final FaultHandler faultHandler;
    private final NodeClock clock = new SystemClock();
    private final Randomness randomness = new SecureRandomness();
    private final CompletableFuture<Object> abortSignal = new CompletableFuture<>();
    private final CloseStack resources = new CloseStack();

    private final FileJournal journal;
    private final RatisMetadataStore store;
    private final NettyPeerTransport transport;
    private final FailureDetector failureDetector;
    private final TransientExchangeRestorer restorer;
    private final LeaseService leases;
    private final LocalReplicas replicas;
    final DiskStallDetector stallDetector;
    private final DiskStallHandler stallHandler;
    private final BrokerComponents components;
    private final PartitionHealer healer;
    private final ElectionLinks electionLinks;
    private final NodeIdentity identity;
    private final EventLoops loops;
    private final MajorityFinder majorityFinder;
    private final ForceBootMonitor forceBootMonitor;
    private final ProgressExchange progressExchange;
    private final SetAsideStore setAside;
    private final CompletableFuture<RestartReason> restartReason = new CompletableFuture<>();
    /** The metadata that was on disk before this start. Loaded only if some queue holds messages. */
    private StoredMetadata startupMetadata = StoredMetadata.NONE;

    private volatile @Nullable BrokerMetrics metrics;
    /**
     * Takes ownership of the data directory, which is released on close or if this constructor fails.
     *
     * @throws IOException if the data directory is in use, corrupt or in a newer format, or a port is taken
     */
    Broker(
            NodeConfig config,
            DataDirectory dataDir,
            SetAsideStore setAside,
            FaultHandler faultHandler,
            String version,
            @Nullable TlsMaterial tls,
            PauseListener pauseListener)
            throws IOException {
        this.config = config;
        this.dataDir = dataDir;
        this.setAside = setAside;
        this.pauseListener = pauseListener;
        this.faultHandler = faultHandler;
        this.majorityFinder = new MajorityFinder(config, clock, randomness);
        boolean isInitialized = false;
        try {
            loops = register(new EventLoops(config.limits().eventLoops(), faultHandler));
            WorkerPool handshakePool = register(new WorkerPool("tls", TLS_THREADS, MAX_PENDING_HANDSHAKES));
            WorkerPool eventPool = register(new WorkerPool("events", 1, MAX_PENDING_EVENTS));
            register(dataDir.lock());
            settings = ComponentSettings.of(config, dataDir.path(), version, tls);
            settings.adoptSecret(dataDir.path());
            identity = NodeIdentity.incrementBoot(dataDir.path(), randomness, clock);
            stallDetector = register(new DiskStallDetector(config.diskDeadline(), clock));
            journal = register(dataDir.openJournal(clock, faultHandler, stallDetector));
            store = register(newStore());
            transport = register(newTransport(handshakePool));
            failureDetector = new FailureDetector(transport, node -> store.isUnresponsive(node, config.netTickTime()));
            restorer = new TransientExchangeRestorer(store, loops.next());
            leases = newLeaseService(register(new EventLoops("lease", 1, faultHandler)));
            replicas = new LocalReplicas(new LocalReplicas.Dependencies(
                    store, journal, transport, loops.all(), clock, settings.replication(), config.role()));
            forceBootMonitor = recoverReplicas();
            progressExchange = register(new ProgressExchange(
                    store, journal::durablePosition, dataDir.path(), transport, loops.next(), clock));
            components = new BrokerComponents(
                    new BrokerComponents.Dependencies(
                            config,
                            version,
                            dataDir.path(),
                            store,
                            store::voters,
                            journal,
                            stallDetector,
                            transport,
                            replicas,
                            setAside,
                            settings.roster().clusterId(),
                            loops,
                            clock,
                            randomness),
                    settings.amqp(identity, handshakePool),
                    resources,
                    faultHandler);
            ProblemSources.register(components);
            healer = new PartitionHealer(store, transport, components.peerLinks, components.timeline, loops.next());
            electionLinks = new ElectionLinks(store, transport, loops.next(), config.failover());
            addOptionalProtocols(handshakePool, tls);
            stallHandler = new DiskStallHandler(store, components.alarms);
            publishDefinitionEvents(eventPool);
            isInitialized = true;
        } finally {
            if (!isInitialized) {
                resources.close();
            }
        }
    }

    private void publishDefinitionEvents(WorkerPool eventPool) {
        if (!config.isSafeMode()) { // safe mode skips events, because routing them uses bindings and policies
            store.setOwnChangeListener(new DefinitionEvents(components.events, eventPool)::onChanged);
        }
    }

    private void addOptionalProtocols(WorkerPool handshakePool, @Nullable TlsMaterial nodeTls) {
        if (nodeTls != null) {
            components.tlsMaterials.add(nodeTls);
        }
        Function<TlsFiles, TlsMaterial> tlsLoader = files -> {
            TlsMaterial material =
                    register(new TlsFileWatcher(files, faultHandler)).material();
            components.tlsMaterials.add(material);
            return material;
        };
        settings.stomp(handshakePool, tlsLoader).forEach(components.clients::addProtocol);
        settings.mqtt(components.mqtt, store, handshakePool, tlsLoader).forEach(components.clients::addProtocol);
        MqttSettings mqtt = config.mqtt();
        if (mqtt != null && !config.isWitness()) {
            mqtt.anonymousWarning().ifPresent(LOG::warn);
        }
    }

    private RatisMetadataStore newStore() throws IOException {
        return new RatisMetadataStore(
                settings.metadata(dataDir.path()), identity, settings.placement(randomness), clock, faultHandler);
    }

    private NettyPeerTransport newTransport(WorkerPool handshakePool) {
        NettyPeerTransport peers = new NettyPeerTransport(settings.peers(identity, handshakePool), loops, randomness);
        peers.enableChunkingWhen(() -> store.cluster().isEnabled(Feature.CHUNKED_FRAMES));
        return peers;
    }

    private LeaseService newLeaseService(EventLoops renewalLoop) {
        LeaseService service = new LeaseService(
                new LeaseService.Dependencies(
                        store, transport, failureDetector, restorer, dataDir::confirmOwnership, loops.next(), clock),
                renewalLoop.next(),
                config.publishDeadline(),
                config.netTickTime());
        store.setPropagation(service);
        return service;
    }

    /** Recovers the replicas from the journal. Their message counts are needed to rejoin after a force_boot. */
    private ForceBootMonitor recoverReplicas() {
        replicas.recover();
        if (settings.roster().members().size() > 1
                && startupCounts().values().stream().anyMatch(count -> count > 0)) {
            startupMetadata = StoredMetadata.read(settings.metadata(dataDir.path()));
        }

        return new ForceBootMonitor(
                store,
                transport,
                replicas.context().recoveredCounts,
                settings.roster(),
                settings.metadata(dataDir.path()),
                majorityFinder);
    }

    @Override
    public ForceBootMonitor forceBootMonitor() {
        return forceBootMonitor;
    }

    @Override
    public CompletableFuture<RestartReason> restartReason() {
        return restartReason;
    }

    /** Returns the number of messages in each journal stream at startup. */
    Map<Long, Long> startupCounts() {
        return replicas.context().recoveredCounts.byGeneration();
    }

    /** Returns this node's current metadata, merged with the queues that it had at startup. */
    StoredMetadata mergedMetadata() {
        StoredMetadata current = StoredMetadata.of(store.cluster());
        return metrics == null ? startupMetadata.plus(current) : current.plus(startupMetadata);
    }

    private <T extends AutoCloseable> T register(T resource) {
        return resources.add(resource);
    }

    /** Joins the cluster and starts serving clients. Blocks until the AMQP listener is open. */
    void start() throws IOException, InterruptedException, ExecutionException {
        if (config.isSafeMode()) {
            startInSafeMode();
            return;
        }
        // A witness needs no bootstrap settings, because the first user and the definitions come from the other nodes.
        Path definitionsFile = config.isWitness() ? null : config.bootstrap().definitions();
        StartupDefinitions definitions = definitionsFile == null ? null : StartupDefinitions.read(definitionsFile);
        watchForceBoots();
        FeatureFlagManager features = startFeatureFlags();
        connectToCluster();
        if (!await(ClusterRestartDetector.run(store, transport, loops.next()), "the state of the other nodes")) {
            restorer.start();
        }
        if (!config.isWitness() && !store.cluster().isFormed()) {
            await(store.propose(config.bootstrap().formCommand(definitions, randomness)), "the cluster to form");
        }
        metrics = new BrokerMetrics(
                components.statistics,
                store,
                replicas,
                connections(),
                journal,
                components.authenticator,
                components.bridges,
                components.links,
                components.unroutable,
                new ProblemMetrics(
                        components.problems::list,
                        ProblemSources.discards(components)::countDiscarding,
                        store.localNode(),
                        components.deps.clock()));
        startReplicas();
        restorer.start();
        store.addMajorityListener(new PauseController());
        await(features.whenAnnounced(), "the cluster to record this node's feature flags");
        startMonitors();
        Maintenance maintenance = new Maintenance(store, components.clients, components.planner, loops.next());
        await(maintenance.start(), "the maintenance state");
        if (config.isWitness()) {
            LOG.info(
                    "{} is a witness: it votes. Settings for clients, definitions and shovels have no effect here",
                    config.nodeName());
            return;
        }
        if (definitions != null) {
            definitions.load(components.definitions);
            components.timeline.recordSettingsChange(
                    new TimelineEntry.Action("import", "definitions", "", String.valueOf(definitionsFile)));
        }
        components.clients.start();
        components.bridges.start();
        components.startReplication();
        UnsupportedPatternCheck.findWarnings(store.image()).forEach(LOG::warn);
        LOG.info("{} accepts clients", config.nodeName());
    }

    private void startMonitors() throws IOException {
        config.limits().applyTo(components.memoryMonitor, components.diskMonitor);
        if (!config.isWitness()) {
            // A witness raises no alarms, because blocking the publishers on all nodes would not help it.
            components.diskMonitor.addListener(components.alarms::setDiskAlarm);
            components.memoryMonitor.addListener(components.alarms::setMemoryAlarm);
        }
        components.diskMonitor.start(faultHandler);
        components.memoryMonitor.start(faultHandler);
        stallDetector.addListener(stallHandler);
        stallDetector.start(faultHandler);
        register(dataDir.startProbe(stallDetector, faultHandler));
        register(new PauseExpiryMonitor(store, components.timeline, loops.next(), clock))
                .start();
        register(new ConsumerHistoryRecorder(store, components.deps.replicas(), loops.next()))
                .scheduleRound();
        register(new NodeCleanup(config, store, majorityFinder::client, clock, faultHandler));
    }

    /**
     * Starts only Raft and the control API. The node does not announce itself as up, so it opens no queue replicas, and
     * its journal stays unchanged for the next start.
     */
    private void startInSafeMode() throws IOException, InterruptedException, ExecutionException {
        watchForceBoots();
        startFeatureFlags();
        connectToCluster();
        LOG.warn(
                "{} is in safe mode: it runs no queues, policies, shovels or links, and accepts no clients."
                        + " Remove the bad definition, then restart it without LEVERET_SAFE_MODE",
                config.nodeName());
    }

    private void watchForceBoots() {
        forceBootMonitor.leftBehind().thenAccept(restartReason::complete);
        register(forceBootMonitor).start(faultHandler);
    }

    private FeatureFlagManager startFeatureFlags() {
        FeatureFlags.Announcement announcement =
                new FeatureFlags.Announcement(components.deps.version(), config.zone(), config.mirrorsMqttSessions());
        return register(new FeatureFlagManager(store, new FeatureFile(dataDir.path()), announcement, faultHandler));
    }

    private void connectToCluster() throws IOException, InterruptedException, ExecutionException {
        restartReason.thenAccept(reason -> abortSignal.completeExceptionally(new IOException(reason.description())));
        components.alarms.listenTo(transport);
        Runnable loadDiscards = () -> components.discardReplicator.start(faultHandler);
        new ClusterConnector(settings, dataDir, store, transport, progressExchange, resources, faultHandler)
                .connect(identity, failureDetector, restartReason, abortSignal, loadDiscards);
        register(new ReplacementMonitor(
                store, settings.roster().clusterId(), config.clusterInterface(), majorityFinder, faultHandler));
        leases.start();
    }

    private void startReplicas() throws IOException, InterruptedException, ExecutionException {
        if (config.isWitness() && store.cluster().load(config.nodeName()).replicas() > 0) {
            throw new IOException("LEVERET_ROLE: " + config.nodeName() + " holds queues, so it cannot become a witness."
                    + " Start it as before and reset it, or remove it with" + " forget_cluster_node");
        }
        setAside.deleteLeftovers();
        replicas.context().deliveredIdsFile.loadAndDelete(dataDir.path());
        boolean isReturning = settings.metadata(dataDir.path()).readState().isReturning();
        forceBootMonitor.startReplicas(
                () -> replicas.applyRetention(startupMetadata, isReturning, setAside),
                () -> await(replicas.start(), "the cluster to record this node as up"),
                abortSignal);
        PlacementController placement = register(new PlacementController(
                store,
                components.alarms.excludingSuspended(failureDetector),
                loops.next(),
                clock,
                PlacementSettings.defaults(config.netTickTime()),
                replicas::requestMove));
        components.planner.setController(placement);
        placement.start();
        healer.start(placement);
        EarlyFailoverMonitor.start(
                store, transport, electionLinks, loops.next(), config.failover().leaderSilence());
        PlacementSyncTrigger.start(
                store,
                loops.next(),
                replicas::synchronise,
                config.discovery().cleanup().isForgetting());
    }

    /** Leaves the cluster instead of starting (see {@link ClusterLeave#run}). Call {@link #abandon} afterwards. */
    Optional<List<QueueName>> leave(Duration timeout) throws IOException, InterruptedException {
        startFeatureFlags();
        return new ClusterLeave(store, replicas, majorityFinder.client(), abortSignal)
                .run(
                        () -> {
                            connectToCluster();
                            startReplicas();
                        },
                        timeout);
    }

    /** Starts the transport and the metadata store without serving clients, to exercise the startup code. */
    void warmUp() throws IOException, InterruptedException, ExecutionException {
        transport.start();
        await(store.start(), "the metadata");
    }

    private <T> T await(CompletionStage<T> stage, String description) throws InterruptedException, ExecutionException {
        new StartupWaiter(abortSignal).await(stage, () -> description);
        return stage.toCompletableFuture().get();
    }

    /** Pauses the node while it cannot reach a majority, because the other nodes may fail over its queues. */
    private final class PauseController implements MajorityListener {
        private volatile boolean isPaused;

        @Override
        public void onMajorityLost() {
            isPaused = true;
            String reason = stallHandler.isSuspended() ? DISK_STALLED_REASON : PAUSED_REASON;
            connections().refuseNew(reason);
            listeners().setSuspended(Suspension.PAUSE, true);
            connections().closeAll(reason);
            reportState();
            LOG.warn("{}", reason);
        }

        @Override
        public void onMajorityRegained() {
            LOG.info("this node has regained a majority of the cluster, and resumes service");
            isPaused = false;
            connections().resumeAccepting();
            // Open the ports first, so that a client can connect as soon as the node is reported as running.
            listeners().setSuspended(Suspension.PAUSE, false).whenComplete((ignored, failure) -> reportState());
        }

        private synchronized void reportState() {
            pauseListener.onPauseChanged(isPaused);
        }
    }

    /** Returns the broker's metrics, or empty until this node has caught up with the cluster metadata. */
    Optional<BrokerMetrics> metrics() {
        return Optional.ofNullable(metrics);
    }

    @Override
    public RatisMetadataStore store() {
        return store;
    }

    BrokerComponents components() {
        return components;
    }

    ConnectionRegistry connections() {
        return components.clients.connections();
    }

    private ClientListeners listeners() {
        return components.clients.listeners();
    }

    /** Shuts down gracefully: closes client connections, transfers queue leadership, and marks this node as down. */
    void stop() throws InterruptedException {
        if (abortSignal.isDone() || config.isSafeMode()) {
            resources.close();
            return;
        }
        connections().refusePermanently(SHUTDOWN_REASON);
        listeners().setSuspended(Suspension.SHUTDOWN, true);
        components.timeline.recordStopping();
        // Use a timeout, so that an unresponsive client cannot delay the transfer of queue leadership.
        awaitOrWarn(connections().closeAll(SHUTDOWN_REASON), CLIENT_CLOSE_TIMEOUT, "some clients did not disconnect");
        new SyncBeforeStop(store, replicas, clock).await(config.limits().stopSyncTimeout());
        awaitOrWarn(components.mqtt.prepareStop(), EXCHANGE_TIMEOUT, "MQTT publishes with QoS 2 may arrive twice");
        awaitOrWarn(replicas.stopDeliveries(), CLIENT_CLOSE_TIMEOUT, "some queues did not stop delivering");
        // Let the peers record how recent this node's data is first: they disconnect once it is marked as down.
        awaitOrWarn(
                progressExchange.runFinalRound(), EXCHANGE_TIMEOUT, "the progress of the other nodes was not saved");
        if (store.hasMajority()) {
            awaitOrWarn(
                    replicas.stop(LEADER_MOVE_TIMEOUT.toNanos(), leases::release),
                    LEADER_MOVE_TIMEOUT.multipliedBy(2),
                    "some queue leaders were not transferred");
            new RaftHandover(store, clock).run();
        }

        replicas.context().deliveredIdsFile.save(dataDir.path());
        resources.close();
    }

    private static void awaitOrWarn(CompletionStage<?> stage, Duration timeout, String warning)
            throws InterruptedException {
        try {
            stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("shutdown: {} ({})", warning, Causes.describe(e));
        }
    }

    /** Closes the broker immediately. A {@link #start} that is in progress fails. */
    void abandon() {
        abortSignal.completeExceptionally(new IllegalStateException("the start was aborted"));
        resources.close();
    }
}

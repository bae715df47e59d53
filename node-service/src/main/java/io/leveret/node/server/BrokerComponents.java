package io.leveret.node.server;

import io.leveret.model.NodeName;
import io.leveret.model.control.ControlSignature;
import io.leveret.node.amqp.server.AmqpProtocol;
import io.leveret.node.amqp.server.AmqpServerConfig;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.federation.FederationPlanner;
import io.leveret.node.bridge.migration.MigrationPlanner;
import io.leveret.node.bridge.shovel.ShovelPlanner;
import io.leveret.node.bridge.shovel.StaticShovelPlanner;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.deadletter.DeadLetterRouter;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.UnroutableLog;
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.broker.move.MessageMoveManager;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.vhost.PublishServices;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.clients.BrokerServices;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.MemoryWaitLogger;
import io.leveret.node.clients.SendSpool;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.mqtt.MqttContext;
import io.leveret.node.cluster.mqtt.MqttService;
import io.leveret.node.cluster.origin.ClusterQueueDirectory;
import io.leveret.node.cluster.origin.ClusterReplies;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.QueueCopyDispatcher;
import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.cluster.safety.SafetyLog;
import io.leveret.node.config.MqttSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.DefinitionSync;
import io.leveret.node.control.definitions.LocalDefinitions;
import io.leveret.node.control.discard.DiscardReplicator;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.migration.MigrationDefinitionSync;
import io.leveret.node.control.problems.ProblemCollector;
import io.leveret.node.control.spi.ConnectionUsage;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.timeline.MoveRecorder;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.LinkServer;
import io.leveret.node.crosscluster.LinkServices;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.journal.Journal;
import io.leveret.node.log.NodeLog;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.NodeInfo;
import io.leveret.node.metrics.QueueChurn;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.DiskSpaceMonitor;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MemoryMonitor;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.server.coordination.ClusterAlarms;
import io.leveret.node.server.coordination.ClusterPlanner;
import io.leveret.node.server.coordination.ClusterUsage;
import io.leveret.node.server.coordination.ConnectionEvictor;
import io.leveret.node.server.coordination.LinkMonitor;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.node.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Creates and wires the components that serve clients and the control API. {@link Broker} starts them in order. */
final class BrokerComponents {
    private static final int MAX_PENDING_HASHES = 1_000;
    private static final int HASHING_THREADS = 2;
    private static final int MAX_PENDING_SPOOL_TASKS = 1 << 16;
    /** Default disk alarm threshold. Leaves enough free space for the few files that journal compaction needs. */
    private static final long DEFAULT_DISK_LIMIT_BYTES = 1L << 30;

    /** Kept small, because each pending checksum task holds a page of messages. */
    private static final int MAX_PENDING_CHECKSUMS = 4;

    /** The storage, peer transport and other services that must be open before the components are created. */
    record Dependencies(
            NodeConfig config,
            String version,
            Path data,
            MetadataStore store,
            Supplier<Set<NodeName>> voters,
            Journal journal,
            DiskStallDetector diskStallDetector,
            PeerTransport transport,
            LocalReplicas replicas,
            SetAsideStore setAside,
            String clusterId,
            EventLoops loops,
            NodeClock clock,
            Randomness randomness) {}

    final Dependencies deps;
    final ClusterQueueDirectory queues;
    final VirtualHosts vhosts;
    final MqttService mqtt;
    final Authenticator authenticator;
    final Permissions permissions;
    final ClientServer clients;
    final DiskSpaceMonitor diskMonitor;
    final MemoryMonitor memoryMonitor;
    final ClusterAlarms alarms;
    final BrokerEvents events;
    final Timeline timeline;
    final LinkMonitor peerLinks;
    final BridgeManager bridges;
    final ReplicationLinks links;
    final ClusterPairManager pairManager;
    final MessageMoveManager moves;
    final LocalStatistics statistics;
    final LocalLeaders leaders;
    final UnroutableLog unroutable;
    final DiscardLog discards;
    final DiscardReplicator discardReplicator;

    final PeerControlClient peerClient;
    final ProblemCollector problems;
    final ListenerControl listeners;
    final LocalDefinitions definitions;
    final SerialExecutor controlExecutor;
    /** The loaded TLS files of the node, and of each listener that has its own. */
    final List<TlsMaterial> tlsMaterials = new CopyOnWriteArrayList<>();

    final ClusterPlanner planner = new ClusterPlanner();
    final MessagePool pool = new MessagePool(this::poolBytes);

    /** @param resources receives the components that must be closed */
    BrokerComponents(Dependencies deps, AmqpServerConfig amqpConfig, CloseStack resources, FaultHandler faultHandler)
            throws IOException {
        this.deps = deps;
        NodeConfig config = deps.config();
        MetadataStore store = deps.store();
        PeerTransport transport = deps.transport();
        EventLoops loops = deps.loops();
        NodeClock clock = deps.clock();
        peerClient = new PeerControlClient(
                new ControlSignature(config.secret()), clock, deps.randomness(), config.isTlsRequired());
        LocalReplicas replicas = deps.replicas();
        queues = newQueueDirectory();
        ClusterReplies replies = ClusterReplies.register(queues, transport, loops.next(), deps.randomness());
        unroutable = newUnroutableLog();
        discards = replicas.context().outcomes.log();
        discardReplicator = resources.add(newDiscardReplicator());
        timeline = resources.add(newTimeline(faultHandler));
        replicas.context().setRemovalListener(timeline::recordRemoval);
        vhosts = new VirtualHosts(new VhostServices(
                store, queues, loops.next(), deps.randomness(), newPublishServices(replies), timeline::recordRemoval));
        mqtt = newMqttService();
        permissions = new Permissions(store, MqttSettings.topicsOf(deps.config().mqtt())::escape);
        WorkerPool hashingPool = resources.add(new WorkerPool("hashing", HASHING_THREADS, MAX_PENDING_HASHES));
        authenticator = resources.add(new Authenticator(permissions, hashingPool, config.auth(), clock, loops.next()));
        replicas.context().setDeadLetterSinkFactory(new DeadLetterRouter(vhosts, store, clock)::createSink);
        ClusterUsage usage = new ClusterUsage(() -> peersWithClients(store));
        LinkServices linkServices = newLinkServices(resources);
        links = new ReplicationLinks(linkServices);
        pairManager = new ClusterPairManager(linkServices, resources.add(new LinkServer(linkServices)), links);
        diskMonitor = resources.add(DiskSpaceMonitor.ofDirectory(deps.data(), DEFAULT_DISK_LIMIT_BYTES));
        SendSpool spool = newSendSpool(resources);
        clients = resources.add(new ClientServer(
                amqpConfig.limits(),
                amqpConfig.ownerPrefix(),
                new BrokerServices(vhosts, authenticator, permissions, usage, pool, spool, deps.journal()::isCongested),
                loops,
                clock,
                faultHandler));
        clients.addProtocol(new AmqpProtocol(amqpConfig, pairManager::handle));
        shareHeap();
        MemoryWaitLogger.start(pool, clients.connections(), loops.all().get(0));
        usage.listenTo(transport, loops.next(), clients.connections());
        clients.connections().pruneDeletedExchanges(store);
        startSafetyLog();
        store.addListener(new ConnectionEvictor(clients.connections(), store));
        memoryMonitor = resources.add(new MemoryMonitor());
        alarms = new ClusterAlarms(config.nodeName(), loops.next(), clients.connections(), replicas);
        events = new BrokerEvents(store, clock, vhosts::publishEvent);
        connectEvents();
        bridges = resources.add(newBridges());
        moves = newMoves(resources);
        resources.add(links);
        resources.add(pairManager);
        statistics = newStatistics();
        peerLinks = LinkMonitor.start(store, deps.voters(), transport, queues::usesQueuesLedBy, loops.next());
        leaders = new ControlAdapters.ReplicatedQueues(replicas);
        listeners = new ControlAdapters.NodeListeners(config, clients.listeners());
        controlExecutor = loops.next();
        definitions = connectDefinitions();
        problems = new ProblemCollector(clusterView(peerClient), leaders, timeline, clock);
    }

    private void connectEvents() {
        clients.connections().publishEvents(events);
        alarms.publishEvents(events);
        alarms.recordTo(timeline);
    }

    private void startSafetyLog() {
        LocalReplicas replicas = deps.replicas();
        SafetyLog.start(
                deps.store(),
                queue -> replicas.status(queue).thenApply(status -> status == null ? 0 : status.leaderMissingCount()),
                deps.loops().all().get(0));
    }

    private void shareHeap() {
        IndexMemory indexes = deps.replicas().context().indexMemory;
        indexes.shareHeapWith(this::objectBytes);
        clients.shareHeapWith(() -> definitionBytes() + indexes.usedBytes());
        deps.store().limits().shareHeapWith(() -> clients.clientHeapBytes() + indexes.usedBytes());
        queues.limitPublisherState(() -> HeapBudget.publisherStateLimit(objectBytes(), HeapBudget.heapBytes()));
    }

    private MqttService newMqttService() {
        return new MqttService(
                new MqttContext(
                        deps.store(),
                        deps.replicas(),
                        vhosts,
                        pool,
                        deps.loops(),
                        deps.clock(),
                        deps.randomness(),
                        deps.config().willGrace().toMillis()),
                deps.transport());
    }

    /** Lets the bridges import definitions from other clusters. */
    private LocalDefinitions connectDefinitions() {
        LocalDefinitions local = new LocalDefinitions(
                deps.store(), deps.config().bootstrap().vhostInitializer(), deps.randomness(), deps.version());
        bridges.setDefinitionsImporter(new DefinitionSync(local));
        bridges.migrationSync().setTask(new MigrationDefinitionSync(deps.store(), local)::sync);
        return local;
    }

    private MessageMoveManager newMoves(CloseStack resources) {
        WorkerPool worker = resources.add(new WorkerPool("move-filters", 1, MessageMoveManager.MAX_RUNNING_MOVES));
        return new MessageMoveManager(
                deps.config().nodeName(),
                deps.store(),
                deps.clock(),
                vhosts,
                pool,
                worker,
                new MoveRecorder(timeline)::onMoveEnded);
    }

    private ClusterQueueDirectory newQueueDirectory() {
        return new ClusterQueueDirectory(new ClusterQueueDirectory.Dependencies(
                deps.store(),
                deps.replicas(),
                deps.transport(),
                deps.loops().next(),
                deps.clock(),
                deps.config().publishDeadline().toNanos()));
    }

    private SendSpool newSendSpool(CloseStack resources) throws IOException {
        DeliveryMemory deliveries = new DeliveryMemory(pool);
        deps.replicas().context().setDeliveryMemory(deliveries);
        WorkerPool worker = resources.add(new WorkerPool("send-spool", 1, MAX_PENDING_SPOOL_TASKS));
        SendSpool spool = resources.add(new SendSpool(
                deliveries,
                deps.data().resolve("send-spool"),
                worker,
                () -> diskMonitor.freeBytes() - diskMonitor.limitBytes()));
        spool.clear();
        return spool;
    }

    /** Starts replication between clusters. Called once this node serves clients. */
    void startReplication() {
        links.start();
        pairManager.start();
    }

    private long definitionBytes() {
        return deps.store().limits().usedBytes(deps.store().cluster());
    }

    private long objectBytes() {
        return definitionBytes()
                + clients.clientHeapBytes()
                + deps.replicas().context().indexMemory.usedBytes();
    }

    private long poolBytes() {
        return HeapBudget.messagePoolLimit(objectBytes(), HeapBudget.heapBytes());
    }

    /** Creates the cluster event history. It is stored with the metadata, so that leaving the cluster deletes both. */
    private Timeline newTimeline(FaultHandler faultHandler) {
        Path file = MetadataDirectory.resolve(deps.data()).resolve("timeline");
        return new Timeline(
                new Timeline.Dependencies(
                        file,
                        deps.clusterId(),
                        deps.store(),
                        peerClient,
                        deps.clock(),
                        deps.randomness(),
                        deps.replicas().context().totals::evictionCause),
                faultHandler);
    }

    ConnectionUsage connectionUsage() {
        return new ConnectionUsage(clients.connections()::size, clients.limits().maxConnections());
    }

    private PublishServices newPublishServices(ClusterReplies replies) {
        return new PublishServices(
                deps.config().nodeName().value(),
                deps.config().limits().server().maxMessageBytes(),
                replies,
                vhost -> clients.connections().blockedReason(vhost),
                (vhost, exchange, copies) -> clients.connections().recordPublish(vhost, exchange, copies),
                unroutable::add,
                pool);
    }

    private DiscardReplicator newDiscardReplicator() {
        Path file = MetadataDirectory.resolve(deps.data()).resolve("discards");
        return new DiscardReplicator(discards, file, deps.clusterId(), deps.store(), peerClient, deps.clock());
    }

    private UnroutableLog newUnroutableLog() {
        UnroutableLog log = new UnroutableLog(
                deps.store()::image, deps.clock(), deps.replicas().context().outcomes);
        deps.store().addListener(log);
        return log;
    }

    private LinkServices newLinkServices(CloseStack resources) {
        WorkerPool checksumPool = resources.add(new WorkerPool("checksums", 1, MAX_PENDING_CHECKSUMS));
        SerialExecutor loop = deps.loops().next();
        return new LinkServices(
                deps.store(),
                new QueueCopyDispatcher(deps.config().nodeName(), deps.replicas(), deps.transport(), loop, checksumPool)
                        ::dispatch,
                deps.setAside(),
                pool,
                () -> clients.connections().alarmReason(),
                loop,
                deps.clock(),
                deps.randomness());
    }

    private BridgeManager newBridges() {
        SerialExecutor loop = deps.loops().next();
        return new BridgeManager(
                new BridgeManager.Dependencies(
                        deps.store(),
                        vhosts,
                        permissions,
                        deps.config().limits().server().maxMessageBytes(),
                        pool,
                        deps.data(),
                        loop,
                        deps.clock(),
                        deps.randomness()),
                List.of(
                        new ShovelPlanner(deps.store(), loop),
                        new StaticShovelPlanner(deps.config().shovels()),
                        new FederationPlanner(),
                        new MigrationPlanner()));
    }

    /** Returns the other nodes of the cluster that may have clients. */
    static List<NodeName> peersWithClients(MetadataStore store) {
        return store.cluster().nodes().values().stream()
                .filter(node -> !node.isWitness())
                .map(ClusterNode::name)
                .filter(name -> !name.equals(store.localNode()))
                .toList();
    }

    private LocalStatistics newStatistics() {
        NodeConfig config = deps.config();
        NodeInfo nodeInfo = new NodeInfo(
                config.nodeName().value(),
                deps.version(),
                config.dataDirectory(),
                List.of(NodeLog.location()),
                config.stomp().plugins(),
                (int) config.netTickTime().toSeconds(),
                deps.clock().nanoTime(),
                memoryMonitor::isHigh,
                memoryMonitor::usedBytes,
                memoryMonitor::limitBytes,
                diskMonitor::isLow,
                deps.diskStallDetector()::isStalled,
                diskMonitor::freeBytes,
                diskMonitor::limitBytes,
                deps.replicas().context().memoryBudget::bytes,
                deps.journal()::statistics);
        QueueChurn churn = new QueueChurn(config.nodeName(), vhosts::queueDeclareCount);
        deps.store().addListener(churn);
        return new LocalStatistics(
                nodeInfo,
                clients.connections(),
                queues,
                churn,
                deps.clock(),
                () -> !deps.store().hasMajority(),
                deps.store()::image);
    }

    ClusterView clusterView(PeerControlClient peers) {
        var sources = new ClusterView.ReportSources(statistics, leaders, listeners, planner);
        return new ClusterView(deps.store(), deps.voters(), peerLinks, sources, peers);
    }
}

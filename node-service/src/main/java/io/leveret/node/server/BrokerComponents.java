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
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.vhost.DeadLetterRouter;
import io.leveret.node.broker.vhost.PublishServices;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.clients.BrokerServices;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.MemoryWaitLogger;
import io.leveret.node.clients.SendSpool;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.origin.ClusterQueueDirectory;
import io.leveret.node.cluster.origin.ClusterReplies;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.QueueCopyDispatcher;
import io.leveret.node.cluster.safety.SafetyLog;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.LinkServer;
import io.leveret.node.crosscluster.LinkServices;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.journal.Journal;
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
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Wires the parts that serve clients and the control API. It starts none of them: {@link Broker} does, in its order.
 */
final class BrokerComponents {
    private static final int HASHING_WAITING_MAX = 1_000;
    private static final int HASHING_THREADS = 2;
    private static final int MAX_PENDING_SPOOL_OPERATIONS = 1 << 16;
    /** The alarm must come while the journal has space to release its log, which takes some log files. */
    private static final long DISK_LOW_BYTES = 1L << 30;

    /** Each waiting task holds a page of messages. */
    private static final int CHECKSUMS_WAITING_MAX = 4;

    /** What the parts are built on: the storage and the links of a node, already open. */
    record Dependencies(
            NodeConfig config,
            String version,
            Path data,
            MetadataStore store,
            Supplier<Set<NodeName>> voters,
            Journal journal,
            DiskStallDetector diskDeadline,
            PeerTransport transport,
            LocalReplicas replicas,
            SetAsideStore setAside,
            String clusterId,
            EventLoops loops,
            NodeClock clock,
            Randomness randomness) {}

    final Dependencies base;
    final ClusterQueueDirectory queues;
    final VirtualHosts vhosts;
    final Authenticator authenticator;
    final Permissions permissions;
    final ClientServer clients;
    final DiskSpaceMonitor disk;
    final MemoryMonitor memory;
    final ClusterAlarms alarms;
    final BrokerEvents events;
    final Timeline timeline;
    final BridgeManager bridges;
    final ReplicationLinks links;
    final ClusterPairManager pairs;
    final ClusterPlanner planner = new ClusterPlanner();
    final MessagePool pool = new MessagePool(this::poolBytes);

    /** @param opened takes the parts that must be closed */
    BrokerComponents(Dependencies base, AmqpServerConfig listeners, CloseStack opened, FaultHandler faults)
            throws IOException {
        this.base = base;
        NodeConfig config = base.config();
        MetadataStore store = base.store();
        PeerTransport transport = base.transport();
        EventLoops loops = base.loops();
        NodeClock clock = base.clock();
        queues = new ClusterQueueDirectory(new ClusterQueueDirectory.Dependencies(
                store,
                base.replicas(),
                transport,
                loops.next(),
                clock,
                config.publishDeadline().toNanos()));
        ClusterReplies replies = ClusterReplies.register(queues, transport, loops.next(), base.randomness());
        vhosts = new VirtualHosts(
                new VhostServices(store, queues, loops.next(), base.randomness(), publishing(replies)));
        permissions = new Permissions(store);
        WorkerPool hashing = opened.add(new WorkerPool("hashing", HASHING_THREADS, HASHING_WAITING_MAX));
        authenticator = opened.add(new Authenticator(permissions, hashing, config.auth(), clock, loops.next()));
        base.replicas().deadLetterThrough(new DeadLetterRouter(vhosts, store, clock)::sinkOf);
        ClusterUsage usage = new ClusterUsage(() -> othersWithClients(store));
        LinkServices linked = linkServices(opened);
        links = new ReplicationLinks(linked);
        pairs = new ClusterPairManager(linked, opened.add(new LinkServer(linked)), links);
        disk = opened.add(DiskSpaceMonitor.ofFolder(base.data(), DISK_LOW_BYTES));
        SendSpool spool = newSendSpool(opened);
        clients = opened.add(new ClientServer(
                listeners.limits(),
                listeners.ownerPrefix(),
                new BrokerServices(vhosts, authenticator, permissions, usage, pool, spool, base.journal()::isCongested),
                loops,
                clock,
                faults));
        clients.serve(new AmqpProtocol(listeners, pairs::answer));
        clients.shareHeapWith(this::definitionBytes);
        store.limits().shareHeapWith(clients::clientBytes);
        queues.limitPublisherState(() -> HeapBudget.publisherStateLimit(objectBytes(), HeapBudget.heapBytes()));
        MemoryWaitLogger.start(pool, clients.connections(), loops.all().get(0));
        usage.listenTo(transport, loops.next(), clients.connections());
        clients.connections().forgetDeletedExchanges(store);
        SafetyLog.start(
                store,
                queue -> base.replicas().status(queue).thenApply(status -> status == null ? 0 : status.lacking()),
                loops.all().get(0));
        store.addListener(new ConnectionEvictor(clients.connections(), store));
        memory = opened.add(new MemoryMonitor());
        alarms = new ClusterAlarms(config.nodeName(), loops.next(), clients.connections(), base.replicas());
        events = new BrokerEvents(store, clock, vhosts::publishEvent);
        clients.connections().publishEvents(events);
        alarms.publishEvents(events);
        timeline = opened.add(newTimeline(faults));
        alarms.recordIn(timeline);
        bridges = opened.add(newBridges());
        opened.add(links);
        opened.add(pairs);
    }

    private SendSpool newSendSpool(CloseStack opened) throws IOException {
        DeliveryMemory deliveries = new DeliveryMemory(pool);
        base.replicas().setDeliveryMemory(deliveries);
        WorkerPool worker = opened.add(new WorkerPool("send-spool", 1, MAX_PENDING_SPOOL_OPERATIONS));
        SendSpool spool = opened.add(new SendSpool(
                deliveries, base.data().resolve("send-spool"), worker, () -> disk.freeBytes() - disk.lowBytes()));
        spool.clear();
        return spool;
    }

    /** Called when this node serves clients. */
    void startReplication() {
        links.start();
        pairs.start();
    }

    private long definitionBytes() {
        return base.store().limits().used(base.store().cluster());
    }

    private long objectBytes() {
        return definitionBytes() + clients.clientBytes();
    }

    private long poolBytes() {
        return HeapBudget.messagesBeside(objectBytes(), HeapBudget.heapBytes());
    }

    /** It lies beside the metadata, because a node that leaves its cluster must lose both. */
    private Timeline newTimeline(FaultHandler faults) {
        Path file = MetadataDirectory.in(base.data()).resolve("timeline");
        PeerControlClient peers = new PeerControlClient(
                new ControlSignature(base.config().secret()),
                base.clock(),
                base.randomness(),
                base.config().isTlsRequired());
        return new Timeline(
                new Timeline.Dependencies(file, base.clusterId(), base.store(), peers, base.clock(), base.randomness()),
                faults);
    }

    private PublishServices publishing(ClusterReplies replies) {
        return new PublishServices(
                base.config().nodeName().value(),
                base.config().limits().server().messageBytesMax(),
                replies,
                vhost -> clients.connections().blockedBy(vhost),
                (vhost, exchange, copies) -> clients.connections().published(vhost, exchange, copies),
                pool);
    }

    private LinkServices linkServices(CloseStack opened) {
        WorkerPool checksums = opened.add(new WorkerPool("checksums", 1, CHECKSUMS_WAITING_MAX));
        SerialExecutor loop = base.loops().next();
        return new LinkServices(
                base.store(),
                new QueueCopyDispatcher(base.config().nodeName(), base.replicas(), base.transport(), loop, checksums)
                        ::ask,
                base.setAside(),
                pool,
                () -> clients.connections().alarm(),
                loop,
                base.clock(),
                base.randomness());
    }

    private BridgeManager newBridges() {
        SerialExecutor loop = base.loops().next();
        return new BridgeManager(
                new BridgeManager.Dependencies(
                        base.store(),
                        vhosts,
                        permissions,
                        base.config().limits().server().messageBytesMax(),
                        pool,
                        base.data(),
                        loop,
                        base.clock(),
                        base.randomness()),
                List.of(
                        new ShovelPlanner(base.store(), loop),
                        new StaticShovelPlanner(base.config().shovels()),
                        new FederationPlanner(),
                        new MigrationPlanner()));
    }

    /** The other nodes of the cluster that may have clients. */
    static List<NodeName> othersWithClients(MetadataStore store) {
        return store.cluster().nodes().values().stream()
                .filter(each -> !each.isWitness())
                .map(ClusterNode::name)
                .filter(name -> !name.equals(store.localNode()))
                .toList();
    }
}

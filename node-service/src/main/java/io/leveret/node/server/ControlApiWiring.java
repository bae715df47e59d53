package io.leveret.node.server;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.ReplicaView.SyncView;
import io.leveret.node.broker.move.MessageMoveManager;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.QueuePage;
import io.leveret.node.cluster.replication.QueueRestore;
import io.leveret.node.cluster.replication.QueueTail;
import io.leveret.node.cluster.replication.ReplicationStatus;
import io.leveret.node.cluster.replication.RestorePage;
import io.leveret.node.config.ClientListener;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.DefinitionSync;
import io.leveret.node.control.migration.MigrationDefinitionSync;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.spi.ListenerCertificates;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.log.NodeLog;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.NodeInfo;
import io.leveret.node.metrics.QueueChurn;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.metrics.prometheus.MetricsEndpoint;
import io.leveret.node.runtime.DiskSpaceMonitor;
import io.leveret.node.runtime.MemoryMonitor;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.server.coordination.LinkMonitor;
import io.leveret.node.tls.CertificateExpiry;
import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the control API to the parts of a broker. */
final class ControlApiWiring {
    private ControlApiWiring() {}

    /** Gives the control API its view of the parts, and lets the bridges import definitions through it. */
    static ControlContext connect(BrokerComponents parts) {
        ControlContext scope = scope(parts.base.config(), parts.base, parts);
        parts.bridges.followDefinitions(new DefinitionSync(scope));
        parts.bridges.migrationRounds().repeat(new MigrationDefinitionSync(scope)::follow);
        return scope;
    }

    private static ControlContext scope(NodeConfig config, BrokerComponents.Dependencies base, BrokerComponents parts) {
        NodeInfo facts = new NodeInfo(
                config.nodeName().value(),
                base.version(),
                config.data(),
                List.of(NodeLog.location()),
                config.stomp().plugins(),
                (int) config.netTickTime().toSeconds(),
                base.clock().nanoTime(),
                parts.memory::isHigh,
                parts.memory::usedBytes,
                parts.memory::limitBytes,
                parts.disk::isLow,
                base.diskDeadline()::isHanging,
                parts.disk::freeBytes,
                parts.disk::lowBytes,
                base.replicas().budget()::bytes,
                base.journal()::statistics);
        QueueChurn churn = new QueueChurn(config.nodeName(), parts.vhosts::queueDeclares);
        base.store().addListener(churn);
        LocalStatistics figures = new LocalStatistics(
                facts,
                parts.clients.connections(),
                parts.queues,
                churn,
                base.clock(),
                () -> !base.store().hasMajority());
        return new ControlContext(
                base.store(),
                base.voters(),
                startLinkMonitor(base, parts),
                parts.vhosts,
                parts.queues,
                parts.authenticator,
                parts.permissions,
                figures,
                new ReplicatedQueues(base.replicas()),
                new AlarmThresholds(parts.memory, parts.disk),
                parts.clients.connections()::closeConnection,
                parts.planner,
                new MessageMoveManager(config.nodeName(), base.store(), base.clock(), parts.vhosts, parts.pool),
                parts.bridges,
                parts.links,
                parts.pairs,
                config.shovels(),
                config.firstStart().newVhosts(),
                new NodeListeners(clientListeners(config), otherListeners(config), parts.clients),
                parts.events,
                parts.timeline,
                config.shown(),
                () -> certificates(config),
                base.version(),
                base.randomness(),
                parts.pool,
                base.loops().next());
    }

    private static LinkMonitor startLinkMonitor(BrokerComponents.Dependencies base, BrokerComponents parts) {
        return LinkMonitor.start(
                base.store(),
                base.voters(),
                base.transport(),
                parts.queues::hasClientsOfLeadersOn,
                base.loops().next());
    }

    private static List<ListenerCertificates> certificates(NodeConfig config) {
        List<ListenerCertificates> all = new ArrayList<>();
        for (ClientListener each : ClientListener.allOf(config)) {
            TlsFiles files = each.files();
            if (files != null) {
                Path authorities = files.authorities();
                all.add(new ListenerCertificates(
                        each.protocol(),
                        address(each.address()),
                        each.address().getPort(),
                        files.certificate().toString(),
                        CertificateExpiry.ofChain(files),
                        authorities == null ? "" : authorities.toString(),
                        CertificateExpiry.ofAuthorities(files)));
            }
        }
        return all;
    }

    private static String address(InetSocketAddress listener) {
        return listener.getAddress().isAnyLocalAddress()
                ? "::"
                : listener.getAddress().getHostAddress();
    }

    private static List<ListenerView> clientListeners(NodeConfig config) {
        return config.isWitness() || config.isSafeMode()
                ? List.of()
                : ClientListener.allOf(config).stream()
                        .map(each -> new ListenerView(
                                config.nodeName().value(),
                                each.protocol(),
                                address(each.address()),
                                each.address().getPort()))
                        .toList();
    }

    private static List<ListenerView> otherListeners(NodeConfig config) {
        String node = config.nodeName().value();
        String inner = config.clusterInterface();
        List<ListenerView> listeners = new ArrayList<>();
        listeners.add(new ListenerView(node, "clustering", inner, config.self().linkPort()));
        listeners.add(new ListenerView(node, "http", inner, config.self().controlPort()));
        for (MetricsEndpoint each : config.metrics()) {
            listeners.add(new ListenerView(
                    node,
                    each.protocol(),
                    address(each.address()),
                    each.address().getPort()));
        }
        return List.copyOf(listeners);
    }

    /** The configured ports, of which those for clients can be suspended. */
    private record NodeListeners(List<ListenerView> forClients, List<ListenerView> others, ClientServer clients)
            implements ControlContext.Listeners {
        @Override
        public List<ListenerView> open() {
            Stream<ListenerView> bound = forClients.stream()
                    .filter(each -> each.protocol().startsWith("amqp") || !clients.hasFailed(each.port()));
            return areSuspended()
                    ? others
                    : Stream.concat(bound, others.stream()).toList();
        }

        @Override
        public boolean areSuspended() {
            return clients.isSuspended();
        }

        @Override
        public void setSuspended(boolean areSuspended) {
            clients.setSuspended(areSuspended);
        }
    }

    /** Changes the limits of this node's alarms. */
    private record AlarmThresholds(MemoryMonitor memory, DiskSpaceMonitor disk) implements ControlContext.Thresholds {
        @Override
        public void memoryFraction(double fraction) {
            memory.setFraction(fraction);
        }

        @Override
        public void memoryBytes(long bytes) {
            memory.setLimitBytes(bytes);
        }

        @Override
        public void diskBytes(long bytes) {
            disk.setLowBytes(bytes);
        }

        @Override
        public void diskFraction(double fraction) {
            disk.setLowBytes((long) (memory.physicalBytes() * fraction));
        }
    }

    /** The queues that this node leads, through the replication service. */
    private record ReplicatedQueues(LocalReplicas replicas) implements LocalLeaders {
        @Override
        public List<QueueFault> faults() {
            return replicas.faults().stream()
                    .map(each -> new QueueFault(
                            each.queue().vhost().value(),
                            each.queue().value(),
                            each.isDown(),
                            each.isBroken(),
                            each.reason(),
                            false))
                    .toList();
        }

        @Override
        public CompletionStage<Boolean> synchronise(QueueName queue) {
            return replicas.synchronise(queue);
        }

        @Override
        public CompletionStage<Boolean> cancelSynchronising(QueueName queue) {
            return replicas.cancelSynchronise(queue);
        }

        @Override
        public CompletionStage<MessageTrace> traceNext(QueueName queue) {
            return replicas.traceNext(queue);
        }

        @Override
        public CompletionStage<QueuePage> page(QueuePage.Cursor from) {
            return QueuePage.read(replicas.replica(from.incarnation()), from);
        }

        @Override
        public CompletionStage<RestorePage.Progress> restore(QueuePlacement queue, RestorePage page) {
            return QueueRestore.put(replicas.replica(queue.incarnation()), queue.epoch(), page);
        }

        @Override
        public CompletionStage<Map<NodeName, MirrorProgress>> mirrors(QueueName queue) {
            return replicas.status(queue).thenApply(ReplicatedQueues::progress);
        }

        @Override
        public CompletionStage<List<QueueTail.Entry>> tail(QueuePlacement queue) {
            return QueueTail.read(replicas.replica(queue.incarnation()), queue.epoch());
        }

        @Override
        public @Nullable SerialExecutor loop(QueuePlacement queue) {
            LocalReplica replica = replicas.replica(queue.incarnation());
            return replica == null ? null : replica.executor().loop();
        }

        private static Map<NodeName, MirrorProgress> progress(@Nullable ReplicationStatus status) {
            Map<NodeName, MirrorProgress> byNode = new HashMap<>();
            if (status != null) {
                status.mirrors().forEach(mirror -> byNode.put(mirror.node(), progress(status, mirror)));
                if (status.lacking() > 0) {
                    byNode.put(status.leader(), new MirrorProgress(status.lacking(), null, false, null));
                }
            }
            return byNode;
        }

        private static MirrorProgress progress(ReplicationStatus status, ReplicationStatus.Mirror mirror) {
            SyncView sync = mirror.isSynchronising()
                    ? new SyncView(
                            Math.max(0, status.held() - mirror.missing()),
                            status.held(),
                            mirror.bytesLeft(),
                            mirror.bytesPerSecond())
                    : null;
            return new MirrorProgress(mirror.missing(), sync, false, null);
        }
    }
}

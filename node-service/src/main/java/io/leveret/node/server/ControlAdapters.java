package io.leveret.node.server;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.ReplicaView.SyncView;
import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.diagnosis.FlowSnapshot;
import io.leveret.node.broker.move.MessageTaker;
import io.leveret.node.broker.queue.core.MessageLedger;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.clients.ClientListeners;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LeaderReader;
import io.leveret.node.cluster.replication.LeaderTaker;
import io.leveret.node.cluster.replication.LocalLeader;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.QueuePage;
import io.leveret.node.cluster.replication.QueueRestore;
import io.leveret.node.cluster.replication.QueueTail;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.cluster.replication.leader.RestorePage;
import io.leveret.node.config.ClientListener;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.spi.AlarmControl;
import io.leveret.node.control.spi.ListenerCertificates;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.metrics.prometheus.MetricsEndpoint;
import io.leveret.node.runtime.DiskSpaceMonitor;
import io.leveret.node.runtime.MemoryMonitor;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.tls.CertificateExpiry;
import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adapts the broker's components to the interfaces of the control API. */
final class ControlAdapters {
    private ControlAdapters() {}

    /** Reads each TLS listener's certificates. Throws {@link java.io.UncheckedIOException} if unreadable. */
    static List<ListenerCertificates> certificates(NodeConfig config) {
        List<ListenerCertificates> certificates = new ArrayList<>();
        for (ClientListener listener : ClientListener.allOf(config)) {
            TlsFiles files = listener.files();
            if (files != null) {
                Path caFile = files.authorities();
                certificates.add(new ListenerCertificates(
                        listener.protocol(),
                        formatAddress(listener.address()),
                        listener.address().getPort(),
                        files.certificate().toString(),
                        CertificateExpiry.ofChain(files),
                        caFile == null ? "" : caFile.toString(),
                        CertificateExpiry.ofAuthorities(files)));
            }
        }
        return certificates;
    }

    private static String formatAddress(InetSocketAddress listener) {
        return listener.getAddress().isAnyLocalAddress()
                ? "::"
                : listener.getAddress().getHostAddress();
    }

    private static List<ListenerView> otherListeners(NodeConfig config) {
        String node = config.nodeName().value();
        String host = config.clusterInterface();
        List<ListenerView> listeners = new ArrayList<>();
        listeners.add(new ListenerView(node, "clustering", host, config.self().linkPort()));
        listeners.add(new ListenerView(node, "http", host, config.self().controlPort()));
        for (MetricsEndpoint endpoint : config.metrics()) {
            listeners.add(new ListenerView(
                    node,
                    endpoint.protocol(),
                    formatAddress(endpoint.address()),
                    endpoint.address().getPort()));
        }
        return List.copyOf(listeners);
    }

    /** The node's configured listeners. The client listeners can be suspended. */
    record NodeListeners(NodeConfig config, ClientListeners clients) implements ListenerControl {
        @Override
        public List<ListenerView> openListeners() {
            // If two listeners are configured with one address, the first has bound it.
            List<InetSocketAddress> addresses = new ArrayList<>(clients.openAddresses());
            Stream<ListenerView> open = ClientListener.allOf(config).stream()
                    .filter(listener -> addresses.remove(listener.address()))
                    .map(listener -> new ListenerView(
                            config.nodeName().value(),
                            listener.protocol(),
                            formatAddress(listener.address()),
                            listener.address().getPort()));
            return Stream.concat(open, otherListeners(config).stream()).toList();
        }

        @Override
        public boolean isSuspended() {
            return clients.isSuspended();
        }

        @Override
        public CompletionStage<?> setSuspended(boolean isSuspended) {
            return clients.setSuspended(ClientListeners.Suspension.OPERATOR, isSuspended);
        }

        @Override
        public CompletionStage<?> whenUpdated() {
            return clients.whenUpdated();
        }
    }

    /** Updates the thresholds of this node's alarms. */
    record AlarmThresholds(MemoryMonitor memory, DiskSpaceMonitor disk) implements AlarmControl {
        @Override
        public void setMemoryLimitFraction(double fraction) {
            memory.setFraction(fraction);
        }

        @Override
        public void setMemoryLimitBytes(long bytes) {
            memory.setLimitBytes(bytes);
        }

        @Override
        public void setDiskLimitBytes(long bytes) {
            disk.setLimitBytes(bytes);
        }

        @Override
        public void setDiskLimitFraction(double fraction) {
            disk.setLimitBytes((long) (memory.physicalBytes() * fraction));
        }
    }

    /** Exposes the queues that this node leads, backed by the local replicas. */
    record ReplicatedQueues(LocalReplicas replicas) implements LocalLeaders {
        @Override
        public List<QueueFault> faults() {
            return replicas.failures().stream()
                    .map(problem -> new QueueFault(
                            problem.queue().vhost().value(),
                            problem.queue().value(),
                            problem.isDown(),
                            problem.isBroken(),
                            problem.reason(),
                            false))
                    .toList();
        }

        @Override
        public CompletionStage<Boolean> synchronise(QueueName queue) {
            return replicas.synchronise(queue);
        }

        @Override
        public CompletionStage<Boolean> cancelSync(QueueName queue) {
            return replicas.cancelSynchronise(queue);
        }

        @Override
        public CompletionStage<MessageTrace> traceNext(QueueName queue) {
            return replicas.traceNext(queue);
        }

        @Override
        public CompletionStage<QueuePage> readPage(QueuePage.Cursor cursor) {
            return QueuePage.read(replicas.replica(cursor.incarnation()), cursor);
        }

        @Override
        public QueueReader reader(QueuePlacement queue) {
            return new LeaderReader(replicas.replica(queue.incarnation()), queue.epoch());
        }

        @Override
        public MessageTaker taker(QueuePlacement queue) {
            return new LeaderTaker(replicas.replica(queue.incarnation()), queue.epoch());
        }

        @Override
        public CompletionStage<RestorePage.Progress> restore(QueuePlacement queue, RestorePage page) {
            return QueueRestore.put(replicas.replica(queue.incarnation()), queue.epoch(), page);
        }

        @Override
        public CompletionStage<Map<NodeName, MirrorProgress>> mirrorProgress(QueueName queue) {
            return replicas.status(queue).thenApply(ReplicatedQueues::progress);
        }

        @Override
        public CompletionStage<List<QueueTail.Entry>> tail(QueuePlacement queue) {
            return QueueTail.read(replicas.replica(queue.incarnation()), queue.epoch());
        }

        @Override
        public CompletionStage<Map<QueueName, FlowSnapshot>> flows(Collection<QueuePlacement> queues) {
            return FlowCollector.collect(replicas, queues, QueueLeader::flow);
        }

        @Override
        public <T> CompletionStage<T> readLedger(QueuePlacement queue, Function<MessageLedger, T> reader) {
            LocalReplica replica = replicas.replica(queue.incarnation());
            return new LocalLeader(replica, queue.epoch(), "the leader of the queue is changing")
                    .call(leadership -> CompletableFuture.completedFuture(
                            reader.apply(leadership.queue().ledger())));
        }

        @Override
        public @Nullable SerialExecutor eventLoop(QueuePlacement queue) {
            LocalReplica replica = replicas.replica(queue.incarnation());
            return replica == null ? null : replica.executor().loop();
        }

        private static Map<NodeName, MirrorProgress> progress(@Nullable ReplicationStatus status) {
            Map<NodeName, MirrorProgress> byNode = new HashMap<>();
            if (status != null) {
                status.mirrors().forEach(mirror -> byNode.put(mirror.node(), progress(status, mirror)));
                if (status.leaderMissingCount() > 0) {
                    byNode.put(status.leader(), new MirrorProgress(status.leaderMissingCount(), null, false, null));
                }
            }
            return byNode;
        }

        private static MirrorProgress progress(ReplicationStatus status, ReplicationStatus.Mirror mirror) {
            SyncView sync = mirror.isSynchronising()
                    ? new SyncView(
                            Math.max(0, status.messageCount() - mirror.missingCount()),
                            status.messageCount(),
                            mirror.remainingBytes(),
                            mirror.bytesPerSecond())
                    : null;
            return new MirrorProgress(mirror.missingCount(), sync, false, null);
        }
    }
}

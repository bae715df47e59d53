package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.context.NodeNumbers;
import io.leveret.node.cluster.replication.context.ReplicaContext.Origins;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides this node's clients with handles to all queues in the cluster. Tracks metadata and link changes, and routes
 * leaders' responses to local publishers. Must be created after {@link LocalReplicas} and before the first link is
 * established.
 */
public final class ClusterQueueDirectory implements QueueDirectory {
    /**
     * @param executor runs leader queries and their callbacks
     * @param publishDeadlineNanos how long a publish may wait for a leader and its response
     */
    public record Dependencies(
            MetadataStore store,
            LocalReplicas replicas,
            PeerTransport transport,
            SerialExecutor executor,
            NodeClock clock,
            long publishDeadlineNanos) {}

    private static final long READY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    final OriginContext context;
    final RemoteQueueService remoteService;
    private final LeaderQueryClient queries;
    private final ConcurrentHashMap<QueueName, ClusterQueue> queues = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, ClusterQueue> byIncarnation = new ConcurrentHashMap<>();

    public ClusterQueueDirectory(Dependencies deps) {
        MetadataStore store = deps.store();
        PeerTransport transport = deps.transport();
        this.context = new OriginContext(store, deps.replicas(), transport, deps.clock(), deps.publishDeadlineNanos());
        this.remoteService = new RemoteQueueService(context, this::dispatchToLocalOrigin);
        this.queries = new LeaderQueryClient(context, deps.executor(), this::usage, this::haveResubscribed);
        transport.addListener(new LinkListener());
        transport.register(PeerServiceId.QUEUE_CLIENTS, remoteService);
        transport.addListener(remoteService);
        Origins origins = new Origins(this::dispatchToOrigin, queries.usageQueries(), queries.claimQueries());
        deps.replicas().context().setOrigins(origins);
        store.addEarlyListener(this::addNewQueues);
        store.addListener(this::onMetadataChanged);
        ClusterImage image = store.cluster();
        reload(image);
        // The store may have applied more commands before the listener was added.
        while (store.cluster().index() != image.index()) {
            image = store.cluster();
            reload(image);
        }
    }

    /** Limits the total memory for the state that this node keeps for each pair of publisher and queue. */
    public void limitPublisherState(LongSupplier maxBytes) {
        context.originCache.setMaxBytes(maxBytes);
    }

    /** Reconnects the queues led by a node when the link to that node comes up or goes down. */
    private final class LinkListener implements PeerListener {
        @Override
        public void onLinkUp(PeerLink link) {
            byIncarnation.values().forEach(queue -> queue.onLinkChanged(link.peer()));
        }

        @Override
        public void onLinkDown(PeerLink link) {
            byIncarnation.values().forEach(queue -> queue.onLinkChanged(link.peer()));
        }
    }

    @Override
    public @Nullable QueueHandle find(QueueName name) {
        return queues.get(name);
    }

    @Override
    public CompletionStage<?> whenReady(QueueName name) {
        ClusterQueue queue = queues.get(name);
        if (queue == null || isLedLocally(queue)) {
            return CompletableFuture.completedFuture(null);
        }
        // Wait until the leader has the queue too. Otherwise a get could overtake a publish that is still waiting.
        return queries.send(queue.route(), new LeaderQuery.Counts(), READY_TIMEOUT_NANOS)
                .handle((counts, failure) -> null);
    }

    private @Nullable LocalUsage usage(long incarnation) {
        ClusterQueue queue = byIncarnation.get(incarnation);
        return queue == null ? null : queue.usage();
    }

    private boolean haveResubscribed(long incarnation, long epoch) {
        ClusterQueue queue = byIncarnation.get(incarnation);
        return queue == null || queue.haveResubscribed(epoch);
    }

    /** Whether any local publisher or consumer uses a queue led by one of the given nodes. Scans every queue. */
    public boolean usesQueuesLedBy(Set<NodeName> nodes) {
        return byIncarnation.values().stream()
                .filter(ClusterQueue::hasLocalClients)
                .map(queue -> queue.route().leader().node())
                .anyMatch(leader -> leader != null && nodes.contains(leader));
    }

    private boolean isLedLocally(ClusterQueue queue) {
        LocalReplica replica = context.replicas.replica(queue.route().incarnation());
        return replica != null && replica.isLeading();
    }

    /** Creates handles for new queues before the metadata change becomes visible. Deletions are handled after it. */
    private void addNewQueues(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload() || !delta.nodes().isEmpty()) {
            context.setNodeNumbers(NodeNumbers.of(image));
        }
        if (delta.isReload()) {
            image.placements().values().forEach(placement -> addIfNew(placement, image));
        } else {
            delta.placements().forEach(change -> addIfNew(change.after(), image));
        }
    }

    private void addIfNew(@Nullable QueuePlacement placement, ClusterImage image) {
        if (placement != null && !byIncarnation.containsKey(placement.incarnation())) {
            put(placement, image);
        }
    }

    private void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()) {
            reload(image);
            return;
        }
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            QueuePlacement after = change.after();
            if (after == null) {
                remove(
                        change.incarnation(),
                        delta.command() instanceof ClusterCommand.DeleteChecked delete && delete.ifEmpty());
            } else {
                put(after, image);
            }
        }
    }

    private void reload(ClusterImage image) {
        context.setNodeNumbers(NodeNumbers.of(image));
        byIncarnation.keySet().forEach(incarnation -> {
            if (image.placement(incarnation) == null) {
                remove(incarnation, false);
            }
        });
        image.placements().values().forEach(placement -> put(placement, image));
    }

    private void put(QueuePlacement placement, ClusterImage image) {
        ClusterQueue existing = byIncarnation.get(placement.incarnation());
        if (existing != null) {
            existing.onPlacementChanged(placement);
            return;
        }
        QueueDefinition definition = image.definitions().queue(placement.queue());
        boolean isDurable = definition == null || definition.isDurable();
        ClusterQueue created = byIncarnation.computeIfAbsent(
                placement.incarnation(),
                key -> new ClusterQueue(
                        new QueueRoute(placement, isDurable, context.self()), context, remoteService, queries));
        ClusterQueue replaced = queues.put(placement.queue(), created);
        if (replaced != null && replaced != created) {
            replaced.onDeleted(false);
            byIncarnation.remove(replaced.route().incarnation(), replaced);
        }
    }

    private void remove(long incarnation, boolean wasEmpty) {
        ClusterQueue queue = byIncarnation.remove(incarnation);
        if (queue != null) {
            queues.remove(queue.name(), queue);
            queue.onDeleted(wasEmpty);
        }
    }

    /** Routes a local leader's response to a channel on any node. Called on the queue's executor. */
    private void dispatchToOrigin(long incarnation, SerialExecutor caller, OriginMessage.ToOrigin message) {
        NodeName node = context.nodeName(message.channel().node());
        if (node == null) {
            return;
        }
        if (!node.equals(context.self())) {
            remoteService.sendToOrigin(node, incarnation, caller, message);
        } else if (message.channel().boot() == context.boot()) {
            dispatchToLocalOrigin(incarnation, caller, message);
        }
    }

    private void dispatchToLocalOrigin(long incarnation, SerialExecutor caller, OriginMessage.ToOrigin message) {
        ClusterQueue queue = byIncarnation.get(incarnation);
        if (queue != null) {
            queue.dispatchToOrigin(caller, message);
        }
    }
}

package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.QueueDirectory;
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
import io.leveret.node.cluster.replication.NodeNumbers;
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
 * All queues of the cluster, for the clients of this node. It follows the metadata and the links, and passes the
 * answers of leaders to the origins on this node. The composition root builds it after {@link LocalReplicas} and before
 * the first link is made.
 */
public final class ClusterQueueDirectory implements QueueDirectory {
    /**
     * The parts of the node that the directory needs.
     *
     * @param executor where questions to leaders are asked and answered
     * @param publishDeadlineNanos how long a publish may wait for a leader and its answer
     */
    public record Dependencies(
            MetadataStore store,
            LocalReplicas replicas,
            PeerTransport transport,
            SerialExecutor executor,
            NodeClock clock,
            long publishDeadlineNanos) {}

    private static final long READY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final OriginContext context;
    private final RemoteQueueService service;
    private final LeaderQueryClient questions;
    private final ConcurrentHashMap<QueueName, ClusterQueue> queues = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, ClusterQueue> byIncarnation = new ConcurrentHashMap<>();

    public ClusterQueueDirectory(Dependencies dependencies) {
        MetadataStore store = dependencies.store();
        PeerTransport transport = dependencies.transport();
        this.context = new OriginContext(
                store, dependencies.replicas(), transport, dependencies.clock(), dependencies.publishDeadlineNanos());
        this.service = new RemoteQueueService(context, this::toLocalOrigin);
        this.questions = new LeaderQueryClient(context, dependencies.executor(), this::usage);
        transport.listen(new LinkListener());
        transport.register(PeerServiceId.QUEUE_CLIENTS, service);
        transport.listen(service);
        dependencies.replicas().answerThrough(this::toOrigin);
        dependencies.replicas().queryUsageThrough(questions.usage());
        store.addEarlyListener(this::addNew);
        store.addListener(this::changed);
        ClusterImage image = store.cluster();
        reload(image);
        // The store may have applied more before the listener was added.
        while (store.cluster().index() != image.index()) {
            image = store.cluster();
            reload(image);
        }
    }

    /** Limits the state that is kept for pairs of a publisher and a queue. */
    public void limitPublisherState(LongSupplier maxBytes) {
        context.origins.limit(maxBytes);
    }

    /** Connects the queues that a node leads again when the link to the node comes up or ends. */
    private final class LinkListener implements PeerListener {
        @Override
        public void linkUp(PeerLink link) {
            byIncarnation.values().forEach(each -> each.linkChanged(link.peer()));
        }

        @Override
        public void linkDown(PeerLink link) {
            byIncarnation.values().forEach(each -> each.linkChanged(link.peer()));
        }
    }

    @Override
    public @Nullable QueueHandle find(QueueName name) {
        return queues.get(name);
    }

    @Override
    public CompletionStage<?> ready(QueueName name) {
        ClusterQueue queue = queues.get(name);
        if (queue == null || isLedHere(queue)) {
            return CompletableFuture.completedFuture(null);
        }
        // The leader may apply the metadata later than this thread, and a get would overtake a publish that waits for
        // it.
        return questions
                .ask(queue.route(), new LeaderQuery.Counts(), READY_NANOS_MAX)
                .handle((counts, failure) -> null);
    }

    private @Nullable LocalUsage usage(long incarnation) {
        ClusterQueue queue = byIncarnation.get(incarnation);
        return queue == null ? null : queue.usage();
    }

    /** Whether a publisher or consumer on this node uses a queue that one of these nodes leads. Visits every queue. */
    public boolean hasClientsOfLeadersOn(Set<NodeName> nodes) {
        return byIncarnation.values().stream()
                .filter(ClusterQueue::hasLocalClients)
                .map(queue -> queue.route().lead().node())
                .anyMatch(leader -> leader != null && nodes.contains(leader));
    }

    private boolean isLedHere(ClusterQueue queue) {
        LocalReplica replica = context.replicas.replica(queue.route().incarnation());
        return replica != null && replica.isLeading();
    }

    /** A new queue gets its handle before the image shows it. A deleted one loses it afterwards. */
    private void addNew(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload() || !delta.nodes().isEmpty()) {
            context.numbers(NodeNumbers.of(image));
        }
        if (delta.isReload()) {
            image.placements().values().forEach(each -> addIfNew(each, image));
        } else {
            delta.placements().forEach(each -> addIfNew(each.after(), image));
        }
    }

    private void addIfNew(@Nullable QueuePlacement placement, ClusterImage image) {
        if (placement != null && !byIncarnation.containsKey(placement.incarnation())) {
            put(placement, image);
        }
    }

    private void changed(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()) {
            reload(image);
            return;
        }
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            QueuePlacement after = change.after();
            if (after == null) {
                remove(change.incarnation());
            } else {
                put(after, image);
            }
        }
    }

    private void reload(ClusterImage image) {
        context.numbers(NodeNumbers.of(image));
        byIncarnation.keySet().forEach(incarnation -> {
            if (image.placement(incarnation) == null) {
                remove(incarnation);
            }
        });
        image.placements().values().forEach(each -> put(each, image));
    }

    private void put(QueuePlacement placement, ClusterImage image) {
        ClusterQueue known = byIncarnation.get(placement.incarnation());
        if (known != null) {
            known.placed(placement);
            return;
        }
        QueueDefinition definition = image.definitions().queue(placement.queue());
        boolean isDurable = definition == null || definition.isDurable();
        ClusterQueue made = byIncarnation.computeIfAbsent(
                placement.incarnation(),
                key -> new ClusterQueue(
                        new QueueRoute(placement, isDurable, context.self()), context, service, questions));
        ClusterQueue before = queues.put(placement.queue(), made);
        if (before != null && before != made) {
            before.deleted();
            byIncarnation.remove(before.route().incarnation(), before);
        }
    }

    private void remove(long incarnation) {
        ClusterQueue queue = byIncarnation.remove(incarnation);
        if (queue != null) {
            queues.remove(queue.name(), queue);
            queue.deleted();
        }
    }

    /** A leader on this node answers a channel of any node. Called on the queue's executor. */
    private void toOrigin(long incarnation, SerialExecutor from, OriginMessage.ToOrigin message) {
        NodeName node = context.name(message.channel().node());
        if (node == null) {
            return;
        }
        if (!node.equals(context.self())) {
            service.toOrigin(node, incarnation, from, message);
        } else if (message.channel().boot() == context.boot()) {
            toLocalOrigin(incarnation, from, message);
        }
    }

    private void toLocalOrigin(long incarnation, SerialExecutor from, OriginMessage.ToOrigin message) {
        ClusterQueue queue = byIncarnation.get(incarnation);
        if (queue != null) {
            queue.toOrigin(from, message);
        }
    }

    /** The connections with leaders and consumers on other nodes. */
    RemoteQueueService service() {
        return service;
    }

    /** The number of this node. */
    int selfNumber() {
        return context.selfNumber();
    }

    /** The name of a node, or null for a number that the metadata does not know. */
    @Nullable
    NodeName nameOf(int number) {
        return context.name(number);
    }
}

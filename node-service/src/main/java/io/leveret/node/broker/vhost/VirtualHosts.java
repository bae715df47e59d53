package io.leveret.node.broker.vhost;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PredeclaredExchanges;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Registry of the vhosts in this node's metadata. Thread-safe. */
public final class VirtualHosts {
    /** Far above the serial numbers of client connections, so that the owner ids of exclusive queues never collide. */
    private static final long FIRST_SERIAL = 1L << 61;

    private final VhostServices services;
    private final LongAdder declareCount = new LongAdder();
    private final AtomicLong serials = new AtomicLong(FIRST_SERIAL);
    private final InternalPublisher tracer;
    private final InternalPublisher eventPublisher;
    final RouteCache routeCache = new RouteCache();
    private final ConcurrentMap<VhostName, VirtualHost> vhosts = new ConcurrentHashMap<>();

    public VirtualHosts(VhostServices services) {
        this.services = services;
        this.tracer = new InternalPublisher(newPublisher(services.timers(), false));
        this.eventPublisher = new InternalPublisher(newPublisher(services.timers(), false));
        services.definitions().addListener(this::onDefinitionsChanged);
    }

    private void onDefinitionsChanged(DefinitionsDelta delta, DefinitionsImage image) {
        routeCache.onChanged(delta, image);
        if (delta.isReload()) {
            vhosts.keySet().removeIf(name -> image.vhost(name) == null);
        }
        delta.vhostsDeleted().forEach(vhosts::remove);
    }

    /** Returns a unique serial number for an exclusive queue owner that is not a client connection. */
    public long nextSerial() {
        return serials.getAndIncrement();
    }

    /** Creates a publisher for use within the broker. See {@link ConfirmAggregator#isResentByOthers}. */
    public ConfirmAggregator newPublisher(SerialExecutor executor, boolean isResentByOthers) {
        return new ConfirmAggregator(executor, memory(), isResentByOthers, null, MessageOutcome.ACKED);
    }

    /** Creates the publisher of a move, whose source queue counts the removed messages under the given outcome. */
    public ConfirmAggregator newMovePublisher(SerialExecutor executor, MessageOutcome outcome) {
        return new ConfirmAggregator(executor, memory(), false, null, outcome);
    }

    public ConfirmAggregator newDeadLetterPublisher(SerialExecutor executor, DeadLetterSource source) {
        return new ConfirmAggregator(executor, memory(), true, source, MessageOutcome.ACKED);
    }

    /** Records a delayed message or an MQTT will that had no route when it was due. */
    public void recordUnroutable(ExchangeName exchange, Message message, boolean isWill) {
        services.publishing().recordDropped(exchange, message, isWill);
    }

    private MessagePool memory() {
        return services.publishing().memory();
    }

    /** The name of the cluster, which is the same on all nodes. */
    public String clusterName(String fallback) {
        return String.valueOf(services.definitions()
                .image()
                .globalParameters()
                .getOrDefault(DefinitionsImage.CLUSTER_NAME, fallback));
    }

    /** Returns the number of queue declarations by this node's clients, including those of existing queues. */
    public long queueDeclareCount() {
        return declareCount.sum();
    }

    /** Publishes a broker event in the default vhost. The event is dropped if its queues cannot keep up. */
    public void publishEvent(Message event) {
        VirtualHost vhost = find(PredeclaredExchanges.EVENTS.vhost());
        if (vhost != null) {
            eventPublisher.publish(vhost.publishPath(PublishSource.NOTICE), event);
        }
    }

    /** Returns the vhost, or null if it is not in the local metadata. The instance is reused while it exists. */
    public @Nullable VirtualHost find(VhostName name) {
        if (services.definitions().image().vhost(name) == null) {
            vhosts.remove(name);
            return null;
        }
        return vhosts.computeIfAbsent(name, key -> new VirtualHost(key, services, declareCount, tracer, routeCache));
    }

    /** Like {@link #find}, but first catches up with the cluster once if the vhost is unknown locally. */
    public CompletionStage<@Nullable VirtualHost> lookUp(VhostName name) {
        VirtualHost found = find(name);
        return found != null
                ? CompletableFuture.completedFuture(found)
                : services.definitions().fetchLatest().thenApply(image -> find(name));
    }

    /** See {@link VirtualHost#generateName}. */
    public String generateName(String prefix) {
        return Names.generate(prefix, services.randomness());
    }
}

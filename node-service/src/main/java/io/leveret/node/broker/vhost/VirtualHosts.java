package io.leveret.node.broker.vhost;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PredeclaredExchanges;
import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The vhosts of the cluster, as this node knows them. Any thread. */
public final class VirtualHosts {
    /** Far above the serials of clients. Owners of exclusive queues must differ. */
    private static final long FIRST_SERIAL = 1L << 61;

    private final VhostServices services;
    private final LongAdder declareCount = new LongAdder();
    private final AtomicLong serials = new AtomicLong(FIRST_SERIAL);
    private final InternalPublisher tracePublisher;
    private final InternalPublisher eventPublisher;
    private final RouteCache routeCache = new RouteCache();
    private final ConcurrentMap<VhostName, VirtualHost> vhostsByName = new ConcurrentHashMap<>();

    public VirtualHosts(VhostServices services) {
        this.services = services;
        this.tracePublisher = new InternalPublisher(newPublisher(services.timers(), false));
        this.eventPublisher = new InternalPublisher(newPublisher(services.timers(), false));
        services.definitions().addListener(this::onDefinitionsChanged);
    }

    private void onDefinitionsChanged(DefinitionsDelta delta, DefinitionsImage image) {
        routeCache.clear();
        if (delta.isReload()) {
            vhostsByName.keySet().removeIf(name -> image.vhost(name) == null);
        }
        delta.vhostsDeleted().forEach(vhostsByName::remove);
    }

    /** A number for an owner that is not a client, unique while the broker runs. */
    public long nextSerial() {
        return serials.getAndIncrement();
    }

    /** A new publisher. @param isResentByOthers see {@link ConfirmAggregator#isResentByOthers} */
    public ConfirmAggregator newPublisher(SerialExecutor executor, boolean isResentByOthers) {
        return new ConfirmAggregator(executor, memory(), isResentByOthers, null);
    }

    MessagePool memory() {
        return services.publishing().memory();
    }

    RouteCache routeCache() {
        return routeCache;
    }

    /** The name of the cluster, which is the same on all nodes. */
    public String clusterName(String fallback) {
        return String.valueOf(services.definitions()
                .image()
                .globalParameters()
                .getOrDefault(DefinitionsImage.CLUSTER_NAME, fallback));
    }

    /** How often clients of this node have declared a queue, whether it was there or not. */
    public long queueDeclareCount() {
        return declareCount.sum();
    }

    /** Publishes an event of the broker in the default vhost. It is dropped while its queues are too slow. */
    public void publishEvent(Message event) {
        VirtualHost vhost = find(PredeclaredExchanges.EVENTS.vhost());
        if (vhost != null) {
            eventPublisher.publish(vhost.publishPath(PublishSource.NOTICE), event);
        }
    }

    /** Null when this node's metadata has no such vhost. The same object while the vhost exists. */
    public @Nullable VirtualHost find(VhostName name) {
        if (services.definitions().image().vhost(name) == null) {
            vhostsByName.remove(name);
            return null;
        }
        return vhostsByName.computeIfAbsent(
                name, key -> new VirtualHost(key, services, declareCount, tracePublisher, routeCache));
    }

    /** As {@link #find}, after this node has caught up with the cluster once if it knows no such vhost. */
    public CompletionStage<@Nullable VirtualHost> lookUp(VhostName name) {
        VirtualHost found = find(name);
        return found != null
                ? CompletableFuture.completedFuture(found)
                : services.definitions().fetchLatest().thenApply(image -> find(name));
    }
}

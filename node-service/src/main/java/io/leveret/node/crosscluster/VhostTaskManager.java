package io.leveret.node.crosscluster;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one task for each eligible vhost of which this node is the {@link #owner}. Thread-safe. */
public abstract class VhostTaskManager<T extends VhostTaskManager.Task> implements MetadataListener, AutoCloseable {
    interface Task {
        void start();

        void stop();
    }

    final LinkServices services;
    final Map<VhostName, T> tasks = new ConcurrentHashMap<>();
    private boolean isServing;

    VhostTaskManager(LinkServices services) {
        this.services = services;
    }

    /** Returns the vhosts that need a task on some node. */
    abstract Stream<VhostName> eligibleVhosts(ClusterImage image);

    abstract T newTask(VhostName vhost);

    /**
     * Returns the node that runs a vhost's replication, or null if none is live. The choice is a hash of node and vhost
     * names, so it is stable unless that node leaves or drains, or another node joins.
     */
    public static @Nullable NodeName owner(ClusterImage image, VhostName vhost) {
        return image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .min(Comparator.comparing(ClusterNode::isDraining)
                        .thenComparing(node ->
                                UUID.nameUUIDFromBytes((node.name() + " " + vhost).getBytes(StandardCharsets.UTF_8))))
                .map(ClusterNode::name)
                .orElse(null);
    }

    /** Starts managing tasks. Called once this node is ready to serve clients. */
    public synchronized void start() {
        isServing = true;
        services.store().addListener(this);
        reconcile(services.store().cluster());
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()
                || delta.definitions().hasParameters()
                || !delta.definitions().vhostsDeleted().isEmpty()
                || !delta.nodes().isEmpty()) {
            synchronized (this) {
                reconcile(services.store().cluster());
            }
        }
    }

    /** Starts and stops tasks to match the given cluster metadata. Called with this object's lock held. */
    void reconcile(ClusterImage image) {
        Set<VhostName> ownedVhosts = (isServing ? eligibleVhosts(image) : Stream.<VhostName>empty())
                .filter(vhost -> services.store().localNode().equals(owner(image, vhost)))
                .collect(Collectors.toSet());
        tasks.forEach((vhost, task) -> {
            if (!ownedVhosts.remove(vhost)) {
                tasks.remove(vhost);
                task.stop();
            }
        });
        for (VhostName vhost : ownedVhosts) {
            T task = newTask(vhost);
            tasks.put(vhost, task);
            task.start();
        }
    }

    @Override
    public synchronized void close() {
        isServing = false;
        reconcile(services.store().cluster());
    }
}

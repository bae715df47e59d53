package io.leveret.node.crosscluster;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.setaside.SetAsideQueue;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the replication links assigned to this node, and executes operator commands. Two nodes may briefly run the same
 * link, which is safe because each ends the other's sessions. Thread-safe.
 */
public final class ReplicationLinks implements MetadataListener, AutoCloseable {
    private final LinkServices services;
    private final Map<VhostName, ReplicationLink> runningLinks = new ConcurrentHashMap<>();
    private boolean isServing;

    public ReplicationLinks(LinkServices services) {
        this.services = services;
    }

    /** The node that runs a vhost's link, or null if none is live. Stable unless it leaves or another joins. */
    public static @Nullable NodeName owner(ClusterImage image, VhostName vhost) {
        return image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .min(Comparator.comparing(ClusterNode::isDraining)
                        .thenComparing(node ->
                                UUID.nameUUIDFromBytes((node.name() + " " + vhost).getBytes(StandardCharsets.UTF_8))))
                .map(ClusterNode::name)
                .orElse(null);
    }

    /** Called once this node serves clients. */
    public synchronized void start() {
        isServing = true;
        services.store().addListener(this);
        reconcile();
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()
                || delta.definitions().hasParameters()
                || !delta.definitions().vhostsDeleted().isEmpty()
                || !delta.nodes().isEmpty()) {
            reconcile();
        }
    }

    private synchronized void reconcile() {
        ClusterImage image = services.store().cluster();
        DefinitionsImage definitions = image.definitions();
        boolean isEnabled = isServing && new FeatureFlags(image).isEnabled(Feature.PASSIVE_CLUSTERS);
        Set<VhostName> ownedVhosts = definitions.vhosts().keySet().stream()
                .filter(vhost -> isEnabled
                        && (definitions.role(vhost) != VhostReplicationState.Role.ACTIVE
                                || LegacyReplicationLink.find(definitions, vhost)
                                        .isPresent()))
                .filter(vhost -> services.store().localNode().equals(owner(image, vhost)))
                .collect(Collectors.toSet());
        runningLinks.forEach((vhost, link) -> {
            if (!ownedVhosts.contains(vhost)) {
                runningLinks.remove(vhost);
                link.stop();
            }
        });
        for (VhostName vhost : ownedVhosts) {
            if (!runningLinks.containsKey(vhost)) {
                ReplicationLink link = new ReplicationLink(new LocalVhost(services, vhost));
                runningLinks.put(vhost, link);
                link.start();
            }
        }
    }

    /** The status of each passive vhost whose link runs on this node. */
    public List<StandbyView> localStatus() {
        return runningLinks.values().stream()
                .map(ReplicationLink::view)
                .filter(standby -> standby.link() != null)
                .toList();
    }

    /** The status of the vhost's link, or null if it does not run on this node. */
    @Nullable
    StandbyView localStatus(VhostName vhost) {
        ReplicationLink link = runningLinks.get(vhost);
        return link == null ? null : link.view();
    }

    /** The number of messages that links have set aside on this node, by vhost. Empty while the disk is stalled. */
    public Map<String, Long> localSetAsideCounts() {
        Map<String, Long> counts = new TreeMap<>();
        for (SetAsideQueue queue :
                Objects.requireNonNullElse(services.setAside().listWithTimeout(), List.<SetAsideQueue>of())) {
            if (queue.queue() != null && queue.id().startsWith(LocalVhost.SET_ASIDE_PREFIX)) {
                counts.merge(queue.queue().name().vhost().value(), queue.messages(), Long::sum);
            }
        }
        return counts;
    }

    /** Builds a vhost's status from the metadata alone, for use when no node reports its link. */
    public StandbyView storedStatus(VhostName vhost, VhostReplicationState replication) {
        return LinkStatus.NONE
                .withError("the node that runs the replication link is not responding")
                .toView(vhost, replication, null, null, services.clock().currentTimeMillis());
    }

    /** Blocks. See {@link VhostRoleChanger#follow}. */
    public @Nullable String follow(VhostName vhost, List<String> uris, boolean isForced) throws LinkException {
        return new VhostRoleChanger(new LocalVhost(services, vhost)).follow(uris, isForced);
    }

    /** Makes the vhost active. Blocks. */
    public void promote(VhostName vhost) throws LinkException {
        new VhostRoleChanger(new LocalVhost(services, vhost)).promote(false);
    }

    /**
     * Starts a switchover. Must be called on the {@link #owner}.
     *
     * @param returnUris this cluster's URIs; empty if the remote cluster already has them
     */
    public void switchOver(VhostName vhost, List<String> returnUris) throws LinkException {
        if (!returnUris.isEmpty()) {
            RemoteClusterConnection.parseAddresses(returnUris, vhost);
        }
        ReplicationLink link = runningLinks.get(vhost);
        if (link == null) {
            throw new LinkException("the replication link is moving to another node. Try again");
        }
        link.switchOver(returnUris);
    }

    @Override
    public synchronized void close() {
        isServing = false;
        reconcile();
    }
}

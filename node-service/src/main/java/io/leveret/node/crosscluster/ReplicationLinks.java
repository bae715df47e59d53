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
 * Runs the replication links that fall to this node, and takes the operator's commands. Two nodes may run one link for a
 * moment, which is safe: each ends the sessions of the other. Any thread.
 */
public final class ReplicationLinks implements MetadataListener, AutoCloseable {
    private final LinkServices services;
    private final Map<VhostName, ReplicationLink> runningLinks = new ConcurrentHashMap<>();
    private boolean isServing;

    public ReplicationLinks(LinkServices services) {
        this.services = services;
    }

    /** The node that runs the link of a vhost; null if none is live. It changes only if that node goes, or another comes. */
    public static @Nullable NodeName owner(ClusterImage image, VhostName vhost) {
        return image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .min(Comparator.comparing(ClusterNode::isDraining)
                        .thenComparing(node ->
                                UUID.nameUUIDFromBytes((node.name() + " " + vhost).getBytes(StandardCharsets.UTF_8))))
                .map(ClusterNode::name)
                .orElse(null);
    }

    /** Called when this node serves clients. */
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

    /** The passive vhosts whose links run here. */
    public List<StandbyView> localStatus() {
        return runningLinks.values().stream()
                .map(ReplicationLink::view)
                .filter(standby -> standby.link() != null)
                .toList();
    }

    /** Null unless the link of the vhost runs here. */
    @Nullable
    StandbyView localStatus(VhostName vhost) {
        ReplicationLink link = runningLinks.get(vhost);
        return link == null ? null : link.view();
    }

    /** How many messages the links have set aside on this node, by vhost; empty while its disk does not answer. */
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

    /** What the metadata tells of a vhost, when no node reports its link. */
    public StandbyView storedStatus(VhostName vhost, VhostReplicationState replication) {
        return LinkStatus.NONE
                .withError("the node that runs the replication link is not responding")
                .toView(vhost, replication, null, null, services.clock().currentTimeMillis());
    }

    /** Blocks. See {@link VhostRoleChanger#follow}. */
    public @Nullable String follow(VhostName vhost, List<String> uris, boolean isForced) throws LinkException {
        return new VhostRoleChanger(new LocalVhost(services, vhost)).follow(uris, isForced);
    }

    /** Blocks. */
    public void promote(VhostName vhost) throws LinkException {
        new VhostRoleChanger(new LocalVhost(services, vhost)).promote(false);
    }

    /**
     * Begins a switchover, on the {@link #owner}.
     *
     * @param returnUris the URIs of this cluster; empty if the other one has them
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

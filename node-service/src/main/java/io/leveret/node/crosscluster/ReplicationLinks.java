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
    private final LinkServices node;
    private final Map<VhostName, ReplicationLink> running = new ConcurrentHashMap<>();
    private boolean isServing;

    public ReplicationLinks(LinkServices node) {
        this.node = node;
    }

    /** The node that runs the link of a vhost; null if none is live. It changes only if that node goes, or another comes. */
    public static @Nullable NodeName owner(ClusterImage image, VhostName vhost) {
        return image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .min(Comparator.comparing(ClusterNode::isDraining)
                        .thenComparing(each ->
                                UUID.nameUUIDFromBytes((each.name() + " " + vhost).getBytes(StandardCharsets.UTF_8))))
                .map(ClusterNode::name)
                .orElse(null);
    }

    /** Called when this node serves clients. */
    public synchronized void start() {
        isServing = true;
        node.store().addListener(this);
        arrange();
    }

    @Override
    public void changed(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()
                || delta.definitions().hasParameters()
                || !delta.definitions().vhostsDeleted().isEmpty()
                || !delta.nodes().isEmpty()) {
            arrange();
        }
    }

    private synchronized void arrange() {
        ClusterImage image = node.store().cluster();
        DefinitionsImage definitions = image.definitions();
        boolean isOn = isServing && new FeatureFlags(image).isEnabled(Feature.PASSIVE_CLUSTERS);
        Set<VhostName> mine = definitions.vhosts().keySet().stream()
                .filter(each -> isOn
                        && (definitions.role(each) != VhostReplicationState.Role.ACTIVE
                                || LegacyReplicationLink.in(definitions, each).isPresent()))
                .filter(each -> node.store().localNode().equals(owner(image, each)))
                .collect(Collectors.toSet());
        running.forEach((vhost, link) -> {
            if (!mine.contains(vhost)) {
                running.remove(vhost);
                link.stop();
            }
        });
        for (VhostName vhost : mine) {
            if (!running.containsKey(vhost)) {
                ReplicationLink link = new ReplicationLink(new LocalVhost(node, vhost));
                running.put(vhost, link);
                link.start();
            }
        }
    }

    /** The passive vhosts whose links run here. */
    public List<StandbyView> here() {
        return running.values().stream()
                .map(ReplicationLink::view)
                .filter(each -> each.link() != null)
                .toList();
    }

    /** Null unless the link of the vhost runs here. */
    @Nullable
    StandbyView here(VhostName vhost) {
        ReplicationLink link = running.get(vhost);
        return link == null ? null : link.view();
    }

    /** How many messages the links have set aside on this node, by vhost; empty while its disk does not answer. */
    public Map<String, Long> setAsideHere() {
        Map<String, Long> counts = new TreeMap<>();
        for (SetAsideQueue each : Objects.requireNonNullElse(node.setAside().glance(), List.<SetAsideQueue>of())) {
            if (each.queue() != null && each.id().startsWith(LocalVhost.SET_ASIDE_PREFIX)) {
                counts.merge(each.queue().name().vhost().value(), each.messages(), Long::sum);
            }
        }
        return counts;
    }

    /** What the metadata tells of a vhost, when no node reports its link. */
    public StandbyView stored(VhostName vhost, VhostReplicationState replication) {
        return LinkStatus.NONE
                .failed("the node that runs the replication link is not responding")
                .view(vhost, replication, null, null, node.clock().currentTimeMillis());
    }

    /** Blocks. See {@link VhostRoleChanger#follow}. */
    public @Nullable String follow(VhostName vhost, List<String> uris, boolean isForced) throws LinkException {
        return new VhostRoleChanger(new LocalVhost(node, vhost)).follow(uris, isForced);
    }

    /** Blocks. */
    public void promote(VhostName vhost) throws LinkException {
        new VhostRoleChanger(new LocalVhost(node, vhost)).promote(false);
    }

    /**
     * Begins a switchover, on the {@link #owner}.
     *
     * @param back the URIs of this cluster; empty if the other one has them
     */
    public void switchOver(VhostName vhost, List<String> back) throws LinkException {
        if (!back.isEmpty()) {
            RemoteClusterConnection.addresses(back, vhost);
        }
        ReplicationLink link = running.get(vhost);
        if (link == null) {
            throw new LinkException("the replication link is moving to another node. Try again");
        }
        link.switchOver(back);
    }

    @Override
    public synchronized void close() {
        isServing = false;
        arrange();
    }
}

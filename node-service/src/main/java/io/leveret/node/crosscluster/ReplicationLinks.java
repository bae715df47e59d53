package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.setaside.SetAsideQueue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cross-cluster replication links assigned to this node, and executes operator commands. Two nodes may briefly
 * run the same link, which is safe because each invalidates the other's per-queue state. Thread-safe.
 */
public final class ReplicationLinks extends VhostTaskManager<ReplicationLink> {

    public ReplicationLinks(LinkServices services) {
        super(services);
    }

    @Override
    Stream<VhostName> eligibleVhosts(ClusterImage image) {
        if (!image.isEnabled(Feature.PASSIVE_CLUSTERS)) {
            return Stream.empty();
        }
        DefinitionsImage definitions = image.definitions();
        return definitions.vhosts().keySet().stream()
                .filter(vhost -> definitions.role(vhost) != VhostReplicationState.Role.ACTIVE
                        || LegacyReplicationLink.find(definitions, vhost).isPresent());
    }

    @Override
    ReplicationLink newTask(VhostName vhost) {
        return new ReplicationLink(new LocalVhost(services, vhost));
    }

    /** Returns the status of each passive vhost whose replication link runs on this node. */
    public List<StandbyView> localStatus() {
        return tasks.values().stream()
                .map(ReplicationLink::view)
                .filter(standby -> standby.link() != null)
                .toList();
    }

    /** Returns the status of the vhost's replication link, or null if the link does not run on this node. */
    @Nullable
    StandbyView localStatus(VhostName vhost) {
        ReplicationLink link = tasks.get(vhost);
        return link == null ? null : link.view();
    }

    /** Counts, by vhost, the messages that replication set aside on this node. Empty while the disk is stalled. */
    public Map<String, Long> localSetAsideCounts() {
        Map<String, Long> counts = new TreeMap<>();
        for (SetAsideQueue queue :
                Objects.requireNonNullElse(services.setAside().listWithTimeout(), List.<SetAsideQueue>of())) {
            if (queue.queue() != null && hasSetAside(queue)) {
                counts.merge(queue.queue().name().vhost().value(), queue.messages(), Long::sum);
            }
        }
        return counts;
    }

    /** Whether it was a replication link that set these messages aside. */
    public static boolean hasSetAside(SetAsideQueue entry) {
        return entry.id().startsWith(LocalVhost.SET_ASIDE_PREFIX);
    }

    /** Builds a vhost's replication status from the cluster metadata alone, for when the link's node is down. */
    public StandbyView storedStatus(VhostName vhost, VhostReplicationState replication) {
        return LinkStatus.NONE
                .withError("the node that runs the replication link is not responding")
                .toView(vhost, replication, null, null, services.clock().currentTimeMillis());
    }

    /** Makes the vhost a passive copy of the cluster at the URIs. Blocks. See {@link VhostRoleChanger#follow}. */
    public @Nullable String follow(VhostName vhost, List<String> uris, boolean isForced) throws LinkException {
        return new VhostRoleChanger(new LocalVhost(services, vhost)).follow(uris, isForced);
    }

    /** Makes the vhost active. Blocks. */
    public void promote(VhostName vhost) throws LinkException {
        new VhostRoleChanger(new LocalVhost(services, vhost)).promote(false);
    }

    /** Starts a switchover; call on the {@link #owner} node. Empty {@code returnUris} means use the stored ones. */
    public void switchOver(VhostName vhost, List<String> returnUris) throws LinkException {
        if (!returnUris.isEmpty()) {
            RemoteClusterConnection.parseAddresses(returnUris, vhost);
        }
        ReplicationLink link = tasks.get(vhost);
        if (link == null) {
            throw new LinkException("the replication link is moving to another node. Try again");
        }
        link.switchOver(returnUris);
    }
}

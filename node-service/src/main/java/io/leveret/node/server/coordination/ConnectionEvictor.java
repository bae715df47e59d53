package io.leveret.node.server.coordination;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Closes connections whose vhost, user or exclusive queues were deleted, or whose vhost becomes a passive replica.
 *
 * <p>The cluster deletes the exclusive queues of a node that it records as down. If the node was only partitioned, its
 * clients are still connected and would wait for messages from queues that no longer exist. Clients that do not support
 * basic.cancel would also wait forever, so they are closed too. Called on the thread that applies metadata.
 */
public final class ConnectionEvictor implements MetadataListener {
    private static final String EXCLUSIVE_QUEUES_DELETED =
            "the cluster lost contact with this node, and deleted the exclusive queues of its connections";
    private static final String QUEUES_POSSIBLY_DELETED =
            "the cluster lost contact with this node, and may have deleted queues that its clients consume from";

    private final ConnectionRegistry connections;
    private final MetadataStore store;
    private ClusterImage previousImage;

    public ConnectionEvictor(ConnectionRegistry connections, MetadataStore store) {
        this.connections = connections;
        this.store = store;
        this.previousImage = store.cluster();
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        for (VhostName vhost : delta.definitions().vhostsDeleted()) {
            connections.closeVhostConnections(vhost, "vhost '" + vhost + "' is deleted");
        }
        for (UserName user : delta.definitions().access()) {
            if (image.definitions().user(user) == null) {
                connections.closeUserConnections(user, "user '" + user + "' is deleted");
            }
        }
        if ((delta.isReload() || delta.nodes().contains(store.localNode())) && isRecordedAsDown(image)) {
            connections.closeByOwnerIds(localOwners(previousImage), EXCLUSIVE_QUEUES_DELETED);
            connections.closeWithoutCancelNotify(QUEUES_POSSIBLY_DELETED);
        }
        if (delta.isReload()
                || delta.definitions().hasParameters()
                || !delta.definitions().vhostsDeleted().isEmpty()) {
            applyRoleChanges(image.definitions());
        }
        previousImage = image;
    }

    private void applyRoleChanges(DefinitionsImage definitions) {
        Set<VhostName> switchingVhosts = new HashSet<>();
        definitions.internal().replications().forEach((vhost, replication) -> {
            if (replication.role() == VhostReplicationState.Role.YIELDING) {
                switchingVhosts.add(vhost);
            } else if (replication.role() == VhostReplicationState.Role.PASSIVE
                    && previousImage.definitions().role(vhost) != VhostReplicationState.Role.PASSIVE) {
                connections.closeClients(vhost, VhostReplicationState.passiveMessage(vhost));
            }
        });
        connections.blockForSwitchover(Set.copyOf(switchingVhosts));
    }

    private boolean isRecordedAsDown(ClusterImage image) {
        ClusterNode self = image.node(store.localNode());
        return self != null && self.boot() == store.boot() && !self.isLive();
    }

    private Set<String> localOwners(ClusterImage image) {
        return image.definitions().owners().values().stream()
                .filter(owner -> owner.node().equals(store.localNode()))
                .map(QueueOwner::toString)
                .collect(Collectors.toUnmodifiableSet());
    }
}

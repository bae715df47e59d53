package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import io.leveret.model.view.VerificationView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages the interactions of a cluster pair other than replication: status reports and content verification. The node
 * that owns a vhost's replication link also runs its {@link PairMonitor}. Thread-safe.
 */
public final class ClusterPairManager implements MetadataListener, AutoCloseable {
    private final LinkServices services;
    private final LinkServer linkServer;
    private final ReplicationLinks links;
    private final RemoteClusterStatusCache statusCache = new RemoteClusterStatusCache();
    private final PairServer server;
    private final Map<VhostName, PairMonitor> monitors = new HashMap<>();
    private boolean isServing;

    public ClusterPairManager(LinkServices services, LinkServer linkServer, ReplicationLinks links) {
        this.services = services;
        this.linkServer = linkServer;
        this.links = links;
        this.server = new PairServer(services, statusCache);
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
        statusCache.retainVhosts(vhost ->
                definitions.vhost(vhost) != null && definitions.role(vhost) != VhostReplicationState.Role.PASSIVE);
        Set<VhostName> ownedVhosts = definitions.internal().replications().keySet().stream()
                .filter(vhost -> isServing && services.store().localNode().equals(ReplicationLinks.owner(image, vhost)))
                .collect(Collectors.toSet());
        for (VhostName vhost : Set.copyOf(monitors.keySet())) {
            if (!ownedVhosts.remove(vhost)) {
                Objects.requireNonNull(monitors.remove(vhost)).stop();
            }
        }
        for (VhostName vhost : ownedVhosts) {
            PairMonitor monitor = new PairMonitor(new LocalVhost(services, vhost), statusCache, () -> {
                StandbyView view = links.localStatus(vhost);
                return view == null ? null : view.link();
            });
            monitors.put(vhost, monitor);
            monitor.start();
        }
    }

    /** Handles any request from another cluster. The stage never fails: errors are encoded as a refusal. */
    public CompletionStage<byte[]> handle(VhostName vhost, byte[] request) {
        if (PairRequest.isPairRequest(request)) {
            return server.handle(vhost, request);
        } else if (isLegacyPoll(request)) {
            statusCache.put(
                    vhost,
                    RemoteClusterStatusCache.UNNAMED_FOLLOWER,
                    services.clock().nanoTime());
        }
        return linkServer.handle(vhost, request);
    }

    /** Matches version 1, type 3 and a non-zero digest. The one-off poll of {@code standby follow} has no digest. */
    private static boolean isLegacyPoll(byte[] request) {
        return request.length > 2 + Long.BYTES
                && request[0] == 1
                && request[1] == 3
                && ByteBuffer.wrap(request).getLong(2) != 0;
    }

    public List<RemoteClusterStatus> remoteStatuses() {
        return statusCache.list(services.clock().nanoTime());
    }

    /** Removes the remote cluster's URIs from an active vhost, so that it no longer connects to it. Blocks. */
    public void removeRemoteUris(VhostName vhost) throws LinkException {
        new LocalVhost(services, vhost).updateState((current, image) -> {
            if (current.role() != VhostReplicationState.Role.ACTIVE) {
                throw new LinkException("vhost '" + vhost + "' is not active here. Run 'standby promote' first");
            }
            return current.withSource(List.of());
        });
    }

    /**
     * Runs one verification step. Must be called on the {@link ReplicationLinks#owner}, and blocks for a few seconds.
     *
     * @param queue null for all queues
     * @param cursor the cursor returned by the previous step, or null for the first step
     * @param pause sleeps briefly
     */
    public VerificationView verify(VhostName vhost, @Nullable String queue, @Nullable String cursor, Runnable pause)
            throws LinkException {
        try (VerificationContext context = VerificationContext.connect(new LocalVhost(services, vhost), links, pause)) {
            return new CopyVerifier(context, queue).step(cursor);
        }
    }

    @Override
    public synchronized void close() {
        isServing = false;
        reconcile();
        server.close();
    }
}

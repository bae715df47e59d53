package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import io.leveret.model.view.VerificationView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the traffic between an active and a passive cluster other than replication: status reports and content
 * verification. The node that runs a vhost's replication link also runs its {@link PairMonitor}. Thread-safe.
 */
public final class ClusterPairManager extends VhostTaskManager<PairMonitor> {
    private final LinkServer linkServer;
    private final ReplicationLinks links;
    private final RemoteClusterStatusCache statuses = new RemoteClusterStatusCache();
    private final PairServer server;

    public ClusterPairManager(LinkServices services, LinkServer linkServer, ReplicationLinks links) {
        super(services);
        this.linkServer = linkServer;
        this.links = links;
        this.server = new PairServer(services, statuses);
    }

    @Override
    void reconcile(ClusterImage image) {
        DefinitionsImage definitions = image.definitions();
        statuses.retainVhosts(vhost ->
                definitions.vhost(vhost) != null && definitions.role(vhost) != VhostReplicationState.Role.PASSIVE);
        super.reconcile(image);
    }

    @Override
    Stream<VhostName> eligibleVhosts(ClusterImage image) {
        return image.definitions().internal().replications().keySet().stream();
    }

    @Override
    PairMonitor newTask(VhostName vhost) {
        return new PairMonitor(new LocalVhost(services, vhost), statuses, () -> {
            StandbyView view = links.localStatus(vhost);
            return view == null ? null : view.link();
        });
    }

    /** Handles any request from another cluster. The stage never fails: errors are encoded in the response. */
    public CompletionStage<byte[]> handle(VhostName vhost, byte[] request) {
        if (PairRequest.isPairRequest(request)) {
            return server.handle(vhost, request);
        } else if (isLegacyPoll(request)) {
            statuses.put(
                    vhost,
                    RemoteClusterStatusCache.UNNAMED_FOLLOWER,
                    services.clock().nanoTime());
        }
        return linkServer.handle(vhost, request);
    }

    /** Whether this is a release 1.0.0 poll: version 1, type 3 and a digest, unlike a "passive follow" check. */
    private static boolean isLegacyPoll(byte[] request) {
        return request.length > 2 + Long.BYTES
                && request[0] == 1
                && request[1] == 3
                && ByteBuffer.wrap(request).getLong(2) != 0;
    }

    public List<RemoteClusterStatus> remoteStatuses() {
        return statuses.list(services.clock().nanoTime());
    }

    /** Removes the remote cluster's URIs from an active vhost, so that this cluster stops contacting it. Blocks. */
    public void removeRemoteUris(VhostName vhost) throws LinkException {
        new LocalVhost(services, vhost).updateState((current, image) -> {
            if (current.role() != VhostReplicationState.Role.ACTIVE) {
                throw new LinkException("vhost '" + vhost + "' is not active here. Run 'passive promote' first");
            }
            return current.withSource(List.of());
        });
    }

    /**
     * Runs one step of comparing a passive vhost with the active one. Call on the {@link #owner} node; blocks briefly.
     *
     * @param queue the queue to verify, or null for all queues
     * @param cursor the cursor returned by the previous step, or null for the first step
     * @param pause called to sleep briefly between retries
     */
    public VerificationView verify(VhostName vhost, @Nullable String queue, @Nullable String cursor, Runnable pause)
            throws LinkException {
        try (VerificationContext context = VerificationContext.connect(new LocalVhost(services, vhost), links, pause)) {
            return new CopyVerifier(context, queue).step(cursor);
        }
    }

    @Override
    public synchronized void close() {
        super.close();
        server.close();
    }
}

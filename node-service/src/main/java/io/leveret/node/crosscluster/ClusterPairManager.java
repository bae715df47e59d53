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
 * All that the clusters of a pair do with each other beside the replication: reports, and the comparison of their contents.
 * The node that owns the replication link of a vhost runs its {@link PairMonitor}. Any thread.
 */
public final class ClusterPairManager implements MetadataListener, AutoCloseable {
    private final LinkServices node;
    private final LinkServer replication;
    private final ReplicationLinks links;
    private final RemoteClusterStatusCache sightings = new RemoteClusterStatusCache();
    private final PairServer server;
    private final Map<VhostName, PairMonitor> watches = new HashMap<>();
    private boolean isServing;

    public ClusterPairManager(LinkServices node, LinkServer replication, ReplicationLinks links) {
        this.node = node;
        this.replication = replication;
        this.links = links;
        this.server = new PairServer(node, sightings);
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
        sightings.forgetUnless(each ->
                definitions.vhost(each) != null && definitions.role(each) != VhostReplicationState.Role.PASSIVE);
        Set<VhostName> mine = definitions.internal().replications().keySet().stream()
                .filter(each -> isServing && node.store().localNode().equals(ReplicationLinks.owner(image, each)))
                .collect(Collectors.toSet());
        for (VhostName vhost : Set.copyOf(watches.keySet())) {
            if (!mine.remove(vhost)) {
                Objects.requireNonNull(watches.remove(vhost)).stop();
            }
        }
        for (VhostName vhost : mine) {
            PairMonitor watch = new PairMonitor(new LocalVhost(node, vhost), sightings, () -> {
                StandbyView view = links.here(vhost);
                return view == null ? null : view.link();
            });
            watches.put(vhost, watch);
            watch.start();
        }
    }

    /** Answers any request of another cluster. The stage does not fail: a refusal is an answer. */
    public CompletionStage<byte[]> answer(VhostName vhost, byte[] request) {
        if (PairRequest.isOne(request)) {
            return server.answer(vhost, request);
        } else if (isPollOfFirstRelease(request)) {
            sightings.note(vhost, RemoteClusterStatusCache.UNNAMED, node.clock().nanoTime());
        }
        return replication.answer(vhost, request);
    }

    /** Version 1, type 3, and a digest, which the one poll of {@code standby follow} lacks. */
    private static boolean isPollOfFirstRelease(byte[] request) {
        return request.length > 2 + Long.BYTES
                && request[0] == 1
                && request[1] == 3
                && ByteBuffer.wrap(request).getLong(2) != 0;
    }

    /** What this node has heard of other clusters. */
    public List<RemoteClusterStatus> sightings() {
        return sightings.all(node.clock().nanoTime());
    }

    /** Deletes the URIs of the other cluster from an active vhost, which then no longer connects to it. It blocks. */
    public void forget(VhostName vhost) throws LinkException {
        new LocalVhost(node, vhost).change((current, image) -> {
            if (current.role() != VhostReplicationState.Role.ACTIVE) {
                throw new LinkException("vhost '" + vhost + "' is not active here. Run 'standby promote' first");
            }
            return current.withSource(List.of());
        });
    }

    /**
     * Runs one step of a verification, on the {@link ReplicationLinks#owner}. It blocks for some seconds.
     *
     * @param queue null for all queues
     * @param cursor from the last step; null at first
     * @param pause lets a moment pass
     */
    public VerificationView verify(VhostName vhost, @Nullable String queue, @Nullable String cursor, Runnable pause)
            throws LinkException {
        try (VerificationContext sites = VerificationContext.connect(new LocalVhost(node, vhost), links, pause)) {
            return new CopyVerifier(sites, queue).step(cursor);
        }
    }

    @Override
    public synchronized void close() {
        isServing = false;
        arrange();
        server.close();
    }
}

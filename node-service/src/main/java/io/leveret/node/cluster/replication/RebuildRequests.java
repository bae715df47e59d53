package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.context.RebuildRequester;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Sends and handles requests for a queue's leader to replace a failed mirror with an empty one. This discards the
 * mirror's messages, so only a healthy leader proposes the change. A request contains the incarnation, the epoch and
 * the mirror's generation. The response is empty; the outcome shows up in the metadata.
 */
final class RebuildRequests implements RebuildRequester {
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaRegistry replicas;
    private final PeerRequests requests;

    RebuildRequests(ReplicaRegistry replicas, PeerTransport transport, SerialExecutor executor) {
        this.replicas = replicas;
        this.requests = PeerRequests.register(transport, PeerServiceId.BROKEN_MIRRORS, executor, this::handleRequest);
    }

    @Override
    public void requestRebuild(NodeName leader, long incarnation, long epoch, long generation) {
        ByteBuffer request = ByteBuffer.allocate(24)
                .putLong(incarnation)
                .putLong(epoch)
                .putLong(generation)
                .flip();
        requests.request(leader, request, REQUEST_TIMEOUT_NANOS);
    }

    private CompletionStage<ByteBuffer> handleRequest(NodeName sender, ByteBuffer request) {
        LocalReplica replica = replicas.find(request.getLong());
        long epoch = request.getLong();
        long generation = request.getLong();
        if (replica != null) {
            replica.executor().execute(() -> {
                if (replica.leadership(epoch) != null) {
                    proposeRebuild(replica.components(), sender, epoch, generation);
                }
            });
        }
        return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
    }

    private static void proposeRebuild(ReplicaComponents leader, NodeName node, long epoch, long generation) {
        ReplicaSet placement = leader.peers().placement();
        if (placement == null || !placement.isOpened()) {
            return;
        }
        ReplicaSet.Replica mirror =
                placement.replica(leader.context().nodeNumbers().number(node));
        if (mirror != null && mirror.generation() == generation && !mirror.isAbandoned()) {
            leader.context().proposals.rebuild(leader.incarnation(), node, epoch, generation);
        }
    }
}

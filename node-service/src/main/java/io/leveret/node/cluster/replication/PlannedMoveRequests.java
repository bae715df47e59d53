package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Sends and handles requests for a queue's leader to hand over to another replica. A request holds the queue's
 * incarnation, the epoch and the target node. The response is empty; the outcome appears in the cluster metadata.
 */
final class PlannedMoveRequests {
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaRegistry replicas;
    private final MetadataStore store;
    private final PeerRequests requests;

    PlannedMoveRequests(
            ReplicaRegistry replicas, MetadataStore store, PeerTransport transport, SerialExecutor executor) {
        this.replicas = replicas;
        this.store = store;
        this.requests = PeerRequests.register(transport, PeerServiceId.PLANNED_MOVES, executor, this::handleRequest);
    }

    /** Asks the queue's leader to hand over, unless the epoch has changed or has no leader. Idempotent, thread-safe. */
    void requestMove(ClusterCommand.Move.Step step) {
        QueuePlacement placement = store.cluster().placement(step.incarnation());
        NodeName leader = placement == null || placement.epoch() != step.epoch() ? null : placement.leader();
        if (leader == null) {
            return;
        }
        if (leader.equals(store.localNode())) {
            startLocalMove(step.incarnation(), step.epoch(), step.to());
            return;
        }
        byte[] nameBytes = step.to().value().getBytes(StandardCharsets.UTF_8);
        ByteBuffer request = ByteBuffer.allocate(16 + nameBytes.length)
                .putLong(step.incarnation())
                .putLong(step.epoch())
                .put(nameBytes)
                .flip();
        requests.request(leader, request, REQUEST_TIMEOUT_NANOS);
    }

    private void startLocalMove(long incarnation, long epoch, NodeName target) {
        LocalReplica replica = replicas.find(incarnation);
        if (replica != null) {
            replica.executor().execute(() -> replica.moveLeadershipTo(target, epoch));
        }
    }

    private CompletionStage<ByteBuffer> handleRequest(NodeName sender, ByteBuffer request) {
        long incarnation = request.getLong();
        long epoch = request.getLong();
        byte[] nameBytes = new byte[request.remaining()];
        request.get(nameBytes);
        startLocalMove(incarnation, epoch, new NodeName(new String(nameBytes, StandardCharsets.UTF_8)));
        return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
    }
}

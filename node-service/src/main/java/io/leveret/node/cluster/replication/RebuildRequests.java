package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Asks the leader of a queue to let the broken mirror on this node begin again. The mirror's messages are dropped then,
 * so a leader that is broken itself must not agree: only one that is in service proposes the change. A question
 * contains incarnation, epoch and the generation of the mirror. The answer is empty, and the metadata shows the outcome.
 */
final class RebuildRequests {
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaRegistry replicas;
    private final PeerRequests requests;

    RebuildRequests(ReplicaRegistry replicas, PeerTransport transport, SerialExecutor executor) {
        this.replicas = replicas;
        this.requests = PeerRequests.register(transport, PeerServiceId.BROKEN_MIRRORS, executor, this::handleRequest);
    }

    /** Any thread; may be repeated. */
    void requestRebuild(NodeName leader, long incarnation, long epoch, long generation) {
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
                Leadership leadership = replica.leadership(epoch);
                if (leadership != null) {
                    leadership.rebuildMirror(sender, generation);
                }
            });
        }
        return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
    }
}

package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.context.BodyFetcher;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches messages from other replicas when the local copy is unreadable. A request holds the queue's incarnation and
 * the message id. The response is the message as a backfill record, or empty if the replica does not have it.
 */
final class ReplicaBodyFetcher implements BodyFetcher {
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReplicaRegistry replicas;
    private final PeerRequests requests;

    ReplicaBodyFetcher(ReplicaRegistry replicas, PeerTransport transport, SerialExecutor executor) {
        this.replicas = replicas;
        this.requests = PeerRequests.register(transport, PeerServiceId.BODY_REPAIR, executor, this::handleRequest);
    }

    @Override
    public void fetch(long incarnation, MessageId id, List<NodeName> nodes, Consumer<FetchResult> callback) {
        fetch(incarnation, id, nodes, true, callback);
    }

    private void fetch(
            long incarnation,
            MessageId id,
            List<NodeName> nodes,
            boolean isDefinitive,
            Consumer<FetchResult> callback) {
        if (nodes.isEmpty()) {
            callback.accept(new FetchResult(null, isDefinitive));
            return;
        }
        ByteBuffer request = ByteBuffer.allocate(24)
                .putLong(incarnation)
                .putLong(id.epoch())
                .putLong(id.index())
                .flip();
        requests.request(nodes.get(0), request, REQUEST_TIMEOUT_NANOS).thenAccept(response -> {
            MessageCopy copy = response instanceof PeerResponse.Success success ? decode(success.payload()) : null;
            if (copy != null && copy.id().equals(id)) {
                callback.accept(new FetchResult(copy, true));
            } else {
                boolean hasResponded = response instanceof PeerResponse.Success;
                fetch(incarnation, id, nodes.subList(1, nodes.size()), isDefinitive && hasResponded, callback);
            }
        });
    }

    private static @Nullable MessageCopy decode(ByteBuffer payload) {
        if (!payload.hasRemaining()) {
            return null;
        }
        try {
            return ReplicaRecordCodec.copyOf(ReplicaRecordCodec.decode(payload));
        } catch (CodecException e) {
            return null;
        }
    }

    private CompletionStage<ByteBuffer> handleRequest(NodeName sender, ByteBuffer request) {
        LocalReplica replica = replicas.find(request.getLong());
        MessageId id = new MessageId(request.getLong(), request.getLong());
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        if (replica == null) {
            // Fail instead of responding "not found": the replica may be about to be opened, and have the message.
            response.completeExceptionally(new IllegalStateException("no replica here now"));
            return response;
        }
        replica.executor().execute(() -> {
            LiveMessage entry = replica.state().queue().live().get(id);
            List<LiveMessage> messages = entry == null ? List.of() : List.of(entry);
            replica.disk()
                    .readCopies(
                            messages,
                            copies -> response.complete(
                                    copies.isEmpty()
                                            ? ByteBuffer.allocate(0)
                                            : ByteBuffer.wrap(ReplicaRecordCodec.encode(
                                                    new ReplicaRecord.Backfilled(copies.get(0))))));
        });
        return response;
    }
}

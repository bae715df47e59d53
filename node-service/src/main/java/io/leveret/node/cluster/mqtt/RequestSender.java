package io.leveret.node.cluster.mqtt;

import io.leveret.model.Backoff;
import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends {@link MqttRequest}s to this node or another. Stages never fail, and complete on the caller's executor. Thread-safe. */
final class RequestSender {
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    static final Backoff BACKOFF_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(5), TimeUnit.MILLISECONDS.toNanos(500));

    private final MetadataStore store;
    private final Function<MqttRequest, CompletionStage<ByteBuffer>> handler;
    private final PeerRequests requests;

    /** @param handler serves this node's requests; a failure tells the sender to retry */
    RequestSender(
            MqttContext context, PeerTransport transport, Function<MqttRequest, CompletionStage<ByteBuffer>> handler) {
        this.store = context.store();
        this.handler = handler;
        this.requests = PeerRequests.register(
                transport,
                PeerServiceId.MQTT,
                context.loops().all().get(0),
                (peer, request) -> handler.apply(MqttRequest.read(RecordReader.of(request))));
    }

    CompletionStage<PeerResponse> sendToLeader(QueueName queue, MqttRequest request, SerialExecutor executor) {
        QueuePlacement placement = store.cluster().placement(queue);
        NodeName leader = placement == null ? null : placement.leader();
        return leader == null
                ? CompletableFuture.completedFuture(new PeerResponse.NotSent())
                : send(leader, request, executor);
    }

    CompletionStage<PeerResponse> send(NodeName node, MqttRequest request, SerialExecutor executor) {
        CompletableFuture<PeerResponse> result = new CompletableFuture<>();
        Consumer<PeerResponse> complete = response -> executor.run(() -> result.complete(response));
        if (node.equals(store.localNode())) {
            Cancellable timeout =
                    executor.schedule(() -> result.complete(new PeerResponse.Unknown("timed out")), TIMEOUT_NANOS);
            result.thenRun(timeout::cancel);
            handler.apply(request)
                    .whenComplete((payload, failure) -> complete.accept(
                            failure == null
                                    ? new PeerResponse.Success(payload)
                                    : new PeerResponse.Refused(Causes.describe(failure))));
        } else {
            requests.request(node, encode(request::write), TIMEOUT_NANOS).thenAccept(complete);
        }
        return result;
    }

    static ByteBuffer encode(Consumer<RecordWriter> writer) {
        RecordWriter out = new RecordWriter();
        writer.accept(out);
        return out.view();
    }
}

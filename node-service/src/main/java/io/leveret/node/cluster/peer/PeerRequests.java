package io.leveret.node.cluster.peer;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Request-response messaging between nodes for one {@link PeerServiceId}. Meant for infrequent requests, not for the
 * message path. Each request gets one response, or {@link PeerResponse.Unknown} on timeout. Owned by one executor. A
 * request is retained only until it times out.
 */
public final class PeerRequests implements PeerService, PeerListener {
    private static final byte REQUEST = 0;
    private static final byte RESPONSE = 1;
    private static final byte REFUSAL = 2;
    private static final int HEADER_BYTES = 9;

    /** Handles requests. Called on the link's executor, and may complete the response later from any thread. */
    @FunctionalInterface
    public interface Handler {
        /** If the stage fails, the requester receives a refusal with the exception's message. */
        CompletionStage<ByteBuffer> handle(NodeName peer, ByteBuffer request);
    }

    private record PendingRequest(PeerLink link, CompletableFuture<PeerResponse> response, Cancellable timeout) {}

    private final PeerTransport transport;
    private final PeerServiceId service;
    private final TrafficClass sendClass;
    private final SerialExecutor executor;
    private final Handler handler;
    private final ToLongFunction<ByteBuffer> streamOf;
    private final Map<Long, PendingRequest> pending = new HashMap<>();
    private long lastRequestId;

    /** Creates an instance and registers it with the transport. */
    public static PeerRequests register(
            PeerTransport transport, PeerServiceId service, SerialExecutor executor, Handler handler) {
        return register(transport, service, TrafficClass.CLIENT, executor, handler);
    }

    /** Registers a service whose frames use the given traffic class. */
    public static PeerRequests register(
            PeerTransport transport,
            PeerServiceId service,
            TrafficClass sendClass,
            SerialExecutor executor,
            Handler handler) {
        return register(transport, service, sendClass, executor, handler, request -> service.defaultStream());
    }

    /**
     * Registers a service whose requests belong to different {@linkplain PeerOutbox#forStream streams}.
     *
     * @param streamOf returns the stream of a request and its response, without changing the buffer's position
     */
    public static PeerRequests register(
            PeerTransport transport,
            PeerServiceId service,
            TrafficClass sendClass,
            SerialExecutor executor,
            Handler handler,
            ToLongFunction<ByteBuffer> streamOf) {
        PeerRequests requests = new PeerRequests(transport, service, sendClass, executor, handler, streamOf);
        transport.register(service, requests);
        transport.addListener(requests);
        return requests;
    }

    private PeerRequests(
            PeerTransport transport,
            PeerServiceId service,
            TrafficClass sendClass,
            SerialExecutor executor,
            Handler handler,
            ToLongFunction<ByteBuffer> streamOf) {
        this.transport = transport;
        this.service = service;
        this.sendClass = sendClass;
        this.executor = executor;
        this.handler = handler;
        this.streamOf = streamOf;
    }

    /** Sends a request. The stage never fails, and completes on this object's executor. Thread-safe. */
    public CompletionStage<PeerResponse> request(NodeName peer, ByteBuffer request, long timeoutNanos) {
        CompletableFuture<PeerResponse> response = new CompletableFuture<>();
        executor.run(() -> {
            PeerLink link = transport.link(peer);
            if (link == null || !link.isOpen()) {
                response.complete(new PeerResponse.NotSent());
                return;
            }
            long requestId = ++lastRequestId;
            Cancellable timeout = executor.schedule(
                    () -> abandon(requestId, Causes.timedOut("request to " + peer, Duration.ofNanos(timeoutNanos))),
                    timeoutNanos);
            pending.put(requestId, new PendingRequest(link, response, timeout));
            send(link, streamOf.applyAsLong(request), REQUEST, requestId, request);
        });
        return response;
    }

    @Override
    public void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload) {
        byte kind = payload.get();
        long requestId = payload.getLong();
        // Deferred to preserve order: earlier frames reach their executors only at the end of this batch.
        if (kind == REQUEST) {
            link.executor().atEndOfBatch(() -> handleRequest(link, requestId, payload));
        } else if (kind == RESPONSE) {
            runAfterBatch(link, () -> complete(requestId, new PeerResponse.Success(payload)));
        } else {
            String reason = StandardCharsets.UTF_8.decode(payload).toString();
            runAfterBatch(link, () -> complete(requestId, new PeerResponse.Refused(reason)));
        }
    }

    private void handleRequest(PeerLink link, long requestId, ByteBuffer request) {
        CompletionStage<ByteBuffer> result;
        long stream;
        try {
            stream = streamOf.applyAsLong(request);
            result = handler.handle(link.peer(), request);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            link.close("protocol error: malformed request: " + Causes.describe(e));
            return;
        }
        result.whenComplete((response, failure) -> executor.run(() -> {
            if (failure == null) {
                send(link, stream, RESPONSE, requestId, response);
            } else {
                String reason = String.valueOf(failure.getMessage());
                send(link, stream, REFUSAL, requestId, StandardCharsets.UTF_8.encode(reason));
            }
        }));
    }

    @Override
    public void onLinkDown(PeerLink link) {
        // Must not overtake a response that arrived in this batch.
        runAfterBatch(
                link,
                () -> pending.entrySet().stream()
                        .filter(entry -> entry.getValue().link().equals(link))
                        .map(Map.Entry::getKey)
                        .toList()
                        .forEach(requestId -> abandon(requestId, "the link to " + link.peer() + " was closed")));
    }

    private void runAfterBatch(PeerLink link, Runnable task) {
        link.executor().atEndOfBatch(() -> executor.run(task));
    }

    private void abandon(long requestId, String reason) {
        complete(requestId, new PeerResponse.Unknown(reason));
    }

    private void complete(long requestId, PeerResponse response) {
        @Nullable PendingRequest entry = pending.remove(requestId);
        if (entry != null) {
            entry.timeout().cancel();
            entry.response().complete(response);
        }
    }

    private void send(PeerLink link, long stream, byte kind, long requestId, ByteBuffer payload) {
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES).put(kind).putLong(requestId).flip();
        link.outbox(executor).forStream(stream).send(sendClass, service, header, payload);
    }
}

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
import org.jspecify.annotations.Nullable;

/**
 * Rare questions to other nodes and their answers, over one service. The path of a message does not use them. Each
 * question gets one answer, or {@link PeerResponse.Unknown} after its time. Owned by one executor. Bound: the questions
 * within one time-out.
 */
public final class PeerRequests implements PeerService, PeerListener {
    private static final byte QUESTION = 0;
    private static final byte ANSWER = 1;
    private static final byte REFUSAL = 2;
    private static final int HEADER_BYTES = 9;

    /** Answers questions. Called on the link's executor; may answer later, on any thread. */
    @FunctionalInterface
    public interface Handler {
        /** If the stage fails, the asker gets its message as a refusal. */
        CompletionStage<ByteBuffer> handle(NodeName asker, ByteBuffer question);
    }

    private record PendingRequest(PeerLink link, CompletableFuture<PeerResponse> answer, Cancellable timeout) {}

    private final PeerTransport transport;
    private final PeerServiceId service;
    private final TrafficClass sendClass;
    private final SerialExecutor executor;
    private final Handler handler;
    private final Map<Long, PendingRequest> pending = new HashMap<>();
    private long lastNumber;

    /** Makes the object and registers it with the transport. */
    public static PeerRequests register(
            PeerTransport transport, PeerServiceId service, SerialExecutor executor, Handler handler) {
        return register(transport, service, TrafficClass.CLIENT, executor, handler);
    }

    /** Registers a service whose frames use the given class of traffic. */
    public static PeerRequests register(
            PeerTransport transport,
            PeerServiceId service,
            TrafficClass sendClass,
            SerialExecutor executor,
            Handler handler) {
        PeerRequests requests = new PeerRequests(transport, service, sendClass, executor, handler);
        transport.register(service, requests);
        transport.listen(requests);
        return requests;
    }

    private PeerRequests(
            PeerTransport transport,
            PeerServiceId service,
            TrafficClass sendClass,
            SerialExecutor executor,
            Handler handler) {
        this.transport = transport;
        this.service = service;
        this.sendClass = sendClass;
        this.executor = executor;
        this.handler = handler;
    }

    /** Any thread. The stage never fails; it completes on this object's executor. */
    public CompletionStage<PeerResponse> ask(NodeName peer, ByteBuffer question, long timeoutNanos) {
        CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
        executor.run(() -> {
            PeerLink link = transport.link(peer);
            if (link == null || !link.isOpen()) {
                answer.complete(new PeerResponse.NotSent());
                return;
            }
            long number = ++lastNumber;
            Cancellable timeout = executor.schedule(
                    () -> end(number, Causes.timedOut("request to " + peer, Duration.ofNanos(timeoutNanos))),
                    timeoutNanos);
            pending.put(number, new PendingRequest(link, answer, timeout));
            send(link, QUESTION, number, question);
        });
        return answer;
    }

    @Override
    public void received(PeerLink link, TrafficClass trafficClass, ByteBuffer payload) {
        byte kind = payload.get();
        long number = payload.getLong();
        if (kind == QUESTION) {
            // Earlier frames may be waiting to be passed to other executors at the end of this batch: they go first.
            link.executor().atEndOfBatch(() -> answer(link, number, payload));
        } else if (kind == ANSWER) {
            executor.run(() -> complete(number, new PeerResponse.Success(payload)));
        } else {
            String reason = StandardCharsets.UTF_8.decode(payload).toString();
            executor.run(() -> complete(number, new PeerResponse.Refused(reason)));
        }
    }

    private void answer(PeerLink link, long number, ByteBuffer question) {
        CompletionStage<ByteBuffer> asked;
        try {
            asked = handler.handle(link.peer(), question);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            link.close("protocol error: malformed request: " + Causes.describe(e));
            return;
        }
        asked.whenComplete((answer, failure) -> executor.run(() -> {
            if (failure == null) {
                send(link, ANSWER, number, answer);
            } else {
                String reason = String.valueOf(failure.getMessage());
                send(link, REFUSAL, number, StandardCharsets.UTF_8.encode(reason));
            }
        }));
    }

    @Override
    public void linkDown(PeerLink link) {
        executor.run(() -> pending.entrySet().stream()
                .filter(entry -> entry.getValue().link().equals(link))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(number -> end(number, "the link to " + link.peer() + " was closed")));
    }

    private void end(long number, String reason) {
        complete(number, new PeerResponse.Unknown(reason));
    }

    private void complete(long number, PeerResponse answer) {
        @Nullable PendingRequest asked = pending.remove(number);
        if (asked != null) {
            asked.timeout().cancel();
            asked.answer().complete(answer);
        }
    }

    private void send(PeerLink link, byte kind, long number, ByteBuffer payload) {
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES).put(kind).putLong(number).flip();
        link.outbox(executor).send(sendClass, service, header, payload);
    }
}

package io.leveret.node.amqp.client;

import io.leveret.model.Causes;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.FrameEncoder;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplicationMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.Interruption;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A channel to another broker. Thread-safe. */
public final class ClientChannel implements AutoCloseable {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** Size of the content header fields before the properties: class id, weight and body size. */
    private static final int HEADER_PREFIX_BYTES = 12;

    private static final int MAX_RESPONSE_BYTES = 128 << 20;

    private final ChannelTransport connection;
    private final int number;
    private final ChannelListener listener;
    private final IncomingContent content;
    /** Requests awaiting a response, in send order. This field and {@link #failure} are guarded by {@code this}. */
    private final Queue<CompletableFuture<Method>> pending = new ArrayDeque<>();

    private final CompletableFuture<Boolean> closeFuture = new CompletableFuture<>();
    private @Nullable ClientException failure;
    private final AtomicLong unsentBytes = new AtomicLong();
    private volatile boolean isAbandoned;

    /** The fragments of a replication response received so far. Accessed only by the reader thread. */
    private @Nullable ByteArrayOutputStream partialResponse;

    ClientChannel(ChannelTransport connection, int number, ChannelListener listener, int maxMessageBytes) {
        this.connection = connection;
        this.number = number;
        this.listener = listener;
        this.content = new IncomingContent(listener, maxMessageBytes);
    }

    IncomingContent content() {
        return content;
    }

    public synchronized boolean isOpen() {
        return failure == null;
    }

    /** Sends a request without blocking. The future fails with a {@link ClientException}. */
    public synchronized CompletableFuture<Method> sendRequest(Method request) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        try {
            enqueue(request);
        } catch (FieldTableException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new ClientException(String.valueOf(e.getMessage())));
        }
        CompletableFuture<Method> response = new CompletableFuture<>();
        pending.add(response);
        return response;
    }

    /** Sends a replication request, and waits for the response. */
    public byte[] replicate(byte[] request) throws ClientException {
        List<ReplicationMethod> fragments = ReplicationMethod.split(request);
        fragments.subList(0, fragments.size() - 1).forEach(this::enqueue);
        if (call(fragments.get(fragments.size() - 1)) instanceof ReplicationMethod response) {
            return response.bytes();
        }
        throw new ClientException("unexpected response from the remote broker to a replication request");
    }

    /** Sends a request, and waits for the response. */
    public Method call(Method request) throws ClientException {
        return awaitResponse(sendRequest(request));
    }

    /** Waits for the result of {@link #sendRequest}. Closes the channel if no response arrives. */
    public Method awaitResponse(CompletableFuture<Method> request) throws ClientException {
        try {
            return await(request, RESPONSE_TIMEOUT);
        } catch (ClientException e) {
            if (!request.isDone()) {
                initiateClose();
            }
            throw e;
        }
    }

    static <T> T await(CompletableFuture<T> result, Duration timeout) throws ClientException {
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClientException clientError ? clientError : new ClientException(e.toString());
        } catch (TimeoutException e) {
            throw new ClientException(Causes.timedOut("request to the remote broker", timeout));
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new ClientException("this node is stopping");
        }
    }

    private void enqueue(Method method) {
        byte[] frame = FrameSocket.encodeMethod(number, method);
        connection.enqueueWrite(socket -> socket.write(frame));
    }

    public synchronized void acknowledge(long tag, boolean isMultiple) {
        if (failure == null) {
            enqueue(new BasicMethod.Ack(tag, isMultiple));
        }
    }

    /** Returns the maximum size of message properties that fit into one frame of this connection. */
    public int maxPropertyBytes() {
        return FrameEncoder.maxPayloadBytes(connection.frameMax()) - HEADER_PREFIX_BYTES;
    }

    /** Sends a mandatory publish if the channel is open. Never blocks, so callers must limit {@link #unsentBytes}. */
    public void publish(Message message) {
        publish(message, true);
    }

    /** Like {@link #publish(Message)}, but sets the mandatory flag only if requested. */
    public synchronized void publish(Message message, boolean isMandatory) {
        if (failure != null) {
            return;
        }
        Method method = new BasicMethod.Publish(message.exchange(), message.routingKey(), isMandatory, false);
        unsentBytes.addAndGet(message.memoryBytes());
        connection.enqueueWrite(socket -> {
            if (!isAbandoned) {
                socket.write(number, method, message, connection.frameMax());
            }
            if (unsentBytes.addAndGet(-message.memoryBytes()) == 0) {
                listener.onPublishesWritten();
            }
        });
    }

    /** Returns the size of the publishes not yet written to the socket. */
    public long unsentBytes() {
        return unsentBytes.get();
    }

    /** Closes the channel and drops unsent publishes where possible, since the source queue will redeliver them. */
    public void abandon() {
        isAbandoned = true;
        if (connection.isBlocked()) {
            connection.resetOnClose();
            initiateClose();
        } else {
            close();
        }
    }

    void onBlockedChanged(boolean isBlocked) {
        listener.onBlockedChanged(isBlocked);
    }

    void onMethod(Method method) {
        if (method instanceof ChannelMethod.Close close) {
            onClosedByBroker(new ClientException(close.replyText(), close.replyCode()));
        } else if (method instanceof ChannelMethod.CloseOk) {
            connection.releaseChannel(number, this);
            closeFuture.complete(true);
        } else if (isOpen()) {
            dispatchWhileOpen(method);
        }
    }

    private void onClosedByBroker(ClientException reason) {
        boolean wasOpen;
        synchronized (this) {
            enqueue(new ChannelMethod.CloseOk());
            wasOpen = fail(reason);
        }
        // If both sides closed simultaneously, keep the channel number until the broker's close-ok arrives.
        if (wasOpen) {
            connection.releaseChannel(number, this);
            closeFuture.complete(true);
            listener.onChannelClosed(reason);
        }
    }

    private void dispatchWhileOpen(Method method) {
        if (method instanceof BasicMethod.Deliver delivery) {
            content.expect(delivery);
        } else if (method instanceof ChannelMethod.Flow flow) {
            enqueue(new ChannelMethod.FlowOk(flow.isActive()));
            listener.onBlockedChanged(!flow.isActive());
        } else if (method instanceof BasicMethod.Ack
                || method instanceof BasicMethod.Nack
                || method instanceof BasicMethod.Return
                || method instanceof BasicMethod.Cancel) {
            listener.onNotification(method);
        } else if (method instanceof ReplicationMethod fragment) {
            appendFragment(fragment);
        } else {
            completeRequest(method);
        }
    }

    private void appendFragment(ReplicationMethod fragment) {
        ByteArrayOutputStream buf = partialResponse == null ? new ByteArrayOutputStream() : partialResponse;
        partialResponse = null;
        if (buf.size() + fragment.bytes().length > MAX_RESPONSE_BYTES) {
            terminate(
                    new ClientException("replication response exceeds the limit of " + MAX_RESPONSE_BYTES + " bytes"));
            return;
        }
        buf.writeBytes(fragment.bytes());
        if (fragment.isLast()) {
            completeRequest(new ReplicationMethod(true, buf.toByteArray()));
        } else {
            partialResponse = buf;
        }
    }

    private void completeRequest(Method method) {
        CompletableFuture<Method> response;
        synchronized (this) {
            response = pending.poll();
        }
        if (response != null) {
            response.complete(method);
        }
    }

    /** Fails the pending requests, and returns whether the channel was still open. */
    private synchronized boolean fail(ClientException reason) {
        if (failure != null) {
            return false;
        }
        failure = reason;
        pending.forEach(future -> future.completeExceptionally(reason));
        pending.clear();
        return true;
    }

    /** Marks the channel as closed without a close handshake, typically because the connection has closed. */
    void terminate(ClientException reason) {
        closeFuture.complete(true);
        if (fail(reason)) {
            listener.onChannelClosed(reason);
        }
    }

    private synchronized void initiateClose() {
        if (fail(new ClientException("the channel is closed"))) {
            enqueue(new ChannelMethod.Close(ReplyCode.SUCCESS.code(), "OK", 0, 0));
        }
    }

    /** Closes the channel, and waits briefly for the broker to requeue the unacknowledged messages. */
    @Override
    public void close() {
        initiateClose();
        closeFuture
                .completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}

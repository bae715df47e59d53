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

/** A channel to another broker. Any thread. */
public final class ClientChannel implements AutoCloseable {
    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(60);
    private static final Duration CLOSED_WITHIN = Duration.ofSeconds(10);

    /** The class id, the weight and the body size. */
    private static final int BEFORE_PROPERTIES = 12;

    private static final int REPLICATION_BYTES_MAX = 128 << 20;

    private final ChannelTransport connection;
    private final int number;
    private final ChannelListener listener;
    private final IncomingContent content;
    /** The broker answers in the order of the requests. Guarded by this, like {@link #failure}. */
    private final Queue<CompletableFuture<Method>> asked = new ArrayDeque<>();

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private @Nullable ClientException failure;
    private final AtomicLong unsent = new AtomicLong();
    private volatile boolean isAbandoned;

    /** The parts of a replication answer so far. The reader's thread. */
    private @Nullable ByteArrayOutputStream joined;

    ClientChannel(ChannelTransport connection, int number, ChannelListener listener, int messageBytesMax) {
        this.connection = connection;
        this.number = number;
        this.listener = listener;
        this.content = new IncomingContent(listener, messageBytesMax);
    }

    IncomingContent content() {
        return content;
    }

    public synchronized boolean isOpen() {
        return failure == null;
    }

    /** Sends a request without blocking. The stage fails with a {@link ClientException}. */
    public synchronized CompletableFuture<Method> ask(Method request) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        try {
            later(request);
        } catch (FieldTableException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new ClientException(String.valueOf(e.getMessage())));
        }
        CompletableFuture<Method> answer = new CompletableFuture<>();
        asked.add(answer);
        return answer;
    }

    /** Sends the request of a replication link, and waits for its answer. */
    public byte[] replicate(byte[] request) throws ClientException {
        List<ReplicationMethod> parts = ReplicationMethod.partsOf(request);
        parts.subList(0, parts.size() - 1).forEach(this::later);
        if (call(parts.get(parts.size() - 1)) instanceof ReplicationMethod whole) {
            return whole.bytes();
        }
        throw new ClientException("unexpected response from the remote broker to a replication request");
    }

    /** Sends a request, and waits for its answer. */
    public Method call(Method request) throws ClientException {
        return answer(ask(request));
    }

    /** Waits for the result of {@link #ask}. The channel is closed if there is none. */
    public Method answer(CompletableFuture<Method> request) throws ClientException {
        try {
            return await(request, ANSWERED_WITHIN);
        } catch (ClientException e) {
            if (!request.isDone()) {
                beginClose();
            }
            throw e;
        }
    }

    static <T> T await(CompletableFuture<T> result, Duration within) throws ClientException {
        try {
            return result.get(within.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClientException known ? known : new ClientException(e.toString());
        } catch (TimeoutException e) {
            throw new ClientException(Causes.timedOut("request to the remote broker", within));
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new ClientException("this node is stopping");
        }
    }

    private void later(Method method) {
        byte[] frame = FrameSocket.frame(number, method);
        connection.writeLater(socket -> socket.write(frame));
    }

    public synchronized void acknowledge(long tag, boolean isMultiple) {
        if (failure == null) {
            later(new BasicMethod.Ack(tag, isMultiple));
        }
    }

    /** The largest properties that fit into a frame of this connection. */
    public int propertyBytesMax() {
        return FrameEncoder.payloadBytesMax(connection.frameMax()) - BEFORE_PROPERTIES;
    }

    /** Publishes as mandatory, without blocking: the caller bounds {@link #unsentBytes}. Does nothing on a closed channel. */
    public synchronized void publish(Message message) {
        if (failure != null) {
            return;
        }
        Method method = new BasicMethod.Publish(message.exchange(), message.routingKey(), true, false);
        unsent.addAndGet(message.memoryBytes());
        connection.writeLater(socket -> {
            if (!isAbandoned) {
                socket.write(number, method, message, connection.frameMax());
            }
            if (unsent.addAndGet(-message.memoryBytes()) == 0) {
                listener.sent();
            }
        });
    }

    /** The size of the publishes that are not written to the socket yet. */
    public long unsentBytes() {
        return unsent.get();
    }

    /** Closes the channel, and withdraws its publishes as far as possible, because their source will deliver them again. */
    public void abandon() {
        isAbandoned = true;
        if (connection.isBlocked()) {
            connection.resetAtEnd();
            beginClose();
        } else {
            close();
        }
    }

    void blocked(boolean isBlocked) {
        listener.blocked(isBlocked);
    }

    void onMethod(Method method) {
        if (method instanceof ChannelMethod.Close close) {
            closedByBroker(new ClientException(close.replyText(), close.replyCode()));
        } else if (method instanceof ChannelMethod.CloseOk) {
            connection.forget(number, this);
            closed.complete(true);
        } else if (isOpen()) {
            onOpenChannel(method);
        }
    }

    private void closedByBroker(ClientException reason) {
        boolean wasOpen;
        synchronized (this) {
            later(new ChannelMethod.CloseOk());
            wasOpen = fail(reason);
        }
        // If both sides close at once, the broker's close-ok is still to come.
        if (wasOpen) {
            connection.forget(number, this);
            closed.complete(true);
            listener.ended(reason);
        }
    }

    private void onOpenChannel(Method method) {
        if (method instanceof BasicMethod.Deliver delivery) {
            content.expect(delivery);
        } else if (method instanceof ChannelMethod.Flow flow) {
            later(new ChannelMethod.FlowOk(flow.isActive()));
            listener.blocked(!flow.isActive());
        } else if (method instanceof BasicMethod.Ack
                || method instanceof BasicMethod.Nack
                || method instanceof BasicMethod.Return
                || method instanceof BasicMethod.Cancel) {
            listener.told(method);
        } else if (method instanceof ReplicationMethod part) {
            join(part);
        } else {
            answered(method);
        }
    }

    private void join(ReplicationMethod part) {
        ByteArrayOutputStream begun = joined == null ? new ByteArrayOutputStream() : joined;
        joined = null;
        if (begun.size() + part.bytes().length > REPLICATION_BYTES_MAX) {
            end(new ClientException("replication response exceeds the limit of " + REPLICATION_BYTES_MAX + " bytes"));
            return;
        }
        begun.writeBytes(part.bytes());
        if (part.isLast()) {
            answered(new ReplicationMethod(true, begun.toByteArray()));
        } else {
            joined = begun;
        }
    }

    private void answered(Method method) {
        CompletableFuture<Method> answer;
        synchronized (this) {
            answer = asked.poll();
        }
        if (answer != null) {
            answer.complete(method);
        }
    }

    /** @return whether the channel was open until now */
    private synchronized boolean fail(ClientException reason) {
        if (failure != null) {
            return false;
        }
        failure = reason;
        asked.forEach(each -> each.completeExceptionally(reason));
        asked.clear();
        return true;
    }

    /** The connection has ended. */
    void end(ClientException reason) {
        closed.complete(true);
        if (fail(reason)) {
            listener.ended(reason);
        }
    }

    private synchronized void beginClose() {
        if (fail(new ClientException("the channel is closed"))) {
            later(new ChannelMethod.Close(ReplyCode.SUCCESS.code(), "OK", 0, 0));
        }
    }

    /** Waits until the broker has requeued the unacknowledged messages, but not for long. */
    @Override
    public void close() {
        beginClose();
        closed.completeOnTimeout(false, CLOSED_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}

package io.leveret.node.amqp.client;

import io.leveret.model.Causes;
import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.amqp.wire.FrameSink;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.NodeClock;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to another broker. RabbitMQ's Java client is not used, because it decodes properties as UTF-8, which
 * corrupts binary ids, and has no public API for raw frames. The reader thread calls the channel listeners. It never
 * writes, because writes block while the broker has an alarm. A separate thread does all writing, so that no caller
 * blocks. Thread-safe.
 */
public final class RemoteBrokerConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteBrokerConnection.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final FrameSocket socket;
    private final Handshake.Negotiated negotiated;
    private final int maxMessageBytes;
    private final NodeClock clock;
    private final BlockingThread reader = new BlockingThread("bridge-reader", this::onUnexpectedError);
    private final BlockingThread writer = new BlockingThread("bridge-writer", this::onUnexpectedError);
    private final Map<Integer, ClientChannel> channels = new ConcurrentHashMap<>();
    private final CompletableFuture<ClientException> closeReason = new CompletableFuture<>();
    private final ChannelTransport transport = new ConnectionTransport();
    private final AtomicBoolean isHeartbeatPending = new AtomicBoolean();
    private volatile boolean isBlocked;
    /** The channel with an incoming delivery that its listener has not accepted yet. Used only by the reader thread. */
    private @Nullable ClientChannel pendingChannel;

    private RemoteBrokerConnection(
            FrameSocket socket, Handshake.Negotiated negotiated, int maxMessageBytes, NodeClock clock) {
        this.socket = socket;
        this.negotiated = negotiated;
        this.maxMessageBytes = maxMessageBytes;
        this.clock = clock;
    }

    /**
     * Connects and logs in, which blocks. The remote broker displays {@code name} as the connection name. Deliveries
     * larger than {@code maxMessageBytes} are not read into memory.
     */
    public static RemoteBrokerConnection open(
            ClientSettings settings, String name, int maxMessageBytes, NodeClock clock) throws ClientException {
        try {
            FrameSocket socket = FrameSocket.connect(settings);
            RemoteBrokerConnection connection = null;
            try {
                Handshake.Negotiated negotiated = new Handshake(socket, settings).perform(name);
                connection = new RemoteBrokerConnection(socket, negotiated, maxMessageBytes, clock);
                connection.reader.execute(connection::readLoop);
                return connection;
            } finally {
                if (connection == null) {
                    socket.close();
                }
            }
        } catch (UnknownHostException e) {
            throw new ClientException("cannot resolve the host name");
        } catch (SocketTimeoutException e) {
            throw new ClientException(Causes.timedOut("connection", Duration.ofMillis(settings.connectMillis())));
        } catch (EOFException e) {
            throw new ClientException("the remote broker closed the connection during login");
        } catch (IOException e) {
            throw new ClientException(String.valueOf(e.getMessage()));
        } catch (AmqpException e) {
            throw new ClientException("the remote host does not speak AMQP 0-9-1. Check the port, and amqp or amqps");
        }
    }

    /** Returns the cluster name reported by the remote broker, or an empty string if it reports none. */
    public String clusterName() {
        return negotiated.clusterName();
    }

    public int channelMax() {
        return negotiated.channelMax();
    }

    public int localPort() {
        return socket.localPort();
    }

    public boolean isOpen() {
        return !closeReason.isDone();
    }

    /** Opens a channel, blocking until the broker confirms it. */
    public ClientChannel openChannel(ChannelListener listener) throws ClientException {
        for (int number = 1; number <= negotiated.channelMax(); number++) {
            if (channels.containsKey(number)) {
                continue;
            }
            ClientChannel channel = new ClientChannel(transport, number, listener, maxMessageBytes);
            if (channels.putIfAbsent(number, channel) == null) {
                if (closeReason.isDone()) {
                    channel.terminate(closeReason.join());
                }
                channel.call(new ChannelMethod.Open());
                return channel;
            }
        }
        throw new ClientException(
                "the remote broker's channel_max allows only " + negotiated.channelMax() + " channels");
    }

    private final class ConnectionTransport implements ChannelTransport {
        private void write(WriteTask task) {
            try {
                task.writeTo(socket);
            } catch (IOException e) {
                terminate("connection lost: " + Causes.describe(e));
            }
        }

        @Override
        public void enqueueWrite(WriteTask task) {
            writer.execute(() -> write(task));
        }

        @Override
        public boolean isBlocked() {
            return isBlocked;
        }

        @Override
        public void resetOnClose() {
            write(FrameSocket::resetOnClose);
        }

        @Override
        public int frameMax() {
            return negotiated.frameMax();
        }

        @Override
        public void releaseChannel(int number, ClientChannel channel) {
            channels.remove(number, channel);
        }
    }

    private void readLoop() {
        FrameDecoder decoder = new FrameDecoder(new FrameHandler(), FrameSocket.MAX_INCOMING_FRAME_BYTES);
        long intervalNanos = TimeUnit.SECONDS.toNanos(negotiated.heartbeatSeconds());
        long lastReadNanos = clock.nanoTime();
        long lastHeartbeatNanos = lastReadNanos;
        try {
            socket.setReadTimeout((int) TimeUnit.NANOSECONDS.toMillis(intervalNanos / 4));
            while (isOpen()) {
                boolean hasRead = tryRead(decoder);
                long now = clock.nanoTime();
                lastReadNanos = hasRead ? now : lastReadNanos;
                if (intervalNanos > 0 && now - lastReadNanos > 2 * intervalNanos) {
                    terminate("missed heartbeats from the remote broker for " + 2 * negotiated.heartbeatSeconds()
                            + " seconds");
                } else if (intervalNanos > 0 && now - lastHeartbeatNanos >= intervalNanos / 2) {
                    lastHeartbeatNanos = now;
                    sendHeartbeat();
                }
            }
        } catch (IOException | AmqpException e) {
            terminate("connection lost: " + Causes.describe(e));
        }
    }

    /** Reads and decodes available input. Returns false if the read timed out. */
    private boolean tryRead(FrameDecoder decoder) throws IOException {
        if (pendingChannel != null && !pendingChannel.content().admit()) {
            return true;
        }
        pendingChannel = null;
        try {
            socket.decodeNext(decoder);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    private void sendHeartbeat() {
        if (isHeartbeatPending.compareAndSet(false, true)) {
            transport.enqueueWrite(out -> {
                out.write(FrameSocket.encodeHeartbeat());
                isHeartbeatPending.set(false);
            });
        }
    }

    private final class FrameHandler implements FrameSink {
        @Override
        public void onMethod(int number, Method method) {
            if (number != 0) {
                withChannel(number, channel -> channel.onMethod(method));
            } else if (method instanceof ConnectionMethod.Close close) {
                ClientException reason = new ClientException(close.replyText());
                transport.enqueueWrite(out -> out.write(FrameSocket.encodeMethod(0, new ConnectionMethod.CloseOk())));
                channels.values().forEach(channel -> channel.terminate(reason));
                transport.enqueueWrite(out -> terminate(close.replyText()));
            } else if (method instanceof ConnectionMethod.CloseOk) {
                terminate("the connection is closed");
            } else if (method instanceof ConnectionMethod.Blocked || method instanceof ConnectionMethod.Unblocked) {
                isBlocked = method instanceof ConnectionMethod.Blocked;
                channels.values().forEach(channel -> channel.onBlockedChanged(isBlocked));
            }
        }

        @Override
        public void onHeader(int number, int classId, long bodySize, byte[] properties) {
            withChannel(number, channel -> {
                channel.content().onHeader(bodySize, properties);
                pendingChannel = channel;
            });
        }

        @Override
        public void onBody(int number, ByteBuf in, int start, int length) {
            withChannel(number, channel -> channel.content().onBody(in, start, length));
        }

        private void withChannel(int number, Consumer<ClientChannel> action) {
            ClientChannel channel = channels.get(number);
            if (channel != null) {
                action.accept(channel);
            }
        }
    }

    private void onUnexpectedError(Throwable cause) {
        LOG.error("unexpected error on a connection to a remote broker", cause);
        terminate(FaultIsolation.describe(cause));
    }

    private void terminate(String reason) {
        ClientException failure = new ClientException(reason);
        if (closeReason.complete(failure)) {
            reader.close();
            writer.close();
            channels.values().forEach(channel -> channel.terminate(failure));
            socket.close();
        }
    }

    /** Closes the connection, waiting only briefly for the remote broker's close-ok. */
    @Override
    public void close() {
        Method close = new ConnectionMethod.Close(ReplyCode.SUCCESS.code(), "OK", 0, 0);
        transport.enqueueWrite(out -> out.write(FrameSocket.encodeMethod(0, close)));
        try {
            ClientChannel.await(closeReason, CLOSE_TIMEOUT);
        } catch (ClientException e) {
            terminate(e.reason());
        }
    }
}

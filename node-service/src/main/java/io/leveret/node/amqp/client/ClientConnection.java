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
 * A connection to another broker. One thread reads, and calls the listeners of the channels. It never writes, because a
 * broker with an alarm stops reading: another thread writes everything, so no caller blocks in a write. Any thread.
 */
public final class ClientConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final Duration CLOSED_WITHIN = Duration.ofSeconds(1);

    private final FrameSocket socket;
    private final Handshake.NegotiatedSettings agreed;
    private final int messageBytesMax;
    private final NodeClock clock;
    private final BlockingThread reader = new BlockingThread("bridge-reader", this::broken);
    private final BlockingThread writer = new BlockingThread("bridge-writer", this::broken);
    private final Map<Integer, ClientChannel> channels = new ConcurrentHashMap<>();
    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();
    private final ChannelTransport carrier = new ConnectionTransport();
    private final AtomicBoolean isBeating = new AtomicBoolean();
    private volatile boolean isBlocked;
    /** The channel whose content header was the last frame. The reader's thread. */
    private @Nullable ClientChannel admitting;

    private ClientConnection(
            FrameSocket socket, Handshake.NegotiatedSettings agreed, int messageBytesMax, NodeClock clock) {
        this.socket = socket;
        this.agreed = agreed;
        this.messageBytesMax = messageBytesMax;
        this.clock = clock;
    }

    /**
     * Connects and logs in. Blocks.
     *
     * @param name what the other broker shows as the name of the connection
     * @param messageBytesMax a larger delivery is not read into memory
     */
    public static ClientConnection open(ClientSettings settings, String name, int messageBytesMax, NodeClock clock)
            throws ClientException {
        try {
            FrameSocket socket = FrameSocket.connect(settings);
            ClientConnection connection = null;
            try {
                Handshake.NegotiatedSettings agreed = new Handshake(socket, settings).perform(name);
                connection = new ClientConnection(socket, agreed, messageBytesMax, clock);
                connection.reader.execute(connection::read);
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

    /** The name that the broker gives itself; empty when it gives none. */
    public String clusterName() {
        return agreed.clusterName();
    }

    public int channelMax() {
        return agreed.channelMax();
    }

    public int localPort() {
        return socket.localPort();
    }

    public boolean isOpen() {
        return !ended.isDone();
    }

    /** Blocks. */
    public ClientChannel openChannel(ChannelListener listener) throws ClientException {
        for (int number = 1; number <= agreed.channelMax(); number++) {
            if (channels.containsKey(number)) {
                continue;
            }
            ClientChannel channel = new ClientChannel(carrier, number, listener, messageBytesMax);
            if (channels.putIfAbsent(number, channel) == null) {
                if (ended.isDone()) {
                    channel.end(ended.join());
                }
                channel.call(new ChannelMethod.Open());
                return channel;
            }
        }
        throw new ClientException("the remote broker's channel_max allows only " + agreed.channelMax() + " channels");
    }

    private final class ConnectionTransport implements ChannelTransport {
        private void write(WriteTask write) {
            try {
                write.to(socket);
            } catch (IOException e) {
                end("connection lost: " + Causes.describe(e));
            }
        }

        @Override
        public void writeLater(WriteTask write) {
            writer.execute(() -> write(write));
        }

        @Override
        public boolean isBlocked() {
            return isBlocked;
        }

        @Override
        public void resetAtEnd() {
            write(FrameSocket::resetAtClose);
        }

        @Override
        public int frameMax() {
            return agreed.frameMax();
        }

        @Override
        public void forget(int number, ClientChannel channel) {
            channels.remove(number, channel);
        }
    }

    private void read() {
        FrameDecoder decoder = new FrameDecoder(new FrameHandler(), FrameSocket.INCOMING_FRAME_BYTES_MAX);
        long interval = TimeUnit.SECONDS.toNanos(agreed.heartbeatSeconds());
        long heard = clock.nanoTime();
        long beaten = heard;
        try {
            socket.readTimeout((int) TimeUnit.NANOSECONDS.toMillis(interval / 4));
            while (isOpen()) {
                boolean hasHeard = readSome(decoder);
                long now = clock.nanoTime();
                heard = hasHeard ? now : heard;
                if (interval > 0 && now - heard > 2 * interval) {
                    end("missed heartbeats from the remote broker for " + 2 * agreed.heartbeatSeconds() + " seconds");
                } else if (interval > 0 && now - beaten >= interval / 2) {
                    beaten = now;
                    beat();
                }
            }
        } catch (IOException | AmqpException e) {
            end("connection lost: " + Causes.describe(e));
        }
    }

    /** @return false if the broker was silent */
    private boolean readSome(FrameDecoder decoder) throws IOException {
        if (admitting != null && !admitting.content().admit()) {
            return true;
        }
        admitting = null;
        try {
            socket.decodeNext(decoder);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    private void beat() {
        if (isBeating.compareAndSet(false, true)) {
            carrier.writeLater(open -> {
                open.write(FrameSocket.heartbeat());
                isBeating.set(false);
            });
        }
    }

    private final class FrameHandler implements FrameSink {
        @Override
        public void onMethod(int number, Method method) {
            if (number != 0) {
                on(number, channel -> channel.onMethod(method));
            } else if (method instanceof ConnectionMethod.Close close) {
                ClientException reason = new ClientException(close.replyText());
                carrier.writeLater(open -> open.write(FrameSocket.frame(0, new ConnectionMethod.CloseOk())));
                channels.values().forEach(each -> each.end(reason));
                carrier.writeLater(open -> end(close.replyText()));
            } else if (method instanceof ConnectionMethod.CloseOk) {
                end("the connection is closed");
            } else if (method instanceof ConnectionMethod.Blocked || method instanceof ConnectionMethod.Unblocked) {
                isBlocked = method instanceof ConnectionMethod.Blocked;
                channels.values().forEach(each -> each.blocked(isBlocked));
            }
        }

        @Override
        public void onHeader(int number, int classId, long bodySize, byte[] properties) {
            on(number, channel -> {
                channel.content().header(bodySize, properties);
                admitting = channel;
            });
        }

        @Override
        public void onBody(int number, ByteBuf in, int start, int length) {
            on(number, channel -> channel.content().body(in, start, length));
        }

        private void on(int number, Consumer<ClientChannel> frame) {
            ClientChannel channel = channels.get(number);
            if (channel != null) {
                frame.accept(channel);
            }
        }
    }

    private void broken(Throwable cause) {
        LOG.error("unexpected error on a connection to a remote broker", cause);
        end(FaultIsolation.reason(cause));
    }

    private void end(String reason) {
        ClientException failure = new ClientException(reason);
        if (ended.complete(failure)) {
            reader.close();
            writer.close();
            channels.values().forEach(each -> each.end(failure));
            socket.close();
        }
    }

    /** Waits for the other broker's answer only briefly. */
    @Override
    public void close() {
        Method close = new ConnectionMethod.Close(ReplyCode.SUCCESS.code(), "OK", 0, 0);
        carrier.writeLater(open -> open.write(FrameSocket.frame(0, close)));
        try {
            ClientChannel.await(ended, CLOSED_WITHIN);
        } catch (ClientException e) {
            end(e.reason());
        }
    }
}

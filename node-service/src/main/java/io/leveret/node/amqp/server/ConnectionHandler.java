package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.amqp.wire.FrameSink;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ProtocolHeader;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.clients.BrokerServices;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.DrainTimeout;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.HeartbeatTimer;
import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.clients.LoginDelay;
import io.leveret.node.clients.OpenConnection;
import io.leveret.node.clients.PublishWindow;
import io.leveret.node.clients.PublisherBlocker;
import io.leveret.node.clients.ReadCoalescer;
import io.leveret.node.clients.ReadingGate;
import io.leveret.node.clients.SendBuffer;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client connection, with its {@link ConnectionState}. Used on the event loop of its socket. */
final class ConnectionHandler
        implements ClientProtocol.Connection, FrameSink, Handshake.Host, AmqpConnection, OpenConnection {
    static final int HANDSHAKE_SECONDS_MAX = 10;
    static final int CLOSING_SECONDS_MAX = 10;
    /** Clients give up waiting for close-ok after some seconds. */
    private static final long LEAVING_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    /** The delay before a refused client is disconnected: it slows down the guessing of passwords. */
    private static final long DROP_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

    private final Channel socket;
    private final Endpoints endpoints;
    private final AmqpServerConfig config;
    private final ReplicationRequestHandler replication;
    private final ConnectionRegistry registry;
    private final SerialExecutor executor;
    private final SendBuffer buffer;
    private final FrameOutput out;
    private final FrameDecoder decoder;
    private final Handshake handshake;
    private final PublishWindow window;
    private final IncomingBodies bodies;
    private final ReadingGate reading;
    private final ReadCoalescer pauses;

    private final HeartbeatTimer heartbeats;
    private final LoginDelay held;
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final long connectedAtMillis;
    private ConnectionState state = ConnectionState.HEADER;
    private long receivedBytes;
    private boolean hasLoggedRefusedBody;
    private volatile boolean isReplicating;
    private Cancellable timeout;
    private @Nullable ConnectionContext context;
    private @Nullable ChannelTable channels;
    private @Nullable PublisherBlocker block;

    ConnectionHandler(
            Channel socket,
            ClientProtocol.DisplayNames names,
            AmqpServerConfig config,
            ReplicationRequestHandler replication,
            ClientServer server,
            SerialExecutor executor) {
        BrokerServices services = server.services();
        NodeClock clock = server.clock();
        this.socket = socket;
        this.endpoints = Endpoints.of(socket, names);
        this.config = config;
        this.replication = replication;
        this.registry = server.connections();
        this.executor = executor;

        this.window = new PublishWindow(services.memory(), services.isCongested(), executor);
        this.reading = new ReadingGate(socket, window);
        this.bodies = new IncomingBodies(window, executor, reading);
        this.pauses = new ReadCoalescer(reading, executor, clock);
        this.buffer = new SendBuffer(socket, executor, reading, services.spool(), this::writable, this::giveUp);
        this.out = new FrameOutput(buffer);
        this.heartbeats = new HeartbeatTimer(
                executor,
                out::heartbeat,
                () -> new HeartbeatTimer.Traffic(out.sentFrames(), receivedBytes, reading.isReading()),
                () -> giveUp("missed heartbeats"));
        this.held = new LoginDelay(services.authenticator(), endpoints.remote().getAddress(), executor, clock);
        this.decoder = new FrameDecoder(this, AmqpServerConfig.FRAME_BYTES_MAX);
        this.handshake = new Handshake(config, server, this);
        this.connectedAtMillis = clock.currentTimeMillis();
        this.timeout = executor.schedule(socket::close, TimeUnit.SECONDS.toNanos(HANDSHAKE_SECONDS_MAX));
    }

    @Override
    public void received(ByteBuf in, int newBytes) {
        receivedBytes += newBytes;
        boolean isMore = true;
        while (isMore) {
            try {
                isMore = takeNext(in);
            } catch (AmqpException e) {
                fail(e);
            }
        }
        bodies.onRead(in.readableBytes());
        window.settle();
        pauses.afterRead(newBytes);
    }

    private boolean takeNext(ByteBuf in) {
        switch (state) {
            case HEADER:
                return takeProtocolHeader(in);
            case DROPPED, GONE:
                in.skipBytes(in.readableBytes());
                return false;
            default:
                if (decoder.isLost()) {
                    if (state == ConnectionState.CLOSING && FrameDecoder.endsWithCloseOk(in)) {
                        state = ConnectionState.DROPPED;
                        socket.close();
                    }
                    in.skipBytes(in.readableBytes());
                    return false;
                }
                return !isBlocked() && !reading.isPaused() && decoder.decodeNext(in);
        }
    }

    private boolean isBlocked() {
        return reading.isBlocked() && state == ConnectionState.RUNNING;
    }

    private boolean takeProtocolHeader(ByteBuf in) {
        ByteBuf opening = in.slice();
        boolean isPossible = ProtocolHeader.isPossible(in);
        if (isPossible && in.readableBytes() < ProtocolHeader.BYTES) {
            return false;
        }
        if (isPossible && ProtocolHeader.read(in)) {
            state = ConnectionState.HANDSHAKE;
            handshake.start();
            return true;
        }
        state = ConnectionState.DROPPED;
        LOG.warn(
                "connection {} refused: expected the AMQP 0-9-1 protocol header, got {}",
                endpoints.name(),
                ProtocolHeader.shown(opening));
        buffer.open().writeBytes(ProtocolHeader.spoken());
        buffer.flushAndClose();
        return true;
    }

    @Override
    public void onMethod(int channel, Method method) {
        switch (state) {
            case RUNNING -> {
                if (channel == 0) {
                    onConnectionMethod(method);
                } else {
                    channels().onMethod(channel, method);
                    if (method instanceof BasicMethod.Publish && state == ConnectionState.RUNNING && block != null) {
                        block.publishing();
                    }
                }
            }
            case HANDSHAKE -> {
                if (channel == 0) {
                    handshake.onMethod(method);
                } else {
                    drop(Handshake.OUT_OF_TURN);
                }
            }
            case CLOSING, LEFT -> onMethodWhileClosing(channel, method);
            default -> {
                // the connection is ending
            }
        }
    }

    private void onConnectionMethod(Method method) {
        if (method instanceof ConnectionMethod.Close) {
            LOG.info("connection {} closed by its client", endpoints.name());
            state = ConnectionState.LEAVING;
            reading.closing();
            timeout = new DrainTimeout(reading, this::sayGoodbye, LEAVING_NANOS_MAX);
            channels().leave(this::left);
        } else if (method instanceof ConnectionMethod.UpdateSecret update) {
            updateSecret(update);
        } else {
            throw AmqpException.connection(ReplyCode.CHANNEL_ERROR, "unexpected method in connection state running")
                    .at(method.classId(), method.methodId());
        }
    }

    private void updateSecret(ConnectionMethod.UpdateSecret update) {
        ConnectionContext open = Objects.requireNonNull(context, "running without having entered");
        BiConsumer<ReplyCode, String> refuse =
                (code, reason) -> fail(AmqpException.connection(code, reason).at(update.classId(), update.methodId()));
        Consumer<@Nullable String> answer = refusal -> {
            if (refusal != null) {
                refuse.accept(ReplyCode.NOT_ALLOWED, refusal);
            } else if (state == ConnectionState.RUNNING) {
                LOG.info("connection {} updated its secret, reason: {}", name(), ClientLogin.shown(update.reason()));
                send(new ConnectionMethod.UpdateSecretOk());
            }
        };
        Consumer<String> notChecked = reason -> refuse.accept(ReplyCode.RESOURCE_ERROR, reason);
        handshake.entrance().updateSecret(this, open, update.newSecret(), answer, notChecked);
    }

    /** Deletes the exclusive queues before close-ok, because the client may declare them again at once. */
    private void left() {
        endChannels();
        ConnectionContext open = Objects.requireNonNull(context, "leaving without having entered");
        open.vhost().closeOwner(open.owner()).thenRun(() -> executor.run(this::sayGoodbye));
    }

    private void sayGoodbye() {
        if (state == ConnectionState.LEAVING && channels().hasHeldPublishes()) {
            // A client without confirms takes close-ok as a sign that its publishes were routed.
            drop("was closed while its publishes waited for this node to reach a majority");
        } else if (state == ConnectionState.LEAVING) {
            state = ConnectionState.LEFT;
            endChannels(); // the commands of some may have taken too long
            closeSoon();
            // By then the queues have what this batch gave back to them, and the channels have answered.
            executor.atEndOfBatch(() -> send(new ConnectionMethod.CloseOk()));
        }
    }

    /** Leaves it to the client to close the socket, for {@link #CLOSING_SECONDS_MAX}. */
    private void closeSoon() {
        timeout.cancel();
        timeout = executor.schedule(socket::close, TimeUnit.SECONDS.toNanos(CLOSING_SECONDS_MAX));
    }

    private void onMethodWhileClosing(int channel, Method method) {
        if (channel == 0 && method instanceof ConnectionMethod.CloseOk) {
            state = ConnectionState.DROPPED;
            socket.close();
        } else if (channel == 0 && method instanceof ConnectionMethod.Close) {
            send(new ConnectionMethod.CloseOk());
        }
    }

    private ChannelTable channels() {
        return Objects.requireNonNull(channels, "running without channels");
    }

    @Override
    public void onHeader(int number, int classId, long bodySize, byte[] properties) {
        if (state == ConnectionState.HANDSHAKE) {
            drop(Handshake.OUT_OF_TURN);
        } else if (state == ConnectionState.RUNNING) {
            if (number == 0) {
                throw FrameDecoder.unexpectedHeader(properties);
            }
            channels().get(number).onHeader(classId, bodySize, properties);
        }
    }

    @Override
    public void onBody(int number, ByteBuf in, int start, int length) {
        if (state == ConnectionState.HANDSHAKE) {
            drop(Handshake.OUT_OF_TURN);
        } else if (state == ConnectionState.RUNNING) {
            if (number == 0) {
                throw FrameDecoder.unexpectedBody(in.slice(start, length));
            }
            channels().get(number).onBody(in, start, length);
        }
    }

    @Override
    public Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public void send(Method method) {
        out.method(0, method);
    }

    @Override
    public boolean isInHandshake() {
        return state == ConnectionState.HANDSHAKE;
    }

    @Override
    public void drop(String why) {
        state = ConnectionState.DROPPED;
        LOG.warn("connection {} {}; dropped", endpoints.name(), why);
        timeout.cancel();
        held.hold(DROP_NANOS, socket::close, socket::close);
    }

    @Override
    public void refuseLogin(String user, String why, @Nullable AmqpException fault) {
        LOG.warn("connection {} {}; refused", endpoints.name(), why);
        timeout.cancel();
        if (fault == null) {
            state = ConnectionState.DROPPED;
            held.holdLogin(user, DROP_NANOS, socket::close, socket::close);
        } else {
            held.holdLogin(user, 0, () -> close(fault), socket::close);
        }
    }

    @Override
    public void refuse(AmqpException fault) {
        LOG.warn("connection {} refused: {}", endpoints.name(), fault.replyText());
        close(fault);
    }

    @Override
    public void tuned(int frameBytesMax, int heartbeatSeconds) {
        decoder.setFrameBytesMax(frameBytesMax);
        out.setFrameBytesMax(frameBytesMax);
        if (heartbeatSeconds > 0) {
            heartbeats.start(TimeUnit.SECONDS.toNanos(heartbeatSeconds) / 2);
        }
    }

    @Override
    public void opened(Login login, VirtualHost vhost) {
        timeout.cancel();
        ConnectionContext open = handshake.entrance().context(login, vhost, buffer, reading);
        context = open;
        channels =
                new ChannelTable(registry, open, this, handshake.agreed().channelMax(), config.settleTimeoutMillis());
        block = new PublisherBlocker(registry, open, this::tellBlocked);
        state = ConnectionState.RUNNING;
        send(new ConnectionMethod.OpenOk());
        LOG.info("connection {} opened: user '{}', vhost '{}'", endpoints.name(), login.user(), vhost.name());
        handshake.entrance().opened(this, open);
    }

    private void tellBlocked(@Nullable String reason) {
        if (state == ConnectionState.RUNNING && handshake.hasCapability("connection.blocked")) {
            send(reason == null ? new ConnectionMethod.Unblocked() : new ConnectionMethod.Blocked(reason));
        }
    }

    @Override
    public void broken() {
        fail(AmqpException.connection(ReplyCode.INTERNAL_ERROR, "internal error, see the log of the node"));
    }

    private void giveUp(String why) {
        LOG.warn("connection {} {}; closed", endpoints.name(), why);
        socket.close();
    }

    @Override
    public void fail(AmqpException fault) {
        switch (state) {
            case RUNNING -> {
                LOG.warn("connection {} failed: {}", endpoints.name(), fault.replyText());
                close(fault);
            }
            case HANDSHAKE -> drop(Handshake.OUT_OF_TURN + " (" + fault.replyText() + ")");
            default -> {
                // the connection is ending already
            }
        }
    }

    private void close(AmqpException fault) {
        state = ConnectionState.CLOSING;
        endChannels();
        send(new ConnectionMethod.Close(fault.code().code(), fault.replyText(), fault.classId(), fault.methodId()));
        reading.closing();
        closeSoon();
    }

    @Override
    public void force(String reason) {
        if (state == ConnectionState.RUNNING) {
            fail(AmqpException.connection(ReplyCode.CONNECTION_FORCED, reason));
        } else if (state != ConnectionState.CLOSING && state != ConnectionState.DROPPED) {
            socket.close();
        }
    }

    @Override
    public void unblock() {
        if (block != null) {
            block.cleared();
        }
    }

    @Override
    public FrameOutput frames() {
        return out;
    }

    @Override
    public IncomingBodies bodies() {
        return bodies;
    }

    @Override
    public void logRefusedBody(String reason) {
        if (!hasLoggedRefusedBody) {
            hasLoggedRefusedBody = true;
            LOG.warn("connection {} of user '{}' lost a publish: {}", name(), ClientLogin.shown(user()), reason);
        }
    }

    @Override
    public Handshake handshake() {
        return handshake;
    }

    @Override
    public ReplicationRequestHandler replicates() {
        isReplicating = true;
        return replication;
    }

    @Override
    public boolean isReplicating() {
        return isReplicating;
    }

    @Override
    public void released(int channel) {
        channels().released(channel);
    }

    @Override
    public void writable() {
        if (buffer.takeMore() && (state == ConnectionState.RUNNING || state == ConnectionState.LEAVING)) {
            channels().writable();
        }
    }

    /** Its unacknowledged deliveries are not requeued meanwhile, so the time is short. */
    @Override
    public long drainNanos(boolean hasBufferedBytes) {
        return reading.hasPausedInput(hasBufferedBytes) ? LEAVING_NANOS_MAX : 0;
    }

    @Override
    public ReadingGate reading() {
        return reading;
    }

    @Override
    public void disconnected() {
        if (isBlocked()) {
            LOG.warn(
                    "connection {} closed while blocked by a resource alarm; what it published while blocked is dropped",
                    endpoints.name());
        } else if (state == ConnectionState.RUNNING) {
            LOG.warn("connection {}: client unexpectedly closed TCP connection", endpoints.name());
        }
        if (state != ConnectionState.DROPPED && channels != null && channels.hasHeldPublishes()) {
            LOG.warn("connection {} closed while its publishes waited; they are dropped", endpoints.name());
        }
        state = ConnectionState.GONE;
        timeout.cancel();
        heartbeats.stop();
        held.forget();
        endChannels();
        window.close();
        buffer.discard();
        ConnectionContext was = context;
        if (was != null) {
            handshake.entrance().closed(this, was);
        }
        gone.complete(null);
    }

    /** Ends the channels and releases the permit of the connection, before the client is told of the close. */
    private void endChannels() {
        handshake.entrance().leave();
        if (channels != null) {
            channels.terminate();
        }
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public boolean isGone() {
        return gone.isDone();
    }

    @Override
    public CompletionStage<Void> gone() {
        return gone;
    }

    @Override
    public @Nullable ConnectionContext context() {
        return context;
    }

    @Override
    public ConnectionStatistics statistics() {
        String shown = state == ConnectionState.RUNNING ? reading.shown(registry.alarm() != null) : "closing";
        return ConnectionStatistics.of(
                endpoints,
                context,
                handshake.agreed(),
                new ConnectionStatistics.ConnectionCounters(
                        connectedAtMillis,
                        shown,
                        channels == null ? 0 : channels.size(),
                        receivedBytes,
                        decoder.frames(),
                        out.sentFrames(),
                        ConnectionStatistics.PublishMemoryUsage.of(reading, bodies)),
                buffer);
    }

    @Override
    public boolean supportsCancelNotify() {
        return handshake.hasCapability("consumer_cancel_notify");
    }

    @Override
    public List<ChannelStatistics> channelStatistics() {
        return channels == null ? List.of() : channels.statistics(endpoints.remote());
    }
}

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

/** Handles one AMQP client connection, driven by a {@link ConnectionState}. Owned by its socket's event loop. */
final class ConnectionHandler
        implements ClientProtocol.Connection, FrameSink, Handshake.Host, AmqpConnection, OpenConnection {
    static final int HANDSHAKE_TIMEOUT_SECONDS = 10;
    static final int CLOSE_TIMEOUT_SECONDS = 10;
    /** Time limit for completing a client's close, because clients wait only a few seconds for close-ok. */
    private static final long CLIENT_CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Delay before a refused client is disconnected, to slow down password guessing. */
    private static final long DROP_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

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
    private final ReadingGate readingGate;
    private final ReadCoalescer readPauses;

    private final HeartbeatTimer heartbeats;
    private final LoginDelay loginDelay;
    private final CompletableFuture<Void> disconnectFuture = new CompletableFuture<>();
    private final long connectedAtMillis;
    private ConnectionState state = ConnectionState.HEADER;
    private long receivedBytes;
    private boolean hasLoggedRefusedBody;
    private volatile boolean isReplicating;
    private Cancellable timeout;
    private @Nullable ConnectionContext context;
    private @Nullable ChannelTable channels;
    private @Nullable PublisherBlocker publisherBlock;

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
        this.readingGate = new ReadingGate(socket, window);
        this.bodies = new IncomingBodies(window, executor, readingGate);
        this.readPauses = new ReadCoalescer(readingGate, executor, clock);
        this.buffer = new SendBuffer(socket, executor, readingGate, services.spool(), this::onWritable, this::abort);
        this.out = new FrameOutput(buffer);
        this.heartbeats = new HeartbeatTimer(
                executor,
                out::writeHeartbeat,
                () -> new HeartbeatTimer.Traffic(out.sentFrames(), receivedBytes, readingGate.isReading()),
                () -> abort("missed heartbeats"));
        this.loginDelay =
                new LoginDelay(services.authenticator(), endpoints.remote().getAddress(), executor, clock);
        this.decoder = new FrameDecoder(this, AmqpServerConfig.MAX_FRAME_BYTES);
        this.handshake = new Handshake(config, server, this);
        this.connectedAtMillis = clock.currentTimeMillis();
        this.timeout = executor.schedule(socket::close, TimeUnit.SECONDS.toNanos(HANDSHAKE_TIMEOUT_SECONDS));
    }

    @Override
    public void onBytesReceived(ByteBuf in, int newBytes) {
        receivedBytes += newBytes;
        boolean hasMore = true;
        while (hasMore) {
            try {
                hasMore = decodeNext(in);
            } catch (AmqpException e) {
                fail(e);
            }
        }
        bodies.onRead(in.readableBytes());
        window.syncWithPool();
        readPauses.afterRead(newBytes);
    }

    private boolean decodeNext(ByteBuf in) {
        switch (state) {
            case HEADER:
                return readProtocolHeader(in);
            case DROPPED, DISCONNECTED:
                in.skipBytes(in.readableBytes());
                return false;
            default:
                if (decoder.isFramingBroken()) {
                    if (state == ConnectionState.CLOSING && FrameDecoder.endsWithCloseOk(in)) {
                        state = ConnectionState.DROPPED;
                        socket.close();
                    }
                    in.skipBytes(in.readableBytes());
                    return false;
                }
                return !isBlocked() && !readingGate.isPaused() && decoder.decodeNext(in);
        }
    }

    private boolean isBlocked() {
        return readingGate.isBlocked() && state == ConnectionState.RUNNING;
    }

    private boolean readProtocolHeader(ByteBuf in) {
        ByteBuf firstBytes = in.slice();
        boolean isValidPrefix = ProtocolHeader.couldBeHeader(in);
        if (isValidPrefix && in.readableBytes() < ProtocolHeader.BYTES) {
            return false;
        }
        if (isValidPrefix && ProtocolHeader.read(in)) {
            state = ConnectionState.HANDSHAKE;
            handshake.start();
            return true;
        }
        state = ConnectionState.DROPPED;
        LOG.warn(
                "connection {} refused: expected the AMQP 0-9-1 protocol header, got {}",
                endpoints.name(),
                ProtocolHeader.describe(firstBytes));
        buffer.openBuffer().writeBytes(ProtocolHeader.supportedHeader());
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
                    if (method instanceof BasicMethod.Publish
                            && state == ConnectionState.RUNNING
                            && publisherBlock != null) {
                        publisherBlock.onPublishStarted();
                    }
                }
            }
            case HANDSHAKE -> {
                if (channel == 0) {
                    handshake.onMethod(method);
                } else {
                    drop(Handshake.INCOMPLETE_HANDSHAKE_REASON);
                }
            }
            case CLOSING, CLIENT_CLOSED -> onMethodWhileClosing(channel, method);
            default -> {
                // the connection is closing
            }
        }
    }

    private void onConnectionMethod(Method method) {
        if (method instanceof ConnectionMethod.Close) {
            LOG.info("connection {} closed by its client", endpoints.name());
            state = ConnectionState.CLIENT_CLOSING;
            readingGate.onClosing();
            timeout = new DrainTimeout(readingGate, this::completeClientClose, CLIENT_CLOSE_TIMEOUT_NANOS);
            channels().closeAfterPendingCommands(this::onChannelsClosed);
        } else if (method instanceof ConnectionMethod.UpdateSecret update) {
            updateSecret(update);
        } else {
            throw AmqpException.connection(ReplyCode.CHANNEL_ERROR, "unexpected method in connection state running")
                    .withMethod(method.classId(), method.methodId());
        }
    }

    private void updateSecret(ConnectionMethod.UpdateSecret update) {
        ConnectionContext activeContext = Objects.requireNonNull(context, "running without having entered");
        BiConsumer<ReplyCode, String> refuse = (code, reason) ->
                fail(AmqpException.connection(code, reason).withMethod(update.classId(), update.methodId()));
        Consumer<@Nullable String> onResult = refusal -> {
            if (refusal != null) {
                refuse.accept(ReplyCode.NOT_ALLOWED, refusal);
            } else if (state == ConnectionState.RUNNING) {
                LOG.info(
                        "connection {} updated its secret, reason: {}",
                        name(),
                        ClientLogin.sanitizeForLog(update.reason()));
                send(new ConnectionMethod.UpdateSecretOk());
            }
        };
        Consumer<String> onCheckFailed = reason -> refuse.accept(ReplyCode.RESOURCE_ERROR, reason);
        handshake.clientLogin().updateSecret(this, activeContext, update.newSecret(), onResult, onCheckFailed);
    }

    /** Deletes the exclusive queues before sending close-ok, because the client may redeclare them immediately. */
    private void onChannelsClosed() {
        closeChannels();
        ConnectionContext activeContext = Objects.requireNonNull(context, "leaving without having entered");
        activeContext
                .vhost()
                .deleteExclusiveQueues(activeContext.owner())
                .thenRun(() -> executor.run(this::completeClientClose));
    }

    private void completeClientClose() {
        if (state == ConnectionState.CLIENT_CLOSING && channels().hasHeldPublishes()) {
            // Send no close-ok, which a client without confirms would take to mean that its publishes were routed.
            drop("was closed while its publishes waited for this node to reach a majority");
        } else if (state == ConnectionState.CLIENT_CLOSING) {
            state = ConnectionState.CLIENT_CLOSED;
            closeChannels(); // some channels may still have commands pending after the timeout
            scheduleSocketClose();
            // By the end of the batch, the unacked messages are requeued and the channels have sent their replies.
            executor.atEndOfBatch(() -> send(new ConnectionMethod.CloseOk()));
        }
    }

    /** Gives the client {@link #CLOSE_TIMEOUT_SECONDS} to close the socket before the server does. */
    private void scheduleSocketClose() {
        timeout.cancel();
        timeout = executor.schedule(socket::close, TimeUnit.SECONDS.toNanos(CLOSE_TIMEOUT_SECONDS));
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
            drop(Handshake.INCOMPLETE_HANDSHAKE_REASON);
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
            drop(Handshake.INCOMPLETE_HANDSHAKE_REASON);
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
        out.writeMethod(0, method);
    }

    @Override
    public boolean isInHandshake() {
        return state == ConnectionState.HANDSHAKE;
    }

    @Override
    public void drop(String reason) {
        state = ConnectionState.DROPPED;
        LOG.warn("connection {} {}; dropped", endpoints.name(), reason);
        timeout.cancel();
        loginDelay.delay(DROP_DELAY_NANOS, socket::close, socket::close);
    }

    @Override
    public void refuseLogin(String user, String reason, @Nullable AmqpException error) {
        LOG.warn("connection {} {}; refused", endpoints.name(), reason);
        timeout.cancel();
        if (error == null) {
            state = ConnectionState.DROPPED;
            loginDelay.delayLoginFailure(user, DROP_DELAY_NANOS, socket::close, socket::close);
        } else {
            loginDelay.delayLoginFailure(user, 0, () -> close(error), socket::close);
        }
    }

    @Override
    public void refuse(AmqpException error) {
        LOG.warn("connection {} refused: {}", endpoints.name(), error.replyText());
        close(error);
    }

    @Override
    public void onTuned(int maxFrameBytes, int heartbeatSeconds) {
        decoder.setMaxFrameBytes(maxFrameBytes);
        out.setMaxFrameBytes(maxFrameBytes);
        if (heartbeatSeconds > 0) {
            heartbeats.start(TimeUnit.SECONDS.toNanos(heartbeatSeconds) / 2);
        }
    }

    @Override
    public void onOpened(Login login, VirtualHost vhost) {
        timeout.cancel();
        ConnectionContext activeContext = handshake.clientLogin().createContext(login, vhost, buffer, readingGate);
        context = activeContext;
        channels = new ChannelTable(
                registry,
                activeContext,
                this,
                handshake.negotiatedParameters().channelMax(),
                config.settleTimeoutMillis());
        publisherBlock = new PublisherBlocker(registry, activeContext, this::notifyBlocked);
        state = ConnectionState.RUNNING;
        send(new ConnectionMethod.OpenOk());
        LOG.info("connection {} opened: user '{}', vhost '{}'", endpoints.name(), login.user(), vhost.name());
        handshake.clientLogin().onOpened(this, activeContext);
    }

    private void notifyBlocked(@Nullable String reason) {
        if (state == ConnectionState.RUNNING && handshake.hasCapability("connection.blocked")) {
            send(reason == null ? new ConnectionMethod.Unblocked() : new ConnectionMethod.Blocked(reason));
        }
    }

    @Override
    public void closeWithInternalError() {
        fail(AmqpException.connection(ReplyCode.INTERNAL_ERROR, "internal error, see the log of the node"));
    }

    private void abort(String reason) {
        LOG.warn("connection {} {}; closed", endpoints.name(), reason);
        socket.close();
    }

    @Override
    public void fail(AmqpException error) {
        switch (state) {
            case RUNNING -> {
                LOG.warn("connection {} failed: {}", endpoints.name(), error.replyText());
                close(error);
            }
            case HANDSHAKE -> drop(Handshake.INCOMPLETE_HANDSHAKE_REASON + " (" + error.replyText() + ")");
            default -> {
                // the connection is already closing
            }
        }
    }

    private void close(AmqpException error) {
        state = ConnectionState.CLOSING;
        closeChannels();
        send(new ConnectionMethod.Close(error.code().code(), error.replyText(), error.classId(), error.methodId()));
        readingGate.onClosing();
        scheduleSocketClose();
    }

    @Override
    public void forceClose(String reason) {
        if (state == ConnectionState.RUNNING) {
            fail(AmqpException.connection(ReplyCode.CONNECTION_FORCED, reason));
        } else if (state != ConnectionState.CLOSING && state != ConnectionState.DROPPED) {
            socket.close();
        }
    }

    @Override
    public void unblock() {
        if (publisherBlock != null) {
            publisherBlock.onAlarmCleared();
        }
    }

    @Override
    public FrameOutput frameOutput() {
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
            LOG.warn(
                    "connection {} of user '{}' lost a publish: {}",
                    name(),
                    ClientLogin.sanitizeForLog(user()),
                    reason);
        }
    }

    @Override
    public Handshake handshake() {
        return handshake;
    }

    @Override
    public ReplicationRequestHandler markAsReplicationLink() {
        isReplicating = true;
        return replication;
    }

    @Override
    public boolean isReplicating() {
        return isReplicating;
    }

    @Override
    public void onChannelReleased(int channel) {
        channels().onChannelReleased(channel);
    }

    @Override
    public void onWritable() {
        if (buffer.onSocketWritable()
                && (state == ConnectionState.RUNNING || state == ConnectionState.CLIENT_CLOSING)) {
            channels().onWritable();
        }
    }

    /** Kept short, because the connection's unacknowledged deliveries are not requeued while it drains. */
    @Override
    public long drainTimeoutNanos(boolean hasBufferedBytes) {
        return readingGate.hasPausedInput(hasBufferedBytes) ? CLIENT_CLOSE_TIMEOUT_NANOS : 0;
    }

    @Override
    public ReadingGate readingGate() {
        return readingGate;
    }

    @Override
    public void onDisconnected() {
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
        state = ConnectionState.DISCONNECTED;
        timeout.cancel();
        heartbeats.stop();
        loginDelay.cancel();
        closeChannels();
        window.close();
        buffer.discard();
        ConnectionContext closedContext = context;
        if (closedContext != null) {
            handshake.clientLogin().onClosed(this, closedContext);
        }
        disconnectFuture.complete(null);
    }

    /** Closes the channels and releases the connection's permit, before the client is notified of the close. */
    private void closeChannels() {
        handshake.clientLogin().release();
        if (channels != null) {
            channels.terminate();
        }
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public boolean isDisconnected() {
        return disconnectFuture.isDone();
    }

    @Override
    public CompletionStage<Void> closeFuture() {
        return disconnectFuture;
    }

    @Override
    public @Nullable ConnectionContext context() {
        return context;
    }

    @Override
    public ConnectionStatistics statistics() {
        String displayState =
                state == ConnectionState.RUNNING ? readingGate.listingState(registry.alarmReason() != null) : "closing";
        return ConnectionStatistics.of(
                endpoints,
                context,
                handshake.negotiatedParameters(),
                new ConnectionStatistics.ConnectionCounters(
                        connectedAtMillis,
                        displayState,
                        channels == null ? 0 : channels.size(),
                        receivedBytes,
                        decoder.frameCount(),
                        out.sentFrames(),
                        ConnectionStatistics.PublishMemoryUsage.of(readingGate, bodies)),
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

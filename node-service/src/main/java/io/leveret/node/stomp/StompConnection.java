package io.leveret.node.stomp;

import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.DrainTimeout;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.HeartbeatTimer;
import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.clients.OpenConnection;
import io.leveret.node.clients.PublishWindow;
import io.leveret.node.clients.ReadCoalescer;
import io.leveret.node.clients.ReadingGate;
import io.leveret.node.clients.SendBuffer;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One STOMP client connection. Used on the event loop of its socket.
 *
 * <p>Unlike in AMQP, a client may send frames without waiting for any response, and then close its socket. The
 * connection therefore outlives its socket until all received frames are processed, or its {@link DrainTimeout}
 * expires.
 *
 * <p>Bound: at most {@link #MAX_PRE_LOGIN_BYTES} are decoded before login. After that, the {@link ReadingGate} bounds
 * the input.
 */
final class StompConnection
        implements ClientProtocol.Connection,
                OpenConnection,
                FrameDecoder.Listener,
                StompLogin.Host,
                StompChannel.Host,
                WebSocketHandler.Client {

    private static final Logger LOG = LoggerFactory.getLogger(StompConnection.class);

    /** Small enough that no body received before login needs memory from the pool. */
    private static final int MAX_PRE_LOGIN_BYTES =
            Math.min(FrameDecoder.MAX_HEADER_SECTION_BYTES, MessagePool.SMALL_BYTES);

    private static final long DRAIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Frame IMPLICIT_CONNECT = new Frame("", Map.of(), new byte[0], 0);

    private final Channel socket;
    private final Transport transport;
    private final StompConfig config;
    private final ClientServer server;
    private final SerialExecutor executor;
    private final PublishWindow window;
    private final ReadingGate readingGate;
    private final IncomingBodies bodies;
    private final ReadCoalescer pauses;
    private final SendBuffer buffer;
    private final FrameOutput out;
    private final FrameDecoder decoder;
    private final int maxBodyBytes;
    private final List<HeartbeatTimer> heartbeats = new ArrayList<>();
    private final CompletableFuture<Void> closeFuture = new CompletableFuture<>();
    private final long connectedAtMillis;

    /** Frames that were pipelined after CONNECT, buffered until the login succeeds. */
    private final List<Frame> preLoginFrames = new ArrayList<>();

    private State state = State.NEW;
    private volatile Endpoints endpoints;
    private ConnectParameters connectParameters = new ConnectParameters(ConnectParameters.OLDEST_VERSION, 0, 0);
    private boolean shouldSendConnected;
    private int preLoginBytes;
    private boolean isWaitingForLogin;
    private boolean isDisconnected;
    private long receivedBytes;
    private Cancellable timeout;
    private @Nullable StompLogin login;
    private @Nullable ConnectionContext context;
    private @Nullable StompChannel channel;

    private enum State {
        /** Waiting for CONNECT. */
        NEW,
        LOGGING_IN,
        RUNNING,
        /** DISCONNECT was received, and the exclusive queues are being deleted. */
        LEAVING,
        /** The last frame was sent. Further input is discarded, or the client could get a TCP reset instead. */
        CLOSING
    }

    StompConnection(
            Channel socket,
            Endpoints endpoints,
            Transport transport,
            StompConfig config,
            ClientServer server,
            SerialExecutor executor) {
        this.socket = socket;
        this.endpoints = endpoints;
        this.transport = transport;
        this.config = config;
        this.server = server;
        this.executor = executor;
        window = new PublishWindow(server.services().memory(), server.services().isCongested(), executor);
        readingGate = new ReadingGate(socket, window);
        pauses = new ReadCoalescer(readingGate, executor, server.clock());
        buffer =
                new SendBuffer(socket, executor, readingGate, server.services().spool(), this::onWritable, this::abort);
        out = new FrameOutput(buffer, transport.framing());
        maxBodyBytes = Math.min(transport.maxBodyBytes(), server.limits().maxMessageBytes());
        bodies = new IncomingBodies(window, executor, readingGate);
        decoder = new FrameDecoder(
                this,
                bodies::reserve,
                maxBodyBytes,
                maxBodyBytes == transport.maxBodyBytes() ? transport.limitName() : "max_message_size");
        connectedAtMillis = server.clock().currentTimeMillis();
        timeout = executor.schedule(this::onLoginTimeout, config.loginTimeout().toNanos());
    }

    private void onLoginTimeout() {
        close(StompException.fatal(
                "Login timeout", "No login within " + config.loginTimeout().toSeconds() + " s (stomp.login_timeout)."));
    }

    @Override
    public void onBytesReceived(ByteBuf in, int newBytes) {
        receivedBytes += newBytes;
        if (channel == null) {
            ByteBuf allowed =
                    in.slice(in.readerIndex(), Math.min(in.readableBytes(), MAX_PRE_LOGIN_BYTES - preLoginBytes));
            boolean isTruncated = allowed.readableBytes() < in.readableBytes();
            decoder.decode(allowed);
            preLoginBytes += allowed.readerIndex();
            in.skipBytes(allowed.readerIndex());
            if (isTruncated && state == State.NEW) {
                close(FrameDecoder.tooLarge("CONNECT may have " + MAX_PRE_LOGIN_BYTES + " bytes."));
            } else if (isTruncated && state == State.LOGGING_IN && !isWaitingForLogin) {
                isWaitingForLogin = true;
                readingGate.onBacklogChanged(true);
            }
        }
        if (state != State.NEW && state != State.LOGGING_IN) {
            decoder.decode(in);
        }
        window.syncWithPool();
        pauses.afterRead(newBytes);
    }

    @Override
    public void onCommand(String command) {
        if (state != State.NEW || command.equals("CONNECT") || command.equals("STOMP")) {
            return;
        }
        if (transport.isImplicitConnect()) {
            logIn(IMPLICIT_CONNECT);
        } else {
            close(StompException.fatal("Illegal command", "You must log in using CONNECT first"));
        }
    }

    @Override
    public void onFrame(Frame frame) {
        if (channel != null) {
            channel.offer(frame);
        } else if (state == State.NEW) {
            connectParameters = ConnectParameters.negotiate(frame);
            shouldSendConnected = true;
            logIn(connectParameters.normalise(frame));
        } else {
            preLoginFrames.add(frame);
        }
    }

    @Override
    public boolean isPaused() {
        return readingGate.isPaused();
    }

    @Override
    public boolean isDestinationStalled(Frame partialFrame) {
        return channel != null && channel.isDestinationStalled(partialFrame);
    }

    @Override
    public void onMalformedFrame(StompException error) {
        decoder.close();
        StompChannel currentChannel = channel;
        if (currentChannel == null) {
            close(error);
        } else {
            currentChannel.afterFrames(() -> currentChannel.fail(error));
        }
    }

    private void logIn(Frame connectFrame) {
        state = State.LOGGING_IN;
        endpoints = new Endpoints(
                endpoints.remote(),
                endpoints.local(),
                endpoints.tls(),
                Transport.names(transport.name(), connectParameters.version()));
        login = new StompLogin(server, endpoints, executor, this);
        login.start(connectFrame, transport, config.defaultVhost(), () -> abort("failed to log in"));
    }

    @Override
    public boolean isLoggingIn() {
        return state == State.LOGGING_IN;
    }

    @Override
    public void onLoggedIn(Login userLogin, VirtualHost vhost) {
        timeout.cancel();
        state = State.RUNNING;
        ClientLogin clientLogin = requireLogin().clientLogin();
        ConnectionContext connectionContext = clientLogin.createContext(userLogin, vhost, buffer, readingGate);
        context = connectionContext;
        StompChannel newChannel =
                new StompChannel(connectionContext, server.connections(), config, connectParameters, out, this);
        channel = newChannel;
        LOG.info(
                "{} connection {} opened: user '{}', vhost '{}'",
                transport.name(),
                name(),
                userLogin.user(),
                vhost.name());
        clientLogin.onOpened(this, connectionContext);
        newChannel.open(() -> completeConnect(newChannel.id()));
        preLoginFrames.forEach(newChannel::offer);
        preLoginFrames.clear();
        if (state == State.RUNNING && isDisconnected) {
            drain(newChannel);
        } else if (isWaitingForLogin) {
            readingGate.onBacklogChanged(false);
            readingGate.replay();
        }
    }

    private void completeConnect(String sessionId) {
        if (shouldSendConnected) {
            out.send(new FrameHeaderEncoder("CONNECTED")
                    .add("server", config.server())
                    .add("session", sessionId)
                    .add("heart-beat", connectParameters.sendMillis() + "," + connectParameters.receiveMillis())
                    .add("version", connectParameters.version()));
        }
        startHeartbeat(connectParameters.sendMillis(), out::sendHeartbeat, () -> false);
        startHeartbeat(connectParameters.receiveMillis(), () -> {}, readingGate::isReading);
    }

    /** Starts the heartbeat timer for one direction, because each has its own interval. */
    private void startHeartbeat(long intervalMillis, Runnable send, BooleanSupplier shouldDetectSilence) {
        if (intervalMillis > 0 && state == State.RUNNING && !isDisconnected) {
            HeartbeatTimer timer = new HeartbeatTimer(
                    executor,
                    send,
                    () -> new HeartbeatTimer.Traffic(
                            out.sentFrames(), receivedBytes, shouldDetectSilence.getAsBoolean()),
                    () -> close(StompException.fatal(
                            "Missed heartbeats", "Nothing came for twice " + intervalMillis + " ms.")));
            heartbeats.add(timer);
            timer.start(TimeUnit.MILLISECONDS.toNanos(intervalMillis) / 2);
        }
    }

    /** Deletes the exclusive queues before sending the RECEIPT, because the client may redeclare them immediately. */
    @Override
    public void onDisconnectFrame(@Nullable String receipt) {
        LOG.info("{} connection {} closed by its client", transport.name(), name());
        state = State.LEAVING;
        closeChannel();
        Runnable sendReceiptAndClose = () -> {
            if (receipt != null) {
                out.sendReceipt(receipt);
            }
            close();
        };
        restartTimer(sendReceiptAndClose, CLOSE_TIMEOUT_NANOS);
        ConnectionContext connectionContext = Objects.requireNonNull(context, "leaving without having entered");
        connectionContext
                .vhost()
                .deleteExclusiveQueues(connectionContext.owner())
                .thenRun(() -> executor.run(sendReceiptAndClose));
    }

    @Override
    public void close(StompException error) {
        if (state != State.CLOSING) {
            LOG.warn("{} connection {} is closed. {}", transport.name(), name(), error.forLog());
            out.sendError(error);
            close();
        }
    }

    private void close() {
        if (state == State.CLOSING) {
            return;
        }
        state = State.CLOSING;
        closeChannel();
        out.close();
        readingGate.onClosing();
        restartTimer(socket::close, CLOSE_TIMEOUT_NANOS);
        if (isDisconnected) {
            finish();
        }
    }

    private void closeChannel() {
        decoder.close();
        heartbeats.forEach(HeartbeatTimer::stop);
        if (login != null) {
            login.close();
        }
        if (channel != null) {
            channel.close();
        }
    }

    private void restartTimer(Runnable task, long delayNanos) {
        timeout.cancel();
        timeout = executor.schedule(task, delayNanos);
    }

    private void abort(String reason) {
        LOG.warn("{} connection {} {}; closed", transport.name(), name(), reason);
        close();
        socket.close();
    }

    @Override
    public long drainTimeoutNanos(boolean hasBufferedBytes) {
        return readingGate.hasPausedInput(hasBufferedBytes) ? DRAIN_TIMEOUT_NANOS : 0;
    }

    @Override
    public ReadingGate readingGate() {
        return readingGate;
    }

    @Override
    public void onDisconnected() {
        isDisconnected = true;
        out.discard();
        decoder.close();
        heartbeats.forEach(HeartbeatTimer::stop);
        if (state == State.CLOSING) {
            finish();
        } else if (readingGate.isBlocked()) {
            abort("was closed by its client while a resource alarm blocked it, so its last SENDs are dropped");
        } else if (channel != null && state == State.RUNNING) {
            drain(channel);
        } else if (preLoginFrames.isEmpty()) {
            close();
        }
    }

    private void drain(StompChannel openChannel) {
        timeout.cancel();
        timeout = new DrainTimeout(
                readingGate,
                () -> abort("was closed by its client, and its last frames did not complete"),
                DRAIN_TIMEOUT_NANOS);
        openChannel.afterFrames(() -> {
            LOG.info("{} connection {} closed by its client without DISCONNECT", transport.name(), name());
            close();
        });
    }

    private void finish() {
        timeout.cancel();
        window.close();
        if (context != null) {
            requireLogin().clientLogin().onClosed(this, context);
        }
        closeFuture.complete(null);
    }

    private StompLogin requireLogin() {
        return Objects.requireNonNull(login, "no login has begun");
    }

    @Override
    public void onWritable() {
        if (!isDisconnected && buffer.onSocketWritable() && channel != null && state == State.RUNNING) {
            channel.onWritable();
        }
    }

    @Override
    public void closeWithInternalError() {
        close(StompException.ofCode("INTERNAL_ERROR", "internal error, see the log of the node"));
    }

    @Override
    public void forceClose(String reason) {
        close(StompException.ofCode("CONNECTION_FORCED", reason));
    }

    @Override
    public void unblock() {
        if (channel != null) {
            channel.unblock();
        }
    }

    @Override
    public boolean isDisconnected() {
        return isDisconnected;
    }

    @Override
    public boolean isConnectionClosed() {
        return closeFuture.isDone();
    }

    @Override
    public CompletionStage<Void> closeFuture() {
        return closeFuture;
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public @Nullable ConnectionContext context() {
        return context;
    }

    @Override
    public boolean isReplicating() {
        return false;
    }

    @Override
    public ConnectionStatistics statistics() {
        boolean isRunning = state == State.RUNNING && !isDisconnected;
        String stateName =
                isRunning ? readingGate.listingState(server.connections().alarmReason() != null) : "closing";
        return ConnectionStatistics.of(
                endpoints,
                context,
                requireLogin().negotiatedParameters(maxBodyBytes, connectParameters),
                new ConnectionStatistics.ConnectionCounters(
                        connectedAtMillis,
                        stateName,
                        state == State.RUNNING ? 1 : 0,
                        receivedBytes,
                        decoder.frameCount(),
                        out.sentFrames(),
                        ConnectionStatistics.PublishMemoryUsage.of(readingGate, bodies)),
                buffer);
    }

    @Override
    public List<ChannelStatistics> channelStatistics() {
        return channel == null ? List.of() : channel.statistics(endpoints.remote());
    }
}

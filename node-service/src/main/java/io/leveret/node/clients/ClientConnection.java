package io.leveret.node.clients;

import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class for the client connections of all protocols. It owns the buffers, flow control, heartbeats, login, alarms,
 * timeouts and statistics. A subclass adds its frames, its channels, and its opening and closing handshakes. Used on
 * the socket's event loop.
 *
 * <p>A subclass calls {@link #open} once its client is admitted to a vhost. It must call {@link #finish} exactly once,
 * in {@link #onDisconnected} or later.
 */
public abstract class ClientConnection implements ClientLogin.Client {
    protected final Logger log = LoggerFactory.getLogger(getClass());
    protected final Channel socket;
    protected final ConnectionRegistry registry;
    protected final ReadingGate readingGate;
    protected final IncomingBodies bodies;
    protected final SendBuffer sendBuffer;
    protected final ClientLogin clientLogin;
    protected final LoginDelay loginDelay;

    private final SerialExecutor executor;
    private final String logPrefix;
    private final long drainTimeoutNanos;
    private final PublishWindow window;
    private final ReadCoalescer readCoalescer;
    private final List<HeartbeatTimer> heartbeatTimers = new ArrayList<>(0);
    private final CompletableFuture<Void> closeFuture = new CompletableFuture<>();
    private final long connectedAtMillis;

    private volatile Endpoints endpoints;
    /** The timeout of the connection's current phase: login, draining its input, or closing. */
    private Cancellable timeout = () -> {};

    private long receivedBytes;
    private boolean isDisconnected;
    private @Nullable ConnectionContext context;
    private @Nullable PublisherBlocker publisherBlocker;

    /**
     * @param logPrefix precedes the connection's name in the log
     * @param drainTimeoutNanos the {@link DrainTimeout} for input that is still unprocessed when the client closes
     */
    @SuppressWarnings("this-escape") // SendBuffer only stores the callbacks
    protected ClientConnection(
            Channel socket,
            Endpoints endpoints,
            ClientServer server,
            SerialExecutor executor,
            String logPrefix,
            long drainTimeoutNanos) {
        BrokerServices services = server.services();
        this.socket = socket;
        this.endpoints = endpoints;
        this.executor = executor;
        this.logPrefix = logPrefix;
        this.drainTimeoutNanos = drainTimeoutNanos;
        registry = server.connections();
        window = new PublishWindow(services.memory(), services.isCongested(), executor);
        readingGate = new ReadingGate(socket, window);
        bodies = new IncomingBodies(window, executor, readingGate);
        readCoalescer = new ReadCoalescer(readingGate, executor, server.clock());
        sendBuffer = new SendBuffer(socket, executor, readingGate, services.spool(), this::onWritable, this::abort);
        clientLogin = new ClientLogin(server, this);
        loginDelay =
                new LoginDelay(services.authenticator(), endpoints.remote().getAddress(), executor, server.clock());
        connectedAtMillis = server.clock().currentTimeMillis();
    }

    /** Handles the complete frames in the buffer, and leaves an incomplete one in it. */
    protected abstract void decode(ByteBuf in);

    /** Sets up the protocol's channels. Called before the connection is added to the registry. */
    protected abstract void onOpened(ConnectionContext context);

    /** Lets the channels send again, after the socket has become writable. */
    protected abstract void resumeChannels();

    /** Notifies the client that an alarm blocks it or, if the reason is null, that it is unblocked. */
    protected void notifyBlocked(@Nullable String reason) {}

    /** Reports an unexpected error to the client, and closes the connection. */
    protected abstract void closeWithInternalError();

    /** Called once, when the socket is closed and its bytes have been decoded or discarded. */
    protected abstract void onDisconnected();

    /** Whether the connection is open, and neither side has started to close it. */
    protected abstract boolean isRunning();

    protected abstract ConnectionStatistics.NegotiatedParameters negotiatedParameters();

    protected abstract int channelCount();

    protected abstract long receivedFrames();

    protected abstract long sentFrames();

    final void onBytesReceived(ByteBuf in, int newBytes) {
        receivedBytes += newBytes;
        if (timeout instanceof IdleTimeout idle) {
            idle.restart();
        }
        decode(in);
        window.syncWithPool();
        readCoalescer.afterRead(newBytes);
    }

    final void onWritable() {
        if (!isDisconnected && sendBuffer.onSocketWritable()) {
            resumeChannels();
        }
    }

    /** Opens the connection of an admitted client, and registers it. */
    public final void open(Login login, VirtualHost vhost) {
        cancelTimeout();
        ConnectionContext opened = clientLogin.createContext(login, vhost, sendBuffer, readingGate);
        context = opened;
        publisherBlocker = new PublisherBlocker(registry, opened, this::notifyBlocked);
        onOpened(opened);
        log.info("{} opened: user '{}', vhost '{}'", logName(), login.user(), vhost.name());
        registry.register(this);
        clientLogin.onOpened(opened);
    }

    /**
     * Starts a heartbeat timer. A protocol with an interval for each direction starts two.
     *
     * @param intervalNanos 0 for no heartbeats
     * @param onTimeout runs when the client has been silent for two intervals; null to ignore silence
     */
    protected final void startHeartbeats(long intervalNanos, Runnable sendHeartbeat, @Nullable Runnable onTimeout) {
        if (intervalNanos > 0) {
            heartbeatTimers.add(new HeartbeatTimer(intervalNanos / 2, sendHeartbeat, onTimeout));
        }
    }

    protected final void stopHeartbeats() {
        heartbeatTimers.forEach(timer -> timer.nextTick.cancel());
    }

    private final class HeartbeatTimer implements Runnable {
        private final Heartbeats heartbeats = new Heartbeats();
        private final long tickNanos;
        private final Runnable sendHeartbeat;
        private final @Nullable Runnable onTimeout;
        private Cancellable nextTick;

        HeartbeatTimer(long tickNanos, Runnable sendHeartbeat, @Nullable Runnable onTimeout) {
            this.tickNanos = tickNanos;
            this.sendHeartbeat = sendHeartbeat;
            this.onTimeout = onTimeout;
            nextTick = executor.schedule(this, tickNanos);
        }

        @Override
        public void run() {
            Heartbeats.TickAction action =
                    heartbeats.tick(sentFrames(), receivedBytes, onTimeout != null && readingGate.isReading());
            if (action == Heartbeats.TickAction.GIVE_UP) {
                Objects.requireNonNull(onTimeout).run();
                return;
            } else if (action == Heartbeats.TickAction.SEND) {
                sendHeartbeat.run();
            }
            nextTick = executor.schedule(this, tickNanos);
        }
    }

    /** Replaces the current timeout. */
    protected final void setTimeout(Runnable onTimeout, long nanos) {
        cancelTimeout();
        timeout = executor.schedule(onTimeout, nanos);
    }

    /** Replaces the current timeout with one that restarts whenever the client sends anything. 0 disables it. */
    protected final void setIdleTimeout(Runnable onTimeout, long nanos) {
        cancelTimeout();
        if (nanos > 0) {
            timeout = new IdleTimeout(readingGate, context().clock(), onTimeout, nanos);
        }
    }

    /** Replaces the current timeout with one that is extended while buffered publishes are being processed. */
    protected final void setDrainTimeout(Runnable onTimeout) {
        cancelTimeout();
        timeout = newDrainTimeout(onTimeout);
    }

    @Override
    public final void cancelTimeout() {
        timeout.cancel();
    }

    /** Whether received input is still waiting to be processed, and so must be drained if the socket has closed. */
    final boolean hasPausedInput(boolean hasBufferedBytes) {
        return readingGate.hasPausedInput(hasBufferedBytes);
    }

    final DrainTimeout newDrainTimeout(Runnable onTimeout) {
        return new DrainTimeout(readingGate, onTimeout, drainTimeoutNanos);
    }

    /** Deletes the connection's exclusive queues. Precedes close-ok, since the client may then redeclare them. */
    protected final void deleteExclusiveQueues(Runnable onDeleted) {
        // The rejections of the current batch must reach the queues first, so that they are dead-lettered.
        executor.atEndOfBatch(
                () -> context().vhost().deleteExclusiveQueues(owner()).thenRun(() -> executor.run(onDeleted)));
    }

    /** Called before {@link #abort} closes the socket. */
    protected void onAbort() {}

    /** Closes the socket without notifying the client. */
    protected final void abort(String reason) {
        log.warn("{} {}; closed", logName(), reason);
        onAbort();
        socket.close();
    }

    final void onSocketClosed() {
        isDisconnected = true;
        stopHeartbeats();
        onDisconnected();
    }

    /** Releases all resources, unregisters the connection, and deletes its exclusive queues. */
    protected final void finish() {
        cancelTimeout();
        loginDelay.cancel();
        window.close();
        sendBuffer.discard();
        if (context != null) {
            registry.unregister(this);
            context.vhost().deleteExclusiveQueues(context.owner());
        }
        closeFuture.complete(null);
    }

    /** Whether the client has been admitted to a vhost. Stays true after the connection closes. */
    final boolean hasOpened() {
        return context != null;
    }

    /** Whether the socket is closed. Commands that were already received may still be executing. */
    public final boolean isDisconnected() {
        return isDisconnected;
    }

    /** Whether {@link #finish} has run, which starts deleting the connection's exclusive queues. Thread-safe. */
    public final boolean isClosed() {
        return closeFuture.isDone();
    }

    @Override
    public final CompletionStage<Void> closeFuture() {
        return closeFuture;
    }

    public final PublisherBlocker publisherBlocker() {
        return Objects.requireNonNull(publisherBlocker, "the connection is not open");
    }

    @Override
    public final void unblock() {
        publisherBlocker().onAlarmCleared();
    }

    @Override
    public final SerialExecutor executor() {
        return executor;
    }

    @Override
    public final Endpoints endpoints() {
        return endpoints;
    }

    /** Updates the protocol's display names once its version is negotiated. */
    protected final void setProtocolNames(ClientProtocol.DisplayNames names) {
        endpoints = new Endpoints(endpoints.remote(), endpoints.local(), endpoints.tls(), names);
    }

    protected final String logName() {
        return logPrefix + " " + name();
    }

    @Override
    public final ConnectionContext context() {
        return Objects.requireNonNull(context, "the connection is not open");
    }

    @Override
    public final ConnectionStatistics statistics() {
        ConnectionStatistics.NegotiatedParameters negotiated = negotiatedParameters();
        return new ConnectionStatistics(
                name(),
                endpoints.protocol().listingName(),
                context().vhost().name().value(),
                user(),
                endpoints.remote().getAddress().getHostAddress(),
                endpoints.remote().getPort(),
                endpoints.local().getAddress().getHostAddress(),
                endpoints.local().getPort(),
                endpoints.tls(),
                negotiated.mechanism(),
                negotiated.clientProperties(),
                clientLogin.providedName(negotiated.clientProperties()),
                negotiated.channelMax(),
                negotiated.maxFrameBytes(),
                negotiated.heartbeatSeconds(),
                connectedAtMillis,
                isRunning() ? readingGate.listingState(registry.alarmReason() != null) : "closing",
                channelCount(),
                receivedBytes,
                receivedFrames(),
                sendBuffer.sentBytes(),
                sentFrames(),
                sendBuffer.pendingBytes(),
                ConnectionStatistics.PublishMemoryUsage.of(readingGate, bodies));
    }
}

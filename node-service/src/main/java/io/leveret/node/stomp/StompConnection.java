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
 * One client connection. Used on the event loop of its socket.
 *
 * <p>Unlike in AMQP, a client may send frames without waiting for any answer, and then close its socket. So the connection
 * outlives its socket until the frames that have arrived are done, or its {@link DrainTimeout} expires.
 *
 * <p>Bound: before the login, {@link #EARLY_BYTES_MAX} are decoded. The {@link ReadingGate} bounds what is read after it.
 */
final class StompConnection
        implements ClientProtocol.Connection,
                OpenConnection,
                FrameDecoder.Listener,
                StompLogin.Host,
                StompChannel.Host,
                WebSocketHandler.Client {

    private static final Logger LOG = LoggerFactory.getLogger(StompConnection.class);

    /** No body of this size needs memory of the pool. */
    private static final int EARLY_BYTES_MAX = Math.min(FrameDecoder.HEAD_BYTES_MAX, MessagePool.SMALL_BYTES);

    private static final long DRAINING_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long CLOSING_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final Frame IMPLICIT_CONNECT = new Frame("", Map.of(), new byte[0], 0);

    private final Channel socket;
    private final Transport transport;
    private final StompConfig config;
    private final ClientServer server;
    private final SerialExecutor executor;
    private final PublishWindow window;
    private final ReadingGate reading;
    private final IncomingBodies bodies;
    private final ReadCoalescer pauses;
    private final SendBuffer buffer;
    private final FrameOutput out;
    private final FrameDecoder decoder;
    private final int bodyBytesMax;
    private final List<HeartbeatTimer> heartbeats = new ArrayList<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final long connectedAtMillis;

    /** The frames behind CONNECT that arrive before the login has succeeded. */
    private final List<Frame> early = new ArrayList<>();

    private State state = State.NEW;
    private volatile Endpoints endpoints;
    private ConnectParameters greeting = new ConnectParameters(ConnectParameters.OLDEST, 0, 0);
    private boolean isConnectedDue;
    private int earlyBytes;
    private boolean isWaitingForLogin;
    private boolean isDisconnected;
    private long receivedBytes;
    private Cancellable timeout;
    private @Nullable StompLogin login;
    private @Nullable ConnectionContext context;
    private @Nullable StompChannel channel;

    private enum State {
        /** The client has to send CONNECT. */
        NEW,
        LOGGING_IN,
        RUNNING,
        /** After DISCONNECT, while the exclusive queues are deleted. */
        LEAVING,
        /** The last frame is sent. What still arrives is read and ignored, or the client would get a reset in its place. */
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
        reading = new ReadingGate(socket, window);
        pauses = new ReadCoalescer(reading, executor, server.clock());
        buffer = new SendBuffer(socket, executor, reading, server.services().spool(), this::writable, this::giveUp);
        out = new FrameOutput(buffer, transport.framing());
        bodyBytesMax = Math.min(transport.bodyBytesMax(), server.limits().messageBytesMax());
        bodies = new IncomingBodies(window, executor, reading);
        decoder = new FrameDecoder(
                this,
                bodies::reserve,
                bodyBytesMax,
                bodyBytesMax == transport.bodyBytesMax() ? transport.limitName() : "max_message_size");
        connectedAtMillis = server.clock().currentTimeMillis();
        timeout = executor.schedule(this::loginTimedOut, config.loginTimeout().toNanos());
    }

    private void loginTimedOut() {
        close(StompException.fatal(
                "Login timeout", "No login within " + config.loginTimeout().toSeconds() + " s (stomp.login_timeout)."));
    }

    @Override
    public void received(ByteBuf in, int newBytes) {
        receivedBytes += newBytes;
        if (channel == null) {
            ByteBuf allowed = in.slice(in.readerIndex(), Math.min(in.readableBytes(), EARLY_BYTES_MAX - earlyBytes));
            boolean isCut = allowed.readableBytes() < in.readableBytes();
            decoder.decode(allowed);
            earlyBytes += allowed.readerIndex();
            in.skipBytes(allowed.readerIndex());
            if (isCut && state == State.NEW) {
                close(FrameDecoder.tooLarge("CONNECT may have " + EARLY_BYTES_MAX + " bytes."));
            } else if (isCut && state == State.LOGGING_IN && !isWaitingForLogin) {
                isWaitingForLogin = true;
                reading.backlog(true);
            }
        }
        if (state != State.NEW && state != State.LOGGING_IN) {
            decoder.decode(in);
        }
        window.settle();
        pauses.afterRead(newBytes);
    }

    @Override
    public void begun(String command) {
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
    public void frame(Frame frame) {
        if (channel != null) {
            channel.offer(frame);
        } else if (state == State.NEW) {
            greeting = ConnectParameters.of(frame);
            isConnectedDue = true;
            logIn(greeting.read(frame));
        } else {
            early.add(frame);
        }
    }

    @Override
    public boolean isPaused() {
        return reading.isPaused();
    }

    @Override
    public boolean isDestinationStalled(Frame withoutBody) {
        return channel != null && channel.isDestinationStalled(withoutBody);
    }

    @Override
    public void malformed(StompException fault) {
        decoder.close();
        StompChannel open = channel;
        if (open == null) {
            close(fault);
        } else {
            open.afterFrames(() -> open.fail(fault));
        }
    }

    private void logIn(Frame connect) {
        state = State.LOGGING_IN;
        endpoints = new Endpoints(
                endpoints.remote(),
                endpoints.local(),
                endpoints.tls(),
                Transport.names(transport.name(), greeting.version()));
        login = new StompLogin(server, endpoints, executor, this);
        login.start(connect, transport, config.defaultVhost(), () -> giveUp("failed to log in"));
    }

    @Override
    public boolean isLoggingIn() {
        return state == State.LOGGING_IN;
    }

    @Override
    public void entered(Login who, VirtualHost vhost) {
        timeout.cancel();
        state = State.RUNNING;
        ClientLogin entrance = login().entrance();
        ConnectionContext open = entrance.context(who, vhost, buffer, reading);
        context = open;
        StompChannel only = new StompChannel(open, server.connections(), config, greeting, out, this);
        channel = only;
        LOG.info("{} connection {} opened: user '{}', vhost '{}'", transport.name(), name(), who.user(), vhost.name());
        entrance.opened(this, open);
        only.open(() -> connected(only.id()));
        early.forEach(only::offer);
        early.clear();
        if (state == State.RUNNING && isDisconnected) {
            drain(only);
        } else if (isWaitingForLogin) {
            reading.backlog(false);
            reading.readAgain();
        }
    }

    private void connected(String session) {
        if (isConnectedDue) {
            out.send(new FrameHeaderEncoder("CONNECTED")
                    .add("server", config.server())
                    .add("session", session)
                    .add("heart-beat", greeting.sendMillis() + "," + greeting.receiveMillis())
                    .add("version", greeting.version()));
        }
        beat(greeting.sendMillis(), out::heartbeat, () -> false);
        beat(greeting.receiveMillis(), () -> {}, reading::isReading);
    }

    /** Each direction has its own interval. */
    private void beat(long millis, Runnable send, BooleanSupplier isSilenceCounted) {
        if (millis > 0 && state == State.RUNNING && !isDisconnected) {
            HeartbeatTimer timer = new HeartbeatTimer(
                    executor,
                    send,
                    () -> new HeartbeatTimer.Traffic(out.sentFrames(), receivedBytes, isSilenceCounted.getAsBoolean()),
                    () -> close(
                            StompException.fatal("Missed heartbeats", "Nothing came for twice " + millis + " ms.")));
            heartbeats.add(timer);
            timer.start(TimeUnit.MILLISECONDS.toNanos(millis) / 2);
        }
    }

    /** Deletes the exclusive queues before the RECEIPT, because the client may declare them again at once. */
    @Override
    public void leave(@Nullable String receipt) {
        LOG.info("{} connection {} closed by its client", transport.name(), name());
        state = State.LEAVING;
        endChannel();
        Runnable goodbye = () -> {
            if (receipt != null) {
                out.receipt(receipt);
            }
            close();
        };
        restartTimer(goodbye, CLOSING_NANOS_MAX);
        ConnectionContext open = Objects.requireNonNull(context, "leaving without having entered");
        open.vhost().closeOwner(open.owner()).thenRun(() -> executor.run(goodbye));
    }

    @Override
    public void close(StompException fault) {
        if (state != State.CLOSING) {
            LOG.warn("{} connection {} is closed. {}", transport.name(), name(), fault.forLog());
            out.error(fault);
            close();
        }
    }

    private void close() {
        if (state == State.CLOSING) {
            return;
        }
        state = State.CLOSING;
        endChannel();
        out.end();
        reading.closing();
        restartTimer(socket::close, CLOSING_NANOS_MAX);
        if (isDisconnected) {
            finish();
        }
    }

    private void endChannel() {
        decoder.close();
        heartbeats.forEach(HeartbeatTimer::stop);
        if (login != null) {
            login.leave();
        }
        if (channel != null) {
            channel.end();
        }
    }

    private void restartTimer(Runnable task, long nanos) {
        timeout.cancel();
        timeout = executor.schedule(task, nanos);
    }

    private void giveUp(String why) {
        LOG.warn("{} connection {} {}; closed", transport.name(), name(), why);
        close();
        socket.close();
    }

    @Override
    public long drainNanos(boolean hasBufferedBytes) {
        return reading.hasPausedInput(hasBufferedBytes) ? DRAINING_NANOS_MAX : 0;
    }

    @Override
    public ReadingGate reading() {
        return reading;
    }

    @Override
    public void disconnected() {
        isDisconnected = true;
        out.discard();
        decoder.close();
        heartbeats.forEach(HeartbeatTimer::stop);
        if (state == State.CLOSING) {
            finish();
        } else if (reading.isBlocked()) {
            giveUp("was closed by its client while a resource alarm blocked it, so its last SENDs are dropped");
        } else if (channel != null && state == State.RUNNING) {
            drain(channel);
        } else if (early.isEmpty()) {
            close();
        }
    }

    private void drain(StompChannel open) {
        timeout.cancel();
        timeout = new DrainTimeout(
                reading,
                () -> giveUp("was closed by its client, and its last frames did not complete"),
                DRAINING_NANOS_MAX);
        open.afterFrames(() -> {
            LOG.info("{} connection {} closed by its client without DISCONNECT", transport.name(), name());
            close();
        });
    }

    private void finish() {
        timeout.cancel();
        window.close();
        if (context != null) {
            login().entrance().closed(this, context);
        }
        gone.complete(null);
    }

    private StompLogin login() {
        return Objects.requireNonNull(login, "no login has begun");
    }

    @Override
    public void writable() {
        if (!isDisconnected && buffer.takeMore() && channel != null && state == State.RUNNING) {
            channel.writable();
        }
    }

    @Override
    public void broken() {
        close(StompException.ofCode("INTERNAL_ERROR", "internal error, see the log of the node"));
    }

    @Override
    public void force(String reason) {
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
    public boolean isGone() {
        return gone.isDone();
    }

    @Override
    public CompletionStage<Void> gone() {
        return gone;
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
        String shown = isRunning ? reading.shown(server.connections().alarm() != null) : "closing";
        return ConnectionStatistics.of(
                endpoints,
                context,
                login().agreed(bodyBytesMax, greeting),
                new ConnectionStatistics.ConnectionCounters(
                        connectedAtMillis,
                        shown,
                        state == State.RUNNING ? 1 : 0,
                        receivedBytes,
                        decoder.frames(),
                        out.sentFrames(),
                        ConnectionStatistics.PublishMemoryUsage.of(reading, bodies)),
                buffer);
    }

    @Override
    public List<ChannelStatistics> channelStatistics() {
        return channel == null ? List.of() : channel.statistics(endpoints.remote());
    }
}

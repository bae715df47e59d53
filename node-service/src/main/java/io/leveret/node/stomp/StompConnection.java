package io.leveret.node.stomp;

import io.leveret.model.ClientName;
import io.leveret.model.RabbitMq;
import io.leveret.model.ShortString;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ClientConnection;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.websocket.WebSocketHandler;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One STOMP client connection. Used on the event loop of its socket.
 *
 * <p>Unlike in AMQP, a client may send frames without waiting for any response, and then close its socket. The
 * connection therefore outlives its socket until all received frames are processed, or its drain timeout expires.
 *
 * <p>At most {@link #MAX_PRE_LOGIN_BYTES} are decoded before login. After that, the {@code ReadingGate} applies
 * backpressure.
 */
final class StompConnection extends ClientConnection
        implements FrameDecoder.Listener, StompChannel.Host, WebSocketHandler.Client {

    /** Maximum input before login. Small enough that no frame body needs a {@link MessagePool} reservation. */
    private static final int MAX_PRE_LOGIN_BYTES =
            Math.min(FrameDecoder.MAX_HEADER_SECTION_BYTES, MessagePool.SMALL_BYTES);

    private static final long DRAIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Frame IMPLICIT_CONNECT = new Frame("", Map.of(), new byte[0], 0);
    private static final String BAD_CONNECT = "Bad CONNECT";
    private static final String PRODUCT = "STOMP client";
    private static final Map<String, @Nullable Object> ANONYMOUS = Map.of("product", PRODUCT);

    /** Ends the {@code server} header. Clients such as stomp-php select their dialect by the word "RabbitMQ". */
    private static final String SERVER_COMMENT = " (compatible with RabbitMQ/" + RabbitMq.VERSION + ")";

    private final Transport transport;
    private final StompConfig config;
    private final FrameOutput out;
    private final FrameDecoder decoder;
    private final int maxBodyBytes;

    /** Frames that were pipelined after CONNECT, buffered until the login succeeds. */
    private final List<Frame> preLoginFrames = new ArrayList<>();

    private State state = State.NEW;
    private String mechanism = "PLAIN";
    private Map<String, @Nullable Object> clientProperties = ANONYMOUS;
    private String requestedVhost = "";
    private ConnectParameters params = new ConnectParameters(ConnectParameters.OLDEST_VERSION, 0, 0);
    private boolean shouldSendConnected;
    private int preLoginBytes;

    private @Nullable StompChannel channel;

    private enum State {
        /** Waiting for CONNECT. */
        NEW,
        LOGGING_IN,
        RUNNING,
        /** DISCONNECT was received, and the exclusive queues are being deleted. */
        LEAVING,
        /** The last frame was sent. Input is still read and discarded, so that a TCP reset cannot lose that frame. */
        CLOSING
    }

    StompConnection(
            Channel socket,
            Endpoints endpoints,
            Transport transport,
            StompConfig config,
            ClientServer server,
            SerialExecutor executor) {
        super(socket, endpoints, server, executor, transport.name() + " connection", DRAIN_TIMEOUT_NANOS);
        this.transport = transport;
        this.config = config;
        out = new FrameOutput(sendBuffer, transport.framing());
        maxBodyBytes = Math.min(transport.maxBodyBytes(), server.limits().maxMessageBytes());
        decoder = new FrameDecoder(
                this,
                bodies::reserve,
                maxBodyBytes,
                maxBodyBytes == transport.maxBodyBytes() ? transport.limitName() : "max_message_size");
        setTimeout(this::onLoginTimeout, config.loginTimeout().toNanos());
    }

    private void onLoginTimeout() {
        close(StompException.fatal(
                "Login timeout", "No login within " + config.loginTimeout().toSeconds() + " s (stomp.login_timeout)."));
    }

    @Override
    protected void decode(ByteBuf in) {
        if (channel == null) {
            ByteBuf allowed =
                    in.slice(in.readerIndex(), Math.min(in.readableBytes(), MAX_PRE_LOGIN_BYTES - preLoginBytes));
            boolean isTruncated = allowed.readableBytes() < in.readableBytes();
            decoder.decode(allowed);
            preLoginBytes += allowed.readerIndex();
            in.skipBytes(allowed.readerIndex());
            if (isTruncated && state == State.NEW) {
                close(FrameDecoder.tooLarge("CONNECT may have " + MAX_PRE_LOGIN_BYTES + " bytes."));
            } else if (isTruncated && state == State.LOGGING_IN) {
                readingGate.pauseUntilLogin();
            }
        }
        if (state != State.NEW && state != State.LOGGING_IN) {
            decoder.decode(in);
        }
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
            params = ConnectParameters.negotiate(frame);
            shouldSendConnected = true;
            logIn(params.normalise(frame));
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
        StompChannel current = channel;
        if (current == null) {
            close(error);
        } else {
            current.afterFrames(() -> current.fail(error));
        }
    }

    @Override
    public void onMalformedWebSocketFrame(String reason) {
        onMalformedFrame(StompException.fatal("Malformed WebSocket frame", reason));
    }

    private void logIn(Frame frame) {
        state = State.LOGGING_IN;
        setProtocolNames(Transport.names(transport.name(), params.version()));
        Map<String, String> headers = transport.ignoresLogin() ? Map.of() : frame.headers();
        Passcode defaults = transport.defaultLogin();
        String user = headers.getOrDefault("login", defaults == null ? null : defaults.login());
        String passcode = headers.getOrDefault("passcode", defaults == null ? null : defaults.passcode());
        String vhost = frame.headers().getOrDefault("host", config.defaultVhost());
        requestedVhost = vhost;
        String clientName = ClientName.sanitize(
                frame.headers().getOrDefault("connection_name", frame.headers().get("client-id")));
        if (clientName != null) {
            clientProperties = Map.of("product", PRODUCT, "connection_name", clientName);
        }
        if (!headers.containsKey("login") && !transport.certificateUser().isEmpty()) {
            mechanism = "EXTERNAL";
            authenticate(transport.certificateUser(), null, vhost);
        } else if (user != null && passcode != null) {
            authenticate(user, passcode.getBytes(StandardCharsets.UTF_8), vhost);
        } else {
            clientLogin.recordFailureWithoutUser();
            refuseLogin("", "Missing login or passcode header(s)");
        }
    }

    private void authenticate(String user, byte @Nullable [] passcode, String vhostName) {
        clientLogin.logIn(mechanism, user, passcode, vhostName, "", login -> {
            if (login == null) {
                refuseLogin(user, "Access refused for user '" + ClientLogin.sanitizeForLog(user) + "'");
            } else {
                String name = ShortString.fits(vhostName) ? vhostName : "";
                clientLogin.openVhost(login, name, clientProperties, vhost -> onAdmitted(login, vhost));
            }
        });
    }

    /** Reports a failed login after the throttle's delay, which the login timeout must not cut short. */
    private void refuseLogin(String user, String detail) {
        cancelTimeout();
        loginDelay.delayLoginFailure(
                user, 0, () -> close(StompException.fatal(BAD_CONNECT, detail)), () -> abort("failed to log in"));
    }

    @Override
    public boolean isAwaitingAdmission() {
        return state == State.LOGGING_IN;
    }

    @Override
    public void refuse(ClientLogin.Rejection kind, String reason) {
        // Many clients put the server's host name in the "host" header, which selects the vhost here.
        String hint = kind == ClientLogin.Rejection.UNKNOWN_VHOST ? ". The header 'host' names the virtual host" : "";
        close(
                switch (kind) {
                    case UNKNOWN_VHOST, NOT_ALLOWED, LIMIT_REACHED ->
                        StompException.fatal(BAD_CONNECT, "Virtual host '" + requestedVhost + "' access denied")
                                .withReason(reason + hint);
                    default -> StompException.fatal(BAD_CONNECT, reason);
                });
    }

    @Override
    public void onLoginError(Throwable cause) {
        close(StompException.of(cause));
    }

    @Override
    protected void onOpened(ConnectionContext context) {
        state = State.RUNNING;
        channel = new StompChannel(context, registry, config, params, out, this);
    }

    private void onAdmitted(Login login, VirtualHost vhost) {
        open(login, vhost);
        StompChannel newChannel = Objects.requireNonNull(channel);
        newChannel.open(() -> completeConnect(newChannel.id()));
        preLoginFrames.forEach(newChannel::offer);
        preLoginFrames.clear();
        if (state == State.RUNNING && isDisconnected()) {
            drain(newChannel);
        } else {
            readingGate.onLoggedIn();
        }
    }

    private void completeConnect(String sessionId) {
        if (shouldSendConnected) {
            out.send(new FrameHeaderEncoder("CONNECTED")
                    .add("server", config.server() == null ? null : config.server() + SERVER_COMMENT)
                    .add("session", sessionId)
                    .add("heart-beat", params.sendMillis() + "," + params.receiveMillis())
                    .add("version", params.version()));
        }
        if (isRunning()) {
            long receiveMillis = params.receiveMillis();
            startHeartbeats(TimeUnit.MILLISECONDS.toNanos(params.sendMillis()), out::sendHeartbeat, null);
            startHeartbeats(
                    TimeUnit.MILLISECONDS.toNanos(receiveMillis),
                    () -> {},
                    () -> close(StompException.fatal(
                            "Missed heartbeats",
                            "No data was received for two intervals of " + receiveMillis + " ms.")));
        }
    }

    @Override
    public void onDisconnectFrame(@Nullable String receipt) {
        log.info("{} closed by its client", logName());
        state = State.LEAVING;
        closeChannel();
        Runnable sendReceiptAndClose = () -> {
            if (receipt != null) {
                out.sendReceipt(receipt);
            }
            close();
        };
        setTimeout(sendReceiptAndClose, CLOSE_TIMEOUT_NANOS);
        deleteExclusiveQueues(sendReceiptAndClose);
    }

    @Override
    public void close(StompException error) {
        if (state != State.CLOSING) {
            log.warn("{} is closed. {}", logName(), error.forLog());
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
        setTimeout(socket::close, CLOSE_TIMEOUT_NANOS);
        if (isDisconnected()) {
            finish();
        }
    }

    private void closeChannel() {
        decoder.close();
        stopHeartbeats();
        loginDelay.cancel();
        clientLogin.release();
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    protected void onAbort() {
        close();
    }

    @Override
    protected void onDisconnected() {
        out.discard();
        decoder.close();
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
        setDrainTimeout(() -> abort("was closed by its client, and its last frames did not complete"));
        openChannel.afterFrames(() -> {
            log.info("{} closed by its client without DISCONNECT", logName());
            close();
        });
    }

    @Override
    protected void resumeChannels() {
        if (channel != null && state == State.RUNNING) {
            channel.onWritable();
        }
    }

    @Override
    protected void closeWithInternalError() {
        close(StompException.ofCode("INTERNAL_ERROR", "internal error, see the log of the node"));
    }

    @Override
    public void forceClose(String reason) {
        close(StompException.ofCode("CONNECTION_FORCED", reason));
    }

    @Override
    protected ConnectionStatistics.NegotiatedParameters negotiatedParameters() {
        long heartbeatMillis = Math.max(params.sendMillis(), params.receiveMillis());
        return new ConnectionStatistics.NegotiatedParameters(
                mechanism, clientProperties, 1, maxBodyBytes, (int) TimeUnit.MILLISECONDS.toSeconds(heartbeatMillis));
    }

    @Override
    protected boolean isRunning() {
        return state == State.RUNNING && !isDisconnected();
    }

    @Override
    protected int channelCount() {
        return state == State.RUNNING ? 1 : 0;
    }

    @Override
    protected long receivedFrames() {
        return decoder.frameCount();
    }

    @Override
    protected long sentFrames() {
        return out.sentFrames();
    }

    @Override
    public List<ChannelStatistics> channelStatistics() {
        return channel == null ? List.of() : channel.statistics(endpoints().remote());
    }
}

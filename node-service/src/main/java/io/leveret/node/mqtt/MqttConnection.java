package io.leveret.node.mqtt;

import static java.util.Objects.requireNonNull;

import io.leveret.model.ShortString;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ClientConnection;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.clients.websocket.WebSocketConfig;
import io.leveret.node.clients.websocket.WebSocketHandler;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One MQTT client connection. A client may send packets without waiting for any response, and then close its socket, so the connection outlives its socket until they are processed. Used on the socket's event loop. */
final class MqttConnection extends ClientConnection
        implements PacketDecoder.Listener, MqttChannel.Host, WebSocketHandler.Client {
    /** Maximum memory for the packets that follow the CONNECT before the login has succeeded. */
    private static final int MAX_PRE_LOGIN_BYTES = MessagePool.SMALL_BYTES;

    /** Long enough for a failover of the session's queues. */
    private static final long OPEN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long DRAIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final MqttServices services;
    private final MqttConfig config;
    private final ClientServer server;
    private final String certificateUser;
    private final int maxPacketBytes;
    private final PacketOutput out;
    private final PacketDecoder decoder;
    private final List<Packet> preLoginPackets = new ArrayList<>(0);
    private State state = State.NEW;
    private @Nullable ConnectOptions options;
    private @Nullable MqttChannel channel;
    private @Nullable MqttException preLoginError;
    private String mechanism = "PLAIN";
    private int preLoginBytes;

    private boolean isIdAssigned;
    /** Whether the client has sent anything that is worth evicting another connection for after its socket has closed. */
    private boolean hasPublished;

    private enum State {
        /** Waiting for CONNECT. */
        NEW,
        LOGGING_IN,
        RUNNING,
        /** The last packet was sent, and the channel waits for the results of its publishes. */
        CLOSING,
        /** Only the socket remains. It is still read, so that a TCP reset cannot lose the last packet. */
        CLOSED
    }

    MqttConnection(
            Channel socket,
            Endpoints endpoints,
            @Nullable TlsConfig tls,
            @Nullable WebSocketConfig webSocket,
            MqttServices services,
            ClientServer server,
            SerialExecutor executor) {
        super(socket, endpoints, server, executor, endpoints.protocol().logName() + " connection", DRAIN_TIMEOUT_NANOS);
        this.services = services;
        this.server = server;
        config = services.config();
        certificateUser = endpoints.certificateUser(tls);
        int maxPayloadBytes = server.limits().maxMessageBytes();
        maxPacketBytes = Math.min(config.maxPacketBytes(), maxPayloadBytes);
        out = new PacketOutput(sendBuffer, webSocket == null ? Framing.NONE : webSocket.framing());
        decoder = new PacketDecoder(this, config.maxConnectBytes(), config.maxPacketBytes(), maxPayloadBytes);
        setTimeout(
                () -> close(new MqttException(
                        state == State.NEW ? Reason.PROTOCOL_ERROR : Reason.UNAVAILABLE,
                        "no login within " + config.loginTimeout().toSeconds() + " s (mqtt.login_timeout)")),
                config.loginTimeout().toNanos());
    }

    @Override
    protected void decode(ByteBuf in) {
        decoder.decode(in);
    }

    @Override
    public boolean tryStartPacket(int bytes) {
        if (state == State.LOGGING_IN && preLoginBytes + bytes > MAX_PRE_LOGIN_BYTES) {
            readingGate.pauseUntilLogin();
        }
        return !readingGate.isPaused();
    }

    @Override
    public void onPacket(Packet packet) {
        hasPublished |= packet.type() == MqttMessageType.PUBLISH;
        if (packet.type() == MqttMessageType.DISCONNECT) {
            decoder.close();
        }
        if (channel != null) {
            channel.offer(packet);
        } else if (state == State.NEW) {
            logIn((MqttConnectMessage) packet.head());
        } else {
            preLoginPackets.add(packet);
            preLoginBytes += packet.memoryBytes();
        }
    }

    @Override
    public void onInvalidPacket(MqttException error) {
        decoder.close();
        out.setV5(decoder.isV5());
        MqttChannel current = channel;
        if (current != null) {
            current.afterPackets(() -> current.onCommandFailed(error));
        } else if (state == State.LOGGING_IN) {
            preLoginError = error;
        } else {
            close(error);
        }
    }

    @Override
    public void onMalformedWebSocketFrame(String reason) {
        onInvalidPacket(new MqttException(Reason.MALFORMED_PACKET, reason));
    }

    @Override
    public IncomingBodies.Reservation reserve(int bytes, IncomingBodies.BodyListener listener) {
        return bodies.reserve(bytes, listener);
    }

    @Override
    public boolean isDestinationStalled(String topic) {
        return channel != null && channel.isDestinationStalled(topic);
    }

    private void logIn(MqttConnectMessage connect) {
        out.setMaxPacketBytes(ConnectOptions.maxPacketBytes(connect));
        ConnectOptions accepted = ConnectOptions.of(
                connect,
                decoder.isBridge(),
                config,
                services.definitions().image().isEnabled(Feature.MQTT_SESSIONS),
                () -> server.services().vhosts().generateName("auto"));
        options = accepted;
        state = State.LOGGING_IN;
        isIdAssigned = connect.payload().clientIdentifier().isEmpty();
        out.setV5(accepted.isV5());
        setProtocolNames(accepted.displayNames(endpoints().protocol()));
        ClientIdentity identity;
        try {
            identity = ClientIdentity.of(
                    connect.payload(),
                    certificateUser,
                    endpoints().local().getPort(),
                    config,
                    services.definitions().image().globalParameters());
        } catch (MqttException e) {
            clientLogin.recordFailureWithoutUser();
            refuseLogin("", e);
            return;
        }
        mechanism = identity.password() == null ? "EXTERNAL" : "PLAIN";
        clientLogin.logIn(
                mechanism, identity.user(), identity.password(), identity.vhost(), accepted.clientId(), login -> {
                    if (login == null) {
                        refuseLogin(
                                identity.user(),
                                new MqttException(
                                        Reason.BAD_CREDENTIALS, "login refused for user '" + identity.user() + "'"));
                    } else {
                        clientLogin.openVhost(
                                login,
                                ShortString.fits(identity.vhost()) ? identity.vhost() : "",
                                clientProperties(),
                                vhost -> onAdmitted(login, vhost, connect));
                    }
                });
    }

    /** Reports a failed login after the throttle's delay, which the login timeout must not cut short. */
    private void refuseLogin(String user, MqttException error) {
        cancelTimeout();
        loginDelay.delayLoginFailure(user, 0, () -> close(error), () -> abort("failed to log in"));
    }

    @Override
    public boolean isAwaitingAdmission() {
        return state == State.LOGGING_IN;
    }

    @Override
    public void refuse(ClientLogin.Rejection kind, String text) {
        Reason reason = switch (kind) {
            case UNKNOWN_VHOST -> Reason.BAD_CREDENTIALS;
            case NOT_ALLOWED -> Reason.NOT_AUTHORIZED;
            case LIMIT_REACHED -> Reason.QUOTA_EXCEEDED;
            case NODE_CLOSED, OVERLOADED, INTERNAL_ERROR -> Reason.UNAVAILABLE;
        };
        close(new MqttException(reason, text));
    }

    @Override
    public void onLoginError(Throwable cause) {
        close(MqttException.of(cause));
    }

    @Override
    protected void onOpened(ConnectionContext context) {
        state = State.RUNNING;
        channel = new MqttChannel(context, registry, services, options(), out, this);
        setTimeout(
                () -> close(new MqttException(Reason.UNAVAILABLE, "timed out waiting for the session")),
                OPEN_TIMEOUT_NANOS);
    }

    private void onAdmitted(Login login, VirtualHost vhost, MqttConnectMessage connect) {
        open(login, vhost);
        MqttChannel opened = requireNonNull(channel);
        opened.open(connect);
        preLoginPackets.forEach(opened::offer);
        preLoginPackets.clear();
        if (preLoginError != null) {
            onInvalidPacket(preLoginError);
        }
        if (state == State.RUNNING && isDisconnected()) {
            drain(opened);
        } else {
            readingGate.onLoggedIn();
        }
    }

    @Override
    public void onSessionOpened(boolean isSessionPresent) {
        ConnectOptions accepted = options();
        PacketBuilder properties = new PacketBuilder();
        properties.putByte(MqttProperties.SESSION_EXPIRY_INTERVAL).putInt(accepted.expirySeconds());
        properties.putByte(MqttProperties.MAXIMUM_PACKET_SIZE).putInt(maxPacketBytes);
        boolean mayResend = accepted.isPersistent() || !accepted.isCleanStart();
        int aliases = mayResend ? config.maxResumableTopicAliases() : config.maxTopicAliases();
        properties.putByte(MqttProperties.TOPIC_ALIAS_MAXIMUM).putShort(aliases);
        if (accepted.maxQos() < 2) {
            properties.putByte(MqttProperties.MAXIMUM_QOS).putByte(accepted.maxQos());
        }
        if (isIdAssigned) {
            properties.putByte(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER).putString(accepted.clientId());
        }
        out.sendConnAck(isSessionPresent && accepted.level() != MqttVersion.MQTT_3_1.protocolLevel(), properties);
        if (isRunning()) {
            setIdleTimeout(
                    () -> close(new MqttException(
                            Reason.KEEP_ALIVE_TIMEOUT,
                            "no data was received for 1.5 keep-alive intervals of " + accepted.keepAliveSeconds()
                                    + " s")),
                    TimeUnit.SECONDS.toNanos(accepted.keepAliveSeconds()) * 3 / 2);
        }
    }

    @Override
    public void onDisconnectPacket() {
        log.info("{} closed by its client", logName());
        shutDown(false);
    }

    @Override
    public void close(MqttException error) {
        if (!isClosing()) {
            log.warn(
                    "{}{} is closed: {}",
                    logName(),
                    options == null ? "" : " of client '" + ClientLogin.sanitizeForLog(options.clientId()) + "'",
                    error.getMessage());
            out.sendError(error, channel != null && channel.isConnected());
            shutDown(error.reason() == Reason.UNAVAILABLE
                    || error.reason() == Reason.SHUTTING_DOWN
                    || error.reason() == Reason.REFUSED);
        }
    }

    private boolean isClosing() {
        return state == State.CLOSING || state == State.CLOSED;
    }

    private void shutDown(boolean isNodeUnavailable) {
        if (isClosing()) {
            return;
        }
        state = State.CLOSING;
        decoder.close();
        loginDelay.cancel();
        clientLogin.release();
        out.close();
        readingGate.onClosing();
        setTimeout(socket::close, CLOSE_TIMEOUT_NANOS);
        if (channel == null) {
            onChannelClosed();
        } else {
            // A blocked client gets no PINGRESP, so it reconnects through no fault of its own.
            channel.close(isNodeUnavailable || readingGate.isBlocked(), this::onChannelClosed);
        }
    }

    private void onChannelClosed() {
        state = State.CLOSED;
        if (isDisconnected()) {
            finish();
        } else if (channel != null) {
            deleteExclusiveQueues(() -> {});
        }
    }

    @Override
    protected void onAbort() {
        shutDown(false);
    }

    @Override
    protected void onDisconnected() {
        out.discard();
        decoder.close();
        if (state == State.CLOSED) {
            finish();
        } else if (state == State.CLOSING) {
            return;
        } else if (readingGate.isBlocked()) {
            abort("was closed by its client while a resource alarm blocked it, so its last publishes are dropped");
        } else if (channel != null && (channel.isConnected() || hasPublished)) {
            drain(channel);
        } else if (!hasPublished) {
            shutDown(false);
        }
    }

    private void drain(MqttChannel opened) {
        setDrainTimeout(() -> abort("was closed by its client, and its last packets did not complete"));
        opened.afterPackets(() -> {
            log.info("{} closed by its client without DISCONNECT", logName());
            shutDown(false);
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
        close(new MqttException(Reason.UNSPECIFIED, "internal error, see the log of the node"));
    }

    /** A node that stops, drains or pauses refuses new connections before it closes the open ones. */
    @Override
    public void forceClose(String reason) {
        close(new MqttException(
                registry.refusalReason() == null ? Reason.ADMINISTRATIVE_ACTION : Reason.SHUTTING_DOWN,
                "CONNECTION_FORCED - " + reason));
    }

    @Override
    public void onTokenExpired(String reason) {
        close(new MqttException(Reason.TOKEN_EXPIRED, reason));
    }

    private ConnectOptions options() {
        return requireNonNull(options);
    }

    private Map<String, @Nullable Object> clientProperties() {
        return Map.of("client_id", options().clientId());
    }

    @Override
    protected ConnectionStatistics.NegotiatedParameters negotiatedParameters() {
        return new ConnectionStatistics.NegotiatedParameters(
                mechanism, clientProperties(), 1, maxPacketBytes, options().keepAliveSeconds());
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
        return decoder.packetCount();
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

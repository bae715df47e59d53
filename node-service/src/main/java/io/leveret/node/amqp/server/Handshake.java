package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.Endpoints;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of one connection: start → start-ok → (credentials are checked) → tune → tune-ok → open → (the vhost is
 * looked up) → open-ok. If the client sends an unexpected method or exceeds the offered limits, the socket is closed
 * without a reply, since such a client would not understand one. Owned by the connection's event loop.
 */
final class Handshake {

    static final String INCOMPLETE_REASON = "did not complete the AMQP handshake";

    private static final String AUTH_FAILURE_CLOSE = "authentication_failure_close";
    private static final String EXTERNAL = "EXTERNAL";
    private static final int MIN_FRAME_BYTES = 4096;

    private final AmqpServerConfig config;
    private final VirtualHosts vhosts;
    private final ClientLogin clientLogin;
    private final Host host;
    private Step step = Step.START_OK;
    private String mechanism = "";
    private Map<String, @Nullable Object> clientProperties = Map.of();
    private int channelMax;
    private int frameMax;
    private int heartbeatSeconds;

    @Nullable
    private Login login;

    /** The connection operations that the handshake needs. */
    interface Host {
        Endpoints endpoints();

        void send(Method method);

        /** Closes the socket after a delay, without a reply, and logs the reason. */
        void drop(String reason);

        /**
         * Closes the connection after a failed login, with connection.close or, if {@code error} is null, without a
         * reply. The delay grows with the user's failed logins from the client's address.
         *
         * @param user empty if the client gave no user name
         */
        void refuseLogin(String user, String reason, @Nullable AmqpException error);

        void onTuned(int maxFrameBytes, int heartbeatSeconds);

        void open(Login login, VirtualHost vhost);
    }

    private enum Step {
        START_OK,
        TUNE_OK,
        OPEN,
        WAITING
    }

    Handshake(AmqpServerConfig config, VirtualHosts vhosts, ClientLogin clientLogin, Host host) {
        this.config = config;
        this.vhosts = vhosts;
        this.clientLogin = clientLogin;
        this.host = host;
    }

    void start() {
        String mechanisms = Stream.of("PLAIN", "AMQPLAIN", EXTERNAL)
                .filter(name -> config.mechanisms().contains(name))
                .filter(name -> !name.equals(EXTERNAL) || !certificateUser().isEmpty())
                .collect(Collectors.joining(" "));
        host.send(new ConnectionMethod.Start(
                0,
                9,
                ServerProperties.of(config, vhosts.clusterName(config.clusterName())),
                mechanisms.getBytes(StandardCharsets.US_ASCII),
                "en_US".getBytes(StandardCharsets.US_ASCII)));
    }

    void onMethod(Method method) {
        if (step == Step.START_OK && method instanceof ConnectionMethod.StartOk startOk) {
            logIn(startOk);
        } else if (step == Step.TUNE_OK && method instanceof ConnectionMethod.TuneOk tuneOk) {
            tune(tuneOk);
        } else if (step == Step.OPEN && method instanceof ConnectionMethod.Open open) {
            open(open.virtualHost());
        } else {
            host.drop(INCOMPLETE_REASON);
        }
    }

    private String certificateUser() {
        return host.endpoints().certificateUser(config.tls());
    }

    private void logIn(ConnectionMethod.StartOk startOk) {
        step = Step.WAITING;
        mechanism = startOk.mechanism();
        clientProperties = startOk.clientProperties();
        boolean isOffered = config.mechanisms().contains(mechanism);
        if (isOffered && mechanism.equals(EXTERNAL) && host.endpoints().tls() != null) {
            String user = certificateUser();
            clientLogin.logIn(mechanism, user, null, result -> onLoginResult(user, result));
        } else {
            Credentials credentials = isOffered ? Credentials.read(mechanism, startOk.response()) : null;
            if (credentials == null) {
                clientLogin.recordFailureWithoutUser();
                host.refuseLogin(
                        "",
                        "cannot log in by mechanism '" + ClientLogin.sanitizeForLog(mechanism)
                                + "', or its response is malformed",
                        null);
                return;
            }
            String user = credentials.user();
            clientLogin.logIn(mechanism, user, credentials.password(), result -> onLoginResult(user, result));
        }
    }

    private void onLoginResult(String user, @Nullable Login authenticated) {
        if (authenticated != null) {
            login = authenticated;
            step = Step.TUNE_OK;
            host.send(new ConnectionMethod.Tune(
                    config.channelMax(), AmqpServerConfig.MAX_FRAME_BYTES, config.heartbeatSeconds()));
            return;
        }
        String reason = "failed to log in as user '" + ClientLogin.sanitizeForLog(user) + "' by " + mechanism;
        host.refuseLogin(
                user,
                reason,
                !hasCapability(AUTH_FAILURE_CLOSE)
                        ? null
                        : AmqpException.connection(
                                ReplyCode.ACCESS_REFUSED,
                                "Login was refused using authentication mechanism " + mechanism
                                        + ". For details see the broker logfile."));
    }

    private void tune(ConnectionMethod.TuneOk tuneOk) {
        boolean isFrameMaxValid =
                tuneOk.frameMax() >= MIN_FRAME_BYTES && tuneOk.frameMax() <= AmqpServerConfig.MAX_FRAME_BYTES;
        boolean isChannelMaxValid = tuneOk.channelMax() >= 1 && tuneOk.channelMax() <= config.channelMax();
        if (!isFrameMaxValid || !isChannelMaxValid) {
            host.drop("asked for frame_max=" + tuneOk.frameMax() + ", channel_max=" + tuneOk.channelMax()
                    + ", which is outside the server's limits");
            return;
        }
        channelMax = tuneOk.channelMax();
        frameMax = tuneOk.frameMax();
        heartbeatSeconds = tuneOk.heartbeat();
        step = Step.OPEN;
        host.onTuned(frameMax, heartbeatSeconds);
    }

    private void open(String vhostName) {
        step = Step.WAITING;
        Login currentLogin = Objects.requireNonNull(login, "the client has not logged in");
        clientLogin.openVhost(currentLogin, vhostName, clientProperties, vhost -> host.open(currentLogin, vhost));
    }

    /** Converts a login or vhost rejection to the AMQP error that is sent to the client. */
    AmqpException toError(ClientLogin.Rejection kind, String reason) {
        ReplyCode code = switch (kind) {
            case NODE_CLOSED -> ReplyCode.CONNECTION_FORCED;
            case OVERLOADED -> ReplyCode.RESOURCE_ERROR;
            case UNKNOWN_VHOST, NOT_ALLOWED, LIMIT_REACHED -> ReplyCode.NOT_ALLOWED;
            case INTERNAL_ERROR -> ReplyCode.INTERNAL_ERROR;
        };
        AmqpException error = AmqpException.connection(code, reason);
        return login == null ? error : error.withMethod(ConnectionMethod.CLASS_ID, 40);
    }

    boolean hasCapability(String name) {
        return clientProperties.get("capabilities") instanceof Map<?, ?> map && Boolean.TRUE.equals(map.get(name));
    }

    /**
     * Returns whether a basic.qos without {@code global} applies to the whole channel. The client library py-amqp, used
     * by kombu and Celery, sets {@code global} only if the broker identifies itself as RabbitMQ. Otherwise it follows
     * the specification, where the prefetch is always per channel. Celery raises this prefetch for each task with an
     * ETA.
     */
    boolean isQosPerChannel() {
        return "py-amqp".equals(clientProperties.get("product"));
    }

    ConnectionStatistics.NegotiatedParameters negotiated() {
        return new ConnectionStatistics.NegotiatedParameters(
                mechanism, clientProperties, channelMax, frameMax, heartbeatSeconds);
    }
}

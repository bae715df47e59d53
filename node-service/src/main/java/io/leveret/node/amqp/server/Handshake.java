package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of one connection: start → start-ok → (credentials are checked) → tune → tune-ok → open → (the vhost is
 * looked up) → open-ok. An unexpected method, or limits above the offered ones, close the socket without an answer: a
 * client that does not follow the protocol would not understand it. Used on the connection's event loop.
 */
final class Handshake implements ClientLogin.LoginCallback {

    static final String OUT_OF_TURN = "did not complete the AMQP handshake";

    private static final String CLOSE_ON_FAILURE = "authentication_failure_close";
    private static final String EXTERNAL = "EXTERNAL";
    private static final int FRAME_BYTES_MIN = 4096;

    private final AmqpServerConfig config;
    private final VirtualHosts vhosts;
    private final ClientLogin entrance;
    private final Host host;
    private Step step = Step.START_OK;
    private String mechanism = "";
    private Map<String, @Nullable Object> clientProperties = Map.of();
    private int channelMax;
    private int frameBytesMax;
    private int heartbeatSeconds;

    @Nullable
    private Login login;

    /** The connection as its handshake sees it. */
    interface Host {
        Endpoints endpoints();

        SerialExecutor executor();

        void send(Method method);

        /** False once the connection is open, or has ended. */
        boolean isInHandshake();

        /** Closes the socket after a delay, without an answer. @param why what the client did, for the log */
        void drop(String why);

        /** Closes the connection with connection.close. */
        void refuse(AmqpException fault);

        /**
         * Closes the connection after a failed login: with connection.close, or without an answer when the fault is
         * null. The delay grows with the failed logins of the user from the client's address.
         *
         * @param user empty when the client named none
         */
        void refuseLogin(String user, String why, @Nullable AmqpException fault);

        void tuned(int frameBytesMax, int heartbeatSeconds);

        void opened(Login login, VirtualHost vhost);
    }

    private enum Step {
        START_OK,
        TUNE_OK,
        OPEN,
        WAITING
    }

    Handshake(AmqpServerConfig config, ClientServer server, Host host) {
        this.config = config;
        this.vhosts = server.services().vhosts();
        this.entrance = new ClientLogin(server, host.endpoints(), host.executor(), this);
        this.host = host;
    }

    void start() {
        String mechanisms = Stream.of("PLAIN", "AMQPLAIN", EXTERNAL)
                .filter(each -> config.mechanisms().contains(each))
                .filter(each -> !each.equals(EXTERNAL) || !certificateUser().isEmpty())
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
            host.drop(OUT_OF_TURN);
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
            entrance.logIn(mechanism, user, null, found -> loggedIn(user, found));
        } else {
            Credentials credentials = isOffered ? Credentials.read(mechanism, startOk.response()) : null;
            if (credentials == null) {
                entrance.failedWithoutUser();
                host.refuseLogin(
                        "",
                        "cannot log in by mechanism '" + ClientLogin.shown(mechanism)
                                + "', or its response is malformed",
                        null);
                return;
            }
            String user = credentials.user();
            entrance.logIn(mechanism, user, credentials.password(), found -> loggedIn(user, found));
        }
    }

    private void loggedIn(String user, @Nullable Login found) {
        if (found != null) {
            login = found;
            step = Step.TUNE_OK;
            host.send(new ConnectionMethod.Tune(
                    config.channelMax(), AmqpServerConfig.FRAME_BYTES_MAX, config.heartbeatSeconds()));
            return;
        }
        String why = "failed to log in as user '" + ClientLogin.shown(user) + "' by " + mechanism;
        host.refuseLogin(
                user,
                why,
                !hasCapability(CLOSE_ON_FAILURE)
                        ? null
                        : AmqpException.connection(
                                ReplyCode.ACCESS_REFUSED,
                                "Login was refused using authentication mechanism " + mechanism
                                        + ". For details see the broker logfile."));
    }

    private void tune(ConnectionMethod.TuneOk tuneOk) {
        boolean isFrameFine =
                tuneOk.frameMax() >= FRAME_BYTES_MIN && tuneOk.frameMax() <= AmqpServerConfig.FRAME_BYTES_MAX;
        boolean isChannelFine = tuneOk.channelMax() >= 1 && tuneOk.channelMax() <= config.channelMax();
        if (!isFrameFine || !isChannelFine) {
            host.drop("asked for frame_max=" + tuneOk.frameMax() + ", channel_max=" + tuneOk.channelMax()
                    + ", which is outside the server's limits");
            return;
        }
        channelMax = tuneOk.channelMax();
        frameBytesMax = tuneOk.frameMax();
        heartbeatSeconds = tuneOk.heartbeat();
        step = Step.OPEN;
        host.tuned(frameBytesMax, heartbeatSeconds);
    }

    private void open(String name) {
        step = Step.WAITING;
        Login who = Objects.requireNonNull(login, "opening without a login");
        entrance.enter(who, name, clientProperties, vhost -> host.opened(who, vhost));
    }

    ClientLogin entrance() {
        return entrance;
    }

    @Override
    public boolean isEntering() {
        return host.isInHandshake();
    }

    @Override
    public void refuse(ClientLogin.RejectionReason kind, String reason) {
        ReplyCode code = switch (kind) {
            case NODE_CLOSED -> ReplyCode.CONNECTION_FORCED;
            case OVERLOADED -> ReplyCode.RESOURCE_ERROR;
            case NOT_ALLOWED -> ReplyCode.NOT_ALLOWED;
            case INTERNAL_ERROR -> ReplyCode.INTERNAL_ERROR;
        };
        AmqpException fault = AmqpException.connection(code, reason);
        host.refuse(login == null ? fault : fault.at(ConnectionMethod.CLASS_ID, 40));
    }

    @Override
    public void failed(Throwable thrown) {
        host.refuse(AmqpExceptionTranslator.translate(thrown));
    }

    /** Whether the client has announced this capability. */
    boolean hasCapability(String name) {
        return clientProperties.get("capabilities") instanceof Map<?, ?> capabilities
                && Boolean.TRUE.equals(capabilities.get(name));
    }

    /**
     * Whether a basic.qos without {@code global} means the channel. The client library py-amqp, used by kombu and
     * Celery, sets {@code global} only for a broker that calls itself RabbitMQ. For others it follows the
     * specification, where the prefetch is always that of the channel. Celery raises this prefetch for each task with
     * an ETA.
     */
    boolean isQosPerChannel() {
        return "py-amqp".equals(clientProperties.get("product"));
    }

    ConnectionStatistics.NegotiatedParameters agreed() {
        return new ConnectionStatistics.NegotiatedParameters(
                mechanism, clientProperties, channelMax, frameBytesMax, heartbeatSeconds);
    }
}

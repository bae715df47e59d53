package io.leveret.node.amqp.server;

import io.leveret.model.VhostName;
import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.broker.auth.LoginsOverloadedException;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of one connection: start → start-ok → (credentials are checked) → tune → tune-ok → open → (the vhost is
 * looked up) → open-ok. An unexpected method, or limits above the offered ones, close the socket without an answer: a
 * client that does not follow the protocol would not understand it. Used on the connection's event loop.
 */
final class Handshake {
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");

    static final String OUT_OF_TURN = "did not complete the AMQP handshake";

    private static final String CLOSE_ON_FAILURE = "authentication_failure_close";
    private static final String EXTERNAL = "EXTERNAL";
    private static final int FRAME_BYTES_MIN = 4096;
    private static final int SHOWN_LETTERS_MAX = 255;

    private final AmqpServerConfig config;
    private final BrokerServices services;
    private final ConnectionRegistry registry;
    private final Host host;
    private Step step = Step.START_OK;
    private String mechanism = "";
    private Map<String, @Nullable Object> clientProperties = Map.of();
    private int channelMax;
    private int frameBytesMax;
    private int heartbeatSeconds;

    @Nullable
    private Login login;

    private Admission.@Nullable Permit permit;

    /** The connection as its handshake sees it. */
    interface Host {
        Endpoints endpoints();

        SerialExecutor executor();

        void send(Method method);

        /** Continues the handshake on the event loop when the stage completes, unless the connection has ended. */
        <T extends @Nullable Object> void await(
                CompletionStage<T> stage, Consumer<T> then, Consumer<Throwable> onFailure);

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

        void opened(Handshake handshake, Login login, VirtualHost vhost);
    }

    private enum Step {
        START_OK,
        TUNE_OK,
        OPEN,
        WAITING
    }

    Handshake(AmqpServerConfig config, BrokerServices services, ConnectionRegistry registry, Host host) {
        this.config = config;
        this.services = services;
        this.registry = registry;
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
                ServerProperties.of(config, services.vhosts().clusterName(config.clusterName())),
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

    /** The user name in the client's certificate; empty when it has none. */
    private String certificateUser() {
        TlsSession session = host.endpoints().tls();
        TlsConfig tls = config.tls();
        return session == null || session.peer() == null || tls == null
                ? ""
                : session.peer().user(tls.loginFrom());
    }

    private void logIn(ConnectionMethod.StartOk startOk) {
        step = Step.WAITING;
        mechanism = startOk.mechanism();
        clientProperties = startOk.clientProperties();
        boolean isOffered = config.mechanisms().contains(mechanism);
        if (isOffered && mechanism.equals(EXTERNAL) && host.endpoints().tls() != null) {
            String user = certificateUser();
            awaitLogin(user, services.authenticator().logInVerified(user, address()));
        } else {
            Credentials credentials = isOffered ? Credentials.read(mechanism, startOk.response()) : null;
            if (credentials == null) {
                services.authenticator().failedWithoutUser(LoginAttempts.AMQP, address());
                host.refuseLogin(
                        "",
                        "cannot log in by mechanism '" + shown(mechanism) + "', or its response is malformed",
                        null);
                return;
            }
            awaitLogin(
                    credentials.user(),
                    services.authenticator().logIn(credentials.user(), credentials.password(), address()));
        }
    }

    private void awaitLogin(String user, CompletionStage<@Nullable Login> check) {
        host.await(check, found -> loggedIn(user, found), this::notChecked);
    }

    private void notChecked(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        String refusal = registry.refusal();
        if (refusal != null) {
            host.refuse(AmqpException.connection(ReplyCode.CONNECTION_FORCED, refusal));
        } else if (cause instanceof LoginsOverloadedException) {
            host.refuse(AmqpException.connection(ReplyCode.RESOURCE_ERROR, String.valueOf(cause.getMessage())));
        } else {
            host.refuse(Faults.translate(thrown));
        }
    }

    private void loggedIn(String user, @Nullable Login found) {
        services.authenticator().attempts().count(LoginAttempts.AMQP, address(), user, found != null);
        registry.events()
                .loggedIn(
                        host.endpoints(),
                        mechanism,
                        shown(user),
                        found == null ? "user '" + shown(user) + "' - invalid credentials" : null);
        if (found != null) {
            login = found;
            step = Step.TUNE_OK;
            host.send(
                    new ConnectionMethod.Tune(config.channelMax(), config.frameBytesMax(), config.heartbeatSeconds()));
            return;
        }
        String why = "failed to log in as user '" + shown(user) + "' by " + mechanism;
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

    private InetAddress address() {
        return host.endpoints().remote().getAddress();
    }

    /** Text from the client for the log: on one line, and cut when it is long. */
    static String shown(String words) {
        String start = words.length() > SHOWN_LETTERS_MAX ? words.substring(0, SHOWN_LETTERS_MAX) + "…" : words;
        return CONTROL_CHARACTER.matcher(start).replaceAll(" ");
    }

    private void tune(ConnectionMethod.TuneOk tuneOk) {
        boolean isFrameFine = tuneOk.frameMax() >= FRAME_BYTES_MIN && tuneOk.frameMax() <= config.frameBytesMax();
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
        String refusal = registry.refusal();
        if (refusal != null) {
            refuse(ReplyCode.CONNECTION_FORCED, refusal);
        } else if (name.isEmpty()) {
            refuse(ReplyCode.NOT_ALLOWED, "vhost  not found");
        } else {
            host.await(
                    services.vhosts().lookUp(new VhostName(name)),
                    vhost -> enter(name, vhost, false),
                    thrown -> refuse(ReplyCode.INTERNAL_ERROR, "vhost " + name + " could not be looked up"));
        }
    }

    /**
     * @param isUpToDate whether this node has caught up with the cluster: a permission that it does not know was not
     *     granted then
     */
    private void enter(String name, @Nullable VirtualHost vhost, boolean isUpToDate) {
        Login who = login;
        if (vhost == null || who == null) {
            refuse(ReplyCode.NOT_ALLOWED, "vhost " + name + " not found");
        } else if (!services.permissions().mayEnter(who.user(), vhost.name())) {
            if (isUpToDate) {
                refuse(ReplyCode.NOT_ALLOWED, "access to vhost '" + name + "' refused for user '" + who.user() + "'");
            } else {
                host.await(vhost.upToDate(), nothing -> enter(name, vhost, true), thrown -> enter(name, vhost, true));
            }
        } else {
            Admission.Permit taken =
                    registry.admission().connection(who.user(), vhost.name(), clientProperties, host.executor());
            permit = taken;
            host.await(
                    taken.decision(),
                    refusal -> {
                        if (refusal == null) {
                            host.opened(this, who, vhost);
                        } else {
                            refuse(ReplyCode.NOT_ALLOWED, refusal);
                        }
                    },
                    thrown -> host.refuse(Faults.translate(thrown)));
        }
    }

    /** The connection ends, and no longer counts for limits. Any number of times. */
    void leave() {
        if (permit != null) {
            permit.release();
        }
    }

    private void refuse(ReplyCode code, String reason) {
        host.refuse(AmqpException.connection(code, reason).at(ConnectionMethod.CLASS_ID, 40));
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

    String mechanism() {
        return mechanism;
    }

    Map<String, @Nullable Object> clientProperties() {
        return clientProperties;
    }

    int channelMax() {
        return channelMax;
    }

    int frameBytesMax() {
        return frameBytesMax;
    }

    int heartbeatSeconds() {
        return heartbeatSeconds;
    }
}

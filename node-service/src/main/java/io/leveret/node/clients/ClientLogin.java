package io.leveret.node.clients;

import io.leveret.model.Causes;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginChain;
import io.leveret.node.broker.auth.LoginsOverloadedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The way of one client into a vhost, and out again: login, permission, limits and listing. Used on its event loop. */
public final class ClientLogin {
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");
    private static final int SHOWN_LETTERS_MAX = 255;
    /** A later expiry would overflow the timer. */
    private static final long EXPIRY_MILLIS_MAX = Duration.ofDays(36_500).toMillis();

    private final ClientServer server;
    private final BrokerServices services;
    private final ConnectionRegistry registry;
    private final Endpoints endpoints;
    private final SerialExecutor executor;
    private final LoginCallback visitor;
    private AdmissionController.@Nullable Permit permit;
    private @Nullable PermissionChecker rights;
    private final LoginDelay held;
    private Cancellable expiry = () -> {};
    private boolean hasLeft;

    public enum RejectionReason {
        /** The node is stopping, paused or in maintenance. */
        NODE_CLOSED,
        /** Nothing is known about the login: there are too many, or its backend is down. */
        OVERLOADED,
        NOT_ALLOWED,
        INTERNAL_ERROR
    }

    /** The protocol's handshake. */
    public interface LoginCallback {
        /** Whether the connection still waits to get in. */
        boolean isEntering();

        void refuse(RejectionReason kind, String reason);

        void failed(Throwable thrown);
    }

    public ClientLogin(ClientServer server, Endpoints endpoints, SerialExecutor executor, LoginCallback visitor) {
        this.server = server;
        this.services = server.services();
        this.registry = server.connections();
        this.endpoints = endpoints;
        this.executor = executor;
        this.visitor = visitor;
        this.held = new LoginDelay(services.authenticator(), endpoints.remote().getAddress(), executor, server.clock());
    }

    /** Text from the client for the log: on one line, and cut when it is long. */
    public static String shown(String words) {
        String start = words.length() > SHOWN_LETTERS_MAX ? words.substring(0, SHOWN_LETTERS_MAX) + "…" : words;
        return CONTROL_CHARACTER.matcher(start).replaceAll(" ");
    }

    /**
     * @param password null for the user of the client's certificate
     * @param then gets null for wrong credentials; the protocol answers those through {@link LoginDelay}
     */
    public void logIn(String mechanism, String user, byte @Nullable [] password, Consumer<@Nullable Login> then) {
        Authenticator authenticator = services.authenticator();
        InetAddress from = endpoints.remote().getAddress();
        await(
                authenticator.logIn(user, password, from),
                found -> {
                    String name = found == null ? user : found.user().value();
                    authenticator.attempts().count(endpoints.protocol().inMetrics(), from, name, found != null);
                    String error = found == null ? "user '" + shown(user) + "' - invalid credentials" : null;
                    registry.events().loggedIn(endpoints, mechanism, shown(name), error);
                    then.accept(found);
                },
                thrown -> notChecked(user, thrown));
    }

    /** Counts a login that names no user. */
    public void failedWithoutUser() {
        services.authenticator()
                .failedWithoutUser(
                        endpoints.protocol().inMetrics(), endpoints.remote().getAddress());
    }

    private void notChecked(String user, Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        String refusal = registry.refusal();
        if (refusal != null) {
            visitor.refuse(RejectionReason.NODE_CLOSED, refusal);
        } else if (cause instanceof BackendUnavailableException) {
            // Only failures delay it, such as guesses at the password of an internal user.
            Runnable answer = () -> visitor.refuse(RejectionReason.OVERLOADED, String.valueOf(cause.getMessage()));
            held.holdLogin(user, 0, answer, answer);
        } else if (cause instanceof LoginsOverloadedException) {
            visitor.refuse(RejectionReason.OVERLOADED, String.valueOf(cause.getMessage()));
        } else {
            visitor.failed(thrown);
        }
    }

    /** @param clientProperties what the node keeps of the client, and counts for its heap */
    public void enter(Login who, String name, Map<String, ?> clientProperties, Consumer<VirtualHost> then) {
        String refusal = registry.refusal();
        if (refusal != null) {
            visitor.refuse(RejectionReason.NODE_CLOSED, refusal);
            return;
        }
        await(
                name.isEmpty()
                        ? CompletableFuture.<@Nullable VirtualHost>completedStage(null)
                        : services.vhosts().lookUp(new VhostName(name)),
                vhost -> {
                    if (vhost == null) {
                        visitor.refuse(RejectionReason.NOT_ALLOWED, "vhost " + name + " not found");
                        return;
                    }
                    PermissionChecker own = services.authenticator().rightsOf(who);
                    rights = own;
                    Runnable check = () -> checkAccess(own, vhost, () -> admit(who, vhost, clientProperties, then));
                    if (!who.hasInternalRights() || services.permissions().mayEnter(who.user(), vhost.name())) {
                        check.run();
                    } else {
                        // Another node may have granted the permission just now.
                        await(vhost.upToDate(), nothing -> check.run(), thrown -> check.run());
                    }
                },
                thrown -> visitor.refuse(RejectionReason.INTERNAL_ERROR, "vhost " + name + " could not be looked up"));
    }

    private void checkAccess(PermissionChecker own, VirtualHost vhost, Runnable then) {
        try {
            own.enter(vhost.name());
        } catch (AuthorizationPendingException pending) {
            await(pending.answered(), nothing -> checkAccess(own, vhost, then), visitor::failed);
            return;
        } catch (AccessRefusedException refused) {
            visitor.refuse(
                    refused.outage() == null ? RejectionReason.NOT_ALLOWED : RejectionReason.OVERLOADED,
                    String.valueOf(refused.getMessage()));
            return;
        }
        then.run();
    }

    private void admit(Login who, VirtualHost vhost, Map<String, ?> clientProperties, Consumer<VirtualHost> then) {
        permit = registry.admission().connection(who.user(), vhost.name(), clientProperties, executor);
        await(
                permit.decision(),
                refusal -> {
                    if (refusal == null) {
                        then.accept(vhost);
                    } else {
                        visitor.refuse(RejectionReason.NOT_ALLOWED, refusal);
                    }
                },
                visitor::failed);
    }

    private <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> then, Consumer<Throwable> onFailure) {
        stage.whenComplete((value, thrown) -> executor.run(() -> {
            if (visitor.isEntering() && thrown == null) {
                then.accept(value);
            } else if (visitor.isEntering()) {
                onFailure.accept(thrown);
            }
        }));
    }

    /** What the channels of the client share, once it has entered. */
    public ConnectionContext context(Login who, VirtualHost vhost, SendBuffer out, ReadingGate reading) {
        return new ConnectionContext(
                endpoints.name(),
                server.nextOwner(),
                who,
                vhost.by(who.user().value()),
                Objects.requireNonNull(rights, "a context without having entered"),
                executor,
                server.clock(),
                out,
                reading,
                reading.window(),
                server.limits(),
                registry.admission(),
                registry.events());
    }

    /** Lists the connection. */
    public void opened(OpenConnection connection, ConnectionContext context) {
        UserName user = context.login().user();
        VhostName vhost = context.vhost().name();
        registry.opened(connection);
        closeAfterExpiry(connection, context.login());
        if (context.login().hasInternalRights() && !services.permissions().mayEnter(user, vhost)) {
            // Access was withdrawn after it was checked, and before the registry could close this connection.
            connection.force("access of user '" + user + "' to vhost '" + vhost + "' was withdrawn");
        }
    }

    private void closeAfterExpiry(OpenConnection connection, Login login) {
        expiry.cancel();
        if (login.expires() && !hasLeft) {
            long expiresAt = login.account().expiresAtMillis();
            long millis = Math.min(expiresAt - server.clock().currentTimeMillis(), EXPIRY_MILLIS_MAX);
            expiry = executor.schedule(
                    () -> connection.force(
                            "the token of user '" + login.user() + "' expired at " + Instant.ofEpochMilli(expiresAt)
                                    + ". Reconnect with a new token, or in AMQP renew it with update-secret"),
                    services.authenticator().expiryGrace().plusMillis(millis).toNanos());
        }
    }

    /**
     * Takes a new token for an open connection. A password does not expire, so there is nothing to renew or to refuse.
     *
     * @param then gets the reason of a refusal, or null
     * @param notChecked gets the reason why nothing is known about the token
     */
    public void updateSecret(
            OpenConnection connection,
            ConnectionContext context,
            byte[] secret,
            Consumer<@Nullable String> then,
            Consumer<String> notChecked) {
        Login before = context.login();
        if (!before.link().takesTokens()) {
            then.accept(null);
            return;
        }
        LoginChain.Attempt attempt =
                new LoginChain.Attempt("", secret, endpoints.remote().getAddress());
        services.authenticator()
                .logIn(attempt, before.link()::equals)
                .whenComplete((login, thrown) -> executor.run(() -> {
                    if (thrown == null) {
                        then.accept(renew(connection, context, login));
                    } else {
                        notChecked.accept(Causes.describe(thrown));
                    }
                }));
    }

    private @Nullable String renew(OpenConnection connection, ConnectionContext context, @Nullable Login login) {
        if (login == null) {
            return "the new token was refused. For details see the broker logfile";
        } else if (!login.user().equals(context.login().user())) {
            return "the new token is for user '" + login.user() + "', and the connection for '"
                    + context.login().user() + "'";
        }
        AccessCheck vhost = AccessCheck.vhost(context.vhost().name(), login.peerHost());
        if (Boolean.FALSE.equals(services.authenticator().backendRights(login).known(vhost))) {
            return "the new token gives no access to vhost '" + vhost.vhost() + "'";
        }
        context.rights().renew(services.authenticator().rightsOf(login));
        closeAfterExpiry(connection, login);
        return null;
    }

    /** The connection ends, and no longer counts for limits. Any number of times. */
    public void leave() {
        hasLeft = true;
        held.forget();
        expiry.cancel();
        if (permit != null) {
            permit.release();
        }
    }

    /** The socket of a listed connection is closed: its exclusive queues go. */
    public void closed(OpenConnection connection, ConnectionContext context) {
        registry.closed(connection);
        context.vhost().closeOwner(context.owner());
    }
}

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
    private static final int MAX_LOGGED_CHARS = 255;
    /** A later expiry would overflow the timer. */
    private static final long MAX_EXPIRY_MILLIS = Duration.ofDays(36_500).toMillis();

    private final ClientServer server;
    private final BrokerServices services;
    private final ConnectionRegistry registry;
    private final Endpoints endpoints;
    private final SerialExecutor executor;
    private final LoginCallback callback;
    private AdmissionController.@Nullable Permit permit;
    private @Nullable PermissionChecker permissionChecker;
    private final LoginDelay loginDelay;
    private Cancellable expiryTimer = () -> {};
    private boolean isReleased;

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
        boolean isAwaitingAdmission();

        void refuse(RejectionReason kind, String reason);

        void onLoginError(Throwable failure);
    }

    public ClientLogin(ClientServer server, Endpoints endpoints, SerialExecutor executor, LoginCallback callback) {
        this.server = server;
        this.services = server.services();
        this.registry = server.connections();
        this.endpoints = endpoints;
        this.executor = executor;
        this.callback = callback;
        this.loginDelay =
                new LoginDelay(services.authenticator(), endpoints.remote().getAddress(), executor, server.clock());
    }

    /** Text from the client for the log: on one line, and cut when it is long. */
    public static String sanitizeForLog(String text) {
        String truncated = text.length() > MAX_LOGGED_CHARS ? text.substring(0, MAX_LOGGED_CHARS) + "…" : text;
        return CONTROL_CHARACTER.matcher(truncated).replaceAll(" ");
    }

    /**
     * @param password null for the user of the client's certificate
     * @param onResult gets null for wrong credentials; the protocol answers those through {@link LoginDelay}
     */
    public void logIn(String mechanism, String user, byte @Nullable [] password, Consumer<@Nullable Login> onResult) {
        Authenticator authenticator = services.authenticator();
        InetAddress clientAddress = endpoints.remote().getAddress();
        await(
                authenticator.logIn(user, password, clientAddress),
                login -> {
                    String name = login == null ? user : login.user().value();
                    authenticator
                            .attempts()
                            .recordAttempt(endpoints.protocol().metricLabel(), clientAddress, name, login != null);
                    String error = login == null ? "user '" + sanitizeForLog(user) + "' - invalid credentials" : null;
                    registry.events().onLogin(endpoints, mechanism, sanitizeForLog(name), error);
                    onResult.accept(login);
                },
                failure -> onLoginCheckFailed(user, failure));
    }

    /** Counts a login that names no user. */
    public void recordFailureWithoutUser() {
        services.authenticator()
                .recordAnonymousFailure(
                        endpoints.protocol().metricLabel(), endpoints.remote().getAddress());
    }

    private void onLoginCheckFailed(String user, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        String refusal = registry.refusalReason();
        if (refusal != null) {
            callback.refuse(RejectionReason.NODE_CLOSED, refusal);
        } else if (cause instanceof BackendUnavailableException) {
            // Only failures delay it, such as guesses at the password of an internal user.
            Runnable respond = () -> callback.refuse(RejectionReason.OVERLOADED, String.valueOf(cause.getMessage()));
            loginDelay.delayLoginFailure(user, 0, respond, respond);
        } else if (cause instanceof LoginsOverloadedException) {
            callback.refuse(RejectionReason.OVERLOADED, String.valueOf(cause.getMessage()));
        } else {
            callback.onLoginError(failure);
        }
    }

    /** @param clientProperties what the node keeps of the client, and counts for its heap */
    public void openVhost(
            Login login, String vhostName, Map<String, ?> clientProperties, Consumer<VirtualHost> onResult) {
        String refusal = registry.refusalReason();
        if (refusal != null) {
            callback.refuse(RejectionReason.NODE_CLOSED, refusal);
            return;
        }
        await(
                vhostName.isEmpty()
                        ? CompletableFuture.<@Nullable VirtualHost>completedStage(null)
                        : services.vhosts().lookUp(new VhostName(vhostName)),
                vhost -> {
                    if (vhost == null) {
                        callback.refuse(RejectionReason.NOT_ALLOWED, "vhost " + vhostName + " not found");
                        return;
                    }
                    PermissionChecker checker = services.authenticator().checkerFor(login);
                    permissionChecker = checker;
                    Runnable check =
                            () -> checkAccess(checker, vhost, () -> admit(login, vhost, clientProperties, onResult));
                    if (!login.hasInternalPermissions()
                            || services.permissions().hasVhostAccess(login.user(), vhost.name())) {
                        check.run();
                    } else {
                        // Another node may have granted the permission just now.
                        await(vhost.catchUp(), ignored -> check.run(), failure -> check.run());
                    }
                },
                failure -> callback.refuse(
                        RejectionReason.INTERNAL_ERROR, "vhost " + vhostName + " could not be looked up"));
    }

    private void checkAccess(PermissionChecker checker, VirtualHost vhost, Runnable onResult) {
        try {
            checker.checkVhostAccess(vhost.name());
        } catch (AuthorizationPendingException pending) {
            await(pending.completion(), ignored -> checkAccess(checker, vhost, onResult), callback::onLoginError);
            return;
        } catch (AccessRefusedException e) {
            callback.refuse(
                    e.outage() == null ? RejectionReason.NOT_ALLOWED : RejectionReason.OVERLOADED,
                    String.valueOf(e.getMessage()));
            return;
        }
        onResult.run();
    }

    private void admit(
            Login login, VirtualHost vhost, Map<String, ?> clientProperties, Consumer<VirtualHost> onResult) {
        permit = registry.admission().requestConnection(login.user(), vhost.name(), clientProperties, executor);
        await(
                permit.decision(),
                refusal -> {
                    if (refusal == null) {
                        onResult.accept(vhost);
                    } else {
                        callback.refuse(RejectionReason.NOT_ALLOWED, refusal);
                    }
                },
                callback::onLoginError);
    }

    private <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        stage.whenComplete((value, failure) -> executor.run(() -> {
            if (callback.isAwaitingAdmission() && failure == null) {
                onResult.accept(value);
            } else if (callback.isAwaitingAdmission()) {
                onFailure.accept(failure);
            }
        }));
    }

    /** What the channels of the client share, once it has entered. */
    public ConnectionContext createContext(
            Login login, VirtualHost vhost, SendBuffer sendBuffer, ReadingGate readingGate) {
        return new ConnectionContext(
                endpoints.name(),
                server.nextOwnerId(),
                login,
                vhost.asUser(login.user().value()),
                Objects.requireNonNull(permissionChecker, "a context without having entered"),
                executor,
                server.clock(),
                sendBuffer,
                readingGate,
                readingGate.window(),
                server.limits(),
                registry.admission(),
                registry.events());
    }

    /** Lists the connection. */
    public void onOpened(OpenConnection connection, ConnectionContext context) {
        UserName user = context.login().user();
        VhostName vhost = context.vhost().name();
        registry.register(connection);
        scheduleCloseAtExpiry(connection, context.login());
        if (context.login().hasInternalPermissions() && !services.permissions().hasVhostAccess(user, vhost)) {
            // Access was withdrawn after it was checked, and before the registry could close this connection.
            connection.forceClose("access of user '" + user + "' to vhost '" + vhost + "' was withdrawn");
        }
    }

    private void scheduleCloseAtExpiry(OpenConnection connection, Login login) {
        expiryTimer.cancel();
        if (login.expires() && !isReleased) {
            long expiresAt = login.account().expiresAtMillis();
            long millis = Math.min(expiresAt - server.clock().currentTimeMillis(), MAX_EXPIRY_MILLIS);
            expiryTimer = executor.schedule(
                    () -> connection.forceClose(
                            "the token of user '" + login.user() + "' expired at " + Instant.ofEpochMilli(expiresAt)
                                    + ". Reconnect with a new token, or in AMQP renew it with update-secret"),
                    services.authenticator().expiryGrace().plusMillis(millis).toNanos());
        }
    }

    /**
     * Takes a new token for an open connection. A password does not expire, so there is nothing to renew or to refuse.
     *
     * @param onResult gets the reason of a refusal, or null
     * @param onCheckFailed gets the reason why nothing is known about the token
     */
    public void updateSecret(
            OpenConnection connection,
            ConnectionContext context,
            byte[] secret,
            Consumer<@Nullable String> onResult,
            Consumer<String> onCheckFailed) {
        Login currentLogin = context.login();
        if (!currentLogin.link().usesTokens()) {
            onResult.accept(null);
            return;
        }
        LoginChain.Attempt attempt =
                new LoginChain.Attempt("", secret, endpoints.remote().getAddress());
        services.authenticator()
                .logIn(attempt, currentLogin.link()::equals)
                .whenComplete((login, failure) -> executor.run(() -> {
                    if (failure == null) {
                        onResult.accept(renew(connection, context, login));
                    } else {
                        onCheckFailed.accept(Causes.describe(failure));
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
        AccessCheck accessCheck = AccessCheck.vhost(context.vhost().name(), login.peerHost());
        if (Boolean.FALSE.equals(services.authenticator().authorizerFor(login).checkLocally(accessCheck))) {
            return "the new token gives no access to vhost '" + accessCheck.vhost() + "'";
        }
        context.permissionChecker().renew(services.authenticator().checkerFor(login));
        scheduleCloseAtExpiry(connection, login);
        return null;
    }

    /** The connection ends, and no longer counts for limits. Any number of times. */
    public void release() {
        isReleased = true;
        loginDelay.cancel();
        expiryTimer.cancel();
        if (permit != null) {
            permit.release();
        }
    }

    /** The socket of a listed connection is closed: its exclusive queues go. */
    public void onClosed(OpenConnection connection, ConnectionContext context) {
        registry.unregister(connection);
        context.vhost().deleteExclusiveQueues(context.owner());
    }
}

package io.leveret.node.clients;

import io.leveret.model.Causes;
import io.leveret.model.ClientName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.broker.auth.LoginChain;
import io.leveret.node.broker.auth.LoginsOverloadedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.queue.Removal;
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

/**
 * Authenticates a client, admits it to a vhost within the limits, and closes its connection when its token expires.
 * Used on the connection's event loop.
 */
public final class ClientLogin {
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");
    private static final int MAX_LOGGED_CHARS = 255;
    /** Maximum delay of the token expiry timer. A longer delay would overflow in nanoseconds. */
    private static final long MAX_EXPIRY_MILLIS = Duration.ofDays(36_500).toMillis();

    private final ClientServer server;
    private final BrokerServices services;
    private final ConnectionRegistry registry;
    private final SerialExecutor executor;
    private final Client client;
    private final InetAddress address;
    private AdmissionController.@Nullable Permit permit;
    private @Nullable PermissionChecker permissionChecker;
    private final LoginDelay loginDelay;
    private Cancellable expiryTimer = () -> {};
    private @Nullable String clientName;
    private String clientId = "";
    private boolean isReleased;

    public enum Rejection {
        /** The node is stopping, paused or in maintenance. */
        NODE_CLOSED,
        /** The login could not be checked, because too many are pending or the backend is down. */
        OVERLOADED,
        UNKNOWN_VHOST,
        NOT_ALLOWED,
        LIMIT_REACHED,
        INTERNAL_ERROR
    }

    /** The connection that is logging in. */
    public interface Client extends OpenConnection {
        /** Whether the connection is still waiting to be admitted. */
        boolean isAwaitingAdmission();

        void refuse(Rejection kind, String reason);

        void onLoginError(Throwable failure);

        /** Cancels the login timeout, so that it cannot cut a delayed response short. */
        void cancelTimeout();

        default void onTokenExpired(String reason) {
            forceClose(reason);
        }
    }

    ClientLogin(ClientServer server, Client client) {
        this.server = server;
        this.services = server.services();
        this.registry = server.connections();
        this.executor = client.executor();
        this.client = client;
        this.address = client.endpoints().remote().getAddress();
        this.loginDelay = new LoginDelay(services.authenticator(), address, executor, server.clock());
    }

    /** Prepares client-supplied text for the log: truncates it, and replaces control characters with spaces. */
    public static String sanitizeForLog(String text) {
        String truncated = text.length() > MAX_LOGGED_CHARS ? text.substring(0, MAX_LOGGED_CHARS) + "…" : text;
        return CONTROL_CHARACTER.matcher(truncated).replaceAll(" ");
    }

    /**
     * Logs in with a password or, if that is null, with the client's certificate. The callback receives null for
     * invalid credentials, which the protocol reports through {@link LoginDelay}.
     */
    public void logIn(String mechanism, String user, byte @Nullable [] password, Consumer<@Nullable Login> onResult) {
        logIn(mechanism, user, password, null, "", onResult);
    }

    /** Logs in a client that names its vhost with its credentials. Only MQTT has a client id; otherwise it is empty. */
    public void logIn(
            String mechanism,
            String user,
            byte @Nullable [] password,
            @Nullable String vhost,
            String clientId,
            Consumer<@Nullable Login> onResult) {
        this.clientId = clientId;
        Authenticator authenticator = services.authenticator();
        await(
                authenticator.logIn(
                        new LoginChain.Attempt(user, password, address, authenticator.findVhost(vhost), clientId),
                        link -> true),
                login -> {
                    String name = login == null ? user : login.user().value();
                    authenticator
                            .attempts()
                            .recordAttempt(client.endpoints().protocol().metricLabel(), address, name, login != null);
                    String error = login == null ? "user '" + sanitizeForLog(user) + "' - invalid credentials" : null;
                    registry.events().onLogin(client.endpoints(), mechanism, sanitizeForLog(name), error);
                    onResult.accept(login);
                },
                failure -> onLoginCheckFailed(user, failure));
    }

    /** Records a failed login that has no user name. */
    public void recordFailureWithoutUser() {
        services.authenticator()
                .recordAnonymousFailure(client.endpoints().protocol().metricLabel(), address);
    }

    private void onLoginCheckFailed(String user, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        String refusal = registry.refusalReason();
        if (refusal != null) {
            client.refuse(Rejection.NODE_CLOSED, refusal);
        } else if (cause instanceof BackendUnavailableException) {
            // Delay the response only after earlier login failures, to slow down password guessing.
            Runnable respond = () -> client.refuse(Rejection.OVERLOADED, String.valueOf(cause.getMessage()));
            client.cancelTimeout();
            loginDelay.delayLoginFailure(user, 0, respond, respond);
        } else if (cause instanceof LoginsOverloadedException) {
            client.refuse(Rejection.OVERLOADED, String.valueOf(cause.getMessage()));
        } else {
            client.onLoginError(failure);
        }
    }

    /** Admits the client to a vhost. The client properties stay in memory, so they count against the heap limit. */
    public void openVhost(Login login, String vhostName, Map<String, ?> properties, Consumer<VirtualHost> onResult) {
        String refusal = registry.refusalReason();
        if (refusal != null) {
            client.refuse(Rejection.NODE_CLOSED, refusal);
            return;
        }
        await(
                vhostName.isEmpty()
                        ? CompletableFuture.<@Nullable VirtualHost>completedStage(null)
                        : services.vhosts().lookUp(new VhostName(vhostName)),
                vhost -> {
                    if (vhost == null) {
                        client.refuse(Rejection.UNKNOWN_VHOST, "vhost " + vhostName + " not found");
                        return;
                    }
                    PermissionChecker checker = checkerFor(login);
                    permissionChecker = checker;
                    Runnable check = () -> checkAccess(checker, vhost, () -> admit(login, vhost, properties, onResult));
                    if (!login.hasInternalPermissions()
                            || services.permissions().hasVhostAccess(login.user(), vhost.name())) {
                        check.run();
                    } else {
                        // Another node may have granted the permission just now.
                        await(vhost.catchUp(), ignored -> check.run(), failure -> check.run());
                    }
                },
                failure -> client.refuse(Rejection.INTERNAL_ERROR, "vhost " + vhostName + " could not be looked up"));
    }

    /** As in RabbitMQ, a connection that outlasts its token loses only the permissions that come from that token. */
    private PermissionChecker checkerFor(Login login) {
        Authenticator authenticator = services.authenticator();
        if (authenticator.expiryGrace() != null || login.link().authz().equals(AuthBackend.OAUTH2)) {
            return authenticator.checkerFor(login, clientId);
        }
        Account account = login.account();
        return authenticator.checkerFor(
                new Login(
                        login.link(),
                        new Account(account.name(), account.tags(), Account.NEVER, account.state()),
                        login.peerHost()),
                clientId);
    }

    private void checkAccess(PermissionChecker checker, VirtualHost vhost, Runnable onResult) {
        try {
            checker.checkVhostAccess(vhost.name());
        } catch (AuthorizationPendingException pending) {
            await(pending.completion(), ignored -> checkAccess(checker, vhost, onResult), client::onLoginError);
            return;
        } catch (AccessRefusedException e) {
            client.refuse(
                    e.outage() == null ? Rejection.NOT_ALLOWED : Rejection.OVERLOADED, String.valueOf(e.getMessage()));
            return;
        }
        onResult.run();
    }

    private void admit(Login login, VirtualHost vhost, Map<String, ?> properties, Consumer<VirtualHost> onResult) {
        clientName = ClientName.sanitize(providedName(properties));
        permit = registry.admission().requestConnection(login.user(), vhost.name(), properties, executor);
        await(
                permit.decision(),
                refusal -> {
                    if (refusal == null) {
                        onResult.accept(vhost);
                    } else {
                        client.refuse(Rejection.LIMIT_REACHED, refusal);
                    }
                },
                client::onLoginError);
    }

    private <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onResult, Consumer<Throwable> onError) {
        stage.whenComplete((value, failure) -> executor.run(() -> {
            if (client.isAwaitingAdmission() && failure == null) {
                onResult.accept(value);
            } else if (client.isAwaitingAdmission()) {
                onError.accept(failure);
            }
        }));
    }

    /** Creates the context shared by the connection's channels. The client must have been admitted. */
    ConnectionContext createContext(Login login, VirtualHost vhost, SendBuffer sendBuffer, ReadingGate gate) {
        return new ConnectionContext(
                client.name(),
                clientName,
                server.nextOwnerId(),
                login,
                vhost.asClient(toRequester(login)),
                Objects.requireNonNull(permissionChecker, "the client has not been admitted"),
                executor,
                server.clock(),
                sendBuffer,
                gate,
                gate.window(),
                server.limits(),
                registry.admission(),
                registry.events());
    }

    private Removal.Requester toRequester(Login login) {
        String protocol = client.endpoints().protocol().metricLabel();
        return new Removal.Requester(
                login.user().value(),
                protocol.equals(LoginAttempts.AMQP) ? TimelineEntry.Author.AMQP : protocol,
                "The connection was " + client.name() + (clientName == null ? "." : " (" + clientName + ")."));
    }

    /** Rechecks a newly opened connection's vhost access, and schedules its closure at token expiry. */
    void onOpened(ConnectionContext context) {
        UserName user = context.login().user();
        VhostName vhost = context.vhost().name();
        scheduleCloseAtExpiry(context.login());
        if (context.login().hasInternalPermissions() && !services.permissions().hasVhostAccess(user, vhost)) {
            // Access was revoked after it was checked, but before the registry could close this connection.
            client.forceClose("access of user '" + user + "' to vhost '" + vhost + "' was revoked");
        }
    }

    private void scheduleCloseAtExpiry(Login login) {
        expiryTimer.cancel();
        Duration grace = services.authenticator().expiryGrace();
        if (grace != null && login.expires() && !isReleased) {
            long expiresAt = login.account().expiresAtMillis();
            long millis = Math.min(expiresAt - server.clock().currentTimeMillis(), MAX_EXPIRY_MILLIS);
            expiryTimer = executor.schedule(
                    () -> client.onTokenExpired(
                            "the token of user '" + login.user() + "' expired at " + Instant.ofEpochMilli(expiresAt)
                                    + ". Reconnect with a new token, or in AMQP renew it with update-secret"),
                    grace.plusMillis(millis).toNanos());
        }
    }

    /**
     * Renews the token of an open connection; always succeeds for a password login. {@code onResult} receives the
     * reason for a refusal or null, and {@code onCheckFailed} the reason why the token could not be checked.
     */
    public void updateSecret(byte[] secret, Consumer<@Nullable String> onResult, Consumer<String> onCheckFailed) {
        Login current = client.context().login();
        if (!current.link().usesTokens()) {
            onResult.accept(null);
            return;
        }
        LoginChain.Attempt attempt = new LoginChain.Attempt("", secret, address);
        services.authenticator()
                .logIn(attempt, current.link()::equals)
                .whenComplete((login, failure) -> executor.run(() -> {
                    if (failure == null) {
                        onResult.accept(renew(client.context(), login));
                    } else {
                        onCheckFailed.accept(Causes.describe(failure));
                    }
                }));
    }

    private @Nullable String renew(ConnectionContext context, @Nullable Login login) {
        if (login == null) {
            return "the new token was refused. For details see the broker logfile";
        } else if (!login.user().equals(context.login().user())) {
            return "the new token is for user '" + login.user() + "', and the connection for '"
                    + context.login().user() + "'";
        }
        AccessCheck check = AccessCheck.vhost(context.vhost().name(), login.peerHost());
        if (Boolean.FALSE.equals(services.authenticator().authorizerFor(login).checkLocally(check))) {
            return "the new token gives no access to vhost '" + check.vhost() + "'";
        }
        context.permissions().renew(checkerFor(login));
        scheduleCloseAtExpiry(login);
        return null;
    }

    /** Releases the connection's permit and cancels its timers. Idempotent. */
    public void release() {
        isReleased = true;
        loginDelay.cancel();
        expiryTimer.cancel();
        if (permit != null) {
            permit.release();
        }
    }

    /** Returns the name that the client gave its connection, which for MQTT is its client id, or null. */
    @Nullable
    String providedName(Map<String, ? extends @Nullable Object> properties) {
        if (properties.get("connection_name") instanceof String name) {
            return name;
        }
        return clientId.isEmpty() ? null : clientId;
    }
}

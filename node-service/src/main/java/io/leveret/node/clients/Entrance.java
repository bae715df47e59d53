package io.leveret.node.clients;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginsOverloadedException;
import io.leveret.node.broker.auth.UserRights;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The way of one client into a vhost, and out again: login, permission, limits and listing. Used on its event loop. */
public final class Entrance {
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");
    private static final int SHOWN_LETTERS_MAX = 255;

    private final ClientServer server;
    private final BrokerServices services;
    private final ConnectionRegistry registry;
    private final Endpoints endpoints;
    private final SerialExecutor executor;
    private final Visitor visitor;
    private Admission.@Nullable Permit permit;

    public enum Refusal {
        /** The node is stopping, paused or in maintenance. */
        NODE_CLOSED,
        OVERLOADED,
        NOT_ALLOWED,
        INTERNAL_ERROR
    }

    /** The protocol's handshake. */
    public interface Visitor {
        /** Whether the connection still waits to get in. */
        boolean isEntering();

        void refuse(Refusal kind, String reason);

        void failed(Throwable thrown);
    }

    public Entrance(ClientServer server, Endpoints endpoints, SerialExecutor executor, Visitor visitor) {
        this.server = server;
        this.services = server.services();
        this.registry = server.connections();
        this.endpoints = endpoints;
        this.executor = executor;
        this.visitor = visitor;
    }

    /** Text from the client for the log: on one line, and cut when it is long. */
    public static String shown(String words) {
        String start = words.length() > SHOWN_LETTERS_MAX ? words.substring(0, SHOWN_LETTERS_MAX) + "…" : words;
        return CONTROL_CHARACTER.matcher(start).replaceAll(" ");
    }

    /**
     * @param password null for the user of the client's certificate
     * @param then gets null for wrong credentials; the protocol answers those through {@link HeldAnswer}
     */
    public void logIn(String mechanism, String user, byte @Nullable [] password, Consumer<@Nullable Login> then) {
        Authenticator authenticator = services.authenticator();
        InetAddress from = endpoints.remote().getAddress();
        CompletionStage<@Nullable Login> check =
                password == null ? authenticator.logInVerified(user, from) : authenticator.logIn(user, password, from);
        await(
                check,
                found -> {
                    authenticator.attempts().count(endpoints.protocol().inMetrics(), from, user, found != null);
                    String error = found == null ? "user '" + shown(user) + "' - invalid credentials" : null;
                    registry.events().loggedIn(endpoints, mechanism, shown(user), error);
                    then.accept(found);
                },
                this::notChecked);
    }

    /** Counts a login that names no user. */
    public void failedWithoutUser() {
        services.authenticator()
                .failedWithoutUser(
                        endpoints.protocol().inMetrics(), endpoints.remote().getAddress());
    }

    private void notChecked(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        String refusal = registry.refusal();
        if (refusal != null) {
            visitor.refuse(Refusal.NODE_CLOSED, refusal);
        } else if (cause instanceof LoginsOverloadedException) {
            visitor.refuse(Refusal.OVERLOADED, String.valueOf(cause.getMessage()));
        } else {
            visitor.failed(thrown);
        }
    }

    /** @param clientProperties what the node keeps of the client, and counts for its heap */
    public void enter(Login who, String name, Map<String, ?> clientProperties, Consumer<VirtualHost> then) {
        String refusal = registry.refusal();
        if (refusal != null) {
            visitor.refuse(Refusal.NODE_CLOSED, refusal);
            return;
        }
        await(
                name.isEmpty()
                        ? CompletableFuture.<@Nullable VirtualHost>completedStage(null)
                        : services.vhosts().lookUp(new VhostName(name)),
                vhost -> {
                    if (vhost == null) {
                        visitor.refuse(Refusal.NOT_ALLOWED, "vhost " + name + " not found");
                        return;
                    }
                    Runnable admit = () -> admit(who, vhost, clientProperties, then);
                    if (services.permissions().mayEnter(who.user(), vhost.name())) {
                        admit.run();
                    } else {
                        // Another node may have granted the permission just now.
                        await(vhost.upToDate(), nothing -> admit.run(), thrown -> admit.run());
                    }
                },
                thrown -> visitor.refuse(Refusal.INTERNAL_ERROR, "vhost " + name + " could not be looked up"));
    }

    private void admit(Login who, VirtualHost vhost, Map<String, ?> clientProperties, Consumer<VirtualHost> then) {
        if (!services.permissions().mayEnter(who.user(), vhost.name())) {
            visitor.refuse(
                    Refusal.NOT_ALLOWED,
                    "access to vhost '" + vhost.name() + "' refused for user '" + who.user() + "'");
            return;
        }
        permit = registry.admission().connection(who.user(), vhost.name(), clientProperties, executor);
        await(
                permit.decision(),
                refusal -> {
                    if (refusal == null) {
                        then.accept(vhost);
                    } else {
                        visitor.refuse(Refusal.NOT_ALLOWED, refusal);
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
                new UserRights(services.permissions(), who.user()),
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
        if (!services.permissions().mayEnter(user, vhost)) {
            // Access was withdrawn after it was checked, and before the registry could close this connection.
            connection.force("access of user '" + user + "' to vhost '" + vhost + "' was withdrawn");
        }
    }

    /** The connection ends, and no longer counts for limits. Any number of times. */
    public void leave() {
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

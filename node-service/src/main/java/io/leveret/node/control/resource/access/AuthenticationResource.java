package io.leveret.node.control.resource.access;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.view.AuthBackendView;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.ChainLink;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.broker.auth.LoginChain.Attempt;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.ResilientAuthBackend;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.http.Tickets.Ticket;
import io.leveret.node.control.resource.ResourceContext;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes for HTTP API and management UI logins, and for the status of the authentication backends. */
public final class AuthenticationResource {
    private static final int SALT_BYTES = 4;
    private static final int NOT_FOUND = 404;

    private final ResourceContext resources;
    private final Supplier<Authenticator> authenticator;

    public AuthenticationResource(ResourceContext resources, Supplier<Authenticator> authenticator) {
        this.resources = resources;
        this.authenticator = authenticator;
    }

    public void addTo(Routes routes) {
        routes.add(AuthOperations.AUTHENTICATE, this::authenticate)
                .add(AuthOperations.INTERNAL_USER, this::getInternalUser)
                .add(AuthOperations.EXPLAIN, this::explain)
                .add(AuthOperations.CHAIN, this::listChain)
                .add(AuthOperations.BACKENDS, request -> HandlerResponse.ok(backendsOfAllNodes()))
                .add(LocalOperations.AUTH_BACKENDS, request -> HandlerResponse.ok(localBackends()));
    }

    private HandlerResponse authenticate(ControlRequest request) {
        Credentials credentials = request.json(Credentials.class);
        String method = request.query().getOrDefault("with", "");
        if (method.equals("ticket")) {
            return renew(resources.tickets().decrypt(credentials.password()), parseAddress(credentials.peerHost()));
        }
        Predicate<ChainLink> backendFilter = switch (method) {
            case "password" -> link -> true;
            case "token" -> ChainLink::usesTokens;
            // Older admin servers identify users by name alone, so they may only log in internal users.
            default -> ChainLink.INTERNAL::equals;
        };
        Attempt attempt = toAttempt(credentials, credentials.vhost());
        Login login = Await.<@Nullable Login>result(authenticator.get().logIn(attempt, backendFilter));
        // The "by" parameter marks a password check by an operator, which is not counted as a login attempt.
        if (!request.query().containsKey("by")) {
            String user = login == null ? attempt.user() : login.user().value();
            authenticator.get().attempts().recordAttempt(LoginAttempts.HTTP, attempt.address(), user, login != null);
        }
        return loginResponse(login, credentials.password());
    }

    /** Renews an external user's session, unless the token has expired or the auth backend now rejects the password. */
    private HandlerResponse renew(Ticket ticket, InetAddress peerAddress) {
        Login login = ticket.login();
        String password = ticket.password();
        boolean isValidToken = login.link().usesTokens() && !authenticator.get().isExpired(login);
        if (password == null && !isValidToken) {
            throw ControlApiException.loginFailed();
        }
        // The user's auth backend may be configured only on other nodes for now, so report an outage, not a logout.
        if (!authenticator.get().chain().contains(login.link())) {
            throw new BackendUnavailableException(
                    login.link().toString(),
                    "it is not in auth_backends on every node. If it has been removed, log in again");
        }
        if (password == null) {
            return loginResponse(login, null);
        }
        Attempt attempt = new Attempt(login.user().value(), password.getBytes(StandardCharsets.UTF_8), peerAddress);
        return loginResponse(
                Await.<@Nullable Login>result(authenticator.get().logIn(attempt, login.link()::equals)), password);
    }

    private HandlerResponse loginResponse(@Nullable Login login, @Nullable String password) {
        if (login == null) {
            throw ControlApiException.loginFailed();
        }
        DefinitionsImage image = resources.store().image();
        if (login.hasInternalPermissions() && image.user(login.user()) == null) {
            throw ControlApiException.loginFailed();
        }
        return HandlerResponse.ok(view(new Ticket(login, login.link().usesTokens() ? null : password), image));
    }

    private HandlerResponse getInternalUser(ControlRequest request) {
        Login login = new Login(UserResource.name(request.pathParam("name")));
        DefinitionsImage image = resources.cluster().image().definitions();
        if (image.user(login.user()) == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(view(new Ticket(login, null), image));
    }

    private AuthenticatedUser view(Ticket ticket, DefinitionsImage image) {
        Login login = ticket.login();
        PermissionChecker permissions = resources.permissionsOf(login);
        List<String> tags = permissions.tags();
        UserDefinition user = login.isInternal() ? image.user(login.user()) : null;
        String password = user == null ? "" : user.passwordHash() + "\n" + user.hashingAlgorithm();
        return new AuthenticatedUser(
                login.user().value(),
                tags,
                permissions.accessibleVhosts(image.vhosts().keySet()).stream()
                        .map(VhostName::value)
                        .toList(),
                // Fingerprint of the credentials and tags, hashed again so that it does not expose the password hash.
                PasswordHash.of(password + "\n" + String.join("\n", tags), new byte[SALT_BYTES]),
                login.isInternal()
                        ? null
                        : new AuthenticatedUser.External(
                                login.link().toString(),
                                resources.tickets().encrypt(ticket),
                                login.expires() ? Long.valueOf(login.account().expiresAtMillis()) : null));
    }

    private HandlerResponse explain(ControlRequest request) {
        Attempt attempt =
                toAttempt(request.json(Credentials.class), request.query().get("vhost"));
        return HandlerResponse.ok(
                new LoginExplainer(resources.store(), authenticator.get(), request.query()).explain(attempt));
    }

    private Attempt toAttempt(Credentials creds, @Nullable String vhost) {
        return new Attempt(
                creds.username(),
                creds.password().getBytes(StandardCharsets.UTF_8),
                parseAddress(creds.peerHost()),
                authenticator.get().findVhost(vhost));
    }

    private static InetAddress parseAddress(String host) {
        // Accept only IP literals. A DNS lookup would be slow, and whoever owns the domain controls the result.
        if (!host.matches("[0-9.]+|\\[?[0-9a-fA-F:.%]*:[0-9a-zA-Z:.%]*\\]?")) {
            throw ControlApiException.badRequest("peer_host is not an IP address: " + host);
        }
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw ControlApiException.badRequest("peer_host is not an IP address: " + host);
        }
    }

    private HandlerResponse listChain(ControlRequest request) {
        return HandlerResponse.ok(
                authenticator.get().chain().stream().map(ChainLink::toString).toList());
    }

    private List<AuthBackendView> localBackends() {
        String node = resources.store().localNode().value();
        List<ResilientAuthBackend> backends = authenticator.get().externalBackends();
        Await.result(CompletableFuture.allOf(backends.stream()
                .map(backend -> backend.probe().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
        return backends.stream()
                .map(backend -> new AuthBackendView(node, backend.name(), backend.failureReason()))
                .toList();
    }

    private List<AuthBackendView> backendsOfAllNodes() {
        ClusterImage image = resources.store().cluster();
        List<CompletionStage<List<AuthBackendView>>> remoteBackends =
                image.otherLiveNodes(resources.store().localNode()).stream()
                        .map(node -> backendsOf(node, image))
                        .toList();
        List<AuthBackendView> backends = new ArrayList<>(localBackends());
        remoteBackends.forEach(stage -> backends.addAll(Await.result(stage)));
        return backends;
    }

    private CompletionStage<List<AuthBackendView>> backendsOf(NodeName node, ClusterImage image) {
        return resources
                .peers()
                .request(image, node, "GET", LocalOperations.AUTH_BACKENDS.path(), new byte[0])
                .thenApply(response -> response.status() == NOT_FOUND // older releases lack this route
                        ? List.<AuthBackendView>of()
                        : List.of(Json.convert(Json.parse(response.body()), AuthBackendView[].class)))
                .exceptionally(e -> List.of(new AuthBackendView(node.value(), null, "the node did not respond")));
    }
}

package io.leveret.admin.cluster;

import io.leveret.model.Causes;
import io.leveret.model.control.ApiError;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlResponse;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Credentials;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.MissingNodes;
import io.leveret.model.control.PlainNodeException;
import io.leveret.model.control.SignedClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends requests to the nodes' control API, starting with the node that responded last.
 *
 * <p>If a node is unreachable or responds with 503, it has done nothing, so the next node is tried, each at most once.
 * A query that times out also fails over. A change that times out is not retried, because the node may have applied it.
 *
 * <p>A login fails over if the node cannot reach the authentication backend. A slow login does not, as long as its node
 * is responsive, because the backend may already have counted a wrong password.
 */
public final class NodeClient implements BrokerQueries, BrokerCommands {
    private static final int SERVER_ERROR = 500;
    private static final int BAD_GATEWAY = 502;
    private static final int SERVICE_UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;
    private static final ControlPath AUTHENTICATE = ControlPath.of("authenticate");
    private static final ControlPath MEMBERS = ControlPath.of("node", "process", "members");

    private static final List<ControlPath> BACKEND_PROBES =
            List.of(ControlPath.of("auth-backends"), ControlPath.of("node", "auth-backends"));

    /** The timeout of a definitions import is extended by one period per this many bytes (about 100 objects). */
    private static final int BYTES_PER_TIMEOUT = 16 << 10;

    private final List<String> nodes;
    private final ClusterSettings settings;
    private final SignedClient client;
    private final Caller caller;
    private final JsonMapper json;
    private final HttpTransport http;
    private final AtomicInteger preferredIndex = new AtomicInteger();

    public NodeClient(ClusterSettings settings, Caller caller, JsonMapper json, Clock clock) {
        if (settings.nodes().isEmpty()) {
            throw new IllegalStateException(
                    "LEVERET_NODES is empty: set it to the host:port of the nodes' control API");
        }
        this.nodes = List.copyOf(settings.nodes());
        this.settings = settings;
        this.client = new SignedClient(
                new ControlSignature(settings.sharedSecret()),
                clock::millis,
                new SecureRandom()::nextBytes,
                settings.requireTls());
        this.caller = caller;
        this.json = json;
        this.http = new HttpTransport(settings.connectTimeout());
    }

    /** A request that any node can serve. */
    private record Call(String method, ControlPath path, byte[] body, Map<String, String> headers, boolean isChange) {
        boolean isLogin() {
            return path.segments().equals(AUTHENTICATE.segments());
        }

        boolean waitsForBackends() {
            return isLogin() || BACKEND_PROBES.contains(path);
        }
    }

    @Override
    public <T> List<T> list(ControlPath path, Class<T> elementType) {
        byte[] body = requireSuccess(send(new Call("GET", path, new byte[0], Map.of(), false)))
                .body();
        JavaType type = json.getTypeFactory().constructCollectionType(List.class, elementType);
        return parse(() -> json.readValue(body, type), path);
    }

    @Override
    public <T> T get(ControlPath path, Class<T> type) {
        byte[] body = requireSuccess(send(new Call("GET", path, new byte[0], Map.of(), false)))
                .body();
        return parse(() -> json.readValue(body, type), path);
    }

    @Override
    public <T> T getFrom(String node, ControlPath path, Class<T> type, Consumer<String> onResponse) {
        List<String> errors = new ArrayList<>();
        int first = preferredIndex.get();
        for (int i = 0; i < nodes.size(); i++) {
            String address = nodes.get((first + i) % nodes.size());
            String name = fetchNodeName(address, errors);
            if (name != null && (node.isEmpty() || node.equals(name))) {
                ControlResponse response =
                        tryNode(address, new Call("GET", path, new byte[0], Map.of(), false), errors);
                if (response != null) {
                    onResponse.accept(name);
                    byte[] body = requireSuccess(response).body();
                    return parse(() -> json.readValue(body, type), path);
                }
            }
        }
        errors.add(0, node.isEmpty() ? "no node is available" : "node '" + node + "' is unknown or unavailable");
        throw new BrokerUnavailableException(String.join("; ", errors));
    }

    private @Nullable String fetchNodeName(String address, List<String> errors) {
        ControlResponse response = tryNode(address, new Call("GET", MEMBERS, new byte[0], Map.of(), false), errors);
        return response == null
                ? null
                : parse(() -> json.readTree(requireSuccess(response).body()), MEMBERS)
                        .at("/self/name")
                        .asString("");
    }

    /** Fetches an object, or returns empty if its JSON exceeds {@code maxBytes} and is too costly to parse. */
    public Optional<JsonNode> getIfSmall(ControlPath path, int maxBytes) {
        byte[] body = requireSuccess(send(new Call("GET", path, new byte[0], Map.of(), false)))
                .body();
        return body.length > maxBytes ? Optional.empty() : Optional.of(parse(() -> json.readTree(body), path));
    }

    @Override
    public <T> T query(ControlPath path, Object requestBody, Class<T> type) {
        byte[] body = requireSuccess(send(new Call("POST", path, serialize(requestBody), Map.of(), false)))
                .body();
        return parse(() -> json.readValue(body, type), path);
    }

    @Override
    public Optional<AuthenticatedUser> authenticate(LoginKind kind, Credentials credentials) {
        ControlPath path = AUTHENTICATE.with("with", kind.name().toLowerCase(Locale.ROOT));
        ControlResponse response = send(new Call("POST", path, serialize(credentials), Map.of(), false));
        if (response.status() == 401) {
            throwIfSecretRejected(response);
            return Optional.empty();
        }
        byte[] body = requireSuccess(response).body();
        return Optional.of(parse(() -> json.readValue(body, AuthenticatedUser.class), AUTHENTICATE))
                // Older nodes treat tokens and tickets as passwords, so accept only an external user for them.
                .filter(user -> kind == LoginKind.PASSWORD || user.external() != null);
    }

    @Override
    public CommandResponse apply(Mutation mutation) {
        byte[] body = mutation.body() == null ? new byte[0] : serialize(mutation.body());
        ControlResponse response =
                requireSuccess(send(new Call(mutation.method(), mutation.path(), body, mutation.headers(), true)));
        return new CommandResponse(response.status(), response.header("Location"), bodyText(response));
    }

    /** Returns how far the clock of the node that responded last is ahead of the admin's, or 0 if that is unknown. */
    long clockOffsetMillis() {
        return Objects.requireNonNullElse(client.clockOffsets().get(nodes.get(preferredIndex.get())), 0L);
    }

    /** Queries the other nodes in turn, and switches to the first one whose response satisfies the predicate. */
    <T> void switchNode(ControlPath path, Class<T> type, Predicate<T> isBetter) {
        Call call = new Call("GET", path, new byte[0], Map.of(), false);
        int first = preferredIndex.get();
        for (int i = 1; i < nodes.size(); i++) {
            int index = (first + i) % nodes.size();
            ControlResponse response = tryNode(nodes.get(index), call, new ArrayList<>());
            if (response != null
                    && response.status() == 200
                    && isBetter.test(parse(() -> json.readValue(response.body(), type), path))) {
                preferredIndex.set(index);
                return;
            }
        }
    }

    private ControlResponse send(Call call) {
        List<String> errors = new ArrayList<>();
        ControlResponse backendFailure = null;
        int first = preferredIndex.get();
        for (int i = 0; i < nodes.size(); i++) {
            int index = Math.floorMod(first + i, nodes.size());
            ControlResponse response = tryNode(nodes.get(index), call, errors);
            if (response != null && call.isLogin() && isBackendDown(response)) {
                backendFailure = backendFailure == null ? response : backendFailure;
            } else if (response != null) {
                preferredIndex.compareAndSet(first, index);
                return response;
            }
        }
        if (backendFailure != null) {
            return backendFailure;
        }
        throw new BrokerUnavailableException("no node is available: " + String.join("; ", errors));
    }

    /** Returns null if the request had no effect on the node, so that the next node may be tried. */
    private @Nullable ControlResponse tryNode(String node, Call call, List<String> errors) {
        try {
            ControlRequest request = ControlRequest.of(
                            node, call.method(), call.path().target(), call.body(), timeout(call))
                    .by(caller.credential())
                    .withHeaders(call.headers());
            ControlResponse response = call.waitsForBackends() ? awaitBackends(request) : client.send(request, http);
            if (response.status() == SERVICE_UNAVAILABLE && isUnavailable(response)) {
                errors.add(node + ": " + parseError(response).reason());
                return null;
            }
            // The outcome is unknown, because the node may have applied the change before it failed.
            if (response.status() == GATEWAY_TIMEOUT || (response.status() == SERVER_ERROR && call.isChange())) {
                throw new UnknownOutcomeException(parseError(response).reason());
            }
            return response;
        } catch (ConnectException | HttpConnectTimeoutException e) {
            errors.add(Causes.requestFailed(node, timeout(call), e));
            return null;
        } catch (PlainNodeException | SSLHandshakeException e) {
            errors.add("cannot connect to " + node + " with TLS: " + Causes.describe(e));
            return null;
        } catch (InterruptedIOException e) {
            throw new BrokerUnavailableException("interrupted while waiting for " + node);
        } catch (IOException e) {
            if (call.isChange()) {
                throw new UnknownOutcomeException(
                        Causes.requestFailed(node, timeout(call), e) + "; it is not known whether the change was made");
            }
            errors.add(
                    Causes.requestFailed(node, call.waitsForBackends() ? settings.queryTimeout() : timeout(call), e));
            return null;
        }
    }

    /**
     * Sends a request that involves the authentication backends. A slow backend gets the full command timeout, but an
     * unresponsive node only the shorter query timeout, because every API request starts with a login.
     */
    private ControlResponse awaitBackends(ControlRequest request) throws IOException {
        CompletableFuture<ControlResponse> pending = client.sendAsync(request, http);
        ControlResponse response = await(settings.connectTimeout(), pending);
        if (response != null) {
            return response;
        }
        // Probe the node. This throws if the node itself is unresponsive.
        client.send(
                ControlRequest.of(request.address(), "GET", MEMBERS.target(), new byte[0], settings.queryTimeout()),
                http);
        try {
            response = await(request.timeout(), pending);
        } catch (HttpTimeoutException e) {
            response = null;
        }
        if (response == null || response.status() == GATEWAY_TIMEOUT) {
            throw new AuthBackendUnavailableException(
                    "the authentication backends of " + request.address() + " did not respond in time");
        }
        return isBackendDown(response) ? requireSuccess(response) : response;
    }

    /** Returns null if no response arrives within the timeout. */
    private static @Nullable ControlResponse await(Duration timeout, CompletableFuture<ControlResponse> pending)
            throws IOException {
        try {
            return pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException ioException) {
                throw ioException;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        }
    }

    /** Returns the request's timeout. It grows with the size of an import, which responds only when complete. */
    private Duration timeout(Call call) {
        // Verifying a standby cluster waits for the replication link, so it needs the longer timeout.
        boolean isVerifying =
                call.method().equals("POST") && call.path().segments().indexOf("standby") == 0;
        Duration baseTimeout = call.isChange() || isVerifying || call.waitsForBackends()
                ? settings.commandTimeout()
                : settings.queryTimeout();
        boolean isImport = call.path().segments().indexOf("definitions") == 0;
        return isImport ? baseTimeout.multipliedBy(1L + call.body().length / BYTES_PER_TIMEOUT) : baseTimeout;
    }

    private ControlResponse requireSuccess(ControlResponse response) {
        if (response.status() < 400) {
            List<String> missingNodes = MissingNodes.parse(response.header(MissingNodes.HEADER));
            if (!missingNodes.isEmpty()) {
                caller.onMissingNodes(missingNodes);
            }
            return response;
        }
        throwIfSecretRejected(response);
        if (isBackendDown(response)) {
            throw new AuthBackendUnavailableException(parseError(response).reason());
        }
        throw new BrokerRefusedException(
                response.status(),
                parseError(response),
                bodyText(response),
                response.uri().getRawPath());
    }

    private void throwIfSecretRejected(ControlResponse response) {
        if (response.status() == 401 && parseError(response).error().equals(ControlSignature.REFUSED)) {
            throw new BrokerUnavailableException(
                    response.uri().getAuthority() + " refused the admin's request (HTTP 401): "
                            + parseError(response).reason());
        }
    }

    private boolean isBackendDown(ControlResponse response) {
        return response.status() == BAD_GATEWAY
                && parseError(response).error().equals(AuthBackendUnavailableException.ERROR);
    }

    private boolean isUnavailable(ControlResponse response) {
        return parseError(response).error().equals("unavailable");
    }

    private ApiError parseError(ControlResponse response) {
        String body = bodyText(response);
        try {
            Map<?, ?> fields = json.readValue(body, Map.class);
            return new ApiError(
                    Objects.toString(fields.get("error"), "error"), Objects.toString(fields.get("reason"), body));
        } catch (JacksonException e) {
            return new ApiError("error", body.isBlank() ? "HTTP " + response.status() : body);
        }
    }

    private static String bodyText(ControlResponse response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private byte[] serialize(Object body) {
        return body instanceof byte[] raw ? raw : json.writeValueAsBytes(body);
    }

    private static <T> T parse(Supplier<T> parser, ControlPath path) {
        try {
            return parser.get();
        } catch (JacksonException e) {
            throw new BrokerUnavailableException("invalid response to " + path + " (" + e.getOriginalMessage()
                    + "). Check that the admin and the nodes are at most one release apart");
        }
    }
}

package io.leveret.admin.cluster;

import io.leveret.model.Causes;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.api.StandbyOperations;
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
import io.leveret.model.view.DefinitionsView;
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
import java.util.Set;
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
    private static final Call<?> MEMBERS = ProcessOperations.MEMBERS.at();

    private static final Set<Operation<?>> USING_BACKENDS =
            Set.of(AuthOperations.AUTHENTICATE, AuthOperations.BACKENDS, LocalOperations.AUTH_BACKENDS);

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

    /** A call with its serialised body, which is sent to one node after another. */
    private record Request(Call<?> call, byte[] body, boolean isChange) {
        boolean isLogin() {
            return call.operation() == AuthOperations.AUTHENTICATE;
        }

        boolean waitsForBackends() {
            return USING_BACKENDS.contains(call.operation());
        }
    }

    private Request query(Call<?> call) {
        return new Request(call, serialize(call.body()), false);
    }

    @Override
    public <T> T get(Call<T> call) {
        return read(send(query(call)), call);
    }

    @Override
    public <T> T get(Call<?> call, Class<T> type) {
        byte[] body = requireSuccess(send(query(call))).body();
        return parse(() -> json.readValue(body, type), call);
    }

    @Override
    public <T> T getFrom(String node, Call<T> call, Consumer<String> onResponse) {
        List<String> errors = new ArrayList<>();
        int first = preferredIndex.get();
        for (int i = 0; i < nodes.size(); i++) {
            String address = nodes.get((first + i) % nodes.size());
            String name = fetchNodeName(address, errors);
            if (name != null && (node.isEmpty() || node.equals(name))) {
                ControlResponse response = tryNode(address, query(call), errors);
                if (response != null) {
                    onResponse.accept(name);
                    return read(response, call);
                }
            }
        }
        errors.add(0, node.isEmpty() ? "no node is available" : "node '" + node + "' is unknown or unavailable");
        throw new BrokerUnavailableException(String.join("; ", errors));
    }

    private @Nullable String fetchNodeName(String address, List<String> errors) {
        ControlResponse response = tryNode(address, query(MEMBERS), errors);
        return response == null
                ? null
                : parse(() -> json.readTree(requireSuccess(response).body()), MEMBERS)
                        .at("/self/name")
                        .asString("");
    }

    /** Fetches an object, or returns empty if its JSON exceeds {@code maxBytes} and is too costly to parse. */
    public Optional<JsonNode> getIfSmall(Call<?> call, int maxBytes) {
        byte[] body = requireSuccess(send(query(call))).body();
        return body.length > maxBytes ? Optional.empty() : Optional.of(parse(() -> json.readTree(body), call));
    }

    @Override
    public Optional<AuthenticatedUser> authenticate(LoginKind kind, Credentials credentials) {
        Call<AuthenticatedUser> call =
                AuthOperations.AUTHENTICATE.at().with("with", kind.name().toLowerCase(Locale.ROOT));
        ControlResponse response = send(query(call.withBody(credentials)));
        if (response.status() == 401) {
            throwIfSecretRejected(response);
            return Optional.empty();
        }
        return Optional.of(read(response, call))
                // Older nodes treat tokens and tickets as passwords, so accept only an external user for them.
                .filter(user -> kind == LoginKind.PASSWORD || user.external() != null);
    }

    @Override
    public CommandResponse apply(Call<?> change) {
        ControlResponse response = requireSuccess(send(new Request(change, serialize(change.body()), true)));
        return new CommandResponse(response.status(), response.header("Location"), bodyText(response));
    }

    /** Returns how far the clock of the node that responded last is ahead of the admin's, or 0 if that is unknown. */
    long clockOffsetMillis() {
        return Objects.requireNonNullElse(client.clockOffsets().get(nodes.get(preferredIndex.get())), 0L);
    }

    /** Queries the other nodes in turn, and switches to the first one whose response satisfies the predicate. */
    <T> void switchNode(Call<T> call, Predicate<T> isBetter) {
        int first = preferredIndex.get();
        for (int i = 1; i < nodes.size(); i++) {
            int index = (first + i) % nodes.size();
            ControlResponse response = tryNode(nodes.get(index), query(call), new ArrayList<>());
            if (response != null && response.status() == 200 && isBetter.test(read(response, call))) {
                preferredIndex.set(index);
                return;
            }
        }
    }

    private ControlResponse send(Request request) {
        List<String> errors = new ArrayList<>();
        ControlResponse backendFailure = null;
        int first = preferredIndex.get();
        for (int i = 0; i < nodes.size(); i++) {
            int index = Math.floorMod(first + i, nodes.size());
            ControlResponse response = tryNode(nodes.get(index), request, errors);
            if (response != null && request.isLogin() && isBackendDown(response)) {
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
    private @Nullable ControlResponse tryNode(String node, Request request, List<String> errors) {
        try {
            Call<?> call = request.call();
            ControlRequest signed = ControlRequest.of(
                            node, call.operation().method(), call.target(), request.body(), timeout(request))
                    .by(caller.credential())
                    .withHeaders(call.headers());
            ControlResponse response = request.waitsForBackends() ? awaitBackends(signed) : client.send(signed, http);
            if (response.status() == SERVICE_UNAVAILABLE && isUnavailable(response)) {
                errors.add(node + ": " + parseError(response).reason());
                return null;
            }
            if (isUnsupported(call, response)) {
                errors.add(node + " runs an older release, which does not support this operation");
                return null;
            }
            // The outcome is unknown, because the node may have applied the change before it failed.
            if (response.status() == GATEWAY_TIMEOUT || (response.status() == SERVER_ERROR && request.isChange())) {
                throw new UnknownOutcomeException(parseError(response).reason());
            }
            return response;
        } catch (ConnectException | HttpConnectTimeoutException e) {
            errors.add(Causes.requestFailed(node, timeout(request), e));
            return null;
        } catch (PlainNodeException | SSLHandshakeException e) {
            errors.add("cannot connect to " + node + " with TLS: " + Causes.describe(e));
            return null;
        } catch (InterruptedIOException e) {
            throw new BrokerUnavailableException("interrupted while waiting for " + node);
        } catch (IOException e) {
            if (request.isChange()) {
                throw new UnknownOutcomeException(Causes.requestFailed(node, timeout(request), e)
                        + "; it is not known whether the change was made");
            }
            errors.add(Causes.requestFailed(
                    node, request.waitsForBackends() ? settings.queryTimeout() : timeout(request), e));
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
    private Duration timeout(Request request) {
        // Verifying a passive cluster waits for the replication link, so it needs the longer timeout.
        boolean isVerifying = request.call().operation() == StandbyOperations.VERIFY;
        Duration baseTimeout = request.isChange() || isVerifying || request.waitsForBackends()
                ? settings.commandTimeout()
                : settings.queryTimeout();
        boolean isImport = request.call().operation().requestType() == DefinitionsView.class;
        return isImport ? baseTimeout.multipliedBy(1L + request.body().length / BYTES_PER_TIMEOUT) : baseTimeout;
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

    /** Whether the node lacks the operation. Only known for one whose handler never returns the generic 404. */
    private boolean isUnsupported(Call<?> call, ControlResponse response) {
        return call.operation() == ExchangeOperations.EXPLAIN_ROUTE
                && response.status() == 404
                && !parseError(response).error().equals("not_found");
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

    private byte[] serialize(@Nullable Object body) {
        return body == null ? new byte[0] : json.writeValueAsBytes(body);
    }

    private <T> T read(ControlResponse response, Call<T> call) {
        JavaType item = json.constructType(call.operation().responseType());
        JavaType type =
                call.operation().isList() ? json.getTypeFactory().constructCollectionType(List.class, item) : item;
        byte[] body = requireSuccess(response).body();
        return parse(() -> json.readValue(body, type), call);
    }

    private static <T> T parse(Supplier<T> parser, Call<?> call) {
        try {
            return parser.get();
        } catch (JacksonException e) {
            throw new BrokerUnavailableException("invalid response to " + call + " (" + e.getOriginalMessage()
                    + "). Check that the admin and the nodes are at most one release apart");
        }
    }
}

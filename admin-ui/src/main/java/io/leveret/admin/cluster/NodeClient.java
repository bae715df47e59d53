package io.leveret.admin.cluster;

import io.leveret.model.Causes;
import io.leveret.model.control.ApiError;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlResponse;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Credentials;
import io.leveret.model.control.HttpTransport;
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
 * Sends requests to the control API of the nodes, and starts with the node that answered last.
 *
 * <p>A node that cannot be reached or answers 503 has done nothing, so the next node is tried, each at most once. A
 * query that gets no answer in time also goes to the next node. A change that gets no answer in time is not sent again,
 * because the node may have made it.
 *
 * <p>A login goes to the next node if this one cannot reach the authentication backend. A slow login does not, as long as its
 * node responds: the backend may have counted a wrong password already.
 */
public final class NodeClient implements BrokerQueries, BrokerCommands {
    private static final int FAILED = 500;
    private static final int BAD_GATEWAY = 502;
    private static final int UNAVAILABLE = 503;
    private static final int UNKNOWN = 504;
    private static final ControlPath AUTHENTICATE = ControlPath.of("authenticate");
    private static final ControlPath MEMBERS = ControlPath.of("node", "process", "members");

    private static final List<ControlPath> BACKEND_PROBES =
            List.of(ControlPath.of("auth-backends"), ControlPath.of("node", "auth-backends"));

    /** About a hundred objects. */
    private static final int IMPORTED_BYTES_PER_TIMEOUT = 16 << 10;

    private final List<String> nodes;
    private final ClusterSettings settings;
    private final SignedClient client;
    private final Caller caller;
    private final JsonMapper json;
    private final HttpTransport http;
    private final AtomicInteger preferred = new AtomicInteger();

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
    public <T> List<T> list(ControlPath path, Class<T> element) {
        byte[] body = checked(send(new Call("GET", path, new byte[0], Map.of(), false)))
                .body();
        JavaType type = json.getTypeFactory().constructCollectionType(List.class, element);
        return parsed(() -> json.readValue(body, type), path);
    }

    @Override
    public <T> T get(ControlPath path, Class<T> type) {
        byte[] body = checked(send(new Call("GET", path, new byte[0], Map.of(), false)))
                .body();
        return parsed(() -> json.readValue(body, type), path);
    }

    @Override
    public <T> T getFrom(String wanted, ControlPath path, Class<T> type, Consumer<String> responder) {
        List<String> problems = new ArrayList<>();
        int first = preferred.get();
        for (int i = 0; i < nodes.size(); i++) {
            String address = nodes.get((first + i) % nodes.size());
            String name = nameAt(address, problems);
            if (name != null && (wanted.isEmpty() || wanted.equals(name))) {
                ControlResponse answer =
                        tryNode(address, new Call("GET", path, new byte[0], Map.of(), false), problems);
                if (answer != null) {
                    responder.accept(name);
                    byte[] body = checked(answer).body();
                    return parsed(() -> json.readValue(body, type), path);
                }
            }
        }
        problems.add(
                0, wanted.isEmpty() ? "no node is available" : "node '" + wanted + "' is unknown or not responding");
        throw new BrokerUnavailableException(String.join("; ", problems));
    }

    private @Nullable String nameAt(String address, List<String> problems) {
        ControlResponse answer = tryNode(address, new Call("GET", MEMBERS, new byte[0], Map.of(), false), problems);
        return answer == null
                ? null
                : parsed(() -> json.readTree(checked(answer).body()), MEMBERS)
                        .at("/self/name")
                        .asString("");
    }

    /** One object, unless its JSON is longer. A tree takes several times the memory of its text. */
    public Optional<JsonNode> getIfSmall(ControlPath path, int bytesMax) {
        byte[] body = checked(send(new Call("GET", path, new byte[0], Map.of(), false)))
                .body();
        return body.length > bytesMax ? Optional.empty() : Optional.of(parsed(() -> json.readTree(body), path));
    }

    @Override
    public <T> T ask(ControlPath path, Object question, Class<T> type) {
        byte[] body = checked(send(new Call("POST", path, bytes(question), Map.of(), false)))
                .body();
        return parsed(() -> json.readValue(body, type), path);
    }

    @Override
    public Optional<AuthenticatedUser> authenticate(LoginKind kind, Credentials credentials) {
        ControlPath path = AUTHENTICATE.with("with", kind.name().toLowerCase(Locale.ROOT));
        ControlResponse answer = send(new Call("POST", path, bytes(credentials), Map.of(), false));
        if (answer.status() == 401) {
            refuseWrongSecret(answer);
            return Optional.empty();
        }
        byte[] body = checked(answer).body();
        return Optional.of(parsed(() -> json.readValue(body, AuthenticatedUser.class), AUTHENTICATE))
                // An older node takes every secret for a password.
                .filter(user -> kind == LoginKind.PASSWORD || user.external() != null);
    }

    @Override
    public CommandResponse apply(Mutation mutation) {
        byte[] body = mutation.body() == null ? new byte[0] : bytes(mutation.body());
        ControlResponse answer =
                checked(send(new Call(mutation.method(), mutation.path(), body, mutation.headers(), true)));
        return new CommandResponse(answer.status(), answer.header("Location"), text(answer));
    }

    /** Asks the other nodes in turn. Later requests start with the first whose answer passes the test. */
    <T> void preferAnother(ControlPath path, Class<T> type, Predicate<T> isBetter) {
        Call call = new Call("GET", path, new byte[0], Map.of(), false);
        int first = preferred.get();
        for (int i = 1; i < nodes.size(); i++) {
            int index = (first + i) % nodes.size();
            ControlResponse answer = tryNode(nodes.get(index), call, new ArrayList<>());
            if (answer != null
                    && answer.status() == 200
                    && isBetter.test(parsed(() -> json.readValue(answer.body(), type), path))) {
                preferred.set(index);
                return;
            }
        }
    }

    private ControlResponse send(Call call) {
        List<String> problems = new ArrayList<>();
        ControlResponse outage = null;
        int first = preferred.get();
        for (int i = 0; i < nodes.size(); i++) {
            int index = Math.floorMod(first + i, nodes.size());
            ControlResponse answer = tryNode(nodes.get(index), call, problems);
            if (answer != null && call.isLogin() && isBackendDown(answer)) {
                outage = outage == null ? answer : outage;
            } else if (answer != null) {
                preferred.compareAndSet(first, index);
                return answer;
            }
        }
        if (outage != null) {
            return outage;
        }
        throw new BrokerUnavailableException("no node is available: " + String.join("; ", problems));
    }

    /** Returns null when the node has done nothing, so that the next one may be tried. */
    private @Nullable ControlResponse tryNode(String node, Call call, List<String> problems) {
        try {
            ControlRequest request = ControlRequest.of(
                            node, call.method(), call.path().target(), call.body(), timeout(call))
                    .by(caller.credential())
                    .withHeaders(call.headers());
            ControlResponse answer = call.waitsForBackends() ? awaitBackends(request) : client.send(request, http);
            if (answer.status() == UNAVAILABLE && isUnavailable(answer)) {
                problems.add(node + ": " + error(answer).reason());
                return null;
            }
            // A node may fail after it has made the change.
            if (answer.status() == UNKNOWN || (answer.status() == FAILED && call.isChange())) {
                throw new UnknownOutcomeException(error(answer).reason());
            }
            return answer;
        } catch (ConnectException | HttpConnectTimeoutException unreachable) {
            problems.add(Causes.requestFailed(node, timeout(call), unreachable));
            return null;
        } catch (PlainNodeException | SSLHandshakeException unsent) {
            problems.add("cannot connect to " + node + " with TLS: " + Causes.describe(unsent));
            return null;
        } catch (InterruptedIOException stopping) {
            throw new BrokerUnavailableException("interrupted while waiting for " + node);
        } catch (IOException lost) {
            if (call.isChange()) {
                throw new UnknownOutcomeException(Causes.requestFailed(node, timeout(call), lost)
                        + "; it is not known whether the change was made");
            }
            problems.add(Causes.requestFailed(
                    node, call.waitsForBackends() ? settings.queryTimeout() : timeout(call), lost));
            return null;
        }
    }

    /** Gives the backends the command timeout, but a silent node only the query timeout: each API request begins with a login. */
    private ControlResponse awaitBackends(ControlRequest request) throws IOException {
        CompletableFuture<ControlResponse> pending = client.sendAsync(request, http);
        ControlResponse answer = within(settings.connectTimeout(), pending);
        if (answer != null) {
            return answer;
        }
        // Throws if it is the node that is silent.
        client.send(
                ControlRequest.of(request.address(), "GET", MEMBERS.target(), new byte[0], settings.queryTimeout()),
                http);
        try {
            answer = within(request.timeout(), pending);
        } catch (HttpTimeoutException slow) {
            answer = null;
        }
        if (answer == null || answer.status() == UNKNOWN) {
            throw new AuthBackendUnavailableException(
                    "the authentication backends of " + request.address() + " did not respond in time");
        }
        return isBackendDown(answer) ? checked(answer) : answer;
    }

    /** Null if there is no response yet. */
    private static @Nullable ControlResponse within(Duration time, CompletableFuture<ControlResponse> pending)
            throws IOException {
        try {
            return pending.get(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException notYet) {
            return null;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException lost) {
                throw lost;
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        }
    }

    /** The time for definitions grows with the file, because the node answers when all objects are there. */
    private Duration timeout(Call call) {
        // A step of a verification waits for the replication link.
        boolean isVerifying =
                call.method().equals("POST") && call.path().segments().indexOf("standby") == 0;
        Duration usual = call.isChange() || isVerifying || call.waitsForBackends()
                ? settings.commandTimeout()
                : settings.queryTimeout();
        boolean isImport = call.path().segments().indexOf("definitions") == 0;
        return isImport ? usual.multipliedBy(1L + call.body().length / IMPORTED_BYTES_PER_TIMEOUT) : usual;
    }

    private ControlResponse checked(ControlResponse answer) {
        if (answer.status() < 400) {
            return answer;
        }
        refuseWrongSecret(answer);
        if (isBackendDown(answer)) {
            throw new AuthBackendUnavailableException(error(answer).reason());
        }
        throw new BrokerRefusedException(
                answer.status(), error(answer), text(answer), answer.uri().getRawPath());
    }

    private void refuseWrongSecret(ControlResponse answer) {
        if (answer.status() == 401 && error(answer).error().equals(ControlSignature.REFUSED)) {
            throw new BrokerUnavailableException(
                    answer.uri().getAuthority() + " refused the admin's request (HTTP 401): "
                            + error(answer).reason());
        }
    }

    private boolean isBackendDown(ControlResponse answer) {
        return answer.status() == BAD_GATEWAY && error(answer).error().equals(AuthBackendUnavailableException.ERROR);
    }

    private boolean isUnavailable(ControlResponse answer) {
        return error(answer).error().equals("unavailable");
    }

    private ApiError error(ControlResponse answer) {
        String body = text(answer);
        try {
            Map<?, ?> fields = json.readValue(body, Map.class);
            return new ApiError(
                    Objects.toString(fields.get("error"), "error"), Objects.toString(fields.get("reason"), body));
        } catch (JacksonException notJson) {
            return new ApiError("error", body.isBlank() ? "HTTP " + answer.status() : body);
        }
    }

    private static String text(ControlResponse answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    private byte[] bytes(Object body) {
        return body instanceof byte[] raw ? raw : json.writeValueAsBytes(body);
    }

    private static <T> T parsed(Supplier<T> reading, ControlPath path) {
        try {
            return reading.get();
        } catch (JacksonException odd) {
            throw new BrokerUnavailableException("invalid response to " + path + " (" + odd.getOriginalMessage()
                    + "). Check that the admin and the nodes are at most one release apart");
        }
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Credentials;
import io.leveret.model.server.ConditionLog;
import io.leveret.model.server.RequestCoalescer;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps an external backend with a timeout, request coalescing, a cache and a circuit breaker. The breaker opens only
 * when a health probe fails after a long wait. Users are therefore not locked out by a single failing request, or by a
 * service that rejects probes. Thread-safe.
 */
public final class ResilientAuthBackend implements AuthBackend {
    /** Discards diagnostic notes. Only requests that pass this consumer are coalesced and cached. */
    static final Consumer<String> NO_NOTES = note -> {};

    private static final Logger LOG = LoggerFactory.getLogger(ResilientAuthBackend.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** How long a failed request marks the backend as unhealthy, unless a later request succeeds. */
    private static final long UNHEALTHY_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final AuthBackend backend;
    private final ConditionLog outageLog = new ConditionLog(LOG);
    private final NodeClock clock;
    private final SerialExecutor timer;
    private final RequestCoalescer<LoginKey, LoginResult> logins;
    private final RequestCoalescer<CheckKey, AccessResult> checks;
    private final RequestCoalescer<String, Boolean> probes;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();

    private volatile @Nullable BackendUnavailableException outage;
    private volatile @Nullable Failure lastFailure;
    private volatile long failingSinceMillis;
    private volatile long lastProbeNanos;
    private volatile boolean isProbeSlow;
    private volatile boolean isClosed;

    private record LoginKey(
            boolean isAuthentication,
            String userDigest,
            String passwordDigest,
            @Nullable VhostName vhost,
            String clientId) {}

    private record CheckKey(Account account, AccessCheck check) {}

    private record Failure(String reason, long atNanos) {}

    ResilientAuthBackend(AuthBackend backend, ChainSettings settings, NodeClock clock, SerialExecutor timer) {
        this.backend = backend;
        this.clock = clock;
        this.timer = timer;
        Duration cacheTime = settings.cached().contains(backend.name()) && !backend.worksOffline()
                ? settings.cacheTime()
                : Duration.ZERO;
        logins = createCoalescer(
                cacheTime, result -> result instanceof LoginResult.Accepted || settings.cachesRefusals());
        checks = createCoalescer(
                cacheTime,
                result ->
                        result == AccessResult.ALLOWED || (result == AccessResult.DENIED && settings.cachesRefusals()));
        probes = createCoalescer(Duration.ZERO, isUp -> false);
    }

    /** Creates a coalescer that never caches failures. */
    private <K, V> RequestCoalescer<K, V> createCoalescer(Duration ttl, Predicate<V> isCacheable) {
        return new RequestCoalescer<>(
                (response, elapsed) -> response != null && isCacheable.test(response) ? ttl : Duration.ZERO,
                Integer.MAX_VALUE,
                clock::nanoTime);
    }

    void startProbing() {
        probe();
        timer.schedule(this::tick, TICK_NANOS);
    }

    private void tick() {
        if (!isClosed) {
            if (outage != null || clock.nanoTime() - lastProbeNanos >= PROBE_INTERVAL_NANOS) {
                probe();
            }
            logins.evictExpired(); // evict promptly, as a cached account may contain a password
            checks.evictExpired();
            timer.schedule(this::tick, TICK_NANOS);
        }
    }

    @Override
    public String name() {
        return backend.name();
    }

    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(new LoginRequest(user, password, null, true), notes);
    }

    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(new LoginRequest(user, password, null, false), notes);
    }

    @Override
    public CompletionStage<LoginResult> logIn(LoginRequest login, Consumer<String> notes) {
        byte[] password = login.password();
        if (password != null && password.length > Credentials.SECRET_BYTES_MAX) {
            return CompletableFuture.completedFuture(new LoginResult.Refused(
                    "the password or token is longer than " + Credentials.SECRET_BYTES_MAX + " bytes"));
        }
        LoginKey key = new LoginKey(
                login.isAuthentication(),
                ControlSignature.digest(login.user().getBytes(StandardCharsets.UTF_8)),
                password == null ? "" : ControlSignature.digest(password),
                login.vhost(),
                login.clientId());
        return request(logins, key, notes, () -> backend.logIn(login, notes));
    }

    @Override
    public Authorizer authorizerFor(Account account) {
        return backend.authorizerFor(account);
    }

    CompletionStage<AccessResult> checkAccess(
            Account account, Authorizer authorizer, AccessCheck check, boolean isAwaited, Consumer<String> notes) {
        AccessCheck normalized = check.kind() == AccessCheck.Kind.VHOST && !backend.usesPeerHost()
                ? AccessCheck.vhost(check.vhost(), "").withClientId(check.clientId())
                : check;
        return request(
                checks,
                new CheckKey(account, normalized),
                notes,
                () -> authorizer.verifyAccess(normalized, isAwaited, notes));
    }

    private <K, V> CompletionStage<V> request(
            RequestCoalescer<K, V> coalescer, K key, Consumer<String> notes, Supplier<CompletionStage<V>> call) {
        if (!NO_NOTES.equals(notes)) {
            return withTimeout(call);
        }
        return coalescer.get(key, () -> {
            BackendUnavailableException currentOutage = backend.worksOffline() || !isProbeSlow ? null : outage;
            requests.increment();
            return (currentOutage == null ? withTimeout(call) : CompletableFuture.<V>failedFuture(currentOutage))
                    .whenComplete((response, error) -> {
                        if (error != null) {
                            failures.increment();
                        }
                        if (currentOutage == null) {
                            recordResult(error);
                        }
                    });
        });
    }

    private void recordResult(@Nullable Throwable error) {
        recordStartOfFailure(error);
        Failure previous = lastFailure;
        lastFailure = error == null ? null : new Failure(toUnavailable(error).reason(), clock.nanoTime());
        if (error != null && (previous == null || clock.nanoTime() - lastProbeNanos >= TICK_NANOS)) {
            probe();
        }
    }

    private void recordStartOfFailure(@Nullable Throwable error) {
        if (error != null && failureReason() == null) {
            failingSinceMillis = clock.currentTimeMillis();
        }
    }

    /** Probes the backend's health. The stage never fails; {@link #failureReason} reports the result. */
    @Override
    public CompletionStage<Void> probe() {
        return probes.get("", () -> {
                    lastProbeNanos = clock.nanoTime();
                    return withTimeout(backend::probe).handle((ignored, error) -> onProbeCompleted(error));
                })
                .thenAccept(isUp -> {});
    }

    private boolean onProbeCompleted(@Nullable Throwable error) {
        recordStartOfFailure(error);
        BackendUnavailableException previous = outage;
        BackendUnavailableException newOutage = error == null ? null : toUnavailable(error);
        if (previous != null && newOutage == null) {
            lastFailure = null;
            outageLog.resolve("the authentication backend '{}' is available again", name());
        } else if (newOutage != null && !isClosed) {
            outageLog.report("{}", newOutage.getMessage());
        }
        isProbeSlow = clock.nanoTime() - lastProbeNanos >= TICK_NANOS / 2;
        outage = newOutage;
        return newOutage == null;
    }

    /** Applies the timeout to a call, and converts any failure to a {@link BackendUnavailableException}. */
    private <V extends @Nullable Object> CompletionStage<V> withTimeout(Supplier<CompletionStage<V>> call) {
        CompletableFuture<V> result = new CompletableFuture<>();
        Duration timeout = backend.timeout();
        // Fire slightly after the backend's own timeout, whose error message names the server.
        Cancellable deadline = timer.schedule(
                () -> result.completeExceptionally(
                        new BackendUnavailableException(name(), Causes.timedOut("request", timeout))),
                timeout.toNanos() + TICK_NANOS / 4);
        CompletableFuture.allOf().thenCompose(ignored -> call.get()).whenComplete((response, error) -> {
            deadline.cancel();
            if (error == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(toUnavailable(error));
            }
        });
        return result;
    }

    /** Wraps a failure. Omits the message of an unexpected exception, because it may contain a secret. */
    private BackendUnavailableException toUnavailable(Throwable error) {
        Throwable cause = Causes.unwrap(error);
        if (cause instanceof BackendUnavailableException unavailable) {
            return unavailable;
        }
        StackTraceElement[] trace = cause.getStackTrace();
        return new BackendUnavailableException(
                name(), "unexpected " + cause.getClass().getName() + (trace.length == 0 ? "" : " at " + trace[0]));
    }

    /** Returns the reason why the last probe or request failed, or null if the backend is healthy. */
    public @Nullable String failureReason() {
        BackendUnavailableException currentOutage = outage;
        Failure failure = lastFailure;
        if (currentOutage != null) {
            return currentOutage.reason();
        }
        return failure != null && clock.nanoTime() - failure.atNanos() < UNHEALTHY_NANOS
                ? "its last request failed: " + failure.reason()
                : null;
    }

    /** Returns when the backend became unhealthy. Valid only while there is a {@link #failureReason}. */
    public long failingSinceMillis() {
        return failingSinceMillis;
    }

    /** Returns the number of logins and access checks, excluding cache hits and coalesced calls. */
    public long requestCount() {
        return requests.sum();
    }

    /** Returns the number of failed requests, out of {@link #requestCount}. */
    public long failureCount() {
        return failures.sum();
    }

    @Override
    public Duration timeout() {
        return backend.timeout();
    }

    @Override
    public void close() {
        isClosed = true;
        backend.close();
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Credentials;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An external backend with what all of them need: a timeout, shared requests, the cache, and a circuit breaker. Only a probe
 * that fails slowly opens the breaker. So neither one user's odd request nor a service that dislikes probes locks anybody out. Any thread.
 */
public final class ResilientAuthBackend implements AuthBackend {
    /** Passed as notes, it lets a request be shared and cached. Any other one reaches the backend itself. */
    static final Consumer<String> NO_NOTES = note -> {};

    private static final Logger LOG = LoggerFactory.getLogger(ResilientAuthBackend.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** How long a failed request counts against the health, unless a later one succeeds. */
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final AuthBackend backend;
    private final NodeClock clock;
    private final SerialExecutor timer;
    private final RequestCoalescer<LoginKey, LoginResult> logins;
    private final RequestCoalescer<AccessCheckKey, Boolean> questions;
    private final RequestCoalescer<String, Boolean> probes;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();

    private volatile @Nullable BackendUnavailableException outage;
    private volatile @Nullable Failure lastFailure;
    private volatile long probedAtNanos;
    private volatile boolean isProbeSlow;
    private volatile boolean isClosed;

    private record LoginKey(boolean isAuthentication, String userDigest, String passwordDigest) {}

    private record AccessCheckKey(Account account, AccessCheck question) {}

    private record Failure(String reason, long atNanos) {}

    ResilientAuthBackend(AuthBackend backend, ChainSettings settings, NodeClock clock, SerialExecutor timer) {
        this.backend = backend;
        this.clock = clock;
        this.timer = timer;
        Duration time = settings.cached().contains(backend.name()) && !backend.worksOffline()
                ? settings.cacheTime()
                : Duration.ZERO;
        logins = new RequestCoalescer<>(
                time, result -> result instanceof LoginResult.Accepted || settings.cachesRefusals(), clock);
        questions = new RequestCoalescer<>(time, isAllowed -> isAllowed || settings.cachesRefusals(), clock);
        probes = new RequestCoalescer<>(Duration.ZERO, isUp -> false, clock);
    }

    void startProbing() {
        probe();
        timer.schedule(this::tick, TICK_NANOS);
    }

    private void tick() {
        if (!isClosed) {
            if (outage != null || clock.nanoTime() - probedAtNanos >= PROBE_NANOS) {
                probe();
            }
            logins.forgetOld(); // an account may hold a password
            questions.forgetOld();
            timer.schedule(this::tick, TICK_NANOS);
        }
    }

    @Override
    public String name() {
        return backend.name();
    }

    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(true, user, password, notes);
    }

    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(false, user, password, notes);
    }

    private CompletionStage<LoginResult> logIn(
            boolean isAuthentication, String user, byte @Nullable [] password, Consumer<String> notes) {
        if (password != null && password.length > Credentials.SECRET_BYTES_MAX) {
            return CompletableFuture.completedFuture(new LoginResult.Refused(
                    "the password or token is longer than " + Credentials.SECRET_BYTES_MAX + " bytes"));
        }
        return request(
                logins,
                new LoginKey(
                        isAuthentication,
                        ControlSignature.digest(user.getBytes(StandardCharsets.UTF_8)),
                        password == null ? "" : ControlSignature.digest(password)),
                notes,
                () -> isAuthentication
                        ? backend.authenticate(user, password, notes)
                        : backend.authorize(user, password, notes));
    }

    @Override
    public Authorizer rights(Account account) {
        return backend.rights(account);
    }

    /** @param rights those of the account */
    CompletionStage<Boolean> ask(Account account, Authorizer rights, AccessCheck question, Consumer<String> notes) {
        AccessCheck asked = question.kind() == AccessCheck.Kind.VHOST && !backend.usesPeerHost()
                ? AccessCheck.vhost(question.vhost(), "")
                : question;
        return request(questions, new AccessCheckKey(account, asked), notes, () -> rights.ask(asked, notes));
    }

    private <K, V> CompletionStage<V> request(
            RequestCoalescer<K, V> shared, K key, Consumer<String> notes, Supplier<CompletionStage<V>> call) {
        if (!NO_NOTES.equals(notes)) {
            return timed(call);
        }
        return shared.get(key, () -> {
            BackendUnavailableException down = backend.worksOffline() || !isProbeSlow ? null : outage;
            requests.increment();
            return (down == null ? timed(call) : CompletableFuture.<V>failedFuture(down))
                    .whenComplete((answer, thrown) -> {
                        if (thrown != null) {
                            failures.increment();
                        }
                        if (down == null) {
                            noteResult(thrown);
                        }
                    });
        });
    }

    private void noteResult(@Nullable Throwable thrown) {
        Failure before = lastFailure;
        lastFailure = thrown == null ? null : new Failure(unavailable(thrown).reason(), clock.nanoTime());
        if (thrown != null && (before == null || clock.nanoTime() - probedAtNanos >= TICK_NANOS)) {
            probe();
        }
    }

    /** Never fails: the result is in {@link #fault}. */
    @Override
    public CompletionStage<Void> probe() {
        return probes.get("", () -> {
                    probedAtNanos = clock.nanoTime();
                    return timed(backend::probe).handle((nothing, thrown) -> probed(thrown));
                })
                .thenAccept(isUp -> {});
    }

    private boolean probed(@Nullable Throwable thrown) {
        BackendUnavailableException before = outage;
        BackendUnavailableException now = thrown == null ? null : unavailable(thrown);
        if (before != null && now == null) {
            lastFailure = null;
            LOG.info("the authentication backend '{}' is available again", name());
        } else if (before == null && now != null && !isClosed) {
            LOG.warn("{}", now.getMessage());
        }
        isProbeSlow = clock.nanoTime() - probedAtNanos >= TICK_NANOS / 2;
        outage = now;
        return now == null;
    }

    /** The stage fails only with {@link BackendUnavailableException}, and in time. */
    private <V extends @Nullable Object> CompletionStage<V> timed(Supplier<CompletionStage<V>> call) {
        CompletableFuture<V> result = new CompletableFuture<>();
        Duration timeout = backend.timeout();
        // The backend's own timeout comes first, because its reason names the server.
        Cancellable deadline = timer.schedule(
                () -> result.completeExceptionally(
                        new BackendUnavailableException(name(), Causes.timedOut("request", timeout))),
                timeout.toNanos() + TICK_NANOS / 4);
        CompletableFuture.allOf().thenCompose(nothing -> call.get()).whenComplete((answer, thrown) -> {
            deadline.cancel();
            if (thrown == null) {
                result.complete(answer);
            } else {
                result.completeExceptionally(unavailable(thrown));
            }
        });
        return result;
    }

    /** The message of an unexpected exception may quote a secret, so only its class and place are shown. */
    private BackendUnavailableException unavailable(Throwable thrown) {
        Throwable cause = Causes.unwrap(thrown);
        if (cause instanceof BackendUnavailableException known) {
            return known;
        }
        StackTraceElement[] trace = cause.getStackTrace();
        return new BackendUnavailableException(
                name(), "unexpected " + cause.getClass().getName() + (trace.length == 0 ? "" : " at " + trace[0]));
    }

    /** Why the last probe or the last request has failed; null if the backend is healthy. */
    public @Nullable String fault() {
        BackendUnavailableException down = outage;
        Failure last = lastFailure;
        if (down != null) {
            return down.reason();
        }
        return last != null && clock.nanoTime() - last.atNanos() < FAILURE_NANOS
                ? "its last request failed: " + last.reason()
                : null;
    }

    /** Logins and questions that were neither cached nor shared. */
    public long requests() {
        return requests.sum();
    }

    /** Those of the {@link #requests} that got no answer. */
    public long failures() {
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

package io.leveret.node.broker.auth;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.LoginChain.Attempt;
import io.leveret.node.broker.auth.LoginChain.Step;
import io.leveret.node.broker.auth.LoginChain.Verdict;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates logins and provides permission checkers for all protocols. Thread-safe and non-blocking. */
public final class Authenticator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
    private static final int MAX_LOGGED_CHARS = 1_000;

    private final Permissions permissions;
    private final ChainSettings settings;
    private final NodeClock clock;
    private final RecheckSchedule rechecks;
    private final InternalBackend internalBackend;
    private final Map<String, ResilientAuthBackend> externalBackends = new LinkedHashMap<>();
    private final LoginAttempts attempts = new LoginAttempts();
    private final LoginThrottle throttle = new LoginThrottle();

    /**
     * @param hasher verifies the passwords of internal users; the caller must bound its queue
     * @param timer runs the timeouts and probes of external backends
     */
    public Authenticator(
            Permissions permissions, Executor hasher, ChainSettings settings, NodeClock clock, SerialExecutor timer) {
        this.permissions = permissions;
        this.settings = settings;
        this.clock = clock;
        this.rechecks = new RecheckSchedule(settings.recheckInterval());
        this.internalBackend = new InternalBackend(permissions, hasher);
        settings.backends()
                .forEach((name, config) -> externalBackends.put(
                        name, new ResilientAuthBackend(config.open(clock::currentTimeMillis), settings, clock, timer)));
        externalBackends.values().forEach(ResilientAuthBackend::startProbing);
    }

    public Permissions permissions() {
        return permissions;
    }

    /** Returns this node's login statistics, for listings. Each protocol server records its own attempts. */
    public LoginAttempts attempts() {
        return attempts;
    }

    /** Returns the throttle that delays the responses to failed logins. */
    public LoginThrottle throttle() {
        return throttle;
    }

    public List<ChainLink> chain() {
        return settings.chain();
    }

    public List<ResilientAuthBackend> externalBackends() {
        return List.copyOf(externalBackends.values());
    }

    /** See {@link ChainSettings#expiryGrace}. */
    public @Nullable Duration expiryGrace() {
        return settings.expiryGrace();
    }

    /** Authenticates a user against all configured backends. {@code password} is null for a certificate login. */
    public CompletionStage<@Nullable Login> logIn(String user, byte @Nullable [] password, InetAddress address) {
        return logIn(new Attempt(user, password, address), link -> true);
    }

    /** Returns the vhost for an {@link Attempt}. As in RabbitMQ, backends only get a vhost that exists. */
    public @Nullable VhostName findVhost(@Nullable String name) {
        if (name == null || name.isEmpty() || !ShortString.fits(name)) {
            return null;
        }
        VhostName vhost = new VhostName(name);
        return permissions.definitions().image().vhost(vhost) == null ? null : vhost;
    }

    /**
     * Authenticates a user. The stage completes on an arbitrary thread, with null if all backends refuse the login. It
     * fails with {@link BackendUnavailableException} if a backend that might have accepted it is down, and with
     * {@link LoginsOverloadedException} if too many password checks are queued or {@link LoginThrottle#tryAcquireCheck}
     * refuses.
     *
     * @param filter selects the entries of {@code auth_backends} to try
     */
    public CompletionStage<@Nullable Login> logIn(Attempt attempt, Predicate<ChainLink> filter) {
        if (attempt.password() != null
                && !throttle.tryAcquireCheck(attempt.user(), attempt.address(), clock.nanoTime())) {
            return CompletableFuture.failedFuture(
                    new LoginsOverloadedException("too many failed logins as this user from this address"));
        }
        return new LoginChain(attempt, this::backend, permissions, settings.loopbackUsers(), false)
                .tryLinks(chain().stream().filter(filter).toList())
                .<@Nullable Login>thenApply(verdict -> recordVerdict(attempt, verdict));
    }

    private @Nullable Login recordVerdict(Attempt attempt, Verdict verdict) {
        Login login = verdict.login();
        boolean isWrongPassword =
                verdict.steps().stream().anyMatch(step -> step.result().equals(InternalBackend.WRONG_PASSWORD));
        if (login != null) {
            // A token or external login must not lift the rate limit for an internal user of the same name.
            if (!isInternalName(attempt.user())
                    || (login.hasInternalPermissions() && !login.link().usesTokens())) {
                throttle.recordSuccess(attempt.user(), attempt.address());
            }
            return login;
        }
        BackendUnavailableException outage = verdict.steps().stream()
                .map(Step::outage)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        // Count wrong passwords even during a backend outage, or internal users' passwords could be guessed freely.
        if (outage == null || isWrongPassword) {
            throttle.recordFailure(attempt.user(), attempt.address(), clock.nanoTime());
        }
        if (outage != null) {
            throw outage;
        }
        if (!externalBackends.isEmpty()) {
            LOG.info("login from {} refused: {}", attempt.address().getHostAddress(), formatReasons(verdict));
        }
        return null;
    }

    private boolean isInternalName(String user) {
        return InternalBackend.findUser(permissions.definitions().image(), user) != null;
    }

    private static String formatReasons(Verdict verdict) {
        String joined = verdict.steps().stream()
                .map(step -> step.backend() + ": "
                        + (step.result() instanceof LoginResult.Refused refused ? refused.reason() : "accepted"))
                .collect(Collectors.joining("; "));
        return joined.substring(0, Math.min(joined.length(), MAX_LOGGED_CHARS)).replaceAll("\\p{Cntrl}", " ");
    }

    /** Records a failed login that had no user name, or could not be parsed. */
    public void recordAnonymousFailure(String protocol, InetAddress address) {
        attempts.recordAttempt(protocol, address, "", false);
        throttle.recordFailure("", address, clock.nanoTime());
    }

    /** Runs a diagnostic login, which records each step, bypasses the cache, and is not throttled or counted. */
    public CompletionStage<Verdict> explain(Attempt attempt) {
        return new LoginChain(attempt, this::backend, permissions, settings.loopbackUsers(), true).tryLinks(chain());
    }

    /** Runs a diagnostic access check, which reports its steps to {@code notes} and bypasses the cache. */
    public CompletionStage<Boolean> explain(Login login, AccessCheck check, Consumer<String> notes) {
        Authorizer authorizer = authorizerFor(login);
        Boolean decision = authorizer.checkLocally(check);
        return decision == null
                ? externalBackend(login.link().authz())
                        .checkAccess(login.account(), authorizer, check, true, notes)
                        .thenApply(AccessResult.ALLOWED::equals)
                : CompletableFuture.completedFuture(decision);
    }

    /** @throws BackendUnavailableException if the login's backend is only configured on other nodes */
    public Authorizer authorizerFor(Login login) {
        return backend(login.link().authz()).authorizerFor(login.account());
    }

    /** Returns the permission checker for one connection or request. Throws like {@link #authorizerFor}. */
    public PermissionChecker checkerFor(Login login) {
        return checkerFor(login, "");
    }

    /** Returns a checker that passes an MQTT client id to the backend with each check. */
    public PermissionChecker checkerFor(Login login, String clientId) {
        Authorizer authorizer = authorizerFor(login);
        ResilientAuthBackend backend = externalBackends.get(login.link().authz());
        AccessDecisionCache cache = backend == null
                ? null
                : new AccessDecisionCache(
                        (check, isAwaited) -> backend.checkAccess(
                                login.account(), authorizer, check, isAwaited, ResilientAuthBackend.NO_NOTES),
                        rechecks,
                        clock);
        return PermissionChecker.of(
                permissions, new Subject(login, authorizer, cache, () -> isExpired(login), clientId));
    }

    public boolean isExpired(Login login) {
        return login.expires() && clock.currentTimeMillis() >= login.account().expiresAtMillis();
    }

    private AuthBackend backend(String name) {
        return name.equals(AuthBackend.INTERNAL) ? internalBackend : externalBackend(name);
    }

    private ResilientAuthBackend externalBackend(String name) {
        ResilientAuthBackend backend = externalBackends.get(name);
        if (backend == null) {
            throw new BackendUnavailableException(name, "it is not in auth_backends on every node");
        }
        return backend;
    }

    @Override
    public void close() {
        externalBackends.values().forEach(ResilientAuthBackend::close);
    }
}

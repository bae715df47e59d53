package io.leveret.node.broker.auth;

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

/**
 * The backends of this node: checks logins, and gives them their rights. The clients of all protocols share one {@link
 * LoginThrottle}. Any thread, and nothing blocks.
 */
public final class Authenticator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
    private static final int LOGGED_LETTERS_MAX = 1_000;

    private final Permissions permissions;
    private final ChainSettings settings;
    private final NodeClock clock;
    private final InternalBackend internal;
    private final Map<String, ResilientAuthBackend> external = new LinkedHashMap<>();
    private final LoginAttempts attempts = new LoginAttempts();
    private final LoginThrottle throttle = new LoginThrottle();

    /**
     * @param hashing checks the passwords of internal users; its owner bounds its queue
     * @param timer runs the timeouts and probes of external backends
     */
    public Authenticator(
            Permissions permissions, Executor hashing, ChainSettings settings, NodeClock clock, SerialExecutor timer) {
        this.permissions = permissions;
        this.settings = settings;
        this.clock = clock;
        this.internal = new InternalBackend(permissions, hashing);
        settings.backends()
                .forEach((name, each) -> external.put(
                        name, new ResilientAuthBackend(each.open(clock::currentTimeMillis), settings, clock, timer)));
        external.values().forEach(ResilientAuthBackend::startProbing);
    }

    /** The login attempts of this node, for listings. Each protocol server counts its own. */
    public LoginAttempts attempts() {
        return attempts;
    }

    /** By how much answers to failed logins are delayed. */
    public LoginThrottle throttle() {
        return throttle;
    }

    public List<ChainLink> chain() {
        return settings.chain();
    }

    public List<ResilientAuthBackend> externalBackends() {
        return List.copyOf(external.values());
    }

    public Duration expiryGrace() {
        return settings.expiryGrace();
    }

    /** Tries the whole chain. @param password null for a user whom a client certificate has authenticated */
    public CompletionStage<@Nullable Login> logIn(String user, byte @Nullable [] password, InetAddress from) {
        return logIn(new Attempt(user, password, from), link -> true);
    }

    /**
     * The login, or null when all backends refuse it. The stage completes on any thread. It fails with {@link
     * BackendUnavailableException} when a backend that might have accepted it is down, and with {@link
     * LoginsOverloadedException} when too many passwords wait or {@link LoginThrottle#mayTry} refuses.
     *
     * @param isTried chooses the entries of the chain
     */
    public CompletionStage<@Nullable Login> logIn(Attempt attempt, Predicate<ChainLink> isTried) {
        if (attempt.password() != null && !throttle.mayTry(attempt.user(), attempt.from(), clock.nanoTime())) {
            return CompletableFuture.failedFuture(
                    new LoginsOverloadedException("too many failed logins as this user from this address"));
        }
        return new LoginChain(attempt, this::backend, permissions, settings.loopbackUsers(), false)
                .through(chain().stream().filter(isTried).toList())
                .<@Nullable Login>thenApply(verdict -> counted(attempt, verdict));
    }

    private @Nullable Login counted(Attempt attempt, Verdict verdict) {
        Login login = verdict.login();
        boolean isWrongForInternal =
                verdict.steps().stream().anyMatch(each -> each.result().equals(InternalBackend.WRONG_PASSWORD));
        if (login != null) {
            // A token or a namesake must not exempt the name of an internal user from the throttle.
            if (!isInternalName(attempt.user())
                    || (login.hasInternalRights() && !login.link().takesTokens())) {
                throttle.succeeded(attempt.user(), attempt.from());
            }
            return login;
        }
        BackendUnavailableException outage = verdict.steps().stream()
                .map(Step::outage)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        // An outage must not let somebody guess the passwords of internal users freely.
        if (outage == null || isWrongForInternal) {
            throttle.failed(attempt.user(), attempt.from(), clock.nanoTime());
        }
        if (outage != null) {
            throw outage;
        }
        if (!external.isEmpty()) {
            LOG.info("login from {} refused: {}", attempt.from().getHostAddress(), reasons(verdict));
        }
        return null;
    }

    private boolean isInternalName(String user) {
        return InternalBackend.known(permissions.definitions().image(), user) != null;
    }

    private static String reasons(Verdict verdict) {
        String all = verdict.steps().stream()
                .map(each -> each.backend() + ": "
                        + (each.result() instanceof LoginResult.Refused refused ? refused.reason() : "accepted"))
                .collect(Collectors.joining("; "));
        return all.substring(0, Math.min(all.length(), LOGGED_LETTERS_MAX)).replaceAll("\\p{Cntrl}", " ");
    }

    /** Counts an attempt that named no user, or could not be read. */
    public void failedWithoutUser(String protocol, InetAddress from) {
        attempts.count(protocol, from, "", false);
        throttle.failed("", from, clock.nanoTime());
    }

    /** Tries a login for the operator: with notes, past the cache, and without counting it. */
    public CompletionStage<Verdict> explain(Attempt attempt) {
        return new LoginChain(attempt, this::backend, permissions, settings.loopbackUsers(), true).through(chain());
    }

    /** One answer for a login, with notes and past the cache. */
    public CompletionStage<Boolean> explain(Login login, AccessCheck question, Consumer<String> notes) {
        Authorizer rights = backendRights(login);
        Boolean known = rights.known(question);
        return known == null
                ? guarded(login.link().authz()).ask(login.account(), rights, question, notes)
                : CompletableFuture.completedFuture(known);
    }

    /** @throws BackendUnavailableException if the login is from another node, and this one lacks its backend */
    public Authorizer backendRights(Login login) {
        return backend(login.link().authz()).rights(login.account());
    }

    /** The rights for one connection or request. Throws as {@link #backendRights} does. */
    public PermissionChecker rightsOf(Login login) {
        Authorizer rights = backendRights(login);
        ResilientAuthBackend backend = external.get(login.link().authz());
        AccessDecisionCache asked = backend == null
                ? null
                : new AccessDecisionCache(
                        question -> backend.ask(login.account(), rights, question, ResilientAuthBackend.NO_NOTES),
                        clock);
        return PermissionChecker.of(permissions, new Subject(login, rights, asked, () -> isExpired(login)));
    }

    public boolean isExpired(Login login) {
        return login.expires() && clock.currentTimeMillis() >= login.account().expiresAtMillis();
    }

    private AuthBackend backend(String name) {
        return name.equals(AuthBackend.INTERNAL) ? internal : guarded(name);
    }

    private ResilientAuthBackend guarded(String name) {
        ResilientAuthBackend backend = external.get(name);
        if (backend == null) {
            throw new BackendUnavailableException(name, "it is not in auth_backends on every node");
        }
        return backend;
    }

    @Override
    public void close() {
        external.values().forEach(ResilientAuthBackend::close);
    }
}

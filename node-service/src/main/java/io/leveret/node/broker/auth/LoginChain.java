package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.model.definition.UserDefinition;
import java.net.InetAddress;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one login through the entries of {@code auth_backends}. After a refusal or an outage the next entry is tried,
 * and the first that accepts the login determines all its permissions. Steps run one at a time, on arbitrary threads.
 */
public final class LoginChain {
    private static final LoginResult LOOPBACK_ONLY =
            new LoginResult.Refused("this user may log in only from the node's own machine (loopback_users)");

    private final Attempt attempt;
    private final Function<String, AuthBackend> backends;
    private final Permissions permissions;
    private final Set<String> loopbackUsers;
    private final boolean collectsNotes;
    private final List<Step> steps = new ArrayList<>();

    /**
     * @param password null if the client was authenticated by its certificate
     * @param vhost the existing vhost that the client has named with its credentials, or null
     * @param clientId the MQTT client id; empty for other protocols
     */
    public record Attempt(
            String user,
            byte @Nullable [] password,
            InetAddress address,
            @Nullable VhostName vhost,
            String clientId) {
        public Attempt(String user, byte @Nullable [] password, InetAddress address, @Nullable VhostName vhost) {
            this(user, password, address, vhost, "");
        }

        public Attempt(String user, byte @Nullable [] password, InetAddress address) {
            this(user, password, address, null);
        }

        @Override
        public String toString() {
            return "Attempt[" + user + "]";
        }
    }

    /** @param result the backend's result; after an outage, a refusal with the outage's reason */
    public record Step(
            String backend,
            boolean isAuthentication,
            LoginResult result,
            @Nullable BackendUnavailableException outage,
            List<String> notes) {}

    /** @param login null if no entry has accepted the login */
    public record Verdict(@Nullable Login login, List<Step> steps) {}

    /** @param collectsNotes whether to collect diagnostic notes, which bypasses the backends' caches */
    LoginChain(
            Attempt attempt,
            Function<String, AuthBackend> backends,
            Permissions permissions,
            Set<String> loopbackUsers,
            boolean collectsNotes) {
        this.attempt = attempt;
        this.backends = backends;
        this.permissions = permissions;
        this.loopbackUsers = loopbackUsers;
        this.collectsNotes = collectsNotes;
    }

    CompletionStage<Verdict> tryLinks(List<ChainLink> links) {
        if (links.isEmpty()) {
            return completeWith(null);
        }
        return tryLink(links.get(0))
                .thenCompose(verdict -> verdict.login() == null
                        ? tryLinks(links.subList(1, links.size()))
                        : completeWith(verdict.login()));
    }

    private CompletionStage<Verdict> completeWith(@Nullable Login login) {
        return CompletableFuture.completedFuture(new Verdict(login, steps));
    }

    private CompletionStage<Verdict> tryLink(ChainLink link) {
        return runStep(link.authn(), true, notes -> authenticate(link, notes)).thenCompose(result -> {
            if (!(result instanceof LoginResult.Accepted authenticated)) {
                return completeWith(null);
            }
            Account authn = authenticated.account();
            return link.authn().equals(link.authz())
                    ? completeWith(createLogin(link, authn, authn))
                    : authorize(link, authn);
        });
    }

    private CompletionStage<LoginResult> authenticate(ChainLink link, Consumer<String> notes) {
        String backend = link.authn();
        // Check the name before the password, to prevent remote guessing. A token's user is not known yet.
        if (!link.usesTokens()) {
            if (attempt.user().isEmpty()) {
                return CompletableFuture.completedFuture(new LoginResult.Refused("the user name is empty"));
            } else if (violatesLoopback(backend, attempt.user())) {
                return CompletableFuture.completedFuture(LOOPBACK_ONLY);
            }
        }
        return backends.apply(backend)
                .logIn(
                        new LoginRequest(attempt.user(), attempt.password(), attempt.vhost(), true, attempt.clientId()),
                        notes)
                .thenApply(result -> result instanceof LoginResult.Accepted accepted
                                && violatesLoopback(
                                        backend, accepted.account().name().value())
                        ? LOOPBACK_ONLY
                        : result);
    }

    /** Returns whether a loopback-only user connects remotely. Normalizes LDAP names, which have several spellings. */
    private boolean violatesLoopback(String backend, String user) {
        return !attempt.address().isLoopbackAddress()
                && (loopbackUsers.contains(user)
                        || (BackendType.of(backend).normalizesNames
                                && loopbackUsers.stream()
                                        .anyMatch(Normalizer.normalize(user, Normalizer.Form.NFKC)
                                                .strip()::equalsIgnoreCase)));
    }

    private CompletionStage<Verdict> authorize(ChainLink link, Account authn) {
        AuthBackend backend = backends.apply(link.authz());
        LoginRequest request =
                new LoginRequest(authn.name().value(), attempt.password(), attempt.vhost(), false, attempt.clientId());
        return runStep(link.authz(), false, notes -> backend.logIn(request, notes))
                .thenCompose(result -> completeWith(
                        result instanceof LoginResult.Accepted accepted
                                ? createLogin(link, authn, accepted.account())
                                : null));
    }

    private Login createLogin(ChainLink link, Account authn, Account authz) {
        if (link.equals(ChainLink.INTERNAL)) {
            return new Login(authn.name());
        }
        UserDefinition internalUser = link.authn().equals(AuthBackend.INTERNAL)
                ? permissions.definitions().image().user(authn.name())
                : null;
        List<String> tags = Stream.concat(
                        (internalUser == null ? authn.tags() : internalUser.tags()).stream(), authz.tags().stream())
                .distinct()
                .toList();
        long expiry = Math.min(authn.expiresAtMillis(), authz.expiresAtMillis());
        return new Login(
                link,
                new Account(authn.name(), tags, expiry, authz.state()),
                attempt.address().getHostAddress());
    }

    private CompletionStage<LoginResult> runStep(
            String backend, boolean isAuthn, Function<Consumer<String>, CompletionStage<LoginResult>> call) {
        List<String> notes = new CopyOnWriteArrayList<>();
        return call.apply(collectsNotes ? notes::add : ResilientAuthBackend.NO_NOTES)
                .handle((result, error) -> {
                    Step step;
                    if (error == null) {
                        step = new Step(backend, isAuthn, result, null, notes);
                    } else if (Causes.unwrap(error) instanceof BackendUnavailableException outage) {
                        step = new Step(backend, isAuthn, new LoginResult.Refused(outage.reason()), outage, notes);
                    } else {
                        throw new CompletionException(Causes.unwrap(error));
                    }
                    steps.add(step);
                    return step.result();
                });
    }
}

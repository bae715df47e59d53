package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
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
 * One login on its way through {@code auth_backends}. A refusal and an outage both pass it on, and the first entry that
 * accepts it decides all rights. One step runs at a time, on any thread.
 */
public final class LoginChain {
    private static final LoginResult ONLY_LOOPBACK =
            new LoginResult.Refused("this user may log in only from the node's own machine (loopback_users)");

    private final Attempt attempt;
    private final Function<String, AuthBackend> backends;
    private final Permissions permissions;
    private final Set<String> loopbackUsers;
    private final boolean takesNotes;
    private final List<Step> steps = new ArrayList<>();

    /** @param password null if the client's certificate has proven the name */
    public record Attempt(String user, byte @Nullable [] password, InetAddress from) {
        @Override
        public String toString() {
            return "Attempt[" + user + "]";
        }
    }

    /** @param result a refusal with the reason of the outage, if there is one */
    public record Step(
            String backend,
            boolean isAuthentication,
            LoginResult result,
            @Nullable BackendUnavailableException outage,
            List<String> notes) {}

    /** @param login null if no entry has accepted it */
    public record Verdict(@Nullable Login login, List<Step> steps) {}

    /** @param takesNotes then no backend answers from its cache */
    LoginChain(
            Attempt attempt,
            Function<String, AuthBackend> backends,
            Permissions permissions,
            Set<String> loopbackUsers,
            boolean takesNotes) {
        this.attempt = attempt;
        this.backends = backends;
        this.permissions = permissions;
        this.loopbackUsers = loopbackUsers;
        this.takesNotes = takesNotes;
    }

    CompletionStage<Verdict> through(List<ChainLink> links) {
        if (links.isEmpty()) {
            return done(null);
        }
        return at(links.get(0))
                .thenCompose(verdict ->
                        verdict.login() == null ? through(links.subList(1, links.size())) : done(verdict.login()));
    }

    private CompletionStage<Verdict> done(@Nullable Login login) {
        return CompletableFuture.completedFuture(new Verdict(login, steps));
    }

    private CompletionStage<Verdict> at(ChainLink link) {
        return step(link.authn(), true, notes -> authenticate(link, notes)).thenCompose(first -> {
            if (!(first instanceof LoginResult.Accepted proven)) {
                return done(null);
            }
            Account who = proven.account();
            return link.authn().equals(link.authz()) ? done(login(link, who, who)) : authorize(link, who);
        });
    }

    private CompletionStage<LoginResult> authenticate(ChainLink link, Consumer<String> notes) {
        String backend = link.authn();
        // A token names its user itself. Other names are refused first, so that nobody can try their passwords.
        if (!link.takesTokens()) {
            if (attempt.user().isEmpty()) {
                return CompletableFuture.completedFuture(new LoginResult.Refused("the user name is empty"));
            } else if (isTooFar(backend, attempt.user())) {
                return CompletableFuture.completedFuture(ONLY_LOOPBACK);
            }
        }
        return backends.apply(backend)
                .authenticate(attempt.user(), attempt.password(), notes)
                .thenApply(result -> result instanceof LoginResult.Accepted accepted
                                && isTooFar(backend, accepted.account().name().value())
                        ? ONLY_LOOPBACK
                        : result);
    }

    /** A directory takes other spellings of a name, too. */
    private boolean isTooFar(String backend, String user) {
        return !attempt.from().isLoopbackAddress()
                && (loopbackUsers.contains(user)
                        || (backend.equals(AuthBackend.LDAP)
                                && loopbackUsers.stream()
                                        .anyMatch(Normalizer.normalize(user, Normalizer.Form.NFKC)
                                                .strip()::equalsIgnoreCase)));
    }

    private CompletionStage<Verdict> authorize(ChainLink link, Account who) {
        AuthBackend backend = backends.apply(link.authz());
        return step(link.authz(), false, notes -> backend.authorize(who.name().value(), attempt.password(), notes))
                .thenCompose(second -> done(
                        second instanceof LoginResult.Accepted accepted ? login(link, who, accepted.account()) : null));
    }

    private Login login(ChainLink link, Account who, Account rights) {
        if (link.equals(ChainLink.INTERNAL)) {
            return new Login(who.name());
        }
        UserDefinition internal = link.authn().equals(AuthBackend.INTERNAL)
                ? permissions.definitions().image().user(who.name())
                : null;
        List<String> tags = Stream.concat(
                        (internal == null ? who.tags() : internal.tags()).stream(), rights.tags().stream())
                .distinct()
                .toList();
        long expiry = Math.min(who.expiresAtMillis(), rights.expiresAtMillis());
        return new Login(
                link,
                new Account(who.name(), tags, expiry, rights.state()),
                attempt.from().getHostAddress());
    }

    private CompletionStage<LoginResult> step(
            String backend, boolean isAuthentication, Function<Consumer<String>, CompletionStage<LoginResult>> call) {
        List<String> notes = new CopyOnWriteArrayList<>();
        return call.apply(takesNotes ? notes::add : ResilientAuthBackend.NO_NOTES)
                .handle((answer, thrown) -> {
                    Step step;
                    if (thrown == null) {
                        step = new Step(backend, isAuthentication, answer, null, notes);
                    } else if (Causes.unwrap(thrown) instanceof BackendUnavailableException outage) {
                        step = new Step(
                                backend, isAuthentication, new LoginResult.Refused(outage.reason()), outage, notes);
                    } else {
                        throw new CompletionException(Causes.unwrap(thrown));
                    }
                    steps.add(step);
                    return step.result();
                });
    }
}

package io.leveret.node.broker.auth.ldap;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.AccessCheck.Kind;
import io.leveret.node.broker.auth.AccessResult;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.broker.auth.Scope;
import io.leveret.node.broker.auth.Scope.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Evaluates the LDAP access queries for one user. Thread-safe. */
final class LdapAuthorizer implements Authorizer {
    private final String user;
    private final String dn;
    private final @Nullable Identity searchAccount;
    private final Queries queries;
    private final AccessSearcher searcher;

    /** @param searchAccount the account for LDAP searches; null if the queries needed none at login time */
    LdapAuthorizer(String user, String dn, @Nullable Identity searchAccount, Queries queries, AccessSearcher searcher) {
        this.user = user;
        this.dn = dn;
        this.searchAccount = searchAccount;
        this.queries = queries;
        this.searcher = searcher;
    }

    @Override
    public @Nullable Boolean checkLocally(AccessCheck check) {
        Outcome outcome = evaluateOffline(check, false);
        return outcome == Outcome.UNKNOWN ? null : Boolean.valueOf(outcome == Outcome.YES);
    }

    private Outcome evaluateOffline(AccessCheck check, boolean isAnyName) {
        return queries.queryFor(check)
                .evaluate(new QueryContext(new Variables(user, dn, check, isAnyName), null, note -> {}));
    }

    @Override
    public CompletionStage<Boolean> checkRemotely(AccessCheck check, Consumer<String> notes) {
        return verifyAccess(check, true, notes).thenApply(AccessResult.ALLOWED::equals);
    }

    @Override
    public CompletionStage<AccessResult> verifyAccess(AccessCheck check, boolean isAwaited, Consumer<String> notes) {
        if (searchAccount == null) {
            return CompletableFuture.completedFuture(AccessResult.of(evaluateOffline(check, false) == Outcome.YES));
        }
        Variables variables = new Variables(user, dn, check, false);
        Predicate<Directory> query = directory ->
                queries.queryFor(check).evaluate(new QueryContext(variables, directory, notes)) == Outcome.YES;
        return searcher.search(dn, searchAccount, query, isAwaited, notes);
    }

    @Override
    public @Nullable String refusalHint(AccessCheck denied) {
        return searchAccount == null || checkLocally(denied) != null
                ? null
                : searcher.describeAccountChange(dn, searchAccount);
    }

    @Override
    public List<Scope> scopesIn(VhostName vhost) {
        List<Scope> scopes = new ArrayList<>();
        for (Permission permission : Permission.values()) {
            if (isAlwaysAllowed(Kind.QUEUE, vhost, permission) && isAlwaysAllowed(Kind.EXCHANGE, vhost, permission)) {
                Glob routingKeys = isAlwaysAllowed(Kind.TOPIC, vhost, permission) ? Glob.ANY : null;
                scopes.add(new Scope(permission, Glob.literal(vhost.value()), Glob.ANY, routingKeys));
            }
        }
        return scopes;
    }

    private boolean isAlwaysAllowed(Kind kind, VhostName vhost, Permission permission) {
        return evaluateOffline(AccessCheck.resource(kind, vhost, "", permission), true) == Outcome.YES;
    }
}

package io.leveret.node.broker.auth.ldap;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.AccessCheck.Kind;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.broker.auth.Scope;
import io.leveret.node.broker.auth.Scope.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the access queries say for one user. Any thread. */
final class LdapAuthorizer implements Authorizer {
    private final String user;
    private final String dn;
    private final @Nullable Identity searcher;
    private final Queries queries;
    private final ServerPool servers;

    /** @param searcher null if the node at which the user logged in had no query that needs the server */
    LdapAuthorizer(String user, String dn, @Nullable Identity searcher, Queries queries, ServerPool servers) {
        this.user = user;
        this.dn = dn;
        this.searcher = searcher;
        this.queries = queries;
        this.servers = servers;
    }

    @Override
    public @Nullable Boolean known(AccessCheck question) {
        Outcome outcome = withoutServer(question, false);
        return outcome == Outcome.UNKNOWN ? null : Boolean.valueOf(outcome == Outcome.YES);
    }

    private Outcome withoutServer(AccessCheck question, boolean isAnyName) {
        return queries.of(question)
                .evaluate(new QueryContext(new Variables(user, dn, question, isAnyName), null, note -> {}));
    }

    @Override
    public CompletionStage<Boolean> ask(AccessCheck question, Consumer<String> notes) {
        Identity as = searcher;
        if (as == null) {
            return CompletableFuture.completedFuture(withoutServer(question, false) == Outcome.YES);
        }
        Variables variables = new Variables(user, dn, question, false);
        return servers.submit(request -> {
            try {
                return request.call(
                        ServerPool.Purpose.SEARCH,
                        as,
                        connection -> queries.of(question).evaluate(new QueryContext(variables, connection, notes))
                                == Outcome.YES);
            } catch (RejectedException passwordChanged) {
                notes.accept(passwordChanged.reason());
                return false;
            }
        });
    }

    @Override
    public List<Scope> scopesIn(VhostName vhost) {
        List<Scope> scopes = new ArrayList<>();
        for (Permission each : Permission.values()) {
            if (isAlwaysAllowed(Kind.QUEUE, vhost, each) && isAlwaysAllowed(Kind.EXCHANGE, vhost, each)) {
                Glob keys = isAlwaysAllowed(Kind.TOPIC, vhost, each) ? Glob.ANY : null;
                scopes.add(new Scope(each, Glob.literal(vhost.value()), Glob.ANY, keys));
            }
        }
        return scopes;
    }

    private boolean isAlwaysAllowed(Kind kind, VhostName vhost, Permission permission) {
        return withoutServer(AccessCheck.resource(kind, vhost, "", permission), true) == Outcome.YES;
    }
}

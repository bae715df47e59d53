package io.leveret.node.broker.auth.ldap;

import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.LoginRequest;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.ldap.LoginSettings.Lookup;
import io.leveret.node.broker.auth.ldap.ServerPool.Purpose;
import io.leveret.node.broker.auth.ldap.ServerPool.Request;
import io.leveret.node.broker.auth.ldap.Template.Syntax;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a password with an LDAP bind, resolves the user's DN, and queries the tags. An account's state holds its DN
 * and, if later queries must bind as the user, the password. Thread-safe.
 */
final class LdapBackend implements AuthBackend {
    /** Maximum password size. Servers close the connection on a huge request, which would appear to be an outage. */
    static final int MAX_PASSWORD_BYTES = 1_024;

    /** Tags that apply to all vhosts. The client chooses the vhost of a login, so their queries do not get it. */
    private static final Set<String> CLUSTER_WIDE_TAGS = Set.of("administrator", "monitoring");

    private final ServerPool servers;
    private final AccessSearcher searcher;
    private final LoginSettings settings;
    private final Queries queries;

    LdapBackend(ServerPool servers, AccessSearcher searcher, LoginSettings settings, Queries queries) {
        this.servers = servers;
        this.searcher = searcher;
        this.settings = settings;
        this.queries = queries;
    }

    @Override
    public String name() {
        return LDAP;
    }

    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(new LoginRequest(user, password, null, true), notes);
    }

    @Override
    public CompletionStage<LoginResult> logIn(LoginRequest login, Consumer<String> notes) {
        String user = login.user();
        byte[] password = login.password();
        VhostName vhost = login.vhost();
        if (user.isBlank() || user.getBytes(StandardCharsets.UTF_8).length > ShortString.BYTES_MAX) {
            return refused("the name is empty, or has more than " + ShortString.BYTES_MAX + " bytes");
        }
        Variables variables = Variables.ofLogin(user, null);
        String expandedDn = settings.dnPattern().expand(variables::get, Syntax.DN);
        String bindName = settings.bindPattern().expand(variables::get, Syntax.DN);
        if (expandedDn == null || bindName == null || bindName.isBlank()) {
            return refused("the name is not of the form DOMAIN\\user, which the pattern needs");
        }
        Identity otherBind = settings.otherBind();
        if (password == null) {
            return otherBind == null
                    ? refused("a login without a password needs auth_ldap.other_bind")
                    : logIn(new LoginAttempt(user, expandedDn, otherBind, vhost, notes));
        }
        // Servers treat a bind without a password as anonymous, and some truncate a password at its first NUL.
        if (password.length == 0 || password[0] == 0) {
            return refused("the password is empty");
        } else if (password.length > MAX_PASSWORD_BYTES) {
            return refused("the password has more than " + MAX_PASSWORD_BYTES + " bytes");
        }
        return logIn(new LoginAttempt(user, expandedDn, Identity.user(bindName, password), vhost, notes));
    }

    private static CompletionStage<LoginResult> refused(String reason) {
        return CompletableFuture.completedFuture(new LoginResult.Refused(reason));
    }

    /** A login in progress. For a certificate login, the identity is the {@code other_bind} service account. */
    private record LoginAttempt(
            String user,
            String expandedDn,
            Identity identity,
            @Nullable VhostName vhost,
            Consumer<String> notes) {}

    private CompletionStage<LoginResult> logIn(LoginAttempt login) {
        return servers.submit(request -> {
            try {
                return logIn(login, request);
            } catch (RejectedException e) {
                return new LoginResult.Refused(e.reason());
            }
        });
    }

    private LoginResult logIn(LoginAttempt login, Request request) throws RejectedException {
        Lookup lookup = settings.lookup();
        Identity searchAccount = lookup == null ? null : lookup.account();
        // Look up the user's DN before binding, except for a certificate login, as in RabbitMQ.
        if (lookup != null && searchAccount != null && login.identity().isUser()) {
            String dn = request.call(
                    Purpose.SEARCH, searchAccount, conn -> findUserDn(lookup, login.expandedDn(), conn, login.notes()));
            return bind(login, new Identity(dn, login.identity().password(), null), ignored -> dn, request);
        }
        return bind(
                login,
                login.identity(),
                conn -> lookup != null && searchAccount == null
                        ? findUserDn(lookup, login.expandedDn(), conn, login.notes())
                        : login.expandedDn(),
                request);
    }

    private LoginResult bind(
            LoginAttempt login, Identity identity, ServerPool.LdapOperation<String> dnResolver, Request request)
            throws RejectedException {
        Identity otherBind = settings.otherBind();
        ServerPool.LdapOperation<String> afterBind = conn -> {
            login.notes().accept(identity.isUser() ? "bound as " + identity : "no password to check");
            return dnResolver.execute(conn);
        };
        if (otherBind == null || !identity.isUser()) {
            return request.call(Purpose.LOGIN, identity, conn -> createAccount(login, afterBind.execute(conn), conn));
        }
        String userDn = request.call(Purpose.LOGIN, identity, afterBind);
        return request.call(Purpose.SEARCH, otherBind, conn -> createAccount(login, userDn, conn));
    }

    /**
     * Searches for the user's DN. As in RabbitMQ, returns the search value itself unless exactly one entry matches, so
     * users can also log in with their DN.
     */
    private static String findUserDn(Lookup lookup, String value, Directory directory, Consumer<String> notes) {
        Directory.SearchMatches matches;
        try {
            matches = directory.search(lookup.base(), Directory.Depth.SUBTREE, lookup.attribute(), List.of(value));
        } catch (RejectedException e) {
            // This is a configuration error, and does not mean that the password is wrong.
            throw ServerPool.unavailable("the search in auth_ldap.dn_lookup_base failed: " + e.reason());
        }
        if (matches.isComplete() && matches.dns().size() == 1) {
            return matches.dns().get(0);
        }
        notes.accept(
                matches.dns().size() + " entries in " + lookup.base() + " have " + lookup.attribute() + "=" + value);
        return value;
    }

    private LoginResult createAccount(LoginAttempt login, String dn, Directory directory) {
        login.notes().accept("the DN is " + dn);
        searcher.onLogin(dn, login.identity());
        QueryContext withoutVhost =
                new QueryContext(Variables.ofTags(login.user(), dn, null), directory, login.notes());
        QueryContext withVhost = login.vhost() == null
                ? withoutVhost
                : new QueryContext(Variables.ofTags(login.user(), dn, login.vhost()), directory, login.notes());
        List<String> tags = new ArrayList<>();
        for (Map.Entry<String, Query> entry : queries.tags().entrySet()) {
            QueryContext context = CLUSTER_WIDE_TAGS.contains(entry.getKey()) ? withoutVhost : withVhost;
            Outcome outcome = entry.getValue().evaluate(context);
            if (outcome == Outcome.ABORTED) {
                return new LoginResult.Refused("the query for the tag " + entry.getKey() + " has failed");
            } else if (outcome == Outcome.YES) {
                tags.add(entry.getKey());
            }
        }
        boolean needsPassword = settings.otherBind() == null && queries.accessUsesDirectory();
        return new LoginResult.Accepted(new Account(
                new UserName(login.user()),
                tags,
                Account.NEVER,
                needsPassword ? List.of(dn, login.identity().password()) : List.of(dn)));
    }

    @Override
    public Authorizer authorizerFor(Account account) {
        List<String> state = account.state();
        Identity userIdentity = state.size() > 1 ? new Identity(state.get(0), state.get(1), null) : null;
        Identity otherBind = settings.otherBind();
        return new LdapAuthorizer(
                account.name().value(), state.get(0), otherBind == null ? userIdentity : otherBind, queries, searcher);
    }

    /** Also verifies the service accounts and the DN lookup, since every login depends on them. */
    @Override
    public CompletionStage<Void> probe() {
        return servers.submit(this::verifyServiceAccounts).thenAccept(ignored -> {});
    }

    private boolean verifyServiceAccounts(Request request) {
        Lookup lookup = settings.lookup();
        Identity searchAccount = lookup == null ? null : lookup.account();
        Identity otherBind = settings.otherBind();
        Identity first = searchAccount != null ? searchAccount : otherBind != null ? otherBind : Identity.ANONYMOUS;
        try {
            request.call(Purpose.PROBE, first, conn -> {
                if (lookup != null && searchAccount != null) {
                    findUserDn(lookup, "leveret-probe", conn, note -> {});
                }
                return true;
            });
            if (otherBind != null && !otherBind.hasSameCredentials(first)) {
                request.call(Purpose.LOGIN, otherBind, conn -> true);
            }
            String groupBase = queries.groupBase();
            if (otherBind != null && groupBase != null) {
                request.call(Purpose.SEARCH, otherBind, conn -> verifyGroupBase(groupBase, conn));
            }
            return true;
        } catch (RejectedException e) {
            throw ServerPool.unavailable(e.reason());
        }
    }

    /** Checks that the base DN for groups exists. Otherwise all group queries would silently find no members. */
    private static Directory.SearchMatches verifyGroupBase(String base, Directory directory) {
        try {
            return directory.search(base, Directory.Depth.BASE, "objectClass", List.of("top"));
        } catch (RejectedException e) {
            throw ServerPool.unavailable("the search in auth_ldap.group_lookup_base failed: " + e.reason());
        }
    }

    @Override
    public Duration timeout() {
        return servers.timeout();
    }

    @Override
    public void close() {
        servers.close();
    }
}

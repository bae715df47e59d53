package io.leveret.node.broker.auth.oauth;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks access against a token's scopes, which the account's state holds without their prefix. A scope with variables
 * has a second entry, which starts with {@link #TOPIC_PREFIX} and has the claims substituted. That entry only applies
 * to routing keys. Thread-safe.
 */
final class TokenAuthorizer implements Authorizer {
    static final String TOPIC_PREFIX = "topic ";
    static final String VHOST_VARIABLE = "{vhost}";

    private final List<Scope> scopes = new ArrayList<>();
    private final List<String> templates = new ArrayList<>();
    /** Caches the topic scopes as expanded for the last vhost. One entry suffices, as a connection has one vhost. */
    private volatile @Nullable ExpandedScopes expanded;

    private record ExpandedScopes(VhostName vhost, List<Scope> scopes) {}

    TokenAuthorizer(List<String> state) {
        for (String entry : state) {
            Scope scope = Scope.parse(entry);
            if (scope != null) {
                scopes.add(scope);
            } else if (entry.startsWith(TOPIC_PREFIX)) {
                templates.add(entry.substring(TOPIC_PREFIX.length()));
            }
        }
    }

    /**
     * Escapes a variable's value for use in a scope, so that an asterisk is not a wildcard. Returns null if the value
     * contains "/", "%" or "+", because RabbitMQ would split or decode it, and then fail to match it.
     */
    static @Nullable String escape(String value) {
        return value.chars().anyMatch(c -> c == '/' || c == '%' || c == '+')
                ? null
                : Scope.Glob.literal(value).toString();
    }

    @Override
    public Boolean checkLocally(AccessCheck check) {
        return Scope.anyAllows(scopes, check)
                || (check.kind() == AccessCheck.Kind.TOPIC && Scope.anyAllows(topicScopes(check.vhost()), check));
    }

    private List<Scope> topicScopes(VhostName vhost) {
        ExpandedScopes cached = expanded;
        if (cached == null || !cached.vhost().equals(vhost)) {
            String value = escape(vhost.value());
            cached = new ExpandedScopes(
                    vhost,
                    templates.stream()
                            .filter(template -> value != null || !template.contains(VHOST_VARIABLE))
                            .map(template ->
                                    Scope.parse(value == null ? template : template.replace(VHOST_VARIABLE, value)))
                            .filter(Objects::nonNull)
                            .toList());
            expanded = cached;
        }
        return cached.scopes();
    }

    @Override
    public List<Scope> scopesIn(VhostName vhost) {
        List<Scope> plainScopes = restrictToVhost(vhost, scopes);
        // A returned topic scope would also grant access to the exchange, so omit it unless a plain scope does too.
        Stream<Scope> topics = restrictToVhost(vhost, topicScopes(vhost)).stream()
                .filter(topic -> plainScopes.stream().anyMatch(scope -> coversNames(scope, topic)));
        return Stream.concat(plainScopes.stream(), topics).distinct().toList();
    }

    private static List<Scope> restrictToVhost(VhostName vhost, List<Scope> scopes) {
        return scopes.stream()
                .filter(scope -> scope.vhost().matches(vhost.value()))
                .map(scope -> scope.restrictTo(vhost))
                .toList();
    }

    private static boolean coversNames(Scope scope, Scope other) {
        List<String> literals = other.name().literals();
        return scope.permission() == other.permission()
                && (scope.name().equals(Scope.Glob.ANY)
                        || scope.name().equals(other.name())
                        || (literals.size() == 1 && scope.name().matches(literals.get(0))));
    }

    @Override
    public String refusalHint(AccessCheck denied) {
        if (denied.kind() == AccessCheck.Kind.VHOST) {
            return "the token has no scope for this vhost";
        }
        Scope requiredScope = new Scope(
                denied.permission(),
                Scope.Glob.literal(denied.vhost().value()),
                Scope.Glob.literal(denied.name()),
                denied.kind() == AccessCheck.Kind.TOPIC ? Scope.Glob.literal(denied.routingKey()) : null);
        return "the token has no scope " + requiredScope;
    }
}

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
 * What a token's scopes allow. The state of its account has them without their prefix. One that had variables is there
 * again after {@link #TOPIC_SCOPE_PREFIX}, with the claims replaced, and that form counts only for routing keys. Any thread.
 */
final class TokenAuthorizer implements Authorizer {
    static final String TOPIC_SCOPE_PREFIX = "topic ";
    static final String VHOST_VARIABLE = "{vhost}";

    private final List<Scope> scopes = new ArrayList<>();
    private final List<String> templates = new ArrayList<>();
    /** A connection has one vhost, so it parses the templates once. */
    private volatile @Nullable ExpandedScopes expanded;

    private record ExpandedScopes(VhostName vhost, List<Scope> scopes) {}

    TokenAuthorizer(List<String> state) {
        for (String entry : state) {
            Scope scope = Scope.parse(entry);
            if (scope != null) {
                scopes.add(scope);
            } else if (entry.startsWith(TOPIC_SCOPE_PREFIX)) {
                templates.add(entry.substring(TOPIC_SCOPE_PREFIX.length()));
            }
        }
    }

    /**
     * A variable's value as a part of a scope, in which a star is no wildcard. Null for a value that RabbitMQ would split
     * or decode, so that it does not match itself there.
     */
    static @Nullable String escape(String value) {
        return value.chars().anyMatch(each -> each == '/' || each == '%' || each == '+')
                ? null
                : Scope.Glob.literal(value).toString();
    }

    @Override
    public Boolean checkLocally(AccessCheck accessCheck) {
        return Scope.anyAllows(scopes, accessCheck)
                || (accessCheck.kind() == AccessCheck.Kind.TOPIC
                        && Scope.anyAllows(topicScopes(accessCheck.vhost()), accessCheck));
    }

    private List<Scope> topicScopes(VhostName vhost) {
        ExpandedScopes cached = expanded;
        if (cached == null || !cached.vhost().equals(vhost)) {
            String value = escape(vhost.value());
            cached = new ExpandedScopes(
                    vhost,
                    templates.stream()
                            .filter(each -> value != null || !each.contains(VHOST_VARIABLE))
                            .map(each -> Scope.parse(value == null ? each : each.replace(VHOST_VARIABLE, value)))
                            .filter(Objects::nonNull)
                            .toList());
            expanded = cached;
        }
        return cached.scopes();
    }

    @Override
    public List<Scope> scopesIn(VhostName vhost) {
        List<Scope> plainScopes = restrictToVhost(vhost, scopes);
        // A scope also allows its names, which one for routing keys alone must not.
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
        List<String> pieces = other.name().literals();
        return scope.permission() == other.permission()
                && (scope.name().equals(Scope.Glob.ANY)
                        || scope.name().equals(other.name())
                        || (pieces.size() == 1 && scope.name().matches(pieces.get(0))));
    }

    @Override
    public String refusalHint(AccessCheck deniedCheck) {
        if (deniedCheck.kind() == AccessCheck.Kind.VHOST) {
            return "the token has no scope for this vhost";
        }
        Scope requiredScope = new Scope(
                deniedCheck.permission(),
                Scope.Glob.literal(deniedCheck.vhost().value()),
                Scope.Glob.literal(deniedCheck.name()),
                deniedCheck.kind() == AccessCheck.Kind.TOPIC ? Scope.Glob.literal(deniedCheck.routingKey()) : null);
        return "the token has no scope " + requiredScope;
    }
}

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
 * again after {@link #FOR_TOPICS}, with the claims replaced, and that form counts only for routing keys. Any thread.
 */
final class TokenAuthorizer implements Authorizer {
    static final String FOR_TOPICS = "topic ";
    static final String VHOST = "{vhost}";

    private final List<Scope> scopes = new ArrayList<>();
    private final List<String> templates = new ArrayList<>();
    /** A connection has one vhost, so it parses the templates once. */
    private volatile @Nullable ExpandedScopes expanded;

    private record ExpandedScopes(VhostName vhost, List<Scope> scopes) {}

    TokenAuthorizer(List<String> state) {
        for (String each : state) {
            Scope scope = Scope.parse(each);
            if (scope != null) {
                scopes.add(scope);
            } else if (each.startsWith(FOR_TOPICS)) {
                templates.add(each.substring(FOR_TOPICS.length()));
            }
        }
    }

    /**
     * A variable's value as a part of a scope, in which a star is no wildcard. Null for a value that RabbitMQ would split
     * or decode, so that it does not match itself there.
     */
    static @Nullable String literal(String value) {
        return value.chars().anyMatch(each -> each == '/' || each == '%' || each == '+')
                ? null
                : Scope.Glob.literal(value).toString();
    }

    @Override
    public Boolean known(AccessCheck question) {
        return Scope.allow(scopes, question)
                || (question.kind() == AccessCheck.Kind.TOPIC && Scope.allow(forTopics(question.vhost()), question));
    }

    private List<Scope> forTopics(VhostName vhost) {
        ExpandedScopes known = expanded;
        if (known == null || !known.vhost().equals(vhost)) {
            String value = literal(vhost.value());
            known = new ExpandedScopes(
                    vhost,
                    templates.stream()
                            .filter(each -> value != null || !each.contains(VHOST))
                            .map(each -> Scope.parse(value == null ? each : each.replace(VHOST, value)))
                            .filter(Objects::nonNull)
                            .toList());
            expanded = known;
        }
        return known.scopes();
    }

    @Override
    public List<Scope> scopesIn(VhostName vhost) {
        List<Scope> plain = in(vhost, scopes);
        // A scope also allows its names, which one for routing keys alone must not.
        Stream<Scope> topics = in(vhost, forTopics(vhost)).stream()
                .filter(topic -> plain.stream().anyMatch(each -> hasNamesOf(each, topic)));
        return Stream.concat(plain.stream(), topics).distinct().toList();
    }

    private static List<Scope> in(VhostName vhost, List<Scope> scopes) {
        return scopes.stream()
                .filter(each -> each.vhost().matches(vhost.value()))
                .map(each -> each.in(vhost))
                .toList();
    }

    private static boolean hasNamesOf(Scope scope, Scope other) {
        List<String> pieces = other.name().pieces();
        return scope.permission() == other.permission()
                && (scope.name().equals(Scope.Glob.ANY)
                        || scope.name().equals(other.name())
                        || (pieces.size() == 1 && scope.name().matches(pieces.get(0))));
    }

    @Override
    public String missing(AccessCheck refused) {
        if (refused.kind() == AccessCheck.Kind.VHOST) {
            return "the token has no scope for this vhost";
        }
        Scope needed = new Scope(
                refused.permission(),
                Scope.Glob.literal(refused.vhost().value()),
                Scope.Glob.literal(refused.name()),
                refused.kind() == AccessCheck.Kind.TOPIC ? Scope.Glob.literal(refused.routingKey()) : null);
        return "the token has no scope " + needed;
    }
}

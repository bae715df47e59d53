package io.leveret.node.broker.auth;

import io.leveret.model.definition.Creator;
import java.util.List;
import java.util.Objects;

/**
 * Checks access against the permissions that were stored when an external user created a shovel or link. Backends may
 * treat a queue and an exchange of the same name differently, so a scope may be prefixed with "queue" or "exchange".
 * Deterministic.
 */
public final class StoredGrantAuthorizer implements Authorizer {
    private final String backend;
    private final List<Scope> queueScopes;
    private final List<Scope> exchangeScopes;

    StoredGrantAuthorizer(Creator.Grant grant) {
        backend = grant.backend();
        queueScopes = parseScopes(grant, AccessCheck.Kind.QUEUE);
        exchangeScopes = parseScopes(grant, AccessCheck.Kind.EXCHANGE);
    }

    /** Formats a scope that only applies to checks of the given kind. Topic checks count as exchange checks. */
    public static String formatForKind(AccessCheck.Kind kind, Scope scope) {
        return prefix(kind) + scope;
    }

    private static String prefix(AccessCheck.Kind kind) {
        return kind == AccessCheck.Kind.QUEUE ? "queue " : "exchange ";
    }

    private static List<Scope> parseScopes(Creator.Grant grant, AccessCheck.Kind kind) {
        return grant.scopes().stream()
                .map(scope -> Scope.parse(scope.replaceFirst("^" + prefix(kind), "")))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public Boolean checkLocally(AccessCheck check) {
        return Scope.anyAllows(check.kind() == AccessCheck.Kind.QUEUE ? queueScopes : exchangeScopes, check);
    }

    @Override
    public String refusalHint(AccessCheck denied) {
        return "this exceeds the permissions that '" + backend + "' gave when the parameter was saved";
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.definition.Creator;
import java.util.List;
import java.util.Objects;

/**
 * The rights in the grant of an external author. A backend answers apart for a queue and an exchange of one name, so a stored
 * scope may begin with its kind. Pure.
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

    /** The text of a scope that holds only for questions of this kind. Topics belong to exchanges. */
    public static String formatForKind(AccessCheck.Kind kind, Scope scope) {
        return prefix(kind) + scope;
    }

    private static String prefix(AccessCheck.Kind kind) {
        return kind == AccessCheck.Kind.QUEUE ? "queue " : "exchange ";
    }

    private static List<Scope> parseScopes(Creator.Grant grant, AccessCheck.Kind kind) {
        return grant.scopes().stream()
                .map(each -> Scope.parse(each.replaceFirst("^" + prefix(kind), "")))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public Boolean checkLocally(AccessCheck accessCheck) {
        return Scope.anyAllows(
                accessCheck.kind() == AccessCheck.Kind.QUEUE ? queueScopes : exchangeScopes, accessCheck);
    }

    @Override
    public String refusalHint(AccessCheck deniedCheck) {
        return "this is not among the rights that '" + backend + "' gave when the parameter was saved";
    }
}

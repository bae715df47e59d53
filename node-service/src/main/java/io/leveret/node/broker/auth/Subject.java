package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.definition.Creator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The principal whose permissions are checked: a logged-in user, or the user who created a shovel or federation link.
 * Thread-safe. The cache is null if the authorizer never needs a server.
 */
record Subject(
        Login login,
        Authorizer authorizer,
        @Nullable AccessDecisionCache cache,
        BooleanSupplier isExpired,
        String clientId) {
    static Subject ofInternalUser(Permissions permissions, UserName user) {
        return new Subject(new Login(user), permissions.authorizerFor(user), null, () -> false, "");
    }

    static Subject ofCreator(Permissions permissions, Creator creator) {
        Creator.Grant grant = creator.grant();
        if (grant == null) {
            return ofInternalUser(permissions, creator.name());
        }
        Login login = new Login(
                ChainLink.parse(grant.backend()),
                new Account(creator.name(), grant.tags(), Account.NEVER, List.of()),
                "");
        return new Subject(
                login,
                login.hasInternalPermissions()
                        ? permissions.authorizerFor(creator.name())
                        : new StoredGrantAuthorizer(grant),
                null,
                () -> false,
                "");
    }

    /** Returns the decision, or throws like {@link AccessDecisionCache#allows}. */
    boolean allows(AccessCheck requested) {
        AccessCheck check = requested.withClientId(clientId);
        Boolean decision = authorizer.checkLocally(check);
        return decision == null ? cache != null && cache.allows(check) : decision;
    }

    void prefetch(AccessCheck requested) {
        AccessCheck check = requested.withClientId(clientId);
        if (cache != null && authorizer.checkLocally(check) == null) {
            cache.prefetch(check);
        }
    }
}

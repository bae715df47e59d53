package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.definition.Creator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whose rights {@link PermissionChecker} checks: a login, or the stored author of a bridge. Any thread.
 *
 * @param asked null if {@code rights} knows every answer
 */
record Subject(Login login, Authorizer rights, @Nullable AccessDecisionCache asked, BooleanSupplier isExpired) {
    static Subject internal(Permissions permissions, UserName user) {
        return new Subject(new Login(user), permissions.rights(user), null, () -> false);
    }

    static Subject stored(Permissions permissions, Creator creator) {
        Creator.Grant grant = creator.grant();
        if (grant == null) {
            return internal(permissions, creator.name());
        }
        Login login = new Login(
                ChainLink.parse(grant.backend()),
                new Account(creator.name(), grant.tags(), Account.NEVER, List.of()),
                "");
        return new Subject(
                login,
                login.hasInternalRights() ? permissions.rights(creator.name()) : new StoredGrantAuthorizer(grant),
                null,
                () -> false);
    }

    /** Throws as {@link AccessDecisionCache#allows} does. */
    boolean allows(AccessCheck question) {
        Boolean known = rights.known(question);
        return known == null ? asked != null && asked.allows(question) : known;
    }

    void askAhead(AccessCheck question) {
        if (asked != null && rights.known(question) == null) {
            asked.askAhead(question);
        }
    }
}

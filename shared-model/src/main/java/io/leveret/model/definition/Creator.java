package io.leveret.model.definition;

import io.leveret.model.UserName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user whose permissions a shovel, an upstream or a migration runs with. {@code grant} is null for an internal
 * user, whose permissions are looked up on each check.
 */
public record Creator(UserName name, @Nullable Grant grant) {
    /** Creates an instance for an internal user. */
    public Creator(UserName name) {
        this(name, null);
    }

    /**
     * Permissions copied from an external backend, which cannot be queried later without a password or token.
     *
     * @param backend an entry of the authentication chain, such as {@code ldap} or {@code ldap+internal}
     * @param scopes such as {@code read:VHOST/NAME/KEY} or {@code queue read:VHOST/NAME}; unused if the permissions are
     *     internal
     */
    public record Grant(String backend, List<String> tags, List<String> scopes) {
        public Grant {
            tags = List.copyOf(tags);
            scopes = List.copyOf(scopes);
        }
    }

    /** Returns whether this user's permissions and tags come from the internal user database. */
    public boolean hasInternalRights() {
        return grant == null || grant.backend().endsWith("+internal");
    }

    /** Returns whether this and the other creator are the same user, even if their permissions differ. */
    public boolean isSameUser(Creator other) {
        if (!name.equals(other.name)) {
            return false;
        }
        return (grant == null || other.grant == null)
                ? hasInternalRights() && other.hasInternalRights()
                : grant.backend().equals(other.grant.backend());
    }

    @Override
    public String toString() {
        return grant == null ? name.value() : name + " (" + grant.backend() + ")";
    }
}

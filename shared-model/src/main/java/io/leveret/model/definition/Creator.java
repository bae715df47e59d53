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
     * A snapshot of the permissions that an external backend granted, since no password or token is stored.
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

    /** Returns whether the permissions and tags of the internal user with this name apply. */
    public boolean hasInternalRights() {
        return grant == null || grant.backend().endsWith("+internal");
    }

    /** Returns whether both refer to the same user, even if the permissions differ. */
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

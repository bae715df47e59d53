package io.leveret.model.definition;

import io.leveret.model.UserName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user with whose rights a shovel, an upstream or a migration runs.
 *
 * @param grant null for an internal user, whose rights are looked up for each check
 */
public record Creator(UserName name, @Nullable Grant grant) {
    /** An internal user. */
    public Creator(UserName name) {
        this(name, null);
    }

    /**
     * What an external backend gave the user at the time, since no password or token is stored.
     *
     * @param backend an entry of the chain, such as {@code ldap} or {@code ldap+internal}
     * @param scopes such as {@code read:VHOST/NAME/KEY} or {@code queue read:VHOST/NAME}; unused if the permissions are internal
     */
    public record Grant(String backend, List<String> tags, List<String> scopes) {
        public Grant {
            tags = List.copyOf(tags);
            scopes = List.copyOf(scopes);
        }
    }

    /** Whether the permissions and tags of the internal user with this name count. */
    public boolean hasInternalRights() {
        return grant == null || grant.backend().endsWith("+internal");
    }

    /** Whether both are the same person, perhaps with other rights. */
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

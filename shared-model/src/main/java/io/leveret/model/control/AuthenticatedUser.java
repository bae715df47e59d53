package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated user with their current tags and vhosts.
 *
 * @param vhosts the vhosts in which the user has permissions
 * @param stamp a value that changes with the user's password or tags, so that older login sessions can be invalidated
 * @param external details of a login through an external backend; null for an internal user
 */
public record AuthenticatedUser(
        String name,
        List<String> tags,
        List<String> vhosts,
        String stamp,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable External external) {

    /**
     * A login through an external backend. The user name alone is ambiguous, because an internal user may have it too.
     *
     * @param backend such as {@code ldap}, or {@code ldap+internal} if a second backend provides the permissions
     * @param ticket an encrypted token that identifies the login to any node. It is as sensitive as a password.
     * @param expiresAt in milliseconds since the epoch; null if the login does not expire
     */
    public record External(
            String backend,
            String ticket,
            @JsonProperty("expires_at") @Nullable Long expiresAt) {
        /** Maximum length of a login ticket. An HTTP login is refused if its encoded permissions exceed this. */
        public static final int TICKET_MAX = 16 << 10;

        @Override
        public String toString() {
            return "External[" + backend + "]";
        }
    }
}

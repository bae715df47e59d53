package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated user with their current tags and vhosts.
 *
 * @param vhosts the vhosts in which the user has permissions
 * @param stamp changes with the user's password or tags, so that older sessions can be invalidated
 * @param external null for an internal user
 */
public record AuthenticatedUser(
        String name,
        List<String> tags,
        List<String> vhosts,
        String stamp,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable External external) {

    /**
     * A login that involved an external backend. The name alone is ambiguous, because an internal user may share it.
     *
     * @param backend such as {@code ldap}, or {@code ldap+internal} if a second backend provides the permissions
     * @param ticket identifies the login to any node, in place of the name. It is encrypted, and as sensitive as a
     *     password.
     * @param expiresAt in milliseconds since the epoch; null if the login does not expire
     */
    public record External(
            String backend,
            String ticket,
            @JsonProperty("expires_at") @Nullable Long expiresAt) {
        /** Maximum ticket length in characters. An HTTP login whose permissions do not fit is refused. */
        public static final int TICKET_MAX = 16 << 10;

        @Override
        public String toString() {
            return "External[" + backend + "]";
        }
    }
}

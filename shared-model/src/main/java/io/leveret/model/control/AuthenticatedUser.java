package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a user may do now.
 *
 * @param vhosts the vhosts where the user has a permission
 * @param stamp changes when the user gets another password or other tags, so that sessions from before can end
 * @param external null for an internal user
 */
public record AuthenticatedUser(
        String name,
        List<String> tags,
        List<String> vhosts,
        String stamp,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable External external) {

    /**
     * A login in which an external backend took part. Its name does not identify it: an internal user may have the same.
     *
     * @param backend such as {@code ldap}, or {@code ldap+internal} if a second one gives the rights
     * @param ticket stands for the login in place of its name, at any node. It is encrypted, and as secret as a password.
     * @param expiresAt in milliseconds since the epoch; null if the login does not expire
     */
    public record External(
            String backend,
            String ticket,
            @JsonProperty("expires_at") @Nullable Long expiresAt) {
        /** In characters. A login with more rights than fit is refused over HTTP. */
        public static final int TICKET_MAX = 16 << 10;

        @Override
        public String toString() {
            return "External[" + backend + "]";
        }
    }
}

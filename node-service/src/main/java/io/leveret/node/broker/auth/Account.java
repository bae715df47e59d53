package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import java.util.List;

/**
 * A user that a backend has accepted. It is plain data, so that it can be sent to other nodes.
 *
 * @param expiresAtMillis the expiry in epoch milliseconds, or {@link #NEVER}
 * @param state backend-specific data for {@link AuthBackend#authorizerFor}. It may be secret, and is never printed.
 */
public record Account(UserName name, List<String> tags, long expiresAtMillis, List<String> state) {
    public static final long NEVER = Long.MAX_VALUE;

    public Account {
        tags = List.copyOf(tags);
        state = List.copyOf(state);
    }

    @Override
    public String toString() {
        return "Account[" + name + "]";
    }
}

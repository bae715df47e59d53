package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.VhostReplicationState;
import org.jspecify.annotations.Nullable;

/** Thrown when a user lacks a permission. The message is the reply text that follows {@code ACCESS_REFUSED} (403). */
public final class AccessRefusedException extends RuntimeException {
    private final boolean isPassive;
    private final @Nullable BackendUnavailableException outage;

    /** @param reason additional detail; null if there is none */
    AccessRefusedException(
            String resource, UserName user, @Nullable String reason, @Nullable BackendUnavailableException outage) {
        super(
                "access to " + resource + " refused for user '" + user + "'" + (reason == null ? "" : ": " + reason),
                null,
                false,
                false);
        this.isPassive = false;
        this.outage = outage;
    }

    AccessRefusedException(VhostName passiveVhost) {
        super(VhostReplicationState.passiveMessage(passiveVhost), null, false, false);
        this.isPassive = true;
        this.outage = null;
    }

    /** Returns the backend outage that prevented the check, or null if the permission was actually denied. */
    public @Nullable BackendUnavailableException outage() {
        return outage;
    }

    /** Returns whether access is refused to all users because the vhost is a passive replica of another cluster's. */
    public boolean isPassive() {
        return isPassive;
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.VhostReplicationState;
import org.jspecify.annotations.Nullable;

/** A user lacks a permission. {@code getMessage()} is the sentence after the name of AMQP's reply code 403. */
public final class AccessRefusedException extends RuntimeException {
    private final boolean isPassive;
    private final @Nullable BackendUnavailableException outage;

    /** @param reason null if the missing permission is all that there is to say */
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

    /** Not null if the permission is unknown, because the user's backend did not answer. */
    public @Nullable BackendUnavailableException outage() {
        return outage;
    }

    /** Whether every user is refused, because the vhost is passive. */
    public boolean isPassive() {
        return isPassive;
    }
}

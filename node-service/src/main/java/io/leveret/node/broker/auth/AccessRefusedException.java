package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Replication;

/** A user lacks a permission. {@code getMessage()} is the sentence after the name of AMQP's reply code 403. */
public final class AccessRefusedException extends RuntimeException {
    private final boolean isPassive;

    AccessRefusedException(String what, UserName user) {
        super("access to " + what + " refused for user '" + user + "'", null, false, false);
        this.isPassive = false;
    }

    AccessRefusedException(VhostName passive) {
        super(Replication.refusal(passive), null, false, false);
        this.isPassive = true;
    }

    /** Whether every user is refused, because the vhost is passive. */
    public boolean isPassive() {
        return isPassive;
    }
}

package io.leveret.node.broker.auth;

import java.util.Locale;

/** The three kinds of access that a user can have to an exchange or queue. */
public enum Permission {
    CONFIGURE,
    WRITE,
    READ;

    /** Returns the name as RabbitMQ spells it. */
    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }
}

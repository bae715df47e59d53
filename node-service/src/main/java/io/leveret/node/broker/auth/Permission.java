package io.leveret.node.broker.auth;

import java.util.Locale;

/** The three things a user can be allowed to do with an exchange or a queue. */
public enum Permission {
    CONFIGURE,
    WRITE,
    READ;

    /** As RabbitMQ writes it. */
    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }
}

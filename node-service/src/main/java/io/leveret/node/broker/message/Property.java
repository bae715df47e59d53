package io.leveret.node.broker.message;

import java.util.Locale;

/** The message properties of AMQP's basic class, in flag order, which is also their wire order. */
public enum Property {
    CONTENT_TYPE,
    CONTENT_ENCODING,
    HEADERS,
    DELIVERY_MODE,
    PRIORITY,
    CORRELATION_ID,
    REPLY_TO,
    EXPIRATION,
    MESSAGE_ID,
    TIMESTAMP,
    TYPE,
    USER_ID,
    APP_ID,
    CLUSTER_ID;

    static final int COUNT = 14;

    private final String externalName = name().toLowerCase(Locale.ROOT);

    /** Returns the name used in JSON and in traces. */
    public String externalName() {
        return externalName;
    }
}

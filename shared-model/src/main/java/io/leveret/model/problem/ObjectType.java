package io.leveret.model.problem;

import java.util.Locale;

/** The types of object that a problem can affect. */
public enum ObjectType {
    CLUSTER,
    NODE,
    /** The connection between two nodes. */
    LINK,
    VHOST,
    QUEUE,
    /** A queue that no longer exists, and so has no page. */
    DELETED_QUEUE,
    EXCHANGE,
    /** A shovel, federation link or migration bridge. */
    BRIDGE;

    private final String word = name().toLowerCase(Locale.ROOT);

    /** Returns the name used in JSON. */
    public String word() {
        return word;
    }
}

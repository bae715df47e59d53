package io.leveret.node.broker.auth.ldap;

/** The result of a query, or of a part of one. Only {@link #YES} allows. */
enum Outcome {
    YES,
    NO,
    /** It has no answer, as for a group that does not exist. A later part of an {@code or} may still allow. */
    ERROR,
    /** The whole query refuses. RabbitMQ crashes in these cases, such as an error inside {@code not}. */
    ABORTED,
    /** It needs the server, or a name, which this evaluation lacks. */
    UNKNOWN;

    static Outcome of(boolean isTrue) {
        return isTrue ? YES : NO;
    }
}

package io.leveret.node.broker.auth.ldap;

/** The result of a query or subquery. Only {@link #YES} grants access. */
enum Outcome {
    YES,
    NO,
    /** Evaluation failed, as for a missing group. A later operand of an {@code or} may still grant access. */
    ERROR,
    /** The whole query denies access. RabbitMQ crashes in these cases, such as an error inside {@code not}. */
    ABORTED,
    /** The result depends on the server or on a resource name, which this evaluation does not have. */
    UNKNOWN;

    static Outcome of(boolean isTrue) {
        return isTrue ? YES : NO;
    }
}

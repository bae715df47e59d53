package io.leveret.node.broker.auth.ldap;

/** The result of a query or subquery. Only {@link #YES} grants access. */
enum Outcome {
    YES,
    NO,
    /** Evaluation failed, as for a missing group. A later operand of an {@code or} may still grant access. */
    ERROR,
    /** Evaluation is aborted, and access is denied. Used where RabbitMQ crashes, as on an error inside {@code not}. */
    ABORTED,
    /** The query cannot be evaluated without the LDAP server, or without a specific resource name. */
    UNKNOWN;

    static Outcome of(boolean isTrue) {
        return isTrue ? YES : NO;
    }
}

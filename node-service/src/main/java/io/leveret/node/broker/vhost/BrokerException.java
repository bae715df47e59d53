package io.leveret.node.broker.vhost;

/**
 * Thrown when the broker refuses a client's request. The message is the reply text after the code's name, such as
 * {@code no queue 'q' in vhost '/'}. The AMQP channel maps it to a reply code and a channel or connection error.
 */
public final class BrokerException extends RuntimeException {
    private final Kind kind;

    public BrokerException(Kind kind, String reason) {
        super(reason, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** The category of a refusal. Each corresponds to one AMQP reply code. */
    public enum Kind {
        /** Reply code 404. Closes the channel. */
        NOT_FOUND,
        /** Reply code 403. Closes the channel. */
        ACCESS_REFUSED,
        /** Reply code 405. Closes the channel. */
        RESOURCE_LOCKED,
        /** Reply code 406. Closes the channel. */
        PRECONDITION_FAILED,

        /** Reply code 503. Closes the connection. */
        COMMAND_INVALID,
        /** Reply code 530. Closes the connection. */
        NOT_ALLOWED,
        /** A limit was reached. Reply code 506; closes the channel. */
        RESOURCE_ERROR,
        /** The cluster did not respond. Reply code 541; closes the connection. */
        INTERNAL_ERROR
    }
}

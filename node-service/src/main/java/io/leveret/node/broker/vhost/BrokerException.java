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
        /** 404, closes the channel. */
        NOT_FOUND,
        /** 403, closes the channel. */
        ACCESS_REFUSED,
        /** 405, closes the channel. */
        RESOURCE_LOCKED,
        /** 406, closes the channel. */
        PRECONDITION_FAILED,

        /** 503, closes the connection. */
        COMMAND_INVALID,
        /** 530, closes the connection. */
        NOT_ALLOWED,
        /** 506, closes the channel: a limit is reached. */
        RESOURCE_ERROR,
        /** 541, closes the connection: the cluster did not respond. */
        INTERNAL_ERROR
    }
}

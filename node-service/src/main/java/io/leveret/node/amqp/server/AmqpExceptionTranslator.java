package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ClientErrorMapper;

/** Translates the exceptions of the broker into AMQP errors with a reply code and a scope. */
final class AmqpExceptionTranslator {
    private AmqpExceptionTranslator() {}

    static AmqpException translate(Throwable error) {
        Throwable cause = ClientErrorMapper.unwrap(error);
        if (cause instanceof AmqpException e) {
            return e;
        } else if (cause instanceof FieldTableException) {
            return AmqpException.connection(ReplyCode.SYNTAX_ERROR, String.valueOf(cause.getMessage()));
        }
        BrokerException refusal = ClientErrorMapper.toClientError(cause);
        return fromKind(refusal.kind(), String.valueOf(refusal.getMessage()));
    }

    private static AmqpException fromKind(BrokerException.Kind kind, String reason) {
        return switch (kind) {
            case NOT_FOUND -> AmqpException.channel(ReplyCode.NOT_FOUND, reason);
            case ACCESS_REFUSED -> AmqpException.channel(ReplyCode.ACCESS_REFUSED, reason);
            case RESOURCE_LOCKED -> AmqpException.channel(ReplyCode.RESOURCE_LOCKED, reason);
            case PRECONDITION_FAILED -> AmqpException.channel(ReplyCode.PRECONDITION_FAILED, reason);
            case RESOURCE_ERROR -> AmqpException.channel(ReplyCode.RESOURCE_ERROR, reason);

            case COMMAND_INVALID -> AmqpException.connection(ReplyCode.COMMAND_INVALID, reason);
            case NOT_ALLOWED -> AmqpException.connection(ReplyCode.NOT_ALLOWED, reason);
            case INTERNAL_ERROR -> AmqpException.connection(ReplyCode.INTERNAL_ERROR, reason);
        };
    }
}

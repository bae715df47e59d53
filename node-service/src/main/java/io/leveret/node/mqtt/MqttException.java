package io.leveret.node.mqtt;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ClientErrorMapper;
import io.leveret.node.clients.ClientLogin;

/** An error that closes the connection. The message is logged, and sent to an MQTT 5 client as the reason string. */
final class MqttException extends RuntimeException {
    private final Reason reason;

    MqttException(Reason reason, String message) {
        super(ClientLogin.sanitizeForLog(message), null, false, false);
        this.reason = reason;
    }

    static MqttException of(Throwable thrown) {
        Throwable cause = ClientErrorMapper.unwrap(thrown);
        if (cause instanceof MqttException error) {
            return error;
        }
        BrokerException refusal = ClientErrorMapper.toClientError(cause);
        Reason reason = switch (refusal.kind()) {
            case ACCESS_REFUSED ->
                cause instanceof AccessRefusedException refused && (refused.outage() != null || refused.isPassive())
                        ? Reason.UNAVAILABLE
                        : Reason.NOT_AUTHORIZED;
            case NOT_ALLOWED -> Reason.QUOTA_EXCEEDED;
            case INTERNAL_ERROR, RESOURCE_ERROR -> Reason.UNAVAILABLE;
            default -> cause instanceof QueueUnavailableException ? Reason.UNAVAILABLE : Reason.REFUSED;
        };
        return new MqttException(reason, String.valueOf(refusal.getMessage()));
    }

    static void check(boolean condition, Reason reason, String message) {
        if (!condition) {
            throw new MqttException(reason, message);
        }
    }

    Reason reason() {
        return reason;
    }
}

package io.leveret.node.clients;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the exceptions with which the broker refuses a client's command from bugs, and gives each its kind. */
public final class ClientErrorMapper {
    private static final Logger LOG = LoggerFactory.getLogger(ClientErrorMapper.class);

    private ClientErrorMapper() {}

    /** What a client is told. A bug is logged, and told as an internal error. */
    public static BrokerException toClientError(Throwable thrown) {
        BrokerException refusal = mapExpected(unwrap(thrown));
        if (refusal == null) {
            LOG.error("unexpected error in a client operation", unwrap(thrown));
            return new BrokerException(BrokerException.Kind.INTERNAL_ERROR, "internal error");
        }
        return refusal;
    }

    /** Null for a bug. */
    public static @Nullable BrokerException mapExpected(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        if (cause instanceof BrokerException refusal) {
            return refusal;
        } else if (cause instanceof AccessRefusedException) {
            return new BrokerException(BrokerException.Kind.ACCESS_REFUSED, reason);
        } else if (cause instanceof QueueUnavailableException) {
            return new BrokerException(BrokerException.Kind.NOT_FOUND, reason);
        } else if (cause instanceof FieldTableException) {
            return new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, reason);
        }
        return null;
    }

    /** The failure of a stage, without its wrappers. */
    public static Throwable unwrap(Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}

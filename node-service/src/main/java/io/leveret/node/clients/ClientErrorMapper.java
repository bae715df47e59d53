package io.leveret.node.clients;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps expected exceptions to client errors, and all others to {@code INTERNAL_ERROR}. */
public final class ClientErrorMapper {
    private static final Logger LOG = LoggerFactory.getLogger(ClientErrorMapper.class);

    private ClientErrorMapper() {}

    /** Returns the error for the client. An unexpected exception is logged, and reported as an internal error. */
    public static BrokerException toClientError(Throwable error) {
        BrokerException refusal = mapExpected(unwrap(error));
        if (refusal == null) {
            LOG.error("unexpected error in a client operation", unwrap(error));
            return new BrokerException(BrokerException.Kind.INTERNAL_ERROR, "internal error");
        }
        return refusal;
    }

    /** Maps an expected exception to its client error, or returns null for any other. */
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

    /** Strips any {@code CompletionException} wrappers from a stage's failure. */
    public static Throwable unwrap(Throwable error) {
        Throwable cause = error;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}

package io.leveret.admin.cluster;

/** Thrown when no node accepts a request, so nothing was changed. The message lists the error for each address. */
public class BrokerUnavailableException extends RuntimeException {
    public BrokerUnavailableException(String message) {
        super(message);
    }
}

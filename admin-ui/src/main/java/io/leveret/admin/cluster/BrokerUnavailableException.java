package io.leveret.admin.cluster;

/**
 * No node accepted the request. Nothing was changed. The message lists the addresses that were tried and their errors.
 */
public class BrokerUnavailableException extends RuntimeException {
    public BrokerUnavailableException(String message) {
        super(message);
    }
}

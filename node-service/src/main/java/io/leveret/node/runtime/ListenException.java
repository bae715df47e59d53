package io.leveret.node.runtime;

import io.leveret.model.Causes;
import java.net.InetSocketAddress;

/** Thrown when a port cannot be opened. Chains no cause, as startup errors print only the innermost message. */
public final class ListenException extends IllegalStateException {
    /** @param portName the name of the port, such as {@code AMQP} */
    public ListenException(String portName, InetSocketAddress address, Throwable failure) {
        this(
                portName,
                address,
                failure,
                "Check that no other process uses the port, and that this host has the address "
                        + address.getHostString());
    }

    /** @param advice tells the operator how to fix the problem */
    public ListenException(String portName, InetSocketAddress address, Throwable failure, String advice) {
        super("cannot listen on " + portName + " port " + address.getPort() + ": " + rootMessage(failure) + ". "
                + advice);
    }

    private static String rootMessage(Throwable failure) {
        return failure.getCause() == null ? Causes.describe(failure) : rootMessage(failure.getCause());
    }
}

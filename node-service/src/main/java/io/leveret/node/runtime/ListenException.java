package io.leveret.node.runtime;

import io.leveret.model.Causes;
import java.net.InetSocketAddress;

/** A port cannot be opened. The message is complete. It has no cause, because a failed start prints the innermost one. */
public final class ListenException extends IllegalStateException {
    /** @param what names the port, such as {@code AMQP} */
    public ListenException(String what, InetSocketAddress address, Throwable fault) {
        this(
                what,
                address,
                fault,
                "Check that no other process uses the port, and that this host has the address "
                        + address.getHostString());
    }

    /** @param advice what the operator can do */
    public ListenException(String what, InetSocketAddress address, Throwable fault, String advice) {
        super("cannot listen on " + what + " port " + address.getPort() + ": " + innermost(fault) + ". " + advice);
    }

    private static String innermost(Throwable fault) {
        return fault.getCause() == null ? Causes.describe(fault) : innermost(fault.getCause());
    }
}

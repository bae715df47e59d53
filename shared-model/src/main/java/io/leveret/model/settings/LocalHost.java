package io.leveret.model.settings;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** This machine's host name, and whether it resolved. */
public record LocalHost(String name, boolean isResolvable) {
    /** Blocks for a DNS lookup. */
    public static LocalHost lookUp() {
        try {
            return new LocalHost(InetAddress.getLocalHost().getHostName(), true);
        } catch (UnknownHostException e) {
            // Java has no API for the name alone, but reports a failed lookup as "name: reason".
            String message = String.valueOf(e.getMessage());
            int colon = message.indexOf(':');
            if (colon < 0) {
                throw new UncheckedIOException("cannot determine the host name", e);
            }
            return new LocalHost(message.substring(0, colon), false);
        }
    }
}

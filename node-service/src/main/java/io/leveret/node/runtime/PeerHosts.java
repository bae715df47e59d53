package io.leveret.node.runtime;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resolves the host names of other nodes for all inter-node transports. Like a hosts file, it overrides DNS, but it has
 * entries only for peers whose names DNS cannot resolve. Process-wide, as is gRPC's resolver. Thread-safe.
 */
public final class PeerHosts {
    private static final Map<String, InetAddress> OVERRIDES = new ConcurrentHashMap<>();

    private PeerHosts() {}

    public static void put(String host, InetAddress address) {
        OVERRIDES.put(host, address);
    }

    public static void remove(String host) {
        OVERRIDES.remove(host);
    }

    /** Returns a host's addresses. They retain its name, against which TLS verifies the certificate. May block. */
    public static List<InetAddress> resolveAll(String host) throws UnknownHostException {
        InetAddress override = OVERRIDES.get(host);
        return override == null
                ? List.of(InetAddress.getAllByName(host))
                : List.of(InetAddress.getByAddress(host, override.getAddress()));
    }

    /** Returns a host's first address, or an unresolved one if it has none. May block. */
    public static InetSocketAddress resolve(String host, int port) {
        try {
            return new InetSocketAddress(resolveAll(host).get(0), port);
        } catch (UnknownHostException e) {
            return InetSocketAddress.createUnresolved(host, port);
        }
    }

    /** Applies any override to a host:port, for clients that do their own lookups. Does not block. */
    public static String rewrite(String hostAndPort) {
        int colon = Math.max(0, hostAndPort.lastIndexOf(':'));
        InetAddress override = OVERRIDES.get(hostAndPort.substring(0, colon));
        return override == null ? hostAndPort : toUriHost(override) + hostAndPort.substring(colon);
    }

    /** Formats an address as the host of a host:port, with brackets for IPv6. */
    public static String toUriHost(InetAddress address) {
        String text = address.getHostAddress();
        return text.contains(":") ? "[" + text + "]" : text;
    }
}

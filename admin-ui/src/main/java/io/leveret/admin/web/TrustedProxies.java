package io.leveret.admin.web;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.security.web.util.matcher.IpAddressMatcher;

/** The reverse proxies that may name a client's address. Pure: no name is looked up. */
public final class TrustedProxies {
    /** Stands for a client whose address a proxy did not give. It is no loopback address. */
    static final String UNKNOWN = "0.0.0.0";

    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final String V4 = OCTET + "(?:\\." + OCTET + "){3}";
    private static final String V6 = "[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,40}";
    private static final Pattern NETWORK = Pattern.compile("(?:" + V4 + "|" + V6 + ")(?:/[0-9]{1,3})?");

    /** Some proxies add the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("(" + V4 + "):[0-9]+|\\[(" + V6 + ")](?::[0-9]+)?");

    private static final Pattern ADDRESS = Pattern.compile(V4 + "|" + V6);

    private final List<IpAddressMatcher> networks;

    /**
     * @param list addresses and networks such as {@code 10.0.0.0/8}, separated by commas
     * @throws IllegalArgumentException with a sentence that names the wrong entry
     */
    public TrustedProxies(String list) {
        networks = Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .map(TrustedProxies::network)
                .toList();
    }

    private static IpAddressMatcher network(String entry) {
        String wrong = "'" + entry + "' is neither an IP address nor a network such as 10.0.0.0/8";
        if (!NETWORK.matcher(entry).matches()) {
            throw new IllegalArgumentException(wrong);
        }
        try {
            return new IpAddressMatcher(entry);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(wrong, e);
        }
    }

    /**
     * The address of the client. Each proxy appends its peer, so the list is read from its end, as far as trusted proxies wrote it.
     *
     * @param forwardedFor the values of all {@code X-Forwarded-For} headers, separated by commas
     */
    String client(String peer, String forwardedFor) {
        String[] hops = forwardedFor.isBlank() ? new String[0] : forwardedFor.split(",", -1);
        String client = peer;
        try {
            for (int i = hops.length - 1; i >= 0 && isTrusted(client); i--) {
                client = withoutPort(hops[i].strip());
                if (!ADDRESS.matcher(client).matches()) {
                    return UNKNOWN;
                }
            }
            return client;
        } catch (IllegalArgumentException malformed) {
            return UNKNOWN;
        }
    }

    private boolean isTrusted(String address) {
        return networks.stream().anyMatch(network -> network.matches(address));
    }

    private static String withoutPort(String hop) {
        Matcher parts = WITH_PORT.matcher(hop);
        return parts.matches() ? parts.group(hop.startsWith("[") ? 2 : 1) : hop;
    }
}

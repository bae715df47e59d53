package io.leveret.admin.web;

import io.leveret.model.Networks;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The reverse proxies that are trusted to report a client's address. Performs no DNS lookups. */
public final class TrustedProxies {
    /** Placeholder for a client whose proxy reported no valid address. It does not count as loopback. */
    static final String UNKNOWN = "0.0.0.0";

    /** Matches an IPv4 or IPv6 address with a port, which some proxies add in X-Forwarded-For. */
    private static final Pattern WITH_PORT = Pattern.compile("([0-9.]+):[0-9]+|\\[([^]]+)](?::[0-9]+)?");

    private final Networks networks;

    /** Parses a list of proxy addresses in the format of {@link Networks}. */
    public TrustedProxies(String list) {
        networks = new Networks(list);
    }

    /**
     * Returns the client's address, given the comma-separated values of all {@code X-Forwarded-For} headers. Each proxy
     * appends its peer, so the list is read backwards up to the first untrusted address.
     */
    String clientAddress(String peer, String forwardedFor) {
        String[] hops = forwardedFor.isBlank() ? new String[0] : forwardedFor.split(",", -1);
        String client = peer;
        for (int i = hops.length - 1; i >= 0 && isTrusted(client); i--) {
            client = withoutPort(hops[i].strip());
            if (Networks.address(client).isEmpty()) {
                return UNKNOWN;
            }
        }
        return client;
    }

    /** Whether the address is a trusted proxy's. An IPv6 zone id, such as "%eth0", is ignored. */
    private boolean isTrusted(String address) {
        return Networks.address(address.replaceFirst("%.*", ""))
                .filter(networks::contains)
                .isPresent();
    }

    private static String withoutPort(String hop) {
        Matcher matcher = WITH_PORT.matcher(hop);
        return matcher.matches() ? matcher.group(hop.startsWith("[") ? 2 : 1) : hop;
    }
}

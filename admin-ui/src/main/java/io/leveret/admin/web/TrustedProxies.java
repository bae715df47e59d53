package io.leveret.admin.web;

import io.leveret.model.Networks;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The reverse proxies that may name a client's address. Pure: no name is looked up. */
public final class TrustedProxies {
    /** Stands for a client whose address a proxy did not give. It is no loopback address. */
    static final String UNKNOWN = "0.0.0.0";

    /** Some proxies add the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("([0-9.]+):[0-9]+|\\[([^]]+)](?::[0-9]+)?");

    private final Networks networks;

    /** @param list as for {@link Networks} */
    public TrustedProxies(String list) {
        networks = new Networks(list);
    }

    /**
     * The address of the client. Each proxy appends its peer, so the list is read from its end, as far as trusted proxies wrote it.
     *
     * @param forwardedFor the values of all {@code X-Forwarded-For} headers, separated by commas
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

    /** A link-local peer has its interface after a percent sign. */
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

package io.leveret.node.broker.auth.ldap;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides in which order the addresses of a host name are tried. An Active Directory domain has one address per
 * controller, and DNS shuffles them. Thread-safe. Tracks at most {@link #MAX_FAILED} failed addresses.
 */
final class AddressSelector {
    /** Maximum number of addresses per connection attempt. They share a single timeout. */
    private static final int MAX_CANDIDATES = 3;

    private static final int MAX_FAILED = 256;

    /** Failed addresses, with the most recent failure last. */
    private final List<InetAddress> failed = new ArrayList<>();

    /** Returns the addresses to try: first those that have never failed, then those that failed longest ago. */
    synchronized List<InetAddress> candidates(List<InetAddress> addresses) {
        return addresses.stream()
                .sorted(Comparator.comparingInt(failed::indexOf))
                .limit(MAX_CANDIDATES)
                .toList();
    }

    synchronized void markFailed(InetAddress address) {
        failed.remove(address);
        failed.add(address);
        if (failed.size() > MAX_FAILED) {
            failed.remove(0);
        }
    }
}

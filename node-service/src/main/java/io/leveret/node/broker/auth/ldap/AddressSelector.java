package io.leveret.node.broker.auth.ldap;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses among the addresses of a host name. An Active Directory domain has one for each of its controllers, and DNS
 * shuffles them. Any thread. Bound: {@link #MAX_FAILED_ADDRESSES} addresses.
 */
final class AddressSelector {
    /** They share one timeout. */
    private static final int MAX_CANDIDATES = 3;

    private static final int MAX_FAILED_ADDRESSES = 256;

    /** The latest failure last. */
    private final List<InetAddress> failedAddresses = new ArrayList<>();

    /** Those that have never failed, and then those whose failure is the oldest. */
    synchronized List<InetAddress> candidates(List<InetAddress> addresses) {
        return addresses.stream()
                .sorted(Comparator.comparingInt(failedAddresses::indexOf))
                .limit(MAX_CANDIDATES)
                .toList();
    }

    synchronized void markFailed(InetAddress address) {
        failedAddresses.remove(address);
        failedAddresses.add(address);
        if (failedAddresses.size() > MAX_FAILED_ADDRESSES) {
            failedAddresses.remove(0);
        }
    }
}

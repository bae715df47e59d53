package io.leveret.node.broker.auth.ldap;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses among the addresses of a host name. An Active Directory domain has one for each of its controllers, and DNS
 * shuffles them. Any thread. Bound: {@link #FAILED_MAX} addresses.
 */
final class AddressSelector {
    /** They share one timeout. */
    private static final int TRIED_MAX = 3;

    private static final int FAILED_MAX = 256;

    /** The latest failure last. */
    private final List<InetAddress> failed = new ArrayList<>();

    /** Those that have never failed, and then those whose failure is the oldest. */
    synchronized List<InetAddress> toTry(List<InetAddress> all) {
        return all.stream()
                .sorted(Comparator.comparingInt(failed::indexOf))
                .limit(TRIED_MAX)
                .toList();
    }

    synchronized void tryLast(InetAddress address) {
        failed.remove(address);
        failed.add(address);
        if (failed.size() > FAILED_MAX) {
            failed.remove(0);
        }
    }
}

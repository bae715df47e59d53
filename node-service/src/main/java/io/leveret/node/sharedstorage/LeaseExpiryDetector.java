package io.leveret.node.sharedstorage;

import org.jspecify.annotations.Nullable;

/**
 * Determines when another process's lease has expired. It never compares the clocks of two machines, but measures on
 * the local monotonic clock how long the lease file has been unchanged. Deterministic, and not thread-safe.
 */
final class LeaseExpiryDetector {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long leaseNanos;
    private final long marginNanos;
    private long epoch = -1;
    private String content = "";
    private long lastChangeNanos;

    /** A lease expires after its stated duration (at least {@code leaseNanos}) plus {@code marginNanos}. */
    LeaseExpiryDetector(long leaseNanos, long marginNanos) {
        this.leaseNanos = leaseNanos;
        this.marginNanos = marginNanos;
    }

    /**
     * Records a read of the lease file, and returns whether the lease had expired when the read started. Expiry
     * requires two reads with identical content, so a pause of this process alone cannot cause it. Times are monotonic.
     */
    boolean checkExpired(long newestEpoch, String newestContent, long readStartNanos, long readEndNanos) {
        LeaseRecord lease = LeaseRecord.parse(newestContent);
        if (lease != null && !lease.isHeld()) {
            return true;
        }
        if (newestEpoch != epoch || !newestContent.equals(content)) {
            epoch = newestEpoch;
            content = newestContent;
            lastChangeNanos = readEndNanos;
            return false;
        }
        return readStartNanos - lastChangeNanos >= leaseNanos(lease) + marginNanos;
    }

    private long leaseNanos(@Nullable LeaseRecord lease) {
        return lease == null ? leaseNanos : Math.max(leaseNanos, lease.leaseMillis() * NANOS_PER_MILLI);
    }
}

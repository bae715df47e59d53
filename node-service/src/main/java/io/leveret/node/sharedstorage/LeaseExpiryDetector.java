package io.leveret.node.sharedstorage;

import org.jspecify.annotations.Nullable;

/**
 * Tells a waiting process when the lease of another one is over. It compares no clocks of two machines: it only counts
 * how long the content of the lease file has not changed, by its own monotonic clock. Pure. Owned by one thread.
 */
final class LeaseExpiryDetector {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long leaseNanos;
    private final long marginNanos;
    private long epoch = -1;
    private String content = "";
    private long lastChangeNanos;

    /**
     * @param leaseNanos used while the lease file does not tell how long the lease lasts, and when it names less
     * @param marginNanos how long the lease must have been over
     */
    LeaseExpiryDetector(long leaseNanos, long marginNanos) {
        this.leaseNanos = leaseNanos;
        this.marginNanos = marginNanos;
    }

    /**
     * Whether the lease was over when this process began to read its file. A process that was stopped between two looks
     * does not count the pause, unless the content is still the same after it.
     *
     * @param readStartNanos monotonic time before the file was read
     * @param readEndNanos monotonic time after it was read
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

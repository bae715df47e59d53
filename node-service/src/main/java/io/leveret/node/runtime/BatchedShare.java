package io.leveret.node.runtime;

/**
 * Reports a frequently changing amount of memory to a {@link MessagePool.Share} in steps, so that event loops do not take the
 * pool's lock for every message. The reservation differs from the amount by less than a step, and is zero if the amount is. Not
 * thread-safe.
 */
public final class BatchedShare {
    private final MessagePool.Share share;
    private long stepBytes;
    private long reservedBytes;

    public BatchedShare(MessagePool.Share share, long stepBytes) {
        this.share = share;
        this.stepBytes = stepBytes;
    }

    /**
     * The underlying share. Bytes that the caller acquires from it directly must be reported to {@link #onAcquired}.
     */
    public MessagePool.Share share() {
        return share;
    }

    public void onAcquired(long bytes) {
        reservedBytes += bytes;
    }

    public long reservedBytes() {
        return reservedBytes;
    }

    /** Makes every later {@link #resize} exact. */
    public void stopBatching() {
        stepBytes = 1;
    }

    public void resize(long bytes) {
        long delta = bytes - reservedBytes;
        if (delta >= stepBytes) {
            reservedBytes = bytes;
            share.forceAcquire(delta);
        } else if (-delta >= stepBytes || (bytes == 0 && delta != 0)) {
            reservedBytes = bytes;
            share.release(-delta);
        }
    }
}

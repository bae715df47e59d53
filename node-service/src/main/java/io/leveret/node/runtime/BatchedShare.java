package io.leveret.node.runtime;

/**
 * Reports a fast-changing amount of memory to a {@link MessagePool.Share} in steps, to avoid taking the pool's lock per
 * message. The reservation is off by less than a step, and is zero if the amount is. Not thread-safe.
 */
public final class BatchedShare {
    private final MessagePool.Share share;
    private long stepBytes;
    private long reservedBytes;

    public BatchedShare(MessagePool.Share share, long stepBytes) {
        this.share = share;
        this.stepBytes = stepBytes;
    }

    /** The underlying share. Bytes acquired from it directly must be reported to {@link #onAcquired}. */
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

package io.leveret.node.runtime;

/**
 * Reports fast-changing memory usage to a {@link MessagePool.Share} in steps, to avoid taking the pool's lock for every
 * message. The reservation differs from the usage by less than one step, and is zero when the usage is zero. Not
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

    /** The underlying pool reservation. Bytes acquired from it directly must be reported to {@link #onAcquired}. */
    public MessagePool.Share share() {
        return share;
    }

    public void onAcquired(long bytes) {
        reservedBytes += bytes;
    }

    public long reservedBytes() {
        return reservedBytes;
    }

    /** Disables batching, so that every later {@link #resize} updates the memory pool immediately. */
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

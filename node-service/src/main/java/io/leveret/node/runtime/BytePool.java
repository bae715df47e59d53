package io.leveret.node.runtime;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Memory that many holders draw on before they read a message, and keep for as long as they need. Holders that are stuck
 * leave room for the others: half of the pool is kept for those that hold nothing, and of the other half a holder gets
 * at most as much as it leaves free. A message beyond half of the pool counts as half, so that any size can pass.
 *
 * <p>Any thread.
 */
public final class BytePool {
    /** More in flight makes no holder faster. */
    private static final long SHARE_BYTES_MAX = 32L << 20;
    /** In a crowded pool a holder may still have this part of what is free, so that small messages go in batches. */
    private static final int CROWDED_PART = 256;

    private final long half;
    /** Those that hold nothing and wait. Guarded by this, like all state of the shares. */
    private final Set<Share> starved = new LinkedHashSet<>();

    private long free;
    private int shares;

    public BytePool(long bytesMax) {
        this.half = bytesMax / 2;
        this.free = bytesMax;
    }

    /** Is called on any thread while the pool is locked, so it may only hand work over. */
    public interface Holder {
        /** The bytes that were last refused fit now. They are not reserved. */
        void room();

        /** It holds nothing, and must wait for others to release memory (true), or no longer. */
        void starved(boolean isStarved);
    }

    public synchronized Share share(Holder holder) {
        shares++;
        return new Share(holder);
    }

    /** What a share can expect to get while all are busy. */
    public synchronized long fairBytes() {
        return Math.min(SHARE_BYTES_MAX, half / (shares + 1));
    }

    /** The part of one holder. */
    public final class Share implements AutoCloseable {
        private static final long NOTHING = -1;

        private final Holder holder;
        private long own;
        private long wanted = NOTHING;
        private boolean isClosed;

        private Share(Holder holder) {
            this.holder = holder;
        }

        /** After false, {@link Holder#room} follows when the bytes fit. */
        public boolean hasRoom(long bytes) {
            synchronized (BytePool.this) {
                if (isClosed) {
                    return false;
                }
                boolean fits = fits(bytes);
                want(fits ? NOTHING : bytes);
                return fits;
            }
        }

        /** Takes the bytes if {@link #hasRoom}. */
        public boolean tryTake(long bytes) {
            synchronized (BytePool.this) {
                boolean fits = hasRoom(bytes);
                if (fits) {
                    hold(own + bytes);
                }
                return fits;
            }
        }

        /** Counts bytes that are in memory already, whether they fit or not. */
        public void take(long bytes) {
            synchronized (BytePool.this) {
                if (!isClosed) {
                    hold(own + bytes);
                    want(wanted);
                }
            }
        }

        public void release(long bytes) {
            synchronized (BytePool.this) {
                if (!isClosed) {
                    hold(own - bytes);
                    want(wanted);
                    wake();
                    wakeStarved();
                }
            }
        }

        /** Releases all that it holds. */
        @Override
        public void close() {
            synchronized (BytePool.this) {
                if (!isClosed) {
                    isClosed = true;
                    shares--;
                    starved.remove(this);
                    hold(0);
                    wakeStarved();
                }
            }
        }

        private boolean fits(long bytes) {
            return own == 0
                    ? Math.min(bytes, half) <= free
                    : own + bytes <= Math.min(SHARE_BYTES_MAX, Math.max(free - half, free / CROWDED_PART));
        }

        private void hold(long bytes) {
            free += Math.min(own, half) - Math.min(bytes, half);
            own = bytes;
        }

        /** One that holds something is woken by its own release, so only the others are listed. */
        private void want(long bytes) {
            wanted = bytes;
            boolean isStarved = wanted != NOTHING && own == 0 && !fits(wanted);
            if (isStarved ? starved.add(this) : starved.remove(this)) {
                holder.starved(isStarved);
            }
        }

        private void wake() {
            if (wanted != NOTHING && fits(wanted)) {
                want(NOTHING);
                holder.room();
            }
        }

        private void wakeStarved() {
            if (!starved.isEmpty()) {
                List.copyOf(starved).forEach(Share::wake);
            }
        }
    }
}

package io.leveret.node.runtime;

import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory for all messages in transit on a node. A holder draws on it before it reads a message. Whoever is stuck leaves
 * room for the others:
 *
 * <ul>
 *   <li>A {@link Use} may have only a part of what the other uses leave.
 *   <li>Half of that is kept for holders that hold nothing, and a holder gets at most as much as it leaves free.
 *   <li>A holder with nothing always gets a small message. For any other that does not fit, each use has one
 *       <em>overdraft</em>, which goes to the claim that has waited longest. So every size passes.
 * </ul>
 *
 * <p>Any thread. Bound: the pool, one message for each use, and a small one for each holder.
 */
public final class MessagePool {
    /** A message of this size may arrive in one read of a socket, so it cannot be made to wait. */
    public static final int SMALL_BYTES = 64 << 10;

    /** More in flight makes no holder faster. */
    private static final long MAX_IN_FLIGHT_BYTES = 32L << 20;

    /** Each use has this part of the pool, however much the others hold. They cannot take it. */
    private static final int GUARANTEED_DIVISOR = 24;

    /** In a crowded pool a holder may still have this part of what is free, so that small messages go in batches. */
    private static final int CONGESTED_DIVISOR = 256;

    private static final Use[] USES = Use.values();
    private static final Holder NO_OP_HOLDER = () -> {};

    /** What memory is taken for. */
    public enum Use {
        /** From clients, until their queues answer. They get less, because a leader takes them from every node. */
        PUBLISHES(4),
        /** The copies of publishes to many queues. The event loops serve all publishes in order, so more would only delay others. */
        COPIES(8, 4L << 20),
        /** Publishes that wait for an unresponsive queue or a slow client: see {@link #fitsIntoStalled}. */
        STALLED(8, 32L << 20),
        TRANSACTIONS(2),
        /** To consumers, from before a body is read until the socket has accepted it. */
        DELIVERIES(2),
        /** Dead letters and delayed messages, until their targets have them. */
        DEAD_LETTERS(4),
        BRIDGES(2),
        /** Moves, restores, and the replication links of passive vhosts. */
        JOBS(2),
        /** To the control API, with their responses. */
        REQUESTS(2);

        private final int divisor;
        private final long maxBytes;

        Use(int divisor) {
            this(divisor, Long.MAX_VALUE);
        }

        Use(int divisor, long maxBytes) {
            this.divisor = divisor;
            this.maxBytes = maxBytes;
        }
    }

    /** Is called on any thread while the pool is locked, so it may only hand work over. */
    public interface Holder {
        /** The bytes that were last refused fit now. They are not reserved. */
        void onCapacityAvailable();

        /** It holds nothing, and must wait for others to release memory (true), or no longer. */
        default void onStarvationChanged(boolean isStarved) {}
    }

    private static final class Account {
        /** The waiting shares by their wait numbers, which is the order of arrival. */
        private final NavigableMap<Long, Share> waiters = new TreeMap<>();

        /** Without the overdraft, which must not stop the other holders. */
        private long usedBytes;

        /** Those with a {@link Holder}. */
        private int holderCount;

        private @Nullable Share overdrawnShare;

        /** A lower bound of what the waiters that hold nothing want. */
        private long minFirstBytes = Long.MAX_VALUE;

        /** A lower bound of what the other waiters would hold after a grant. */
        private long minTotalBytes = Long.MAX_VALUE;

        /** False only if no waiter is eligible for the overdraft. */
        private boolean hasOverdraftCandidate;

        long maxFirstBytes(long limit) {
            return (limit - usedBytes) / 2;
        }

        long maxTotalBytes(long limit) {
            long free = limit - usedBytes;
            return Math.min(MAX_IN_FLIGHT_BYTES, Math.max(free - limit / 2, free / CONGESTED_DIVISOR));
        }

        boolean mayFitAnyWaiter(long limit) {
            return (hasOverdraftCandidate && overdrawnShare == null)
                    || minFirstBytes <= maxFirstBytes(limit)
                    || minTotalBytes <= maxTotalBytes(limit);
        }

        void recomputeBounds() {
            minFirstBytes = Long.MAX_VALUE;
            minTotalBytes = Long.MAX_VALUE;
            hasOverdraftCandidate = false;
            waiters.values().forEach(Share::addToBounds);
        }
    }

    private final LongSupplier poolSize;
    /** Guarded by this, like all state of the shares. */
    private final Map<Use, Account> accounts = new EnumMap<>(Use.class);

    private long totalBytes;
    private long waitCount;
    private volatile boolean isPublishLimitExceeded;

    /** @param poolSize may change; it is asked while the pool is locked */
    public MessagePool(LongSupplier poolSize) {
        this.poolSize = poolSize;
    }

    private Account account(Use use) {
        return accounts.computeIfAbsent(use, key -> new Account());
    }

    /** A share for a holder that polls, or waits only with {@link Share#claim}. It need not be closed once it is empty. */
    public synchronized Share share(Use use) {
        return new Share(use, NO_OP_HOLDER);
    }

    public synchronized Share share(Use use, Holder holder) {
        account(use).holderCount++;
        return new Share(use, holder);
    }

    /** What all holders of this use may have now. */
    public synchronized long limit(Use use) {
        long size = poolSize.getAsLong();
        long guaranteedBytes = size / GUARANTEED_DIVISOR;
        long availableBytes = size - totalBytes + account(use).usedBytes;
        long reservedForOthers = 0;
        for (Use other : USES) {
            reservedForOthers += other == use ? 0 : Math.max(0, guaranteedBytes - account(other).usedBytes);
        }
        return Math.min(
                use.maxBytes,
                Math.max(guaranteedBytes, Math.min(availableBytes / use.divisor, availableBytes - reservedForOthers)));
    }

    public synchronized boolean isOverLimit(Use use) {
        return account(use).usedBytes > limit(use);
    }

    /**
     * Whether bytes that another use holds may move to {@link Use#STALLED}. They are in memory already, so they may exceed the
     * limit that applies to new claims, up to half of the pool.
     */
    public synchronized boolean fitsIntoStalled(long bytes) {
        return bytes(Use.STALLED) + bytes <= poolSize.getAsLong() / 2;
    }

    public synchronized boolean hasWaiters(Use use) {
        return !account(use).waiters.isEmpty();
    }

    /** A number that identifies the longest current wait for one of these uses; 0 if nobody waits. */
    public synchronized long oldestWait(Set<Use> uses) {
        return uses.stream()
                .filter(this::hasWaiters)
                .mapToLong(use -> account(use).waiters.firstKey())
                .min()
                .orElse(0);
    }

    /** Wakes the waiters of a use that fit, oldest first. Stops as soon as the bounds of its account rule out the rest. */
    private void wakeWaiters(Use use) {
        Account account = account(use);
        long lastWaitNumber = waitCount;
        long visited = 0;
        while (!account.waiters.isEmpty() && account.mayFitAnyWaiter(limit(use))) {
            Map.Entry<Long, Share> next = account.waiters.higherEntry(visited);
            if (next == null || next.getKey() > lastWaitNumber) {
                account.recomputeBounds();
                return;
            }
            visited = next.getKey();
            next.getValue().wake();
        }
    }

    /** What a share can expect to get while all are busy. */
    public synchronized long fairShareBytes(Use use) {
        return Math.min(MAX_IN_FLIGHT_BYTES, limit(use) / 2 / (account(use).holderCount + 1));
    }

    /** Whether clients must slow down. It takes no lock, because it is asked for each publish. */
    public boolean isPublishLimitExceeded() {
        return isPublishLimitExceeded;
    }

    public synchronized long bytes() {
        return totalBytes;
    }

    public synchronized long bytes(Use use) {
        Account account = account(use);
        return account.usedBytes + (account.overdrawnShare == null ? 0 : account.overdrawnShare.overdraft);
    }

    /** The part of one holder. */
    public final class Share implements AutoCloseable {
        private final Use use;
        private final Account account;
        private final Holder holder;
        private long heldBytes;
        private long overdraft;
        private long requestedBytes;
        private long waitNumber;
        private @Nullable Runnable grantCallback;
        private boolean isStarved;
        private boolean isClosed;

        private Share(Use use, Holder holder) {
            this.use = use;
            this.account = account(use);
            this.holder = holder;
        }

        public boolean fits(long bytes) {
            synchronized (MessagePool.this) {
                return !isClosed
                        && (fitsWithinLimit(bytes) || mayOverdraw() || (heldBytes == 0 && bytes <= SMALL_BYTES));
            }
        }

        /** As {@link #fits}. After false, {@link Holder#onCapacityAvailable} follows when the bytes fit. */
        public boolean checkCapacity(long bytes) {
            synchronized (MessagePool.this) {
                boolean fits = fits(bytes);
                setRequestedBytes(fits || isClosed ? 0 : bytes);
                return fits;
            }
        }

        /** Takes the bytes if {@link #checkCapacity}. */
        public boolean tryAcquire(long bytes) {
            synchronized (MessagePool.this) {
                boolean fits = checkCapacity(bytes);
                if (fits) {
                    forceAcquire(bytes);
                }
                return fits;
            }
        }

        /**
         * Takes the bytes now, or as soon as they fit. A claim may get the overdraft also while its holder has other bytes.
         *
         * @param onGranted runs like a method of {@link Holder} when they are taken, unless the answer is true
         */
        public boolean claim(long bytes, Runnable onGranted) {
            synchronized (MessagePool.this) {
                grantCallback = onGranted;
                boolean isAcquired = tryAcquire(bytes);
                grantCallback = isAcquired ? null : onGranted;
                return isAcquired;
            }
        }

        /** Ends the wait of a claim. @return false if it was granted before */
        public boolean cancelClaim() {
            synchronized (MessagePool.this) {
                boolean wasWaiting = grantCallback != null;
                grantCallback = null;
                setRequestedBytes(0);
                return wasWaiting;
            }
        }

        /**
         * For a holder that cannot wait, and so may have all that its use has left.
         *
         * @param mayExceedAlone whether it may have more while no other holder of its use has anything
         */
        public boolean acquireOrRefuse(long bytes, boolean mayExceedAlone) {
            synchronized (MessagePool.this) {
                boolean fits = !isClosed
                        && (account.usedBytes + bytes <= limit(use)
                                || (mayExceedAlone && account.usedBytes == heldBytes));
                if (fits) {
                    add(bytes);
                }
                return fits;
            }
        }

        /** Counts bytes that are in memory already, whether they fit or not. */
        public void forceAcquire(long bytes) {
            synchronized (MessagePool.this) {
                if (isClosed) {
                    return;
                }
                if ((bytes > SMALL_BYTES || heldBytes > 0) && mayOverdraw() && !fitsWithinLimit(bytes)) {
                    account.overdrawnShare = this;
                    overdraft = bytes;
                    account.usedBytes -= bytes;
                }
                add(bytes);
            }
        }

        public void release(long bytes) {
            synchronized (MessagePool.this) {
                if (isClosed) {
                    return;
                }
                long repaid = Math.min(bytes, overdraft);
                overdraft -= repaid;
                account.usedBytes += repaid;
                if (repaid > 0 && overdraft == 0) {
                    account.overdrawnShare = null;
                }
                add(-bytes);
                for (Use use : USES) {
                    wakeWaiters(use);
                }
                wake(); // a small message fits once this share is empty, whatever the bounds
            }
        }

        public boolean isOverdrawn() {
            synchronized (MessagePool.this) {
                return overdraft > 0;
            }
        }

        public void releaseAll() {
            synchronized (MessagePool.this) {
                release(heldBytes);
            }
        }

        /** Releases all that it holds, and takes nothing any more. */
        @Override
        public void close() {
            synchronized (MessagePool.this) {
                if (!isClosed) {
                    cancelClaim();
                    releaseAll();
                    isClosed = true;
                    account.holderCount -= holder == NO_OP_HOLDER ? 0 : 1;
                }
            }
        }

        private void add(long bytes) {
            heldBytes += bytes;
            account.usedBytes += bytes;
            totalBytes += bytes;
            isPublishLimitExceeded =
                    account(Use.PUBLISHES).usedBytes > Math.min(MAX_IN_FLIGHT_BYTES, limit(Use.PUBLISHES));
            setRequestedBytes(requestedBytes);
        }

        private boolean fitsWithinLimit(long bytes) {
            long limit = limit(use);
            return heldBytes == 0
                    ? bytes <= account.maxFirstBytes(limit)
                    : heldBytes + bytes <= account.maxTotalBytes(limit);
        }

        private boolean mayOverdraw() {
            return (heldBytes == 0 || grantCallback != null) && account.overdrawnShare == null;
        }

        /** @param bytes 0: it waits no more */
        private void setRequestedBytes(long bytes) {
            if (bytes > 0 && requestedBytes == 0) {
                waitNumber = ++waitCount;
                account.waiters.put(waitNumber, this);
            } else if (bytes == 0 && requestedBytes > 0) {
                account.waiters.remove(waitNumber);
            }
            requestedBytes = bytes;
            if (bytes > 0) {
                addToBounds();
            }
            if (isStarved != (bytes > 0 && heldBytes == 0 && !fits(bytes))) {
                isStarved = !isStarved;
                holder.onStarvationChanged(isStarved);
            }
        }

        private void addToBounds() {
            if (heldBytes != 0) {
                account.minTotalBytes = Math.min(account.minTotalBytes, heldBytes + requestedBytes);
                account.hasOverdraftCandidate |= grantCallback != null;
            } else if (requestedBytes > SMALL_BYTES) {
                account.minFirstBytes = Math.min(account.minFirstBytes, requestedBytes);
                account.hasOverdraftCandidate = true;
            }
        }

        private void wake() {
            long bytes = requestedBytes;
            Runnable callback = grantCallback;
            if (bytes > 0 && fits(bytes)) {
                setRequestedBytes(0);
                if (callback == null) {
                    holder.onCapacityAvailable();
                } else {
                    forceAcquire(bytes);
                    grantCallback = null;
                    callback.run();
                }
            }
        }
    }
}

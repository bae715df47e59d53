package io.leveret.node.runtime;

import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget for all messages in transit on a node. A holder, such as a connection, reserves memory before it
 * reads a message. These rules keep a stuck holder from starving the others:
 *
 * <ul>
 * <li>Each {@link Use} is limited to a fraction of what the other uses leave free.
 * <li>Half of that limit is reserved for holders that have no memory yet, and a holder may acquire at most as much as
 *     it leaves free.
 * <li>A holder that has no memory yet is always granted a small message. For larger messages that do not fit, each use
 *     has one <em>overdraft</em>: the longest-waiting request may exceed the limit. A message of any size is therefore
 *     eventually admitted.
 * </ul>
 *
 * <p>Thread-safe. Usage exceeds the pool size by at most one message per use and one small message per holder.
 */
public final class MessagePool {
    /** A message up to this size may arrive in a single socket read, so it cannot be made to wait. */
    public static final int SMALL_BYTES = 64 << 10;

    /** Maximum memory per holder, such as one connection. More data in flight would not increase throughput. */
    private static final long MAX_HOLDER_BYTES = 32L << 20;

    /** Each {@link Use} is guaranteed 1/24 of the pool, regardless of how much the others have reserved. */
    private static final int GUARANTEED_DIVISOR = 24;

    /** In a nearly full pool, a holder may still reserve 1/256 of the free memory, so it can batch small messages. */
    private static final int MIN_ALLOWANCE_DIVISOR = 256;

    private static final Use[] USES = Use.values();
    private static final Holder NO_OP_HOLDER = () -> {};

    /** The purposes for which memory is acquired. */
    public enum Use {
        /** Client publishes that await their queues' response. Kept small, as a leader receives from all nodes. */
        PUBLISHES(4),
        /** Copies of publishes routed to several queues. Capped, as a larger backlog only delays other publishers. */
        COPIES(8, 4L << 20),
        /** Publishes that wait for an unresponsive queue or a slow client, kept apart so they block no others. */
        STALLED(8, 32L << 20),
        TRANSACTIONS(2),
        /** Deliveries to consumers, from before the body is read until the socket has accepted it. */
        DELIVERIES(2),
        /** Dead letters and delayed messages, until their target queues have accepted them. */
        DEAD_LETTERS(4),
        BRIDGES(2),
        /** Message moves between queues, restores from backups, and cross-cluster replication. */
        JOBS(2),
        /** Control API requests and their responses. */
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

    /** Notifies the owner of a {@link Share}. Called on any thread under the pool lock, so only schedule work. */
    public interface Holder {
        /** Called when the last refused request for memory would now succeed. The memory is not reserved yet. */
        void onCapacityAvailable();

        /** Called when the holder starts or stops starving, that is, waiting for memory without holding any. */
        default void onStarvationChanged(boolean isStarved) {}
    }

    private static final class Account {
        /** The shares that are waiting for memory, keyed by a sequence number in order of arrival. */
        private final NavigableMap<Long, Share> waiters = new TreeMap<>();

        /** Bytes in use, excluding the one message that may exceed the limit, so that it does not block others. */
        private long usedBytes;

        /** The number of shares that have a {@link Holder}. */
        private int holderCount;

        private @Nullable Share overdrawnShare;

        /** A lower bound on the size of the pending requests from waiters that hold no memory yet. */
        private long minFirstBytes = Long.MAX_VALUE;

        /** A lower bound on held plus requested bytes, among the waiters that already hold memory. */
        private long minTotalBytes = Long.MAX_VALUE;

        /** Whether some waiter may be eligible to exceed the limit. May be a false positive. */
        private boolean hasOverdraftCandidate;

        long maxFirstBytes(long limit) {
            return (limit - usedBytes) / 2;
        }

        long maxTotalBytes(long limit) {
            long free = limit - usedBytes;
            return Math.min(MAX_HOLDER_BYTES, Math.max(free - limit / 2, free / MIN_ALLOWANCE_DIVISOR));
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
    /** Memory accounting per use. Guarded by the pool's lock, as is all state of the shares. */
    private final Map<Use, Account> accounts = new EnumMap<>(Use.class);

    private long totalBytes;
    private long waitCount;
    private volatile boolean isPublishLimitExceeded;

    /** @param poolSize supplies the pool size, which may change; it is called with the pool locked */
    public MessagePool(LongSupplier poolSize) {
        this.poolSize = poolSize;
    }

    private Account account(Use use) {
        return accounts.computeIfAbsent(use, key -> new Account());
    }

    /** Creates a share without callbacks, for polling or {@link Share#claim}. Need not be closed once empty. */
    public synchronized Share share(Use use) {
        return new Share(use, NO_OP_HOLDER);
    }

    public synchronized Share share(Use use, Holder holder) {
        account(use).holderCount++;
        return new Share(use, holder);
    }

    /** The current memory limit of the given {@link Use}, in bytes, for all of its holders together. */
    public synchronized long limit(Use use) {
        long size = poolSize.getAsLong();
        long guaranteed = size / GUARANTEED_DIVISOR;
        long available = size - totalBytes + account(use).usedBytes;
        long reservedForOthers = 0;
        for (Use other : USES) {
            reservedForOthers += other == use ? 0 : Math.max(0, guaranteed - account(other).usedBytes);
        }
        return Math.min(
                use.maxBytes, Math.max(guaranteed, Math.min(available / use.divisor, available - reservedForOthers)));
    }

    public synchronized boolean isOverLimit(Use use) {
        return account(use).usedBytes > limit(use);
    }

    /**
     * Whether already reserved bytes may be transferred to {@link Use#STALLED}. Because they are in memory already,
     * they may exceed the limit that applies to new reservations, up to half of the pool.
     */
    public synchronized boolean fitsIntoStalled(long bytes) {
        return bytes(Use.STALLED) + bytes <= poolSize.getAsLong() / 2;
    }

    public synchronized boolean hasWaiters(Use use) {
        return !account(use).waiters.isEmpty();
    }

    /** The sequence number of the oldest pending memory request among the given uses, or 0 if there is none. */
    public synchronized long oldestWait(Set<Use> uses) {
        return uses.stream()
                .filter(this::hasWaiters)
                .mapToLong(use -> account(use).waiters.firstKey())
                .min()
                .orElse(0);
    }

    /** Wakes the waiters whose requests now fit, oldest first. Stops early once no remaining request can fit. */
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

    /** The number of bytes that each holder of the given use can expect when all of them compete for memory. */
    public synchronized long fairShareBytes(Use use) {
        return Math.min(MAX_HOLDER_BYTES, limit(use) / 2 / (account(use).holderCount + 1));
    }

    /** Whether publishers must be throttled. Lock-free, because it is called for every publish. */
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

    /** The memory that one holder, such as a connection, has reserved from the pool. */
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
                return !isClosed && (fitsInLimit(bytes) || mayOverdraw() || (heldBytes == 0 && bytes <= SMALL_BYTES));
            }
        }

        /** Like {@link #fits}, but after a refusal, {@link Holder#onCapacityAvailable} is called once the bytes fit. */
        public boolean checkCapacity(long bytes) {
            synchronized (MessagePool.this) {
                boolean fits = fits(bytes);
                setRequestedBytes(fits || isClosed ? 0 : bytes);
                return fits;
            }
        }

        /** Acquires the bytes if {@link #checkCapacity} returns true. */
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
         * Acquires the bytes and returns true if they fit. Otherwise acquires them later, and then calls
         * {@code onGranted} under the pool lock. Unlike other requests, this one may exceed the limit even if the share
         * already holds memory.
         */
        public boolean claim(long bytes, Runnable onGranted) {
            synchronized (MessagePool.this) {
                grantCallback = onGranted;
                boolean isAcquired = tryAcquire(bytes);
                grantCallback = isAcquired ? null : onGranted;
                return isAcquired;
            }
        }

        /** Cancels a pending {@link #claim}. Returns false if the memory was already granted. */
        public boolean cancelClaim() {
            synchronized (MessagePool.this) {
                boolean wasWaiting = grantCallback != null;
                grantCallback = null;
                setRequestedBytes(0);
                return wasWaiting;
            }
        }

        /**
         * Acquires the bytes or returns false, and never waits. May take all the free memory of this share's
         * {@link Use}. With {@code mayExceedAlone}, it may exceed the limit if no other share of that use holds memory.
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

        /** Accounts for bytes that are already in memory, whether or not they fit. */
        public void forceAcquire(long bytes) {
            synchronized (MessagePool.this) {
                if (isClosed) {
                    return;
                }
                if ((bytes > SMALL_BYTES || heldBytes > 0) && mayOverdraw() && !fitsInLimit(bytes)) {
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
                wake(); // an empty share can always take a small message, which wakeWaiters may miss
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

        /** Releases all held memory. Later acquisitions have no effect. */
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
                    account(Use.PUBLISHES).usedBytes > Math.min(MAX_HOLDER_BYTES, limit(Use.PUBLISHES));
            setRequestedBytes(requestedBytes);
        }

        private boolean fitsInLimit(long bytes) {
            long limit = limit(use);
            return heldBytes == 0
                    ? bytes <= account.maxFirstBytes(limit)
                    : heldBytes + bytes <= account.maxTotalBytes(limit);
        }

        private boolean mayOverdraw() {
            return (heldBytes == 0 || grantCallback != null) && account.overdrawnShare == null;
        }

        /** Registers the share as waiting for the given number of bytes, or unregisters it for 0. */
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

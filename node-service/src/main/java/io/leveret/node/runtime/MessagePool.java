package io.leveret.node.runtime;

import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget for all messages in transit on a node. A holder acquires memory before it reads a message. These
 * rules keep a stuck holder from starving the others:
 *
 * <ul>
 * <li>Each {@link Use} is limited to a fraction of what the other uses leave free.
 * <li>Half of that limit is reserved for holders that hold nothing, and a holder may acquire at most as much as it
 *     leaves free.
 * <li>A holder that holds nothing is always granted a small message. For larger messages that do not fit, each use has
 *     one <em>overdraft</em>, which goes to the longest-waiting claim. A message of any size is therefore eventually
 *     admitted.
 * </ul>
 *
 * <p>Thread-safe. Bound: the pool, one message per use, and one small message per holder.
 */
public final class MessagePool {
    /** A message up to this size may arrive in a single socket read, so it cannot be made to wait. */
    public static final int SMALL_BYTES = 64 << 10;

    /** Maximum memory per holder. More data in flight would not increase throughput. */
    private static final long MAX_HOLDER_BYTES = 32L << 20;

    /** Each use is guaranteed the pool size divided by this, regardless of what the other uses hold. */
    private static final int GUARANTEED_DIVISOR = 24;

    /** In a nearly full pool, a holder still gets the free memory divided by this, to batch small messages. */
    private static final int CONGESTED_DIVISOR = 256;

    private static final Use[] USES = Use.values();
    private static final Holder NO_OP_HOLDER = () -> {};

    /** The purposes for which memory is acquired. */
    public enum Use {
        /** Client publishes, until their queues respond. A small share, as a leader receives from every node. */
        PUBLISHES(4),
        /** Fan-out copies of publishes. Capped: event loops serve publishes in order, so more only delays others. */
        COPIES(8, 4L << 20),
        /** Publishes that wait for an unresponsive queue or a slow client: see {@link #fitsIntoStalled}. */
        STALLED(8, 32L << 20),
        TRANSACTIONS(2),
        /** Deliveries to consumers, from before the body is read until the socket has accepted it. */
        DELIVERIES(2),
        /** Dead letters and delayed messages, until their target queues have accepted them. */
        DEAD_LETTERS(4),
        BRIDGES(2),
        /** Moves, restores, and the replication links of passive vhosts. */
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

    /** Callbacks of a share's owner. Called on arbitrary threads under the pool lock: only schedule work. */
    public interface Holder {
        /** Called when the bytes that were last refused would now fit. They are not reserved. */
        void onCapacityAvailable();

        /** Called when the holder starts or stops starving, that is, waiting while it holds nothing. */
        default void onStarvationChanged(boolean isStarved) {}
    }

    private static final class Account {
        /** The waiting shares, keyed by wait number, in order of arrival. */
        private final NavigableMap<Long, Share> waiters = new TreeMap<>();

        /** Bytes in use. Excludes the overdraft, which must not block the other holders. */
        private long usedBytes;

        /** The number of shares that have a {@link Holder}. */
        private int holderCount;

        private @Nullable Share overdrawnShare;

        /** A lower bound on the bytes requested by waiters that hold nothing. */
        private long minFirstBytes = Long.MAX_VALUE;

        /** A lower bound on the bytes that any other waiter would hold after a grant. */
        private long minTotalBytes = Long.MAX_VALUE;

        /** False only if no waiter is eligible for the overdraft. */
        private boolean hasOverdraftCandidate;

        long maxFirstBytes(long limit) {
            return (limit - usedBytes) / 2;
        }

        long maxTotalBytes(long limit) {
            long free = limit - usedBytes;
            return Math.min(MAX_HOLDER_BYTES, Math.max(free - limit / 2, free / CONGESTED_DIVISOR));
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

    /** @param poolSize supplies the pool size, which may change; it is called with the pool locked */
    public MessagePool(LongSupplier poolSize) {
        this.poolSize = poolSize;
    }

    private Account account(Use use) {
        return accounts.computeIfAbsent(use, key -> new Account());
    }

    /** Creates a share for polling or for {@link Share#claim} only. It need not be closed once it is empty. */
    public synchronized Share share(Use use) {
        return new Share(use, NO_OP_HOLDER);
    }

    public synchronized Share share(Use use, Holder holder) {
        account(use).holderCount++;
        return new Share(use, holder);
    }

    /** The current limit for all holders of this use together. */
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
     * Whether bytes that another use holds may move to {@link Use#STALLED}. They are in memory already, so they may exceed the
     * limit that applies to new claims, up to half of the pool.
     */
    public synchronized boolean fitsIntoStalled(long bytes) {
        return bytes(Use.STALLED) + bytes <= poolSize.getAsLong() / 2;
    }

    public synchronized boolean hasWaiters(Use use) {
        return !account(use).waiters.isEmpty();
    }

    /** The wait number of the longest-waiting share among the given uses, or 0 if none is waiting. */
    public synchronized long oldestWait(Set<Use> uses) {
        return uses.stream()
                .filter(this::hasWaiters)
                .mapToLong(use -> account(use).waiters.firstKey())
                .min()
                .orElse(0);
    }

    /** Wakes the waiters whose requests fit, oldest first, until the account's lower bounds rule out the rest. */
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

    /** The fair share of one holder when all holders are busy. */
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

    /** One holder's allocation from the pool. */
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
         * Acquires the bytes now and returns true, or else as soon as they fit, and then calls {@code onGranted} like a
         * {@link Holder} callback. A claim is eligible for the overdraft even if its holder already holds other bytes.
         */
        public boolean claim(long bytes, Runnable onGranted) {
            synchronized (MessagePool.this) {
                grantCallback = onGranted;
                boolean isAcquired = tryAcquire(bytes);
                grantCallback = isAcquired ? null : onGranted;
                return isAcquired;
            }
        }

        /** Cancels a pending claim. Returns false if it was already granted. */
        public boolean cancelClaim() {
            synchronized (MessagePool.this) {
                boolean wasWaiting = grantCallback != null;
                grantCallback = null;
                setRequestedBytes(0);
                return wasWaiting;
            }
        }

        /**
         * Acquires the bytes without waiting, so it may use everything that its use has left. With
         * {@code mayExceedAlone}, it may exceed the limit while no other holder of its use holds anything.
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
                wake(); // an empty share can always take a small message, regardless of the bounds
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

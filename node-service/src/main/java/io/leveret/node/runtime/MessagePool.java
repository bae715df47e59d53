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
    private static final long IN_FLIGHT_BYTES_MAX = 32L << 20;

    /** Each use has this part of the pool, however much the others hold. They cannot take it. */
    private static final int ASSURED_PART = 24;

    /** In a crowded pool a holder may still have this part of what is free, so that small messages go in batches. */
    private static final int CROWDED_PART = 256;

    private static final Use[] USES = Use.values();
    private static final Holder DEAF = () -> {};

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

        private final int part;
        private final long maxBytes;

        Use(int part) {
            this(part, Long.MAX_VALUE);
        }

        Use(int part, long maxBytes) {
            this.part = part;
            this.maxBytes = maxBytes;
        }
    }

    /** Is called on any thread while the pool is locked, so it may only hand work over. */
    public interface Holder {
        /** The bytes that were last refused fit now. They are not reserved. */
        void room();

        /** It holds nothing, and must wait for others to release memory (true), or no longer. */
        default void starved(boolean isStarved) {}
    }

    private static final class Account {
        /** The waiting shares by their wait numbers, which is the order of arrival. */
        private final NavigableMap<Long, Share> waiters = new TreeMap<>();

        /** Without the overdraft, which must not stop the other holders. */
        private long used;

        /** Those with a {@link Holder}. */
        private int shares;

        private @Nullable Share overdrawn;

        /** A lower bound of what the waiters that hold nothing want. */
        private long minFirstBytes = Long.MAX_VALUE;

        /** A lower bound of what the other waiters would hold after a grant. */
        private long minTotalBytes = Long.MAX_VALUE;

        /** False only if no waiter is eligible for the overdraft. */
        private boolean mayWantOverdraft;

        long maxFirstBytes(long limit) {
            return (limit - used) / 2;
        }

        long maxTotalBytes(long limit) {
            long free = limit - used;
            return Math.min(IN_FLIGHT_BYTES_MAX, Math.max(free - limit / 2, free / CROWDED_PART));
        }

        boolean mayFitAnyWaiter(long limit) {
            return (mayWantOverdraft && overdrawn == null)
                    || minFirstBytes <= maxFirstBytes(limit)
                    || minTotalBytes <= maxTotalBytes(limit);
        }

        void recomputeBounds() {
            minFirstBytes = Long.MAX_VALUE;
            minTotalBytes = Long.MAX_VALUE;
            mayWantOverdraft = false;
            waiters.values().forEach(Share::addToBounds);
        }
    }

    private final LongSupplier bytesMax;
    /** Guarded by this, like all state of the shares. */
    private final Map<Use, Account> accounts = new EnumMap<>(Use.class);

    private long total;
    private long waitCount;
    private volatile boolean arePublishesOver;

    /** @param bytesMax may change; it is asked while the pool is locked */
    public MessagePool(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    private Account account(Use use) {
        return accounts.computeIfAbsent(use, none -> new Account());
    }

    /** A share for a holder that polls, or waits only with {@link Share#claim}. It need not be closed once it is empty. */
    public synchronized Share share(Use use) {
        return new Share(use, DEAF);
    }

    public synchronized Share share(Use use, Holder holder) {
        account(use).shares++;
        return new Share(use, holder);
    }

    /** What all holders of this use may have now. */
    public synchronized long limit(Use use) {
        long size = bytesMax.getAsLong();
        long assured = size / ASSURED_PART;
        long left = size - total + account(use).used;
        long keptForOthers = 0;
        for (Use other : USES) {
            keptForOthers += other == use ? 0 : Math.max(0, assured - account(other).used);
        }
        return Math.min(use.maxBytes, Math.max(assured, Math.min(left / use.part, left - keptForOthers)));
    }

    public synchronized boolean isOver(Use use) {
        return account(use).used > limit(use);
    }

    /**
     * Whether bytes that another use holds may move to {@link Use#STALLED}. They are in memory already, so they may exceed the
     * limit that applies to new claims, up to half of the pool.
     */
    public synchronized boolean fitsIntoStalled(long bytes) {
        return bytes(Use.STALLED) + bytes <= bytesMax.getAsLong() / 2;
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
        long newest = waitCount;
        long visited = 0;
        while (!account.waiters.isEmpty() && account.mayFitAnyWaiter(limit(use))) {
            Map.Entry<Long, Share> next = account.waiters.higherEntry(visited);
            if (next == null || next.getKey() > newest) {
                account.recomputeBounds();
                return;
            }
            visited = next.getKey();
            next.getValue().wake();
        }
    }

    /** What a share can expect to get while all are busy. */
    public synchronized long fairBytes(Use use) {
        return Math.min(IN_FLIGHT_BYTES_MAX, limit(use) / 2 / (account(use).shares + 1));
    }

    /** Whether clients must slow down. It takes no lock, because it is asked for each publish. */
    public boolean arePublishesOver() {
        return arePublishesOver;
    }

    public synchronized long bytes() {
        return total;
    }

    public synchronized long bytes(Use use) {
        Account account = account(use);
        return account.used + (account.overdrawn == null ? 0 : account.overdrawn.overdraft);
    }

    /** The part of one holder. */
    public final class Share implements AutoCloseable {
        private final Use use;
        private final Account account;
        private final Holder holder;
        private long own;
        private long overdraft;
        private long wanted;
        private long waitNumber;
        private @Nullable Runnable whenGranted;
        private boolean isStarved;
        private boolean isClosed;

        private Share(Use use, Holder holder) {
            this.use = use;
            this.account = account(use);
            this.holder = holder;
        }

        public boolean fits(long bytes) {
            synchronized (MessagePool.this) {
                return !isClosed && (fitsWithin(bytes) || mayOverdraw() || (own == 0 && bytes <= SMALL_BYTES));
            }
        }

        /** As {@link #fits}. After false, {@link Holder#room} follows when the bytes fit. */
        public boolean hasRoom(long bytes) {
            synchronized (MessagePool.this) {
                boolean fits = fits(bytes);
                want(fits || isClosed ? 0 : bytes);
                return fits;
            }
        }

        /** Takes the bytes if {@link #hasRoom}. */
        public boolean tryTake(long bytes) {
            synchronized (MessagePool.this) {
                boolean fits = hasRoom(bytes);
                if (fits) {
                    take(bytes);
                }
                return fits;
            }
        }

        /**
         * Takes the bytes now, or as soon as they fit. A claim may get the overdraft also while its holder has other bytes.
         *
         * @param later runs like a method of {@link Holder} when they are taken, unless the answer is true
         */
        public boolean claim(long bytes, Runnable later) {
            synchronized (MessagePool.this) {
                whenGranted = later;
                boolean isTaken = tryTake(bytes);
                whenGranted = isTaken ? null : later;
                return isTaken;
            }
        }

        /** Ends the wait of a claim. @return false if it was granted before */
        public boolean withdraw() {
            synchronized (MessagePool.this) {
                boolean wasWaiting = whenGranted != null;
                whenGranted = null;
                want(0);
                return wasWaiting;
            }
        }

        /**
         * For a holder that cannot wait, and so may have all that its use has left.
         *
         * @param mayExceedAlone whether it may have more while no other holder of its use has anything
         */
        public boolean takeOrRefuse(long bytes, boolean mayExceedAlone) {
            synchronized (MessagePool.this) {
                boolean fits =
                        !isClosed && (account.used + bytes <= limit(use) || (mayExceedAlone && account.used == own));
                if (fits) {
                    add(bytes);
                }
                return fits;
            }
        }

        /** Counts bytes that are in memory already, whether they fit or not. */
        public void take(long bytes) {
            synchronized (MessagePool.this) {
                if (isClosed) {
                    return;
                }
                if ((bytes > SMALL_BYTES || own > 0) && mayOverdraw() && !fitsWithin(bytes)) {
                    account.overdrawn = this;
                    overdraft = bytes;
                    account.used -= bytes;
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
                account.used += repaid;
                if (repaid > 0 && overdraft == 0) {
                    account.overdrawn = null;
                }
                add(-bytes);
                for (Use each : USES) {
                    wakeWaiters(each);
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
                release(own);
            }
        }

        /** Releases all that it holds, and takes nothing any more. */
        @Override
        public void close() {
            synchronized (MessagePool.this) {
                if (!isClosed) {
                    withdraw();
                    releaseAll();
                    isClosed = true;
                    account.shares -= holder == DEAF ? 0 : 1;
                }
            }
        }

        private void add(long bytes) {
            own += bytes;
            account.used += bytes;
            total += bytes;
            arePublishesOver = account(Use.PUBLISHES).used > Math.min(IN_FLIGHT_BYTES_MAX, limit(Use.PUBLISHES));
            want(wanted);
        }

        private boolean fitsWithin(long bytes) {
            long limit = limit(use);
            return own == 0 ? bytes <= account.maxFirstBytes(limit) : own + bytes <= account.maxTotalBytes(limit);
        }

        private boolean mayOverdraw() {
            return (own == 0 || whenGranted != null) && account.overdrawn == null;
        }

        /** @param bytes 0: it waits no more */
        private void want(long bytes) {
            if (bytes > 0 && wanted == 0) {
                waitNumber = ++waitCount;
                account.waiters.put(waitNumber, this);
            } else if (bytes == 0 && wanted > 0) {
                account.waiters.remove(waitNumber);
            }
            wanted = bytes;
            if (bytes > 0) {
                addToBounds();
            }
            if (isStarved != (bytes > 0 && own == 0 && !fits(bytes))) {
                isStarved = !isStarved;
                holder.starved(isStarved);
            }
        }

        private void addToBounds() {
            if (own != 0) {
                account.minTotalBytes = Math.min(account.minTotalBytes, own + wanted);
                account.mayWantOverdraft |= whenGranted != null;
            } else if (wanted > SMALL_BYTES) {
                account.minFirstBytes = Math.min(account.minFirstBytes, wanted);
                account.mayWantOverdraft = true;
            }
        }

        private void wake() {
            long bytes = wanted;
            Runnable granted = whenGranted;
            if (bytes > 0 && fits(bytes)) {
                want(0);
                if (granted == null) {
                    holder.room();
                } else {
                    take(bytes);
                    whenGranted = null;
                    granted.run();
                }
            }
        }
    }
}

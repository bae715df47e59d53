package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.BatchedShare;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory of one connection or internal publisher in the {@link MessagePool}, until its queues have
 * responded.
 *
 * <ul>
 * <li>{@link Use#PUBLISHES} is charged once for each message, and for its copies if it goes to few queues.
 * <li>{@link Use#COPIES} is charged for the copies of a fanout, before they are created. If both shared one budget,
 *     publishers that hold a body and wait for its copies could deadlock.
 * <li>{@link Use#STALLED} is charged instead for publishes that make no progress, so that they do not delay other
 *     publishers.
 * </ul>
 *
 * <p>Owned by the publisher's executor. At most one reservation is waiting per channel.
 */
public final class PublishMemory {
    /** Memory use is reported to the pool in steps of this size. */
    public static final int STEP_BYTES = 16 << 10;

    /** Measured heap use per unconfirmed copy of a message, on the client's node and the queue leader. */
    static final int COPY_OVERHEAD_BYTES = 400;

    /**
     * Copies share one body in memory, but each queue writes it to disk. Charging a fraction of the body per copy
     * limits the disk backlog of fanouts, which could otherwise make publishes time out.
     */
    private static final int WRITE_COST_DIVISOR = 16;

    private static final int MAX_WRITE_COST_BYTES = 4 << 20;

    private final MessagePool pool;
    private final SerialExecutor executor;
    private final BatchedShare activeShare;
    private final BatchedShare copiesShare;
    private final BatchedShare stalledShare;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(0);
    private long activeBytes;
    private long copyBytes;
    private long stalledBytes;
    private long retainedBytes;
    private boolean isClaiming;

    private record Waiter(long bytes, CompletableFuture<Void> reserved) {}

    public PublishMemory(MessagePool pool, SerialExecutor executor) {
        this.pool = pool;
        this.executor = executor;
        this.activeShare = new BatchedShare(pool.share(Use.PUBLISHES), STEP_BYTES);
        this.copiesShare = new BatchedShare(pool.share(Use.COPIES), MessagePool.SMALL_BYTES);
        this.stalledShare = new BatchedShare(pool.share(Use.STALLED), STEP_BYTES);
    }

    /** Returns the cost in bytes of all copies of a message, excluding the message itself. */
    public static long copyCost(RoutedMessage routed) {
        return (long) costPerCopy(routed) * routed.destinationCount();
    }

    private static int costPerCopy(RoutedMessage routed) {
        int receivers = routed.destinationCount();
        if (receivers <= 1) {
            return COPY_OVERHEAD_BYTES;
        }
        Message message = routed.message();
        int sharedBytes = message.isWorthSharing(receivers) ? message.body().length : 0;
        int writeCost = Math.min(sharedBytes / WRITE_COST_DIVISOR, MAX_WRITE_COST_BYTES / receivers);
        return COPY_OVERHEAD_BYTES + message.memoryBytes() - sharedBytes + writeCost;
    }

    /**
     * Reserves memory for a message's copies, in FIFO order; {@link #charge} must follow. Returns null if reserved
     * immediately, or else a future, which is completed and may be cancelled on the publisher's executor.
     */
    public @Nullable CompletableFuture<Void> reserveCopies(long bytes) {
        if (!isClaiming && waiters.isEmpty() && claim(bytes)) {
            return null;
        }
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        waiters.add(waiter);
        waiter.reserved.whenComplete((ignored, cancellation) -> {
            if (cancellation != null) {
                onCancelled(waiter);
            }
        });
        return waiter.reserved;
    }

    private boolean claim(long bytes) {
        isClaiming = !copiesShare.share().claim(bytes, () -> executor.execute(() -> onGranted(bytes)));
        if (!isClaiming) {
            copiesShare.onAcquired(bytes);
            copyBytes += bytes;
        }
        return !isClaiming;
    }

    private void onGranted(long bytes) {
        isClaiming = false;
        copiesShare.onAcquired(bytes);
        copyBytes += bytes;
        completeFirstWaiter();
        serveWaiters();
    }

    private void completeFirstWaiter() {
        Waiter first = waiters.remove();
        if (!first.reserved.complete(null)) {
            copyBytes -= first.bytes;
            syncWithPool();
        }
    }

    private void serveWaiters() {
        while (!isClaiming && !waiters.isEmpty() && claim(waiters.element().bytes)) {
            completeFirstWaiter();
        }
    }

    /** Removes a cancelled request. If its memory was already granted, {@link #onGranted} releases it instead. */
    private void onCancelled(Waiter waiter) {
        if (!isClaiming || !waiter.equals(waiters.peek())) {
            waiters.remove(waiter);
        } else if (copiesShare.share().cancelClaim()) {
            isClaiming = false;
            waiters.remove();
            executor.execute(this::serveWaiters);
        }
    }

    /**
     * Accounts for the memory of a publish that is about to be sent. {@code messageBytes} is 0 if the caller accounts
     * for the message elsewhere. {@code isReserved} means that {@link #reserveCopies} was called for it.
     */
    public Charge charge(int messageBytes, RoutedMessage routed, boolean isReserved, boolean isStalled) {
        Charge charge = new Charge(messageBytes, costPerCopy(routed), routed.destinationCount(), isReserved);
        activeBytes += isReserved ? messageBytes : charge.bytes();
        int bodyBytes = routed.message().body().length;
        if (bodyBytes > MessagePool.SMALL_BYTES && stalledSurplus() >= bodyBytes) {
            charge.markStalled(); // the body already counts against the quota for stalled queues
        } else if (isStalled) {
            charge.moveToStalled();
        }
        syncWithPool();
        return charge;
    }

    /** Accounts for the memory of a request that has no message, such as the acks of a transaction. */
    public Charge charge(int bytes) {
        activeBytes += bytes;
        syncWithPool();
        return new Charge(bytes, 0, 1, false);
    }

    /** Returns the memory quota in which to reserve an incoming body. {@link #onBodyReserved} must follow. */
    public MessagePool.Share bodyShare(boolean isStalled) {
        return (isStalled ? stalledShare : activeShare).share();
    }

    public void onBodyReserved(int bytes, boolean isStalled) {
        (isStalled ? stalledShare : activeShare).onAcquired(bytes);
        addBody(bytes, isStalled);
    }

    /** Releases a received body. The memory stays reserved until {@link #syncWithPool}, for its publish to reuse. */
    public void releaseBody(int bytes, boolean isStalled) {
        addBody(-bytes, isStalled);
    }

    private void addBody(int bytes, boolean isStalled) {
        if (isStalled) {
            stalledBytes += bytes;
        } else {
            activeBytes += bytes;
        }
    }

    /** Moves a partly received body to the {@link Use#STALLED} quota. Returns false if that quota is full. */
    public boolean moveBodyToStalled(int bytes) {
        boolean fits = pool.fitsIntoStalled(bytes);
        if (fits) {
            activeBytes -= bytes;
            stalledBytes += bytes;
            syncWithPool();
        }
        return fits;
    }

    /** Adjusts the bytes held by commands waiting in a suspended channel. The value may be negative. */
    public void retain(long bytes) {
        retainedBytes += bytes;
        syncWithPool();
    }

    /** Reports this publisher's current memory use to the node's pool. */
    public void syncWithPool() {
        if ((stalledBytes | copyBytes | stalledShare.reservedBytes() | copiesShare.reservedBytes()) == 0) {
            activeShare.resize(activeBytes + retainedBytes);
        } else {
            syncAllUses();
        }
    }

    /** Reports exact memory use from now on. Otherwise the rounding of many closed publishers would add up. */
    public void close() {
        activeShare.stopBatching();
        copiesShare.stopBatching();
        stalledShare.stopBatching();
        syncWithPool();
    }

    private void syncAllUses() {
        // A body counted against the quota for stalled queues stays there while its channel is suspended.
        long retainedAsStalled = Math.min(retainedBytes, stalledSurplus());
        stalledShare.resize(stalledBytes + retainedAsStalled);
        activeShare.resize(activeBytes + retainedBytes - retainedAsStalled);
        copiesShare.resize(copyBytes);
    }

    private long stalledSurplus() {
        return Math.max(0, stalledShare.reservedBytes() - stalledBytes);
    }

    /** Returns the bytes charged to {@link Use#PUBLISHES}, excluding those of suspended channels. */
    public long activeBytes() {
        return activeBytes;
    }

    public long stalledBytes() {
        return stalledBytes;
    }

    public long bytes() {
        return activeBytes + copyBytes + stalledBytes + retainedBytes;
    }

    /** Whether further publishes to stalled queues must wait for responses to earlier ones. */
    public boolean isStalledLimitReached() {
        return activeBytes + copyBytes + stalledBytes >= STEP_BYTES && pool.isOverLimit(Use.STALLED);
    }

    /** The memory accounted to one publish. Each queue's response releases that queue's copy of the message. */
    public final class Charge {
        private final int messageBytes;
        private final int bytesPerCopy;
        private final boolean isReserved;
        private int copyCount;
        private boolean isStalled;

        private Charge(int messageBytes, int bytesPerCopy, int copyCount, boolean isReserved) {
            this.messageBytes = messageBytes;
            this.bytesPerCopy = bytesPerCopy;
            this.copyCount = copyCount;
            this.isReserved = isReserved;
        }

        public int messageBytes() {
            return messageBytes;
        }

        /** Returns the bytes that the queues still have to process: the message size times the unconfirmed copies. */
        public long workBytes() {
            return (long) messageBytes * copyCount;
        }

        private long bytes() {
            return messageBytes + (long) bytesPerCopy * copyCount;
        }

        public void addCopy() {
            copyCount++;
            subtract(0, -bytesPerCopy);
            syncWithPool();
        }

        public void releaseCopy() {
            copyCount--;
            subtract(0, bytesPerCopy);
            syncWithPool();
        }

        /** Releases the message and its remaining copies. Called once. */
        public void release() {
            subtract(messageBytes, (long) bytesPerCopy * copyCount);
            syncWithPool();
        }

        /** Moves this memory to the {@link Use#STALLED} quota, or returns false if that is full. Idempotent. */
        public boolean moveToStalled() {
            if (!isStalled && pool.fitsIntoStalled(bytes())) {
                markStalled();
                syncWithPool();
            }
            return isStalled;
        }

        private void markStalled() {
            subtract(messageBytes, (long) bytesPerCopy * copyCount);
            stalledBytes += bytes();
            isStalled = true;
        }

        private void subtract(long messagePart, long copiesPart) {
            if (isStalled) {
                stalledBytes -= messagePart + copiesPart;
            } else if (isReserved) {
                activeBytes -= messagePart;
                copyBytes -= copiesPart;
            } else {
                activeBytes -= messagePart + copiesPart;
            }
        }
    }
}

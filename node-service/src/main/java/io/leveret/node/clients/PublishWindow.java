package io.leveret.node.clients;

import io.leveret.node.broker.vhost.PublishMemory;
import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the unconfirmed publishes of one connection, and the size of its transactions. Used on the connection's event loop.
 *
 * <p>The connection pauses when the window is full, and resumes when it is half empty, so that it does not stop and start with
 * every response. While the publishers of the whole node exceed their part of the {@link MessagePool}, or the journal is congested,
 * the window shrinks to {@link PublishMemory#STEP_BYTES} or a single publish. So no connection stops for ever.
 */
public final class PublishWindow {
    /** About 8 MiB of messages of 1 KB: more than an event loop hands over and a group commit writes at a time. */
    public static final int MAX_MESSAGES = 8192;

    /** A message counts once for each of its queues. A larger publish is accepted alone. */
    public static final long MAX_BYTES = 16L << 20;

    /**
     * All transactions of a connection may hold this much. A transaction that needs more fails: it cannot slow the
     * client down.
     */
    static final long MAX_TRANSACTION_BYTES = 64L << 20;

    private final MessagePool pool;
    private final BooleanSupplier isCongested;
    private final SerialExecutor executor;
    private final PublishMemory memory;
    private final MessagePool.Share transactionShare;
    private int messageCount;
    private long workBytes;
    private boolean isLastDestinationStalled;
    private long transactionBytes;

    /** @param isCongested true while the journal has more to write than the disk keeps up with */
    public PublishWindow(MessagePool pool, BooleanSupplier isCongested, SerialExecutor executor) {
        this.pool = pool;
        this.isCongested = isCongested;
        this.executor = executor;
        this.memory = new PublishMemory(pool, executor);
        this.transactionShare = pool.share(MessagePool.Use.TRANSACTIONS);
    }

    MessagePool pool() {
        return pool;
    }

    SerialExecutor executor() {
        return executor;
    }

    public PublishMemory memory() {
        return memory;
    }

    /** Brings the pool up to date. */
    public void syncWithPool() {
        memory.syncWithPool();
    }

    /** See {@link PublishMemory#close}. */
    public void close() {
        memory.close();
    }

    /** @param isReserved see {@link PublishMemory#charge(int, RoutedMessage, boolean, boolean)} */
    public Charge add(RoutedMessage routed, boolean isReserved) {
        isLastDestinationStalled = routed.isStalled();
        return add(memory.charge(routed.message().memoryBytes(), routed, isReserved, isLastDestinationStalled));
    }

    public Charge add(int bytes) {
        return add(memory.charge(bytes));
    }

    private Charge add(Charge charge) {
        messageCount++;
        workBytes += charge.workBytes();
        return charge;
    }

    /** One of several queues has responded to a publish. */
    public void removeCopy(Charge charge) {
        workBytes -= charge.messageBytes();
        charge.releaseCopy();
    }

    /** Takes a publish out of the window. It counts for the node until its charge is released. */
    public void remove(Charge charge) {
        messageCount--;
        workBytes -= charge.workBytes();
    }

    /** Holds a message for a transaction. @return null, or the reason why the message cannot be held */
    public @Nullable String reserveForTransaction(int messageBytes) {
        if (transactionBytes > 0 && transactionBytes + messageBytes > MAX_TRANSACTION_BYTES) {
            return "this connection's transactions hold more than " + MAX_TRANSACTION_BYTES + " bytes";
        }
        if (!transactionShare.acquireOrRefuse(messageBytes, transactionBytes == 0)) {
            return "the transactions of this node hold more than " + pool.limit(MessagePool.Use.TRANSACTIONS)
                    + " bytes";
        }
        transactionBytes += messageBytes;
        return null;
    }

    /** A transaction no longer holds messages of this size. */
    public void releaseForTransaction(long messageBytes) {
        if (messageBytes > 0) {
            transactionBytes -= messageBytes;
            transactionShare.release(messageBytes);
        }
    }

    public boolean isFull() {
        return messageCount >= MAX_MESSAGES
                || workBytes >= MAX_BYTES
                || (messageCount > 0 && isThrottled(PublishMemory.STEP_BYTES));
    }

    public boolean isHalfEmpty() {
        return messageCount == 0
                || (messageCount <= MAX_MESSAGES / 2
                        && workBytes <= MAX_BYTES / 2
                        && !isThrottled(PublishMemory.STEP_BYTES / 2));
    }

    private boolean isThrottled(int allowedBytes) {
        return ((pool.isPublishLimitExceeded() || isCongested.getAsBoolean()) && memory.activeBytes() >= allowedBytes)
                || (isLastDestinationStalled && memory.isStalledLimitReached());
    }

    public int messageCount() {
        return messageCount;
    }

    /** All that the connection holds in the pool, including its transactions. */
    long memoryBytes() {
        return memory.bytes() + transactionBytes;
    }
}

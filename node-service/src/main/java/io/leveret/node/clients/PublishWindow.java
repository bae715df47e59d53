package io.leveret.node.clients;

import io.leveret.node.broker.vhost.PublishMemory;
import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the unconfirmed publishes of one connection, and the size of its transactions. A leader therefore needs no
 * signal to slow a publisher down: it confirms later. A closed channel's publishes still count, or clients could evade
 * the limit. Used on the connection's event loop.
 *
 * <p>The connection pauses when the window is full, and resumes when it is half empty, so that it does not stop and
 * start with every response. While the publishers of the whole node exceed their share of the {@link MessagePool}, or
 * the journal is congested, the window shrinks to {@link PublishMemory#STEP_BYTES} or a single publish, so every
 * connection still makes progress.
 */
public final class PublishWindow {
    /** Maximum unconfirmed publishes per connection. At 1 KB each, enough to fill a group commit. */
    public static final int MAX_MESSAGES = 8192;

    /** Maximum unconfirmed bytes, counting a message once per queue. A single publish may exceed it. */
    public static final long MAX_BYTES = 16L << 20;

    /** Maximum bytes in a connection's open transactions. Larger ones fail, as backpressure cannot be applied. */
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

    /** {@code isCongested} returns true while the disk cannot keep up with the journal. */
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

    /** Reports the connection's current memory use to the node's pool. */
    public void syncWithPool() {
        memory.syncWithPool();
    }

    /** See {@link PublishMemory#close}. */
    public void close() {
        memory.close();
    }

    /** Adds an unconfirmed publish. {@code isReserved} means that memory for its copies is already reserved. */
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

    /** Adds a copy of a publish for a destination that is not in its route. */
    public void addCopy(Charge charge) {
        workBytes += charge.messageBytes();
        charge.addCopy();
    }

    /** Removes one copy of a publish after one of its queues has responded. */
    public void removeCopy(Charge charge) {
        workBytes -= charge.messageBytes();
        charge.releaseCopy();
    }

    /** Stops counting a publish against this connection's limits. The caller releases its memory separately. */
    public void remove(Charge charge) {
        messageCount--;
        workBytes -= charge.workBytes();
    }

    /** Reserves memory for a message in a transaction. Returns null on success, or else the reason for the refusal. */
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

    /** Releases memory reserved for a transaction. */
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

    /** Returns all bytes that the connection holds in the pool, including those of its transactions. */
    long memoryBytes() {
        return memory.bytes() + transactionBytes;
    }
}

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
    public static final int MESSAGES_MAX = 8192;

    /** A message counts once for each of its queues. A larger publish is accepted alone. */
    public static final long BYTES_MAX = 16L << 20;

    /**
     * All transactions of a connection may hold this much. A transaction that needs more fails: it cannot slow the
     * client down.
     */
    static final long HELD_BYTES_MAX = 64L << 20;

    private final MessagePool pool;
    private final BooleanSupplier isCongested;
    private final SerialExecutor executor;
    private final PublishMemory memory;
    private final MessagePool.Share transactions;
    private int messages;
    private long workBytes;
    private boolean isLastDestinationStalled;
    private long held;

    /** @param isCongested true while the journal has more to write than the disk keeps up with */
    public PublishWindow(MessagePool pool, BooleanSupplier isCongested, SerialExecutor executor) {
        this.pool = pool;
        this.isCongested = isCongested;
        this.executor = executor;
        this.memory = new PublishMemory(pool, executor);
        this.transactions = pool.share(MessagePool.Use.TRANSACTIONS);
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
    public void settle() {
        memory.settle();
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
        messages++;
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
        messages--;
        workBytes -= charge.workBytes();
    }

    /** Holds a message for a transaction. @return null, or the reason why the message cannot be held */
    public @Nullable String hold(int messageBytes) {
        if (held > 0 && held + messageBytes > HELD_BYTES_MAX) {
            return "this connection's transactions hold more than " + HELD_BYTES_MAX + " bytes";
        }
        if (!transactions.takeOrRefuse(messageBytes, held == 0)) {
            return "the transactions of this node hold more than " + pool.limit(MessagePool.Use.TRANSACTIONS)
                    + " bytes";
        }
        held += messageBytes;
        return null;
    }

    /** A transaction no longer holds messages of this size. */
    public void release(long messageBytes) {
        if (messageBytes > 0) {
            held -= messageBytes;
            transactions.release(messageBytes);
        }
    }

    public boolean isFull() {
        return messages >= MESSAGES_MAX
                || workBytes >= BYTES_MAX
                || (messages > 0 && isThrottled(PublishMemory.STEP_BYTES));
    }

    public boolean isHalfEmpty() {
        return messages == 0
                || (messages <= MESSAGES_MAX / 2
                        && workBytes <= BYTES_MAX / 2
                        && !isThrottled(PublishMemory.STEP_BYTES / 2));
    }

    private boolean isThrottled(int allowedBytes) {
        return ((pool.arePublishesOver() || isCongested.getAsBoolean()) && memory.activeBytes() >= allowedBytes)
                || (isLastDestinationStalled && memory.isStalledLimitReached());
    }

    public int messages() {
        return messages;
    }

    /** All that the connection holds in the pool, including its transactions. */
    long memoryBytes() {
        return memory.bytes() + held;
    }
}

package io.leveret.node.clients.channel;

import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.clients.DeliveryCounts;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of a channel, for a consumer or for basic.get. Coalesces consecutive acks into ranges, since most
 * clients ack one message at a time, in order. Used on the connection's event loop.
 */
abstract class DeliverySession extends UnackedDeliveries.Source implements Subscriber {
    final DeliveryCounts counts;
    /** The number of deliveries that the client has not settled, or whose transaction is not committed. */
    long unsettledCount;

    private final SerialExecutor executor;
    private final BooleanSupplier isTransactional;

    @Nullable
    private Subscription subscription;

    private boolean isClosed;
    private boolean isFlushScheduled;
    private long ackFrom;
    private long ackTo;

    /** {@code isTransactional} tests whether the channel is in transaction mode, where commits need message ids. */
    DeliverySession(SerialExecutor executor, BooleanSupplier isTransactional, DeliveryCounts counts) {
        this.counts = counts;
        this.executor = executor;
        this.isTransactional = isTransactional;
    }

    abstract QueueHandle queue();

    @Override
    public final SerialExecutor executor() {
        return executor;
    }

    @Override
    public final boolean needsMessageIds() {
        return isTransactional.getAsBoolean();
    }

    /** Called when the queue has accepted the subscription. */
    final void onSubscribed(Subscription newSubscription) {
        subscription = newSubscription;
        if (isClosed) {
            newSubscription.close();
        }
    }

    final @Nullable Subscription subscription() {
        return subscription;
    }

    /** Whether acks have arrived in the current event loop batch. */
    final boolean isFlushScheduled() {
        return isFlushScheduled;
    }

    final boolean isClosed() {
        return isClosed;
    }

    final void settle(long from, long to, Settlement settlement) {
        if (settlement != Settlement.ACK) {
            flushAcks();
            if (subscription != null) {
                subscription.settle(from, to, settlement);
            }
            return;
        }
        if (ackFrom != 0 && ackTo + 1 == from) {
            ackTo = to;
        } else {
            flushAcks();
            ackFrom = from;
            ackTo = to;
        }
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            executor.atEndOfBatch(() -> {
                isFlushScheduled = false;
                flushAcks();
            });
        }
    }

    /** Closes the subscription, which makes the queue requeue the unsettled deliveries. */
    void close(boolean countsRequeues) {
        if (isClosed) {
            return;
        }
        flushAcks();
        isClosed = true;
        if (subscription != null && countsRequeues) {
            subscription.close();
        } else if (subscription != null) {
            subscription.release();
        }
    }

    /** Sends the coalesced acks to the queue. Must be called before anything else is sent to it. */
    final void flushAcks() {
        if (ackFrom != 0 && subscription != null && !isClosed) {
            subscription.settle(ackFrom, ackTo, Settlement.ACK);
        }
        ackFrom = 0;
    }
}

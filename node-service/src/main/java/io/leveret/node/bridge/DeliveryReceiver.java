package io.leveret.node.bridge;

import io.leveret.model.Causes;
import io.leveret.node.amqp.client.BodySink;
import io.leveret.node.amqp.client.Delivery;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.MessagePool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes a remote broker's deliveries to the bridge in order. A body that does not fit into the {@link MessagePool} is
 * written to the disk {@link Spool}. Reading cannot pause, because the broker would close the connection, which other
 * bridges may share. A new consumer with a lower prefetch would come too late, and make a stream skip or repeat
 * messages. Requeueing would change the order, and count against a delivery limit. Holds at most as many messages as
 * the source's prefetch allows. Thread-safe.
 */
final class DeliveryReceiver implements MessagePool.Holder {
    /** Estimated memory overhead of a message: its wrapper objects, exchange name and routing key. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512;

    /**
     * Maximum time to wait for memory or spool space before retrying. Kept short, because freed disk space is not
     * signalled, and the waiting thread must also send heartbeats.
     */
    private static final long MAX_CAPACITY_WAIT_MILLIS = 100;

    /** Released when memory or spool space may have become available for a waiting delivery. */
    private final Semaphore capacitySignal = new Semaphore(0);

    private final Source.Listener listener;
    private final Spool spool;
    private final MessagePool.Share memory;
    /** Memory reserved for each unacked delivery. This and the following fields are guarded by {@code this}. */
    private final UnackedSizeTracker unackedSizes = new UnackedSizeTracker();

    private final Queue<Spool.Entry> spooled = new ArrayDeque<>();
    private Spool.@Nullable Entry partialEntry;
    private boolean isClosed;

    DeliveryReceiver(Source.Listener listener, MessagePool pool, Spool spool) {
        this.listener = listener;
        this.spool = spool;
        this.memory = pool.share(MessagePool.Use.BRIDGES, this);
    }

    /** Returns the sink for a delivery's body, or null if memory and spool are both still full after a short wait. */
    @Nullable
    BodySink receive(Delivery delivery, byte[] properties) {
        BodySink sink = tryReceive(delivery, properties);
        try {
            return sink == null && capacitySignal.tryAcquire(MAX_CAPACITY_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    ? tryReceive(delivery, properties)
                    : sink;
        } catch (InterruptedException e) {
            Interruption.restore();
            close();
            listener.onFailure("this node is stopping");
            return BodySink.DISCARD;
        }
    }

    private synchronized @Nullable BodySink tryReceive(Delivery delivery, byte[] properties) {
        if (isClosed) {
            return BodySink.DISCARD;
        }
        if (spooled.isEmpty() && reserve(delivery, properties.length)) {
            return new MemorySink(delivery, properties);
        }
        try {
            partialEntry = spool.open(delivery, properties.length);
        } catch (IOException e) {
            fail(e);
            return BodySink.DISCARD;
        }
        if (partialEntry == null) {
            return null;
        }
        BodySink sink = new SpoolSink();
        sink.write(properties, 0, properties.length);
        return sink;
    }

    private boolean reserve(Delivery delivery, int propertyBytes) {
        long bytes = (long) MESSAGE_OVERHEAD_BYTES + propertyBytes + delivery.bodyBytes();
        boolean isReserved = memory.tryAcquire(bytes);
        if (isReserved) {
            unackedSizes.add(delivery.tag(), bytes);
        }
        return isReserved;
    }

    private final class MemorySink implements BodySink {
        private final Delivery delivery;
        private final byte[] properties;
        private final ByteBuffer body;

        MemorySink(Delivery delivery, byte[] properties) {
            this.delivery = delivery;
            this.properties = properties;
            this.body = ByteBuffer.allocate(delivery.bodyBytes());
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            body.put(bytes, offset, length);
        }

        @Override
        public void complete() {
            listener.onMessage(new SourceMessage(
                    delivery.tag(), delivery.toMessage(properties, body.array()), delivery.isRedelivered()));
        }
    }

    private final class SpoolSink implements BodySink {
        @Override
        public void write(byte[] bytes, int offset, int length) {
            synchronized (DeliveryReceiver.this) {
                try {
                    if (partialEntry != null) {
                        partialEntry.append(bytes, offset, length);
                    }
                } catch (IOException e) {
                    fail(e);
                }
            }
        }

        @Override
        public void complete() {
            synchronized (DeliveryReceiver.this) {
                if (partialEntry != null) {
                    spooled.add(partialEntry);
                    partialEntry = null;
                    listener.runLater(DeliveryReceiver.this::loadSpooled);
                }
            }
        }
    }

    @Override
    public void onCapacityAvailable() {
        listener.runLater(this::loadSpooled);
    }

    @Override
    public void onStarvationChanged(boolean isStarved) {
        listener.onStarvationChanged(isStarved);
    }

    /** Loads spooled deliveries while memory is available. Runs on the bridge's thread. */
    private synchronized void loadSpooled() {
        try {
            for (Spool.Entry next = spooled.peek();
                    next != null && reserve(next.delivery, next.propertyBytes);
                    next = spooled.peek()) {
                listener.onMessage(new SourceMessage(next.delivery.tag(), next.read(), next.delivery.isRedelivered()));
                spooled.remove().delete();
            }
            if (capacitySignal.availablePermits() == 0) {
                capacitySignal.release();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Closes the receiver after a disk error, since a cumulative ack of a later message would cover the lost one. */
    private void fail(IOException cause) {
        close();
        listener.onFailure("cannot buffer a message in the data directory: " + Causes.describe(cause));
    }

    synchronized void acknowledge(long tag, boolean isMultiple) {
        memory.release(unackedSizes.acknowledge(tag, isMultiple));
    }

    /** Returns the number of deliveries that are buffered on disk and have not been passed to the bridge yet. */
    synchronized int spooledCount() {
        return spooled.size();
    }

    synchronized void close() {
        isClosed = true;
        memory.close();
        spooled.forEach(Spool.Entry::delete);
        spooled.clear();
        if (partialEntry != null) {
            partialEntry.delete();
            partialEntry = null;
        }
    }
}

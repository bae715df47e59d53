package io.leveret.node.broker.queue.core;

import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Divides the {@link Use#DELIVERIES} share of the {@link MessagePool} into four equal quotas.
 *
 * <ul>
 * <li>Three <em>lanes</em> hold the reservations for small, medium and large messages, from before they are read until
 *     their subscribers receive them. Each lane grants in FIFO order while it is below its quota, so no size is
 *     starved, and lanes do not block each other.
 * <li>The <em>send backlog</em> is the data that client sockets have not accepted yet. While it is full, only the small
 *     lane grants, and connections move their backlogs to disk.
 * </ul>
 *
 * <p>A further lane of that size is for the deliveries that connections may write only later, as with MQTT's QoS 2.
 *
 * <p>Thread-safe. Callbacks may run on any thread and hold this object's lock, so they must not block. Each lane may
 * exceed its quota by at most one message.
 */
public final class DeliveryMemory {
    /** Maximum size of a message that is charged to the quota for small messages. */
    static final int MAX_SMALL_BYTES = MessagePool.SMALL_BYTES;

    private static final int MAX_MEDIUM_BYTES = 1 << 20;
    private static final int QUOTA_COUNT = 4;
    /** Upper limit for each of the four quotas. More memory would not make deliveries faster. */
    private static final long MAX_QUOTA_BYTES = 32L << 20;

    private final MessagePool pool;
    private final MessagePool.Share share;
    private final Lane small = new Lane();
    private final Lane medium = new Lane();
    private final Lane large = new Lane();
    private final Lane unsent = new Lane();
    private final List<Runnable> backlogWaiters = new ArrayList<>();

    private long backlogBytes;
    private volatile boolean isBacklogFull;

    private static final class Lane {
        private final Set<Reservation> waiters = new LinkedHashSet<>();
        private volatile boolean hasWaiters;
        private long bytes;
    }

    public DeliveryMemory(MessagePool pool) {
        this.pool = pool;
        this.share = pool.share(Use.DELIVERIES);
    }

    public MessagePool pool() {
        return pool;
    }

    /** Requests memory for one message. If {@link Reservation#hadToWait}, the callback runs once it is granted. */
    public synchronized Reservation reserve(long bytes, Runnable onGranted) {
        return reserve(laneOf(bytes), bytes, onGranted);
    }

    /** Like {@link #reserve}, for a message that its subscriber has received, and may write only later. */
    public synchronized Reservation reserveUnsent(long bytes, Runnable onGranted) {
        return reserve(unsent, bytes, onGranted);
    }

    private Reservation reserve(Lane lane, long bytes, Runnable onGranted) {
        Reservation reservation = new Reservation(lane, bytes, onGranted);
        if (!lane.hasWaiters && mayGrant(lane)) {
            reservation.setBytes(bytes);
        } else {
            reservation.hadToWait = true;
            lane.waiters.add(reservation);
            lane.hasWaiters = true;
        }
        return reservation;
    }

    /** Reserves memory for a read-ahead, or returns null if the quota for this size class has no spare capacity. */
    synchronized @Nullable Reservation tryReserve(long bytes) {
        Lane lane = laneOf(bytes);
        return !lane.hasWaiters && mayGrant(lane) && bytes <= spareBytes(lane) ? reserve(bytes, () -> {}) : null;
    }

    /** Accounts for a change in the bytes waiting on client sockets. Never refused, as they are already in memory. */
    public synchronized void addBacklog(long delta) {
        backlogBytes += delta;
        updateUsage(delta);
    }

    /** Whether the bytes waiting on client sockets have reached their quota. Takes no lock. */
    public boolean isBacklogFull() {
        return isBacklogFull;
    }

    /** Whether a connection with {@code ownBytes} of unsent data is depriving other connections of memory. */
    public synchronized boolean isBacklogContended(long ownBytes) {
        return (isBacklogFull && backlogBytes > ownBytes) || isBacklogBlocking();
    }

    /** Whether deliveries or inter-node links are blocked because too many bytes are waiting on client sockets. */
    public synchronized boolean isBacklogBlocking() {
        return isBacklogFull && (medium.hasWaiters || large.hasWaiters || !backlogWaiters.isEmpty());
    }

    /** Runs the task as soon as the bytes waiting on client sockets are below their quota. */
    public synchronized void whenBacklogHasCapacity(Runnable task) {
        if (isBacklogFull) {
            backlogWaiters.add(task);
        } else {
            task.run();
        }
    }

    private Lane laneOf(long bytes) {
        if (bytes <= MAX_SMALL_BYTES) {
            return small;
        }
        return bytes <= MAX_MEDIUM_BYTES ? medium : large;
    }

    private long quota() {
        return Math.max(1, Math.min(MAX_QUOTA_BYTES, pool.limit(Use.DELIVERIES) / QUOTA_COUNT));
    }

    private boolean mayGrant(Lane lane) {
        return lane.bytes < quota() && (lane == small || lane == unsent || !isBacklogFull);
    }

    /** Returns the bytes available for read-ahead. Half of each quota is kept for small batches. */
    private long spareBytes(Lane lane) {
        long quota = quota();
        return Math.max(0, Math.max(quota / 2 - lane.bytes, Math.min(MAX_SMALL_BYTES, quota - lane.bytes)));
    }

    private void updateUsage(long delta) {
        if (delta >= 0) {
            share.forceAcquire(delta);
        } else {
            share.release(-delta);
        }
        boolean wasFull = isBacklogFull;
        isBacklogFull = backlogBytes >= quota();
        // The quota may have grown, so even a positive delta can end the wait.
        if (delta < 0 || (wasFull && !isBacklogFull)) {
            if (!isBacklogFull && !backlogWaiters.isEmpty()) {
                List<Runnable> tasks = List.copyOf(backlogWaiters);
                backlogWaiters.clear();
                tasks.forEach(Runnable::run);
            }
            grantWaiters(small);
            grantWaiters(medium);
            grantWaiters(large);
            grantWaiters(unsent);
        }
    }

    private void grantWaiters(Lane lane) {
        while (lane.hasWaiters && mayGrant(lane)) {
            Reservation first = lane.waiters.iterator().next();
            first.stopWaiting();
            first.setBytes(first.requestedBytes);
            first.onGranted.run();
        }
    }

    /** A memory reservation for deliveries, which is either granted or still waiting. */
    public final class Reservation {
        private final Lane lane;
        private final long requestedBytes;
        private final Runnable onGranted;
        private boolean hadToWait;
        private volatile long bytes;

        private Reservation(Lane lane, long requestedBytes, Runnable onGranted) {
            this.lane = lane;
            this.requestedBytes = requestedBytes;
            this.onGranted = onGranted;
        }

        /** Whether {@link #reserve} queued the request. Only the requesting thread may call this. */
        public boolean hadToWait() {
            return hadToWait;
        }

        long bytes() {
            return bytes;
        }

        /** Whether other requests are waiting for the same quota. Takes no lock. */
        boolean isContended() {
            return lane.hasWaiters;
        }

        /** Whether this reservation can be reused for a different message of the given size. */
        boolean covers(long messageBytes) {
            return laneOf(messageBytes) == lane && messageBytes <= Math.max(MAX_SMALL_BYTES, 2 * requestedBytes);
        }

        /** Grows the reservation up to the given size, as far as its quota has spare capacity. */
        void tryGrow(long maxBytes) {
            synchronized (DeliveryMemory.this) {
                setBytes(Math.max(bytes, Math.min(maxBytes, bytes + spareBytes(lane))));
            }
        }

        /** Sets the reserved bytes unconditionally. */
        void setBytes(long newBytes) {
            synchronized (DeliveryMemory.this) {
                long delta = newBytes - bytes;
                if (delta != 0) {
                    bytes = newBytes;
                    lane.bytes += delta;
                    updateUsage(delta);
                }
            }
        }

        /** Releases the memory, or withdraws the request. Idempotent. */
        public void release() {
            synchronized (DeliveryMemory.this) {
                stopWaiting();
                setBytes(0);
            }
        }

        private void stopWaiting() {
            lane.waiters.remove(this);
            lane.hasWaiters = !lane.waiters.isEmpty();
        }
    }
}

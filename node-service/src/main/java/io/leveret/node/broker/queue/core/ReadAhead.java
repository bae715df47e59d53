package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.DeliveryMemory.Reservation;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Provides the bodies of the next deliveries, and reserves {@link DeliveryMemory} for them: before it reads them from disk,
 * and before a resident one that is not small is delivered. The memory is released when the subscriber has the message.
 *
 * <p>There is one read at a time, of at most {@link #MESSAGES_MAX} messages and {@link #BYTES_MAX} bytes, or of one larger
 * message. The next read starts when half of the last one is delivered. Bodies that no consumer takes are evicted: after a
 * second, or sooner if another queue waits for the memory.
 *
 * <p>Owned by the queue's executor.
 */
final class ReadAhead {
    /** The most messages of one read. */
    static final int MESSAGES_MAX = 256;

    static final long BYTES_MAX = 1 << 20;
    /** The most messages in memory that are skipped at a time in search of others. */
    private static final int SKIPPED_MAX = 1024;
    /** The delay after a read that found no message, which should not happen. */
    private static final long RETRY_NANOS = 50_000_000;

    private static final long IDLE_CHECK_NANOS = 100_000_000;
    private static final int MAX_IDLE_CHECKS = 10;

    private final SerialExecutor executor;
    private final LiveMessages live;
    private final BodyReader reader;
    private final DeliveryMemory memory;
    private final Runnable planTurn;
    private final MessageCursor frontier = new MessageCursor();
    /** The messages that were read. Some of them may have been delivered since. */
    private final List<MessageId> loaded = new ArrayList<>();
    /** The memory of the bodies that were read, and of {@link #inFlightBytes}, oldest first. */
    private final ArrayDeque<Reservation> reservations = new ArrayDeque<>(0);

    private long reservedBytes;
    /** Reserved bytes on their way to subscribers on other executors. */
    private long inFlightBytes;
    /** The request for the memory of the next delivery, while it waits or has just been granted. */
    private @Nullable Reservation request;

    private boolean isGranted;
    private boolean isReading;
    private boolean isClosed;
    /** Shrinks on eviction to what consumers took, and doubles with each read. */
    private int messagesPerRead = MESSAGES_MAX;

    private int deliveredSinceRead;
    private int idleChecks;
    private boolean isIdleCheckScheduled;

    /** @param planTurn called when messages were read, or memory was granted */
    ReadAhead(SerialExecutor executor, LiveMessages live, BodyReader reader, DeliveryMemory memory, Runnable planTurn) {
        this.executor = executor;
        this.live = live;
        this.reader = reader;
        this.memory = memory;
        this.planTurn = planTurn;
    }

    /** Whether the delivery of a resident message needs a reservation. */
    static boolean needsReservation(Message message) {
        return message.body().length + message.header().length > DeliveryMemory.MAX_SMALL_BYTES;
    }

    /**
     * Returns the next message to deliver, if it is on disk or {@link #needsReservation}. Returns null while it waits for memory or
     * for the disk; then a turn follows.
     */
    @Nullable
    Message acquire(MessageCursor head) {
        LiveChunk chunk = live.chunkAt(head);
        Message message = chunk.message(head.slot);
        if (chunk.has(head.slot, LiveMessage.READ_BACK)) {
            return message;
        }
        Reservation reservation = message == null && isReading ? null : reserve(chunk.memoryBytes(head.slot));
        if (reservation == null) {
            return null;
        }
        if (message == null) {
            frontier.moveTo(head);
            read(reservation);
        } else {
            addReservation(reservation, message.memoryBytes());
        }
        return message;
    }

    private @Nullable Reservation reserve(long bytes) {
        releaseUnused();
        if (request != null && !request.covers(bytes)) {
            cancelRequest();
        }
        if (request == null) {
            Reservation[] made = new Reservation[1];
            made[0] = memory.reserve(bytes, () -> executor.execute(() -> onGranted(made[0])));
            request = made[0];
            isGranted = !made[0].hadToWait();
        }
        Reservation granted = isGranted ? request : null;
        if (granted != null) {
            request = null;
            isGranted = false;
        }
        return granted;
    }

    private void onGranted(Reservation reservation) {
        if (reservation == request) {
            isGranted = true;
            planTurn.run();
        }
    }

    private void cancelRequest() {
        if (request != null) {
            request.release();
            request = null;
            isGranted = false;
        }
    }

    /**
     * Starts the next read in time, if there is memory to spare. Called after deliveries.
     *
     * @param head the next message to deliver
     */
    void advance(MessageCursor head) {
        if (isReading
                || request != null
                || live.residentCount() == live.count()
                || live.readBackCount() > messagesPerRead / 2
                || live.readBackBytes() > BYTES_MAX / 2) {
            return;
        }
        if (frontier.isBefore(head)) {
            frontier.moveTo(head);
        }
        if (findOnDisk()) {
            Reservation reservation = memory.tryReserve(live.chunkAt(frontier).memoryBytes(frontier.slot));
            if (reservation != null) {
                read(reservation);
            }
        }
    }

    /** Moves the frontier to the next ready message that is not in memory. */
    private boolean findOnDisk() {
        for (int skipped = 0; skipped < SKIPPED_MAX && live.findReady(frontier); skipped++) {
            if (live.chunkAt(frontier).message(frontier.slot) == null) {
                return true;
            }
            live.skip(frontier);
        }
        return false;
    }

    /** Reads the message at the frontier, and as many further ones as the reservation can grow for. */
    private void read(Reservation reservation) {
        reservation.tryGrow(BYTES_MAX);
        List<BodyReader.Request> requests = new ArrayList<>();
        long bytes = 0;
        while (requests.size() < messagesPerRead && findOnDisk()) {
            LiveChunk chunk = live.chunkAt(frontier);
            int next = chunk.memoryBytes(frontier.slot);
            if (!requests.isEmpty() && bytes + next > reservation.bytes()) {
                break;
            }
            requests.add(new BodyReader.Request(frontier.id(), chunk.position(frontier.slot)));
            bytes += next;
            live.skip(frontier);
        }
        reservation.setBytes(bytes);
        messagesPerRead = Math.min(MESSAGES_MAX, 2 * messagesPerRead);
        isReading = true;
        reader.read(requests, messages -> onRead(requests, messages, reservation));
    }

    private void onRead(List<BodyReader.Request> requests, List<@Nullable Message> messages, Reservation reservation) {
        executor.assertInside();
        if (isClosed) {
            reservation.release();
            return;
        }
        loaded.removeIf(id -> !live.isReadBack(id));
        long bytes = 0;
        boolean isStuck = false;
        for (int i = 0; i < requests.size(); i++) {
            MessageId id = requests.get(i).id();
            Message message = messages.get(i);
            if (message == null) {
                LiveMessage now = live.get(id);
                isStuck |= now != null && now.position() == requests.get(i).position();
            } else if (live.attachForDelivery(id, message)) {
                loaded.add(id);
                bytes += message.memoryBytes();
            }
        }
        addReservation(reservation, bytes);
        deliveredSinceRead = 0;
        idleChecks = 0;
        if (bytes == 0 && isStuck) {
            executor.schedule(this::endRead, RETRY_NANOS);
        } else {
            endRead();
        }
    }

    private void endRead() {
        isReading = false;
        if (!isClosed) {
            planTurn.run();
        }
    }

    private void addReservation(Reservation reservation, long bytes) {
        reservation.setBytes(bytes);
        if (bytes > 0) {
            reservations.add(reservation);
            reservedBytes += bytes;
        }
    }

    /** Called when a message that was read from disk is delivered. */
    void onDelivered() {
        deliveredSinceRead++;
        idleChecks = 0;
    }

    /** Records reserved bytes that leave for a subscriber on another executor, or (if negative) have arrived there. */
    void addInFlight(long bytes) {
        inFlightBytes += bytes;
        if (bytes < 0) {
            releaseUnused();
        }
    }

    /**
     * Releases the memory that the turn has freed or left unused.
     *
     * @param isIdle whether the deliveries have stopped for now
     */
    void endTurn(boolean isIdle) {
        if (isGranted) {
            cancelRequest();
        }
        if (reservations.isEmpty()) {
            return;
        }
        if (isIdle && deliveredSinceRead > 0 && isContended()) {
            evict();
        }
        releaseUnused();
        scheduleIdleCheck();
    }

    private void scheduleIdleCheck() {
        if (!isIdleCheckScheduled && live.readBackCount() > 0) {
            isIdleCheckScheduled = true;
            executor.schedule(this::checkIdle, IDLE_CHECK_NANOS);
        }
    }

    private void checkIdle() {
        isIdleCheckScheduled = false;
        if (isClosed) {
            return;
        }
        if (idleChecks++ >= (isContended() ? 1 : MAX_IDLE_CHECKS)) {
            evict();
        }
        releaseUnused();
        scheduleIdleCheck();
    }

    private boolean isContended() {
        for (Reservation each : reservations) {
            if (each.isContended()) {
                return true;
            }
        }
        return false;
    }

    private void evict() {
        if (live.readBackCount() > 0) {
            loaded.stream().filter(live::isReadBack).forEach(live::detach);
            messagesPerRead = Math.max(1, Math.min(MESSAGES_MAX, deliveredSinceRead));
            frontier.moveTo(0, 0);
        }
        loaded.clear();
    }

    private void releaseUnused() {
        long unused = reservedBytes - live.readBackBytes() - inFlightBytes;
        while (unused > 0 && !reservations.isEmpty()) {
            Reservation oldest = reservations.element();
            long bytes = Math.min(unused, oldest.bytes());
            if (bytes == oldest.bytes()) {
                reservations.remove();
            }
            oldest.setBytes(oldest.bytes() - bytes);
            reservedBytes -= bytes;
            unused -= bytes;
        }
    }

    void close() {
        isClosed = true;
        cancelRequest();
        reservations.forEach(Reservation::release);
        reservations.clear();
        evict();
    }
}

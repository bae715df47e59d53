package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Forwards messages that leave a queue through its dead-letter exchange. They count as unacked until their targets have
 * committed them, and are then settled.
 *
 * <pre>
 * waiting ─(body in memory or read back)─► in flight ─committed─► Settled(dead-lettered) ─committed─► targets drop ids
 * </pre>
 *
 * A limited number of messages are in flight, with memory reserved from the {@link MessagePool} before a
 * body is read or sent. Expiry and max-length drops pause at {@link #MAX_WAITING} waiting messages. Deliveries pause at
 * {@link #MAX_REJECTED}, which is reached when consumers reject everything. Dead letters that make no progress are
 * charged to the {@link Use#STALLED} quota instead if other queues are waiting for memory.
 */
final class DeadLetterForwarder {
    static final int MAX_WAITING = 1024;
    /** Maximum backlog of messages rejected by consumers. At two small objects each, that is a few megabytes. */
    static final int MAX_REJECTED = 1 << 16;

    /** One dead letter up to this size may always be in flight, even if other queues have exhausted the memory pool. */
    private static final int GUARANTEED_BYTES = 4 << 10;

    private static final long STALL_CHECK_NANOS = 1_000_000_000;
    private static final int STALL_CHECKS = 2;
    /** Publisher throttling ends after this many consecutive checks in which no dead letter was committed. */
    private static final int MAX_THROTTLED_CHECKS = 5;

    private final SerialExecutor executor;
    private final BatchLimits limits;
    private final MessagePool pool;
    private final MessagePool.Share memory;
    private final MessagePool.Share stalledMemory;
    private final LiveMessages live;
    private final BodyReader reader;
    private final DeadLetterSink sink;
    private final SettleBatch settleBatch;
    private final Runnable onProgress;
    private final ArrayDeque<PendingDeadLetter> waiting = new ArrayDeque<>();
    private final IdRangeSetBuilder settlingIds = new IdRangeSetBuilder();
    private final ArrayDeque<UncommittedSettle> uncommittedSettles = new ArrayDeque<>();
    private int inFlight;
    private int inFlightRefused;
    /** The bytes requested from the memory pool for the first waiting message, or 0 if there is no such request. */
    private long claimedBytes;

    /** The bytes in flight that count against {@link #memory}. */
    private long activeBytes;
    /** The bytes in flight that count against {@link #stalledMemory}. */
    private long stalledBytes;

    private boolean isStallCheckScheduled;
    private int idleChecks;
    /** Set when dead-lettered refused publishes exceed the {@link #memory} quota, until all of them are committed. */
    private boolean isOverflowing;

    private @Nullable Runnable onThrottleEnd;
    private boolean isClaimPending;
    private boolean isReading;
    private boolean isClosed;
    /** All messages before this id have left the queue, and their removal is committed. */
    private MessageId floor = MessageId.ZERO;
    /** The next value of {@link #floor}, which takes effect once {@link #nextFloorEvent} is committed. */
    private @Nullable MessageId nextFloor;

    private MessageId nextFloorEvent = MessageId.ZERO;

    private record PendingDeadLetter(MessageId id, QueueEvent.Reason reason, long attempts) {}

    /** A dead letter and the bytes reserved for it. */
    private record ReservedDeadLetter(PendingDeadLetter pending, long bytes) {}

    /** Dead letters whose removal from this queue becomes final when the given log event is committed. */
    private record UncommittedSettle(MessageId event, IdRangeSet deadLetters) {}

    /** {@code onProgress} runs when a dead letter is committed or read from disk, or memory becomes available. */
    DeadLetterForwarder(LeaderDependencies deps, SettleBatch settleBatch, Runnable onProgress) {
        this.executor = deps.executor();
        this.limits = deps.limits();
        this.pool = deps.memory().pool();
        this.memory = pool.share(Use.DEAD_LETTERS);
        this.stalledMemory = pool.share(Use.STALLED);
        this.live = deps.state().live();
        this.reader = deps.reader();
        this.sink = deps.deadLetterSink();
        this.settleBatch = settleBatch;
        this.onProgress = onProgress;
    }

    boolean isFull() {
        return waiting.size() >= MAX_WAITING;
    }

    /** Whether consumers reject faster than the targets accept, so that deliveries must pause. */
    boolean shouldPauseDeliveries() {
        return waiting.size() >= MAX_REJECTED;
    }

    /** Returns the number of messages that are waiting or in flight. */
    int count() {
        return waiting.size() + inFlight;
    }

    boolean hasInFlight() {
        return inFlight > 0 || isReading;
    }

    /** Queues a message for dead-lettering. The caller has already marked it as unacked. */
    void add(long epoch, long index, QueueEvent.Reason reason, long attempts) {
        waiting.add(new PendingDeadLetter(new MessageId(epoch, index), reason, attempts));
    }

    /**
     * Sends a refused publish to the dead-letter exchange. The message is already in memory and cannot wait on disk, so
     * memory beyond the normal quota is charged to {@link Use#STALLED}, and further publishes are throttled.
     */
    void sendRefusedPublish(Message message) {
        int bytes = message.memoryBytes();
        if (inFlightRefused < limits.refusedInFlight() && tryReserveRefused(bytes)) {
            inFlightRefused++;
            sink.deadLetter(null, message, QueueEvent.Reason.OVERFLOW, 0, () -> onRefusedCommitted(bytes));
        } else {
            sink.onRefusedPublishDropped();
        }
    }

    private boolean tryReserveRefused(long bytes) {
        if (memory.acquireOrRefuse(bytes, false) || tryReserve(bytes)) {
            addActive(bytes);
            return true;
        } else if (tryReserveStalled(bytes)) {
            isOverflowing = true;
            scheduleStallCheck();
            return true;
        }
        return false;
    }

    private void onRefusedCommitted(long bytes) {
        if (!isClosed) {
            release(bytes);
            if (--inFlightRefused == 0) {
                isOverflowing = false;
                endThrottle();
            }
        }
    }

    /** Implements {@link QueueLeader#throttlePublishes}. */
    boolean throttlePublishes(Runnable onEnd) {
        boolean isThrottled = isOverflowing && idleChecks < MAX_THROTTLED_CHECKS;
        if (isThrottled) {
            onThrottleEnd = onEnd;
        }
        return isThrottled;
    }

    private void endThrottle() {
        Runnable task = onThrottleEnd;
        onThrottleEnd = null;
        if (task != null) {
            task.run();
        }
    }

    /** Sends waiting messages in order, as far as the limits allow. */
    void sendWaiting() {
        List<ReservedDeadLetter> batch = new ArrayList<>();
        List<BodyReader.Request> requests = new ArrayList<>();
        while (!isReading
                && !isClosed
                && !waiting.isEmpty()
                && inFlight + batch.size() < limits.deadLettersInFlight()) {
            LiveMessage entry = live.get(waiting.element().id());
            if (entry == null) {
                waiting.remove();
                continue;
            }
            long bytes = (long) LiveMessage.OVERHEAD_BYTES + entry.bytes();
            if (isStalledLimitReached(bytes) || !(inFlight + batch.size() > 0 ? tryReserve(bytes) : claim(bytes))) {
                break;
            }

            ReservedDeadLetter next = new ReservedDeadLetter(waiting.remove(), bytes);
            Message message = entry.message();
            if (message != null && requests.isEmpty()) {
                forward(next, message);
            } else {
                batch.add(next);
                requests.add(new BodyReader.Request(entry.id(), entry.position()));
            }
        }
        if (claimedBytes > 0 && !isClaimPending) {
            memory.release(claimedBytes); // the message that this memory was for is gone
            claimedBytes = 0;
        }

        if (!batch.isEmpty()) {
            isReading = true;
            reader.read(requests, messages -> onBodiesRead(batch, messages));
        }
    }

    /** Whether this queue has used up its part of the {@link Use#STALLED} quota, and must wait for a commit. */
    private boolean isStalledLimitReached(long bytes) {
        return stalledBytes > 0 && inFlight > 0 && stalledBytes + bytes > pool.limit(Use.DEAD_LETTERS) / 4;
    }

    private void addActive(long bytes) {
        activeBytes += bytes;
        scheduleStallCheck();
    }

    private void scheduleStallCheck() {
        if (!isStallCheckScheduled && (activeBytes > GUARANTEED_BYTES || isOverflowing)) {
            isStallCheckScheduled = true;
            executor.schedule(this::checkForStall, STALL_CHECK_NANOS);
        }
    }

    private void checkForStall() {
        isStallCheckScheduled = false;
        if (isClosed) {
            return;
        }
        if (++idleChecks >= MAX_THROTTLED_CHECKS) {
            endThrottle();
        }
        if (idleChecks >= STALL_CHECKS && pool.hasWaiters(Use.DEAD_LETTERS) && tryReserveStalled(activeBytes)) {
            memory.release(activeBytes);
            activeBytes = 0;
        }
        scheduleStallCheck();
    }

    private boolean tryReserveStalled(long bytes) {
        boolean fits = pool.fitsIntoStalled(bytes);
        if (fits) {
            stalledMemory.forceAcquire(bytes);
            stalledBytes += bytes;
        }
        return fits;
    }

    /** Releases a committed dead letter's memory: first from {@link #memory}, then from {@link #stalledMemory}. */
    private void release(long bytes) {
        long active = Math.min(bytes, activeBytes);
        activeBytes -= active;
        memory.release(active);
        if (bytes > active) {
            stalledBytes -= bytes - active;
            stalledMemory.release(bytes - active);
        }
        idleChecks = 0;
    }

    private boolean tryReserve(long bytes) {
        boolean fits = !isClaimPending && memory.fits(bytes);
        if (fits) {
            memory.forceAcquire(bytes);
        }
        return fits;
    }

    /** Reserves memory for the first dead letter in flight. If false, {@link #onProgress} runs once it is granted. */
    private boolean claim(long bytes) {
        if (claimedBytes == 0) {
            // Round the request up, unless it is tiny: the pool always grants a queue's first small request, and with
            // thousands of queues these would add up.
            claimedBytes = bytes <= GUARANTEED_BYTES ? bytes : Math.max(bytes, MessagePool.SMALL_BYTES + 1);
            isClaimPending = !memory.claim(claimedBytes, () -> executor.execute(this::onClaimGranted));
        }
        if (isClaimPending) {
            return false;
        }
        if (claimedBytes > bytes) {
            memory.release(claimedBytes - bytes);
        } else if (claimedBytes < bytes) {
            memory.forceAcquire(bytes - claimedBytes);
        }
        claimedBytes = 0;
        return true;
    }

    private void onClaimGranted() {
        isClaimPending = false;
        onProgress.run();
    }

    private void onBodiesRead(List<ReservedDeadLetter> batch, List<@Nullable Message> messages) {
        isReading = false;
        if (isClosed) {
            return;
        }

        for (int i = 0; i < batch.size(); i++) {
            ReservedDeadLetter letter = batch.get(i);
            LiveMessage entry = live.get(letter.pending().id());
            Message message = entry != null && entry.message() != null ? entry.message() : messages.get(i);
            if (message != null) {
                forward(letter, message);
            } else {
                memory.release(letter.bytes());
                waiting.add(letter.pending());
            }
        }
        onProgress.run();
    }

    private void forward(ReservedDeadLetter reserved, Message message) {
        inFlight++;
        addActive(reserved.bytes());
        PendingDeadLetter letter = reserved.pending();
        sink.deadLetter(
                letter.id, message, letter.reason, letter.attempts, () -> onCommitted(letter.id, reserved.bytes()));
    }

    private void onCommitted(MessageId id, long reservedBytes) {
        if (!isClosed) {
            release(reservedBytes);
            inFlight--;
            settleBatch.add(id.epoch(), id.index(), QueueEvent.Reason.DEAD_LETTERED);
            settlingIds.add(id.epoch(), id.index());
            onProgress.run();
        }
    }

    /** Called when the removals of all forwarded dead letters are in the log, which now ends at the given event. */
    void onLogged(MessageId event) {
        if (!settlingIds.isEmpty()) {
            uncommittedSettles.add(new UncommittedSettle(event, settlingIds.build()));
        }
    }

    /**
     * Called when the log is committed up to {@code commitPoint}. Reports to the target queues which dead letters have
     * permanently left this queue, so that they can discard their deduplication ids.
     */
    void onCommitted(MessageId commitPoint, MessageId logEnd) {
        UncommittedSettle first = uncommittedSettles.peek();
        if (first == null || first.event().compareTo(commitPoint) > 0) {
            return;
        }
        advanceFloor(commitPoint, logEnd);
        IdRangeSetBuilder committedIds = new IdRangeSetBuilder();
        while (first != null && first.event().compareTo(commitPoint) <= 0) {
            IdRangeSet deadLetters = uncommittedSettles.remove().deadLetters();
            for (int range = 0; range < deadLetters.rangeCount(); range++) {
                committedIds.add(deadLetters.epoch(range), deadLetters.firstIndex(range), deadLetters.lastIndex(range));
            }
            first = uncommittedSettles.peek();
        }
        sink.onSettled(committedIds.build(), floor);
    }

    /**
     * Advances {@link #floor} towards the oldest message in the queue. A new value takes effect only when the current
     * end of the log is committed, because until then a removal may be undone.
     */
    private void advanceFloor(MessageId commitPoint, MessageId logEnd) {
        MessageId next = nextFloor;
        if (next != null && nextFloorEvent.compareTo(commitPoint) <= 0) {
            floor = next;
            next = null;
        }
        if (next == null) {
            LiveMessage oldest = live.first();
            nextFloor = oldest == null ? new MessageId(logEnd.epoch(), logEnd.index() + 1) : oldest.id();
            nextFloorEvent = logEnd;
        }
    }

    void close() {
        isClosed = true;
        memory.close();
        stalledMemory.close();
        sink.close();
    }

    /** Called when a message is dropped because the queue has no dead-letter exchange. */
    void onDropped(QueueEvent.Reason reason) {
        sink.onDropped(reason);
    }
}

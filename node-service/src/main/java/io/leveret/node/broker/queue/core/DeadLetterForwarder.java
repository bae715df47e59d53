package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages that leave their queue through the dead-letter exchange. They count as out until their targets have
 * committed them; then they are settled.
 *
 * <pre>
 * waiting ─(body in memory or read back)─► in flight ─committed─► Settled(dead-lettered) ─committed─► targets forget
 * </pre>
 *
 * Bounds: in flight ≤ {@link #IN_FLIGHT_MAX}, and what the {@link MessagePool} grants before a body is read or sent;
 * expiry and max-length pause at {@link #WAITING_MAX}; deliveries pause at
 * {@link #REJECTED_MAX}, which is reached when consumers reject everything. Letters that make no progress move to
 * {@link Use#STALLED} if other queues wait for their memory.
 */
final class DeadLetterForwarder {
    static final int IN_FLIGHT_MAX = 256;
    static final int WAITING_MAX = 1024;
    /** The bound for messages that consumers rejected. Each takes two small objects, so all take some megabytes. */
    static final int REJECTED_MAX = 1 << 16;
    /**
     * The bound for dead letters of refused publishes in flight. These messages are not in the queue. Further ones are
     * dropped.
     */
    static final int REFUSED_MAX = 4096;

    /** A queue may always have one dead letter of this size in flight, even if unavailable targets block the pool. */
    private static final int ASSURED_BYTES = 4 << 10;

    private static final long STALL_CHECK_NANOS = 1_000_000_000;
    private static final int STALLED_AFTER_CHECKS = 2;
    /** After so many checks without a commit, publishes no longer wait for the target. */
    private static final int MAX_THROTTLED_CHECKS = 5;

    private final SerialExecutor executor;
    private final MessagePool pool;
    private final MessagePool.Share memory;
    private final MessagePool.Share stalledMemory;
    private final LiveMessages live;
    private final BodyReader reader;
    private final DeadLetterSink sink;
    private final SettleBatch settled;
    private final Runnable goOn;
    private final ArrayDeque<PendingDeadLetter> waiting = new ArrayDeque<>();
    private final IdRangeSetBuilder settling = new IdRangeSetBuilder();
    private final ArrayDeque<UncommittedSettle> left = new ArrayDeque<>();
    private int inFlight;
    private int inFlightRefused;
    /** The bytes of the claim for the first waiting message; 0 without one. */
    private long claimedBytes;

    /** The bytes in flight that count against {@link #memory}. */
    private long activeBytes;
    /** The bytes in flight that count against {@link #stalledMemory}. */
    private long stalledBytes;

    private boolean isStallCheckScheduled;
    private int checksSinceCommit;
    /** Whether the dead letters of refused publishes have exceeded {@link #memory} since none was last in flight. */
    private boolean isOverflowing;

    private @Nullable Runnable onThrottleEnd;
    private boolean isClaimPending;
    private boolean isReading;
    private boolean isClosed;
    /** All messages before this one have left the queue, and that is committed. */
    private MessageId floor = MessageId.ZERO;
    /** The next floor. It counts when {@link #nextFloorAfter} is committed. */
    private @Nullable MessageId nextFloor;

    private MessageId nextFloorAfter = MessageId.ZERO;

    private record PendingDeadLetter(MessageId id, QueueEvent.Reason why) {}

    /** A message for which so many bytes are reserved. */
    private record ReservedDeadLetter(PendingDeadLetter leaving, long bytes) {}

    /** Dead letters whose settles are committed with this event. */
    private record UncommittedSettle(MessageId event, IdRangeSet deadLetters) {}

    /**
     * Creates an empty set of dead letters.
     *
     * @param goOn called when a dead letter was committed or read from disk, or memory was granted
     */
    DeadLetterForwarder(
            SerialExecutor executor,
            LiveMessages live,
            BodyReader reader,
            DeadLetterSink sink,
            MessagePool pool,
            SettleBatch settled,
            Runnable goOn) {
        this.executor = executor;
        this.pool = pool;
        this.memory = pool.share(Use.DEAD_LETTERS);
        this.stalledMemory = pool.share(Use.STALLED);
        this.live = live;
        this.reader = reader;
        this.sink = sink;
        this.settled = settled;
        this.goOn = goOn;
    }

    boolean isFull() {
        return waiting.size() >= WAITING_MAX;
    }

    /** Whether consumers reject faster than the targets accept, so that deliveries must pause. */
    boolean isOverfull() {
        return waiting.size() >= REJECTED_MAX;
    }

    /** The number of messages that wait for their target. */
    int count() {
        return waiting.size() + inFlight;
    }

    boolean areInFlight() {
        return inFlight > 0 || isReading;
    }

    /** Adds a message that must leave the queue. It is no longer ready. */
    void add(long epoch, long index, QueueEvent.Reason why) {
        waiting.add(new PendingDeadLetter(new MessageId(epoch, index), why));
    }

    /**
     * Sends a refused publish to the dead-letter exchange. It is in memory already and cannot wait on disk, so it overflows into
     * {@link Use#STALLED}, and further publishes are throttled.
     */
    void rejected(Message message) {
        int bytes = message.memoryBytes();
        if (inFlightRefused < REFUSED_MAX && tryReserveRefused(bytes)) {
            inFlightRefused++;
            sink.deadLetter(null, message, QueueEvent.Reason.OVERFLOW, () -> onRefusedCommitted(bytes));
        } else {
            sink.onRefusedDropped();
        }
    }

    private boolean tryReserveRefused(long bytes) {
        if (memory.takeOrRefuse(bytes, false) || tryReserve(bytes)) {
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

    /** See {@link QueueLeader#throttlePublishes}. */
    boolean throttlePublishes(Runnable onEnd) {
        boolean isThrottled = isOverflowing && checksSinceCommit < MAX_THROTTLED_CHECKS;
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

    /** Sends waiting messages in their order, as far as the bounds allow. */
    void send() {
        List<ReservedDeadLetter> batch = new ArrayList<>();
        List<BodyReader.Request> requests = new ArrayList<>();
        while (!isReading && !isClosed && !waiting.isEmpty() && inFlight + batch.size() < IN_FLIGHT_MAX) {
            LiveMessage entry = live.get(waiting.element().id());
            if (entry == null) {
                waiting.remove();
                continue;
            }
            long bytes = (long) LiveMessage.ESTIMATED_OVERHEAD_BYTES + entry.bytes();
            if (isStalledLimitReached(bytes) || !(inFlight + batch.size() > 0 ? tryReserve(bytes) : claim(bytes))) {
                break;
            }

            ReservedDeadLetter next = new ReservedDeadLetter(waiting.remove(), bytes);
            Message message = entry.message();
            if (message != null && requests.isEmpty()) {
                fly(next, message);
            } else {
                batch.add(next);
                requests.add(new BodyReader.Request(entry.id(), entry.position()));
            }
        }
        if (claimedBytes > 0 && !isClaimPending) {
            memory.release(claimedBytes); // its message has left the queue
            claimedBytes = 0;
        }

        if (!batch.isEmpty()) {
            isReading = true;
            reader.read(requests, messages -> completed(batch, messages));
        }
    }

    /** Keeps a queue with an unavailable target from filling {@link Use#STALLED}. Its next commit causes another attempt. */
    private boolean isStalledLimitReached(long bytes) {
        return stalledBytes > 0 && inFlight > 0 && stalledBytes + bytes > pool.limit(Use.DEAD_LETTERS) / 4;
    }

    private void addActive(long bytes) {
        activeBytes += bytes;
        scheduleStallCheck();
    }

    private void scheduleStallCheck() {
        if (!isStallCheckScheduled && (activeBytes > ASSURED_BYTES || isOverflowing)) {
            isStallCheckScheduled = true;
            executor.schedule(this::checkForStall, STALL_CHECK_NANOS);
        }
    }

    private void checkForStall() {
        isStallCheckScheduled = false;
        if (isClosed) {
            return;
        }
        if (++checksSinceCommit >= MAX_THROTTLED_CHECKS) {
            endThrottle();
        }
        if (checksSinceCommit >= STALLED_AFTER_CHECKS
                && pool.hasWaiters(Use.DEAD_LETTERS)
                && tryReserveStalled(activeBytes)) {
            memory.release(activeBytes);
            activeBytes = 0;
        }
        scheduleStallCheck();
    }

    private boolean tryReserveStalled(long bytes) {
        boolean fits = pool.fitsIntoStalled(bytes);
        if (fits) {
            stalledMemory.take(bytes);
            stalledBytes += bytes;
        }
        return fits;
    }

    /** Releases the memory of a committed letter. Active bytes go first, because the stalled letters may still be in flight. */
    private void release(long bytes) {
        long active = Math.min(bytes, activeBytes);
        activeBytes -= active;
        memory.release(active);
        if (bytes > active) {
            stalledBytes -= bytes - active;
            stalledMemory.release(bytes - active);
        }
        checksSinceCommit = 0;
    }

    private boolean tryReserve(long bytes) {
        boolean fits = !isClaimPending && memory.fits(bytes);
        if (fits) {
            memory.take(bytes);
        }
        return fits;
    }

    /** Reserves memory for a message while no other is in flight. After false, {@link #goOn} runs when it is granted. */
    private boolean claim(long bytes) {
        if (claimedBytes == 0) {
            // The pool never refuses a holder its first small message, which is no bound with thousands of queues.
            claimedBytes = bytes <= ASSURED_BYTES ? bytes : Math.max(bytes, MessagePool.SMALL_BYTES + 1);
            isClaimPending = !memory.claim(claimedBytes, () -> executor.execute(this::onClaimGranted));
        }
        if (isClaimPending) {
            return false;
        }
        if (claimedBytes > bytes) {
            memory.release(claimedBytes - bytes);
        } else if (claimedBytes < bytes) {
            memory.take(bytes - claimedBytes);
        }
        claimedBytes = 0;
        return true;
    }

    private void onClaimGranted() {
        isClaimPending = false;
        goOn.run();
    }

    private void completed(List<ReservedDeadLetter> batch, List<@Nullable Message> messages) {
        isReading = false;
        if (isClosed) {
            return;
        }

        for (int i = 0; i < batch.size(); i++) {
            ReservedDeadLetter each = batch.get(i);
            LiveMessage entry = live.get(each.leaving().id());
            Message message = entry != null && entry.message() != null ? entry.message() : messages.get(i);
            if (message != null) {
                fly(each, message);
            } else {
                memory.release(each.bytes());
                waiting.add(each.leaving());
            }
        }
        goOn.run();
    }

    private void fly(ReservedDeadLetter letter, Message message) {
        inFlight++;
        addActive(letter.bytes());
        MessageId id = letter.leaving().id();
        sink.deadLetter(id, message, letter.leaving().why(), () -> committed(id, letter.bytes()));
    }

    private void committed(MessageId id, long reservedBytes) {
        if (!isClosed) {
            release(reservedBytes);
            inFlight--;
            settled.add(id.epoch(), id.index(), QueueEvent.Reason.DEAD_LETTERED);
            settling.add(id.epoch(), id.index());
            goOn.run();
        }
    }

    /**
     * All settles so far have been appended to the log.
     *
     * @param event the last event of the log, which is not older than the settles
     */
    void logged(MessageId event) {
        if (!settling.isEmpty()) {
            left.add(new UncommittedSettle(event, settling.build()));
        }
    }

    /**
     * All events up to a point are committed. Targets may forget the dead letters that were settled by then.
     *
     * @param end the last event of the log
     */
    void committed(MessageId point, MessageId end) {
        UncommittedSettle first = left.peek();
        if (first == null || first.event().compareTo(point) > 0) {
            return;
        }
        moveFloor(point, end);
        IdRangeSetBuilder all = new IdRangeSetBuilder();
        while (first != null && first.event().compareTo(point) <= 0) {
            IdRangeSet deadLetters = left.remove().deadLetters();
            for (int run = 0; run < deadLetters.runCount(); run++) {
                all.add(deadLetters.epoch(run), deadLetters.firstIndex(run), deadLetters.lastIndex(run));
            }
            first = left.peek();
        }
        sink.settled(all.build(), floor);
    }

    /**
     * Makes the oldest message the next floor. It counts only when the current end of the log is committed, because
     * until then a message that has left may return.
     */
    private void moveFloor(MessageId point, MessageId end) {
        MessageId next = nextFloor;
        if (next != null && nextFloorAfter.compareTo(point) <= 0) {
            floor = next;
            next = null;
        }
        if (next == null) {
            LiveMessage oldest = live.first();
            nextFloor = oldest == null ? new MessageId(end.epoch(), end.index() + 1) : oldest.id();
            nextFloorAfter = end;
        }
    }

    void close() {
        isClosed = true;
        memory.close();
        stalledMemory.close();
        sink.close();
    }

    /** A message has left a queue without a dead-letter exchange. */
    void dropped(QueueEvent.Reason why) {
        sink.dropped(why);
    }
}

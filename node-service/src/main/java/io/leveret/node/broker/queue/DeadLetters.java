package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import io.leveret.node.broker.message.RunSetBuilder;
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
 * Bounds: in flight ≤ {@link #IN_FLIGHT_MAX}; expiry and max-length pause at {@link #WAITING_MAX}; deliveries pause at
 * {@link #REJECTED_MAX}, which is reached when consumers reject everything.
 */
final class DeadLetters {
    static final int IN_FLIGHT_MAX = 256;
    static final int WAITING_MAX = 1024;
    /** The bound for messages that consumers rejected. Each takes two small objects, so all take some megabytes. */
    static final int REJECTED_MAX = 1 << 16;
    /**
     * The bound for dead letters of refused publishes in flight. These messages are not in the queue. Further ones are
     * dropped.
     */
    static final int REFUSED_MAX = 4096;

    private final LiveMessages live;
    private final BodyReader reader;
    private final DeadLetterSink sink;
    private final SettleBatch settled;
    private final Runnable goOn;
    private final ArrayDeque<Leaving> waiting = new ArrayDeque<>();
    private final RunSetBuilder settling = new RunSetBuilder();
    private final ArrayDeque<Left> left = new ArrayDeque<>();
    private int inFlight;
    private int inFlightRefused;
    private boolean isReading;
    private boolean isClosed;
    /** All messages before this one have left the queue, and that is committed. */
    private MessageId floor = MessageId.ZERO;
    /** The next floor. It counts when {@link #nextFloorAfter} is committed. */
    private @Nullable MessageId nextFloor;

    private MessageId nextFloorAfter = MessageId.ZERO;

    private record Leaving(MessageId id, QueueEvent.Reason why) {}

    /** Dead letters whose settles are committed with this event. */
    private record Left(MessageId event, RunSet deadLetters) {}

    /**
     * Creates an empty set of dead letters.
     *
     * @param goOn called when a dead letter was committed or read from disk
     */
    DeadLetters(LiveMessages live, BodyReader reader, DeadLetterSink sink, SettleBatch settled, Runnable goOn) {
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
        waiting.add(new Leaving(new MessageId(epoch, index), why));
    }

    /** Sends a refused publish to the dead-letter exchange. */
    void rejected(Message message) {
        if (inFlightRefused < REFUSED_MAX) {
            inFlightRefused++;
            sink.deadLetter(null, message, QueueEvent.Reason.OVERFLOW, () -> inFlightRefused--);
        }
    }

    /** Sends waiting messages in their order, as far as the bounds allow. */
    void send() {
        List<Leaving> batch = new ArrayList<>();
        List<BodyReader.Request> requests = new ArrayList<>();
        while (!isReading && !isClosed && !waiting.isEmpty() && inFlight + batch.size() < IN_FLIGHT_MAX) {
            Leaving next = waiting.remove();
            LiveMessage entry = live.get(next.id());
            if (entry == null) {
                continue;
            }
            Message message = entry.message();
            if (message != null && requests.isEmpty()) {
                fly(next, message);
            } else {
                batch.add(next);
                requests.add(new BodyReader.Request(next.id(), entry.position()));
            }
        }
        if (!batch.isEmpty()) {
            isReading = true;
            reader.read(requests, messages -> completed(batch, messages));
        }
    }

    private void completed(List<Leaving> batch, List<@Nullable Message> messages) {
        isReading = false;
        if (isClosed) {
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            LiveMessage entry = live.get(batch.get(i).id());
            Message message = entry != null && entry.message() != null ? entry.message() : messages.get(i);
            if (message != null) {
                fly(batch.get(i), message);
            } else {
                waiting.add(batch.get(i));
            }
        }
        goOn.run();
    }

    private void fly(Leaving leaving, Message message) {
        inFlight++;
        sink.deadLetter(leaving.id(), message, leaving.why(), () -> committed(leaving.id()));
    }

    private void committed(MessageId id) {
        if (!isClosed) {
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
            left.add(new Left(event, settling.build()));
        }
    }

    /**
     * All events up to a point are committed. Targets may forget the dead letters that were settled by then.
     *
     * @param end the last event of the log
     */
    void committed(MessageId point, MessageId end) {
        Left first = left.peek();
        if (first == null || first.event().compareTo(point) > 0) {
            return;
        }
        moveFloor(point, end);
        RunSetBuilder all = new RunSetBuilder();
        while (first != null && first.event().compareTo(point) <= 0) {
            RunSet deadLetters = left.remove().deadLetters();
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
        sink.close();
    }

    /** A message has left a queue without a dead-letter exchange. */
    void dropped(QueueEvent.Reason why) {
        sink.dropped(why);
    }
}

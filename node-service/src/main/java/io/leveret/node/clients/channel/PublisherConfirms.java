package io.leveret.node.clients.channel;

import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.clients.PublishWindow;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Combines the results from queues into the publisher confirms of one channel. Deterministic.
 *
 * <p>Every publish has a sequence number starting at 1, even outside confirm mode. It is <em>open</em> while being
 * routed, <em>pending</em> until each queue has responded, and then <em>complete</em>. A single refusal makes the
 * confirm a nack. The first publish after {@link #select} has delivery tag 1.
 *
 * <p>Confirms are sent at the end of a batch ({@link #flush}). Complete publishes before the first pending one are
 * confirmed with {@code multiple}, once per run of acks or nacks. Later ones are confirmed individually, so that a slow
 * queue does not delay the confirms of others.
 *
 * <p>The ring buffer grows to the number of publishes in flight, which the connection's {@link PublishWindow} limits.
 */
final class PublisherConfirms {
    private static final int INITIAL_CAPACITY = 4;
    /** Placeholder count of pending results while a publish is being routed. Exceeds any real number of queues. */
    private static final int OPEN = 1 << 24;

    private static final byte REFUSED = 1;
    private static final byte EMITTED = 2;

    private final PublishWindow window;
    private int[] pendingResults = new int[INITIAL_CAPACITY];
    private @Nullable Charge[] charges = new Charge[INITIAL_CAPACITY];
    private byte[] flags = new byte[INITIAL_CAPACITY];
    /** The lowest sequence number that is pending, or complete but not yet flushed. */
    private long firstNumber = 1;

    private long nextNumber = 1;
    private int pendingCount;
    /** Publishes below this sequence number already count against the memory quota for stalled queues. */
    private long nextUnstalled = 1;

    private boolean isAbandoned;
    private boolean isSelected;
    /** The sequence number that precedes delivery tag 1. */
    private long tagBase;

    private long[] outOfOrder = new long[INITIAL_CAPACITY];
    private int outOfOrderCount;

    PublisherConfirms(PublishWindow window) {
        this.window = window;
    }

    /** Enters confirm mode, starting with the next publish. Idempotent. */
    void select() {
        if (!isSelected) {
            isSelected = true;
            tagBase = nextNumber - 1;
        }
    }

    boolean isSelected() {
        return isSelected;
    }

    long nextNumber() {
        return nextNumber;
    }

    /** Starts tracking an unconfirmed publish with its memory charge, and returns its sequence number. */
    long open(Charge charge) {
        if (nextNumber - firstNumber == pendingResults.length) {
            grow();
        }
        int slot = slot(nextNumber);
        pendingResults[slot] = OPEN;
        charges[slot] = charge;
        flags[slot] = 0;
        pendingCount++;
        return nextNumber++;
    }

    /** Records how many queues the publish was sent to. Some of them may already have responded. */
    void onRouted(long number, int queueCount) {
        int slot = slot(number);
        pendingResults[slot] += queueCount - OPEN;
        if (pendingResults[slot] == 0) {
            complete(number, slot);
        }
    }

    /** Records the result from one queue. */
    void onResult(long number, boolean isConfirmed) {
        if (number < firstNumber || number >= nextNumber || pendingResults[slot(number)] == 0) {
            throw new IllegalStateException("publish " + number + " has no pending confirms");
        }
        int slot = slot(number);
        if (!isConfirmed) {
            flags[slot] |= REFUSED;
        }
        pendingResults[slot]--;
        if (pendingResults[slot] == 0) {
            complete(number, slot);
        } else if (isAbandoned) {
            charge(slot).releaseCopy();
        } else {
            window.removeCopy(charge(slot));
        }
    }

    /**
     * Charges pending publishes to the memory quota for stalled queues, so they do not block other publishers. Stops at
     * the first publish that does not fit, which the next call retries. Returns whether it advanced.
     */
    boolean moveToStalled() {
        long from = Math.max(firstNumber, nextUnstalled);
        for (nextUnstalled = from; nextUnstalled < nextNumber; nextUnstalled++) {
            Charge charge = charges[slot(nextUnstalled)];
            if (charge != null && !charge.moveToStalled()) {
                break;
            }
        }
        return from < nextUnstalled;
    }

    private Charge charge(int slot) {
        return Objects.requireNonNull(charges[slot]);
    }

    /** Sends the confirms that are due, and returns the number of publishes that they cover. */
    int flush(Sink sink) {
        int confirmedCount = flushInOrder(sink);
        for (int i = 0; i < outOfOrderCount; i++) {
            long number = outOfOrder[i];
            int slot = slot(number);
            if (number >= firstNumber && (flags[slot] & EMITTED) == 0) {
                flags[slot] |= EMITTED;
                sink.confirm(number - tagBase, false, (flags[slot] & REFUSED) == 0);
                confirmedCount++;
            }
        }
        outOfOrderCount = 0;
        return confirmedCount;
    }

    /** Returns the number of publishes that are waiting for a result. */
    int pendingCount() {
        return pendingCount;
    }

    /** Frees the connection's publish capacity when the channel closes. {@link #onResult} must still be called. */
    void abandon() {
        isAbandoned = true;
        for (long number = firstNumber; number < nextNumber; number++) {
            Charge charge = charges[slot(number)];
            if (charge != null) {
                window.remove(charge);
            }
        }
        pendingCount = 0;
    }

    private int flushInOrder(Sink sink) {
        int confirmedCount = 0;
        int runLength = 0;
        long runLast = 0;
        int runOutcome = 0;
        for (; firstNumber < nextNumber && pendingResults[slot(firstNumber)] == 0; firstNumber++) {
            int flag = flags[slot(firstNumber)];
            if (!isSelected || firstNumber <= tagBase || (flag & EMITTED) != 0) {
                continue;
            }
            if (runLength > 0 && (flag & REFUSED) != runOutcome) {
                sink.confirm(runLast - tagBase, runLength > 1, runOutcome == 0);
                confirmedCount += runLength;
                runLength = 0;
            }
            runLength++;
            runLast = firstNumber;
            runOutcome = flag & REFUSED;
        }
        if (runLength > 0) {
            sink.confirm(runLast - tagBase, runLength > 1, runOutcome == 0);
        }
        return confirmedCount + runLength;
    }

    private void complete(long number, int slot) {
        Charge charge = charge(slot);
        charges[slot] = null;
        charge.release();
        if (isAbandoned) {
            return;
        }
        pendingCount--;
        window.remove(charge);
        if (number != firstNumber && isSelected && number > tagBase) {
            if (outOfOrderCount == outOfOrder.length) {
                outOfOrder = Arrays.copyOf(outOfOrder, outOfOrderCount * 2);
            }
            outOfOrder[outOfOrderCount++] = number;
        }
    }

    private int slot(long number) {
        return (int) number & (pendingResults.length - 1);
    }

    private void grow() {
        int[] oldPendingResults = pendingResults;
        @Nullable Charge[] oldCharges = charges;
        byte[] oldFlags = flags;
        int oldMask = oldPendingResults.length - 1;
        pendingResults = new int[oldPendingResults.length * 2];
        charges = new Charge[pendingResults.length];
        flags = new byte[pendingResults.length];
        for (long number = firstNumber; number < nextNumber; number++) {
            int from = (int) number & oldMask;
            pendingResults[slot(number)] = oldPendingResults[from];
            charges[slot(number)] = oldCharges[from];
            flags[slot(number)] = oldFlags[from];
        }
    }

    @FunctionalInterface
    interface Sink {
        /** Sends an ack or nack for a publish or, if {@code isMultiple}, for all unconfirmed ones up to this tag. */
        void confirm(long deliveryTag, boolean isMultiple, boolean isConfirmed);
    }
}

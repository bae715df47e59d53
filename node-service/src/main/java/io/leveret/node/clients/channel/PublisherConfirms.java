package io.leveret.node.clients.channel;

import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.clients.PublishWindow;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns the answers of queues into the publisher confirms of one channel. Pure.
 *
 * <p>Every publish has a number 1, 2, 3 …, in confirm mode or not. It is <em>open</em> while it is routed,
 * <em>waits</em> for one answer of each queue, then is <em>answered</em>. A single refusal makes the confirm a nack.
 * The first publish after {@link #select} has delivery tag 1.
 *
 * <p>Confirms are sent at the end of a batch ({@link #flush}). The answered publishes before the first one that waits
 * are confirmed with {@code multiple}, once for each range of acks or nacks. The publishes after it are confirmed one
 * by one, so that a slow queue does not delay the confirms of others.
 *
 * <p>Bound: the connection's {@link PublishWindow}, which stops reading. The ring grows to the number of publishes on
 * their way.
 */
final class PublisherConfirms {
    private static final int INITIAL_CAPACITY = 64;
    /** Marks a publish that is not routed yet: larger than the number of queues that a message can reach. */
    private static final int OPEN = 1 << 24;

    private static final byte REFUSED = 1;
    private static final byte EMITTED = 2;

    private final PublishWindow window;
    private int[] pendingResults = new int[INITIAL_CAPACITY];
    private @Nullable Charge[] charges = new Charge[INITIAL_CAPACITY];
    private byte[] flags = new byte[INITIAL_CAPACITY];
    /** The lowest number that is not answered, or is answered and not collected yet. */
    private long firstNumber = 1;

    private long nextNumber = 1;
    private int pendingCount;
    /** Lower numbers have moved to the stalled part of the pool. */
    private long nextUnstalled = 1;

    private boolean isAbandoned;
    private boolean isSelected;
    /** The number of the publish before the one with delivery tag 1. */
    private long tagBase;

    private long[] outOfOrder = new long[INITIAL_CAPACITY];
    private int outOfOrderCount;

    PublisherConfirms(PublishWindow window) {
        this.window = window;
    }

    /** Enters confirm mode with the next publish. Does nothing when the channel is in confirm mode already. */
    void select() {
        if (!isSelected) {
            isSelected = true;
            tagBase = nextNumber - 1;
        }
    }

    boolean isSelected() {
        return isSelected;
    }

    /** The number that the next publish gets. */
    long nextNumber() {
        return nextNumber;
    }

    /** Starts a publish that was added to the window. @return its number */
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

    /** The publish was passed to this many queues. Some of them may have answered already. */
    void onRouted(long number, int queueCount) {
        int slot = slot(number);
        pendingResults[slot] += queueCount - OPEN;
        if (pendingResults[slot] == 0) {
            complete(number, slot);
        }
    }

    /** The answer of one queue. */
    void onResult(long number, boolean isConfirmed) {
        if (number < firstNumber || number >= nextNumber || pendingResults[slot(number)] == 0) {
            throw new IllegalStateException("publish " + number + " has all its answers");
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
     * Moves the memory of the waiting publishes out of the way of other publishers. Stops at the first that does not fit, which
     * the next call retries.
     *
     * @return false if none is new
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

    /** Sends the confirms that are due. @return how many publishes they confirm */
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

    /** The number of publishes that wait for an answer. */
    int pendingCount() {
        return pendingCount;
    }

    /**
     * The channel has closed: its publishes no longer count for the connection. {@link #onResult} must still be called
     * for them.
     */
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

    /** Receives the confirms. */
    @FunctionalInterface
    interface Sink {
        /** @param isMultiple whether the confirm is for all publishes up to this tag that have had none */
        void confirm(long deliveryTag, boolean isMultiple, boolean isConfirmed);
    }
}
